/** The index.ts and the documented programs of released versions (test/released), built against this version. */
import { readFileSync, writeFileSync } from 'node:fs';
import { makeHome, removeHome } from '../../support/environment-file';
import { programOf, readDev, readReleased, upgradeChanges } from '../../support/released/fixtures';
import { ReleasedMachines } from '../../support/released/machines';
import { Project, realChanges } from '../../support/released/project';
import { HOME_FILES } from '../../support/released/registered';

const HELLO = ['create swarm:index:Stack hello', 'create swarm:stacks:ComposeStack hello'];

let home: string;
beforeAll(() => {
  home = makeHome(HOME_FILES);
});
afterAll(() => {
  removeHome(home);
});

describe('a preview', () => {
  let project: Project;
  const createProject = (stack: string, program: string | undefined): Project =>
    new Project(stack, { program, isolated: { standIns: [] }, variables: { HOME: home, SWARM_CACHE: home } });

  afterEach(() => {
    project.remove();
  });

  it.each([
    ['fda450f', 'this version’s program', []],
    ['fda450f', 'index.ts', []],
    ['fda450f', 'stacks.ts', HELLO],
    ['1764206', 'this version’s program', []],
    ['1764206', 'index.ts', []],
    ['1764206', 'stacks.ts', HELLO],
    ['2900862', 'index.ts', []],
    ['a5065711', 'index.ts', []],
    ['0f8d9b6f', 'index.ts', []],
    ['eeedd1f2', 'index.ts', []],
    ['14a0a8a3', 'this version’s program', []],
  ])('keeps every resource of the lab that %s created, with %s', async (release, program, added) => {
    const { config, state } = readDev(release);
    project = createProject('dev', program.endsWith('.ts') ? programOf(release, program) : undefined);
    await project.open(state);
    await project.configure(config);
    const result = await project.run('preview');
    expect(realChanges(result)).toEqual([...upgradeChanges(release, state), ...added].sort());
    expect(result.unchanged).toBeGreaterThan(35);
  });

  it('of the program in package.md of 1764206 creates a node and a stack', async () => {
    project = createProject('production', programOf('1764206', 'package.ts'));
    await project.open();
    const { changes } = await project.run('preview');
    expect(changes).toContain('create swarm:index:Stack web');
    expect(changes).toContainEqual(expect.stringMatching(/^create swarm:index:Node (home-)?node1$/));
  });
});

describe('the import.json in import.md of 1764206', () => {
  const file = programOf('1764206', 'import.json');
  const { resources } = JSON.parse(readFileSync(file, 'utf8')) as { resources: { name: string; id?: string }[] };
  const idOf = (name: string): string => resources.find((resource) => resource.name === name)?.id ?? '';
  // The recorded swarm, reduced to the manager and the worker of the example, with its ids.
  const recorded = readReleased('1764206', 'home');
  const names: Record<string, string | undefined> = { n1: 'alpha', n4: 'beta' };
  const swarm = {
    ...recorded.swarm,
    swarm: { ...recorded.swarm.swarm, ID: idOf('mine') },
    machines: recorded.swarm.machines.filter(({ name }) => name in names),
    nodes: recorded.swarm.nodes.map((node) => ({ ...node, ID: idOf(names[node.Description.Hostname] ?? '') })),
  };
  const machines = new ReleasedMachines('mine', { ...recorded, swarm, program: undefined });

  afterAll(async () => {
    await machines.close();
  });

  it('imports a swarm that up then keeps', async () => {
    const { project, simulation } = machines;
    await machines.start();
    for (const machine of simulation.machines) machine.hostname = names[machine.name] ?? machine.name;
    await project.open();
    writeFileSync(project.file('web.yaml'), "services: { web: { image: 'nginx:1.29-alpine', ports: ['80:80'] } }");
    const { machines: kind, ssh, nodes } = machines.config;
    await project.configure({
      machines: kind,
      ssh,
      nodes: nodes.filter(({ name }) => name in names).map((node) => ({ ...node, name: names[node.name] })),
      stacks: { web: { compose: 'web.yaml' } },
    });
    await project.run('import', '--file', file, '--generate-code=false', '--protect=false');
    const changes = realChanges(await project.run('up'));
    expect(changes.filter((change) => !/^(create|update) /.test(change))).toEqual([]);
    expect(changes.filter((change) => /^create swarm:index:(Cluster|Node|Stack) /.test(change))).toEqual([]);
    expect(simulation.record.steps).toEqual([]);
    expect(simulation.swarm.members.map(({ id }) => id)).toEqual([idOf('alpha'), idOf('beta')]);
  });
});

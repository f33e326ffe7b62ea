/**
 * The stacks of a user's program, under `stacks` and as a separate ComposeStack, with plain Pulumi on a simulated machine.
 * @steps
 */
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Project } from '../../support/released/project';
import { machinesForPulumi } from '../../support/simulation/for-pulumi';

const program = path.join(__dirname, '../../support/pulumi/stacks-program.js');
const { simulation, lan, key } = machinesForPulumi();
const project = new Project('own', { program });

// By default, each new task is monitored for five seconds.
const deploy = { update_config: { monitor: '100ms' } };
const notes = (volume = {}) => ({
  services: {
    db: { image: 'db:1', deploy, volumes: ['data:/data'] },
    ui: { image: 'ui:1', deploy, ports: ['8082:80'] },
  },
  volumes: { data: volume },
});
const KEPT = notes({ name: 'notes_data' });
const NOTES = { notes: { compose: notes() } };

function declare(
  separate: object,
  { image = 'web:1', replicas = 2, MODE = 'calm', marked = ['TOKEN'], more = {} } = {},
): void {
  const web = { image, ports: ['8081:80'], environment: ['MODE', 'TOKEN', 'EARLIER'], deploy: { ...deploy, replicas } };
  const variables = { MODE, TOKEN: `hidden-${MODE.length}`, EARLIER: 'hidden-earlier' };
  const environment = {
    machines: { kind: 'existing' },
    ssh: { privateKeyFile: key.path },
    nodes: lan.machines.map((machine) => ({ ...machine, role: 'manager' })),
    stacks: { app: { compose: { services: { web } }, variables }, ...more },
  };
  writeFileSync(project.file('args.json'), JSON.stringify({ environment, marked, separate }));
}

const services = () => [...simulation.swarm.workload.services.values()];

function expectNotesIn(stack: string): void {
  expect(
    services()
      .map(({ Spec }) => Spec.Name)
      .sort(),
  ).toEqual(['app_web', `${stack}_db`, `${stack}_ui`]);
  expect(simulation.containerOf(`${stack}_db`).read('/data/note')).toBe('buy milk');
}

beforeAll(async () => {
  simulation.addMachines(1);
  await lan.connect();
  await project.open();
  declare(NOTES, { marked: ['TOKEN', 'EARLIER'] });
  await project.run('up');
  simulation.containerOf('notes_db').write('/data/note', 'buy milk');
});
afterAll(() => {
  project.remove();
});

describe('a diff', () => {
  it('shows a plain variable, an image and replicas in a few lines, and no secret', async () => {
    declare(NOTES, { image: 'web:2', replicas: 3, MODE: 'chatty' });
    const { text } = await project.run('preview');
    for (const line of [
      /MODE *: "calm" => "chatty"/,
      /image *: "web:1" => "web:2"/,
      /replicas: 2 => 3/,
      /TOKEN: \[secret\] => \[secret\]/,
    ])
      expect(text).toMatch(line);
    expect(text).not.toContain('hidden-');
    expect(text.split('\n').length).toBeLessThan(35);
  });

  it('of a refresh shows replicas that were changed by hand, which up sets back', async () => {
    const web = () => services().find(({ Spec }) => Spec.Name === 'app_web')?.Spec.Mode.Replicated ?? {};
    web().Replicas = 5;
    declare(NOTES);
    expect((await project.run('refresh', '--diff')).text).toMatch(/replicas: \{\n +~ web: 2 => 5\n/);
    expect((await project.run('up', '--diff')).text).toMatch(/~ web: 5 => 2/);
    expect(web().Replicas).toBe(2);
  });

  it('keeps a value encrypted that is no longer marked as secret', async () => {
    expect((await project.pulumi('stack', 'export')).match(/hidden-\w+/g)).toBeNull();
  });
});

describe('a separate stack', () => {
  it('fails the preview with a port of another stack', async () => {
    declare({ ...NOTES, blog: { compose: { services: { web: { image: 'blog:1', ports: ['8081:80'] } } } } });
    await expect(project.run('preview')).rejects.toThrow(/port 8081\/tcp of \w+ is also published by (app|blog)_web/);
  });

  it.each([undefined, 'notes'])('isn’t renamed onto an empty volume, with the alias %s', async (alias) => {
    const fix = "give it `name: 'notes'`";
    declare({ memo: { compose: notes(), alias } });
    if (alias) expect((await project.run('preview')).text).toContain(fix);
    await expect(project.run('up')).rejects.toThrow(fix);
    expectNotesIn('notes');
  });

  it('stays as it is under another resource name, with an alias and its name', async () => {
    declare({ memo: { compose: notes(), alias: 'notes', name: 'notes' } });
    // The refused runs have left a second component.
    expect((await project.run('up')).changes.filter((change) => !change.includes(':ComposeStack '))).toEqual([]);
  });

  it.each([
    ['diary', 'memo'],
    ['journal', undefined],
  ])('becomes %s with its port and its named volume, with the alias %s', async (name, alias) => {
    declare({ [name]: { compose: KEPT, alias } });
    await project.run('up');
    expectNotesIn(name);
  });

  it('keeps its services when it moves under `stacks` of the environment', async () => {
    const ids = services().map(({ ID }) => ID);
    declare({}, { more: { journal: { compose: KEPT } } });
    await project.run('up');
    expect(services().map(({ ID }) => ID)).toEqual(ids);
    expectNotesIn('journal');
  });

  it('is refused in another Pulumi stack, without advice to take the swarm over', async () => {
    const whole = JSON.parse(await project.pulumi('stack', 'output', 'target', '--json', '--show-secrets')) as object;
    const other = new Project('team', { program });
    try {
      await other.open();
      for (const [command, target] of [
        ['preview', whole],
        ['up', { ...whole, owner: undefined }],
      ] as const) {
        writeFileSync(other.file('args.json'), JSON.stringify({ target, separate: NOTES }));
        const error = await other.run(command).then(() => '', String);
        expect(error).toContain(
          'fix: declare the stack in an Application, with the output `target` that swarm/own has',
        );
        expect(error).not.toMatch(/SWARM_TAKE_FROM|--leave/);
      }
    } finally {
      other.remove();
    }
    expectNotesIn('journal');
  });
});

import { readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';
import { commandInFolder } from '../../support/command';
import { readYaml } from '../../support/environment-file';

const { run, write, read, said, folder } = commandInFolder();

const FILE = `# mine
config:
  swarm:environment:
    machines: { kind: existing }
    ssh: { password: x }
    volumes: { default: pinned }
    nodes:
      - { name: worker, role: worker, address: 192.0.2.2 }
      - { name: alpha, role: manager, address: 192.0.2.1 }
`;

/** Reads the environment as a preview does. @param secrets of the stack */
function environmentWith(stack: string, secrets = {}): ReturnType<typeof readYaml> {
  const settings = environmentIn(parseEnvironmentFile(read('Pulumi.home.yaml'))) as { stacks: Record<string, object> };
  settings.stacks[stack] = { ...settings.stacks[stack], secrets };
  return readYaml(JSON.stringify(settings).replaceAll('"stacks/', '"HOME/stacks/'), folder());
}

beforeEach(() => {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.home.yaml', FILE);
});

it.each([
  ['visualizer', {}, []],
  ['registry', {}, [5000]],
  ['wordpress', { 'db-password': 'x' }, [8000]],
])(
  'add %s makes a valid environment without warnings, and changes nothing the second time',
  async (name, secrets, ports) => {
    expect(await run('add', name)).toBe(0);
    const added = read('Pulumi.home.yaml');
    expect(added.startsWith(FILE)).toBe(true);
    const { warnings, preflight, images } = environmentWith(name, secrets);
    expect([warnings, preflight.publishedPorts]).toEqual([[], ports.map((port) => `tcp/${port}`)]);
    for (const { repository } of images) expect(repository).toMatch(/^localhost:0\//);
    expect([await run('add', name, 'home'), read('Pulumi.home.yaml')]).toEqual([0, added]);
  },
);

it('add visualizer copies no tests, and adds a receiver of alarms later on', async () => {
  await run('add', 'visualizer');
  expect(readdirSync(path.join(folder(), 'stacks'), { recursive: true }).join()).not.toMatch(/_test|testdata/);
  expect(await run('add', 'visualizer', '--alarms', 'ntfy')).toBe(0);
  expect(said.at(-1)).toContain('secret set home visualizer/ntfy-url');
  expect(environmentWith('visualizer', { 'ntfy-url': 'https://ntfy.example.org/a' }).warnings).toEqual([]);
});

it('add wordpress keeps a changed file, and its script stays executable', async () => {
  write('stacks/wordpress/db/small.cnf', 'mine');
  await run('add', 'wordpress');
  expect(read('stacks/wordpress/db/small.cnf')).toBe('mine');
  expect(statSync(path.join(folder(), 'stacks/wordpress/wordpress/entrypoint.sh')).mode & 0o100).toBe(0o100);
});

it.each(['stacks: { wordpress: { compose: blog.yaml } }', 'images: { wordpress: { context: blog } }'])(
  'add writes nothing if the environment has its own %s',
  async (own) => {
    write('Pulumi.home.yaml', `${FILE}    ${own}\n`);
    expect([await run('add', 'wordpress'), said[0]]).toEqual([
      1,
      expect.stringMatching(/another \w+\.wordpress already/),
    ]);
    expect(readdirSync(folder()).sort()).toEqual(['Pulumi.home.yaml', 'Pulumi.yaml']);
  },
);

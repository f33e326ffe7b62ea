import { readdirSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { valueAt } from '../../../config/file/edit';
import { environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';
import { commandInFolder } from '../../support/command/command';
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

it('add wordpress refuses a copy whose installer asks for no password', async () => {
  write('stacks/wordpress/wordpress/php.ini', 'memory_limit = 256M\n');
  expect([await run('add', 'wordpress'), said[0]]).toEqual([
    1,
    expect.stringContaining('anybody could set WordPress up'),
  ]);
  expect(read('Pulumi.home.yaml')).toBe(FILE);
});

describe('the port of a stack', () => {
  const MEMBERS = { port: 5000, from: ['members'] };
  const firewall = (settings: object): string => `${FILE}    hosts: { firewall: ${JSON.stringify(settings)} }\n`;
  const aws = (publish: object[]): string => FILE.replace('existing', `aws, publish: ${JSON.stringify(publish)}`);
  const rules = (): unknown => {
    const settings = environmentIn(parseEnvironmentFile(read('Pulumi.home.yaml')));
    return valueAt(settings, ['hosts', 'firewall', 'allow']) ?? valueAt(settings, ['machines', 'publish']);
  };
  const office = { port: '5000-8000', from: ['203.0.113.0/24'] };
  const udp = { port: 5000, protocol: 'udp' };

  it.each([
    ['registry', 'without a rule', FILE, [MEMBERS], 'only open to the nodes.\n'],
    ['registry', 'beside a rule for UDP', firewall({ allow: [udp] }), [udp, MEMBERS], 'only open to the nodes.\n'],
    ['registry', 'beside a rule for a network', firewall({ allow: [office] }), [office, MEMBERS], 'to 203.0.113.0/24'],
    ['registry', 'on AWS', aws([]), [], 'only open to the nodes.\n'],
    [
      'wordpress',
      'in a home network',
      FILE.replaceAll('192.0.2', '192.168.1'),
      undefined,
      'Port 8000 is open to everybody',
    ],
    ['wordpress', 'on public machines', FILE, [{ port: 8000 }], 'Port 8000 is open to everybody'],
    ['wordpress', 'with closed ports', firewall({ publishedPorts: 'closed' }), [{ port: 8000 }], 'added port 8000'],
    [
      'wordpress',
      'with a rule of its own',
      firewall({ publishedPorts: 'closed', allow: [office] }),
      [office],
      'only open to 203.0.113.0/24',
    ],
    ['wordpress', 'on AWS', aws([{ port: 80 }]), [{ port: 80 }, { port: 8000 }], 'added port 8000 to machines.publish'],
  ])('gets the right rule, once: %s %s', async (name, _, file, expected, message) => {
    write('Pulumi.home.yaml', file);
    expect([await run('add', name), await run('add', name), rules()]).toEqual([0, 0, expected]);
    expect(said.join('\n')).toContain(message);
  });

  it.each([
    ['no firewall', `${FILE}    hosts: { firewall: false }\n`],
    ['a rule for it', firewall({ allow: [{ port: 5000 }] })],
    ['a range', firewall({ allow: [MEMBERS, { port: '4000-6000', from: ['::/0'] }] })],
    ['a rule for all ports', firewall({ allow: [{ protocol: 'tcp' }] })],
    ['a security group', aws([{ port: 5000 }])],
  ])('add registry writes nothing if %s lets everybody in', async (_, file) => {
    write('Pulumi.home.yaml', file);
    expect([await run('add', 'registry'), said[0]]).toEqual([
      1,
      expect.stringContaining('opens port 5000 to everybody'),
    ]);
    expect([read('Pulumi.home.yaml'), readdirSync(folder()).length]).toEqual([file, 2]);
  });
});

/** Environments that extend shared files, as the program and the commands read them. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { Project } from '../../../../command/project/project';
import { changedSettings, settingsOf } from '../../../../command/review/settings';
import { changedAt, valueAt } from '../../../../config/file/edit';
import { environmentIn, parseEnvironmentFile } from '../../../../config/file/environment-file';
import { readEnvironment } from '../../../../config/read';
import { withheldProjectFiles } from '../../../../core/docker/build/withheld';
import { messageOf } from '../../../../core/errors';
import { importSource } from '../../../../environment/import-source';
import { commandInFolder } from '../../../support/command/command';
import { fileText, readYaml } from '../../../support/environment-file';

const { run, write, read, said, folder } = commandInFolder();

const SHARED = `confirm: false
machines: { kind: existing }
ssh: { password: x, user: deploy }
stacks:
  shop:
    compose: HOME/shop.yaml
    variables: { LEVEL: warning, CURRENCY: EUR }
  mail:
    compose: HOME/shop.yaml
    variables: { LEVEL: warning, CURRENCY: EUR }
`;
const NODES = 'nodes: [{ name: alpha, role: manager, address: 192.0.2.1 }]\n';
const OWN = `extends: shared.yaml\n${NODES}`;
const AT = 'Pulumi.test.yaml: swarm:environment';

function share(text: string, file = 'shared.yaml'): void {
  write(file, text.replaceAll('HOME', folder()));
}

function errorOf(own: string): string {
  try {
    return `valid: ${readYaml(own, folder()).name}`;
  } catch (error) {
    return messageOf(error);
  }
}

beforeEach(() => {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.test.yaml', fileText(OWN, folder()));
  write('shop.yaml', 'services:\n  web: { image: "web:${LEVEL}", environment: { A: "${CURRENCY}" } }\n');
  share(SHARED);
});

describe('the program', () => {
  it('takes shared settings, with later files and the environment over them, but for those under without', () => {
    share('stacks: { shop: { variables: { LEVEL: info, CURRENCY: CHF } } }', 'common/small.yaml');
    const own = `extends: [shared.yaml, common/small.yaml]\nwithout: stacks.mail\n${NODES}`;
    const { stacks } = readYaml(`${own}stacks: { shop: { variables: { LEVEL: debug } } }`, folder());
    expect(stacks).toMatchObject([{ name: 'shop', variables: { LEVEL: 'debug', CURRENCY: 'CHF' } }]);
  });

  it('replaces a mapping that is under without and in the environment', () => {
    const { stacks } = readYaml(
      `${OWN}without: [stacks]\nstacks: { own: { compose: HOME/shop.yaml, variables: { LEVEL: a, CURRENCY: b } } }`,
      folder(),
    );
    expect(stacks.map(({ name }) => name)).toEqual(['own']);
  });

  it('reads the example of the manual', () => {
    const page = readFileSync(path.join(__dirname, '../../../../docs/teams.md'), 'utf8');
    const section = page.slice(page.indexOf('## Staging: shared settings'));
    const [shared = '', staging = ''] = [...section.matchAll(/```yaml\n([^]*?)```/g)].map(([, text]) => text);
    share(shared.replace('sudo: true', 'password: x').replaceAll('compose: ', 'compose: HOME/'));
    write('shop/compose.yaml', 'services: { web: { image: web } }');
    const value = environmentIn(parseEnvironmentFile(staging));
    const { stacks } = readEnvironment({ name: 'staging', file: 'Pulumi.staging.yaml', fileText: staging, value });
    expect(stacks).toMatchObject([{ name: 'shop', variables: { LOG_LEVEL: 'debug', CURRENCY: 'EUR' } }]);
  });

  it('takes shared files in the arguments of Environment, and for an import', () => {
    const value = environmentIn(parseEnvironmentFile(read('Pulumi.test.yaml')));
    expect(readEnvironment({ name: 'own', file: 'environment own', value }).stacks).toHaveLength(2);
    const hostKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKYRCdlY7/7KqrGZaMzq45R7H/TMinkrfAYyjNTpZ7DZ';
    const { nodes } = importSource(JSON.stringify(changedAt(value, ['nodes', 0, 'hostKey'], hostKey)), 'alpha');
    expect(nodes).toMatchObject([{ connection: { user: 'deploy' } }]);
  });

  it('keeps shared files out of build contexts', () => {
    write('Pulumi.broken.yaml', fileText('extends: *none', folder()));
    expect(withheldProjectFiles()).toContain('shared.yaml');
  });
});

describe('a problem names the file that has the key', () => {
  it.each([
    ['an unknown key', '    variabels: {}\n', '', 'shared.yaml:11: stacks.mail.variabels: unknown key (did you mean'],
    ['an item', '    profiles:\n      - a\n      - 2\n', '', 'shared.yaml:13: stacks.mail.profiles[1]: must be text'],
    ['a key with dots', 'hosts:\n  sysctl:\n    vm.a: []\n', '', 'shared.yaml:13: hosts.sysctl.vm.a: '],
    ['a missing key', '  more: {}\n', '', 'shared.yaml:11: stacks.more.compose: missing'],
    ['a compose file', '  more:\n    compose: no.yaml\n', '', 'shared.yaml:12: stacks.more.compose: no.yaml'],
    ['a merge key', '  a: &a\n    pul: x\n  b:\n    <<: *a\n', '', 'shared.yaml:12: stacks.b.pul: unknown key'],
    [
      'an override of a service',
      '    services:\n      wbe: {}\n',
      'stacks: { mail: { services: { web: {} } } }',
      'shared.yaml:12: stacks.mail.services.wbe: there is no service wbe',
    ],
    ['a value that overrides', '', 'ssh: { user: 1 }', `${AT}.ssh.user: must be text`],
    ['a key without a value', '', 'stacks:', `${AT}.stacks: must be a mapping, not empty`],
    ['a mapping in both', '  a: {}\n', 'stacks: { a: {} }', 'shared.yaml:11, Pulumi.test.yaml: stacks.a.compose: '],
    ['a missing password', 'backup: { repository: /b }\n', '', `${AT}.backup.password: missing\n  fix: `],
  ])('%s', (_, shared, own, message) => {
    share(SHARED + shared);
    expect(errorOf(OWN + own)).toContain(message);
  });

  it('also in a warning, and in the place that the provider gets', () => {
    share(`${SHARED}    services: { web: { replicas: 2 } }\n    profiles: [none]\n`);
    const { warnings, stacks } = readYaml(OWN, folder());
    expect(warnings).toEqual([expect.stringMatching(/^shared.yaml:12: stacks.mail.profiles: /)]);
    expect(stacks[0]?.overridesPlace).toBe('shared.yaml: stacks.mail.services');
  });
});

it.each([
  ['extends: none.yaml', `${AT}.extends: none.yaml: no such file`],
  ['extends: .', `${AT}.extends: .: a folder, not a file`],
  ['extends:', `${AT}.extends: must be the path of a shared file, or a list of them`],
  ['extends: ./Pulumi.production.yaml', 'is the name of a project or an environment\n  fix: '],
  ['extends: a/../../shared.yaml', "must be a relative path inside the project's folder"],
  ['extends: HOME/shared.yaml', "must be a relative path inside the project's folder"],
  ['extend: shared.yaml', 'unknown key (did you mean "extends"?)'],
  ['without: backup', `${AT}.without: no file under extends has backup`],
  ['extends: shared.yaml\nwithout: stacks.mial', 'has stacks.mial (did you mean "mail"?)'],
  ['extends: list.yaml\nwithout: hosts.packages[0]', 'is part of a list; write all of hosts.packages here'],
])('%j is refused', (own, message) => {
  share('hosts: { packages: [vim] }', 'list.yaml');
  expect(errorOf(`${own}\n${NODES}`)).toContain(message);
});

it.each([
  ['no settings', '# later\n', 'shared.yaml: has no settings'],
  ['a list', '- a\n', 'shared.yaml: has no settings'],
  ['invalid YAML', 'a: 1\na: 2\n', 'shared.yaml: line 2: not valid YAML'],
  ['3 MB', '#'.repeat(3_000_000), 'shared.yaml: larger than the limit of 2 MB'],
  ['nodes', `confirm: true\n${NODES}`, 'shared.yaml:2: nodes: environments must not share machines'],
  ['extends', 'extends: shared.yaml', "shared.yaml:1: extends: a shared file can't extend another"],
  ['the frame of an environment', fileText(SHARED, ''), 'shared.yaml:1: config: a shared file has its settings at'],
  ['an encrypted value', 'ssh:\n  password: { secure: v1 }', 'shared.yaml:2: ssh.password: an encrypted value belongs'],
])('a shared file with %s is refused', (_, text, message) => {
  share(text);
  expect(errorOf(OWN)).toContain(message);
});

describe('the command', () => {
  it('asks nothing if a shared file says so, and names a broken one by itself', () => {
    const settings = () => new Project(folder()).fileOf('test').settings;
    expect(settings()).toMatchObject({ kind: 'existing', confirm: false });
    share('a: [');
    expect(settings).toThrow(/^shared.yaml: line 1: /);
  });

  it('secret lists a shared password, and neither removes it nor generates another', async () => {
    expect([await run('secret', 'list'), ...said.splice(0)]).toEqual([0, 'ssh.password (not encrypted)']);
    expect(await run('secret', 'remove', 'test', 'ssh.password')).toBe(1);
    expect(await run('secret', 'set', 'test', 'ssh.password', '--generate')).toBe(1);
    expect(said).toEqual([expect.stringContaining('is in shared.yaml'), expect.stringContaining('from shared.yaml')]);
  });

  it('add keeps the inherited firewall rules, and leaves the shared file as it is', async () => {
    share(`${SHARED}hosts: { firewall: { publishedPorts: closed, allow: [{ port: 80 }] } }\n`);
    const before = read('shared.yaml');
    expect(await run('add', 'wordpress')).toBe(0);
    const own = environmentIn(parseEnvironmentFile(read('Pulumi.test.yaml')));
    expect(valueAt(own, ['hosts'])).toEqual({ firewall: { allow: [{ port: 80 }, { port: 8000 }] } });
    expect(said).toContainEqual(expect.stringContaining('copied hosts.firewall.allow from shared.yaml'));
    expect(read('shared.yaml')).toBe(before);
  });

  it('add finds a stack in the shared file', async () => {
    share('stacks: { shop: { compose: shop.yaml } }');
    write('shop.yaml', 'services: { web: { image: web } }');
    expect(await run('add', path.join(folder(), 'shop.yaml'))).toBe(0);
    expect(said).toEqual(['shared.yaml has stacks.shop already; change its settings there']);
  });

  it('review lists what changes for the environment, and not what moves or is overridden', () => {
    const at = (own: string, shared: string): object =>
      settingsOf('test', (file) => ({ text: file === 'shared.yaml' ? shared : fileText(own, 'HOME') }));
    const own = `${OWN}stacks: { shop: { variables: { LEVEL: debug } } }`;
    expect(changedSettings(at(SHARED + NODES, ''), at(OWN, SHARED))).toEqual([]);
    expect(changedSettings(at(own, SHARED), at(own, SHARED.replaceAll('warning', 'info')))).toEqual([
      'stacks.mail.variables.LEVEL',
    ]);
  });
});

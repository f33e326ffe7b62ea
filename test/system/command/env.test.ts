import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:net';
import { dirname, join } from 'node:path';
import { Clone } from '../../support/command/clone';

const README = join(__dirname, '../../../README.md');

let clone: Clone;
beforeEach(() => {
  clone = new Clone();
});
afterEach(() => {
  clone.remove();
});

/** The value that a shell has after eval "$(setup/command env)"; `unset` when it has none. */
function valueOf(name: string, environment: Record<string, string> = {}): string {
  const { stdout, stderr } = clone.bash(`eval "$(setup/command env)" && printf %s "\${${name}-unset}"`, environment);
  expect(stderr).toBe('');
  return stdout;
}

test('nothing but settings is printed', () => {
  const { stdout } = clone.bash('setup/command env');
  for (const line of stdout.trimEnd().split('\n')) expect(line).toMatch(/^export [A-Za-z_]+='/);
});

test('state is kept in the clone, whatever characters its path has', () => {
  expect(valueOf('PULUMI_BACKEND_URL')).toBe(`file://${clone.root}/.state`);
});

test('the settings survive the apostrophe in the path of the clone under the rules of bash 3.2', () => {
  expect(valueOf('PULUMI_BACKEND_URL', { BASH_COMPAT: '3.2' })).toBe(`file://${clone.root}/.state`);
});

test('the README gives plain pulumi the option that keeps the AWS plugin away, as the settings do', () => {
  const [, option = ''] = /add `--([a-z-]+)`[^\n]*AWS plugin/.exec(readFileSync(README, 'utf8')) ?? [];
  expect(valueOf(`PULUMI_OPTION_${option.replaceAll('-', '_').toUpperCase()}`)).toBe('true');
});

test('the passphrase is for its owner only, and stays once it is made', () => {
  const file = valueOf('PULUMI_CONFIG_PASSPHRASE_FILE');
  expect(file).toBe(join(clone.state, 'passphrase'));
  expect(statSync(file).mode & 0o777).toBe(0o600);
  expect(statSync(clone.state).mode & 0o777).toBe(0o700);
  const passphrase = readFileSync(file, 'utf8');
  expect(passphrase.trim().length).toBeGreaterThan(40);
  clone.bash('setup/command env');
  expect(readFileSync(file, 'utf8')).toBe(passphrase);
});

test('applying the settings twice changes nothing', () => {
  const once = clone.bash('eval "$(setup/command env)"; echo "$PATH $PULUMI_HOME $PULUMI_BACKEND_URL"').stdout;
  const twice = clone.bash(
    'eval "$(setup/command env)"; eval "$(setup/command env)"; echo "$PATH $PULUMI_HOME $PULUMI_BACKEND_URL"',
  );
  expect(twice.stdout).toBe(once);
});

test("a person's own passphrase is used, an empty one too", () => {
  expect(valueOf('PULUMI_CONFIG_PASSPHRASE_FILE', { PULUMI_CONFIG_PASSPHRASE: '' })).toBe('unset');
});

test("with a person's own backend neither a passphrase nor another Pulumi folder is forced on them", () => {
  const own = { PULUMI_BACKEND_URL: 's3://bucket' };
  expect(valueOf('PULUMI_BACKEND_URL', own)).toBe('s3://bucket');
  expect(valueOf('PULUMI_CONFIG_PASSPHRASE_FILE', own)).toBe('unset');
  expect(valueOf('PULUMI_HOME', own)).toBe(join(clone.base, '.pulumi'));
  expect(readdirSync(clone.state)).toEqual(['.gitignore']);
});

test('Pulumi can write no automatic logs in the cache, but in a folder of the user', () => {
  const logs = join(valueOf('PULUMI_HOME'), 'logs');
  expect(statSync(logs).isFile()).toBe(true);
  const own = join(clone.base, 'own');
  rmSync(logs);
  for (const folder of [logs, join(own, 'logs')]) mkdirSync(join(folder, 'old'), { recursive: true });
  valueOf('PULUMI_HOME');
  valueOf('PULUMI_HOME', { PULUMI_HOME: own });
  expect([statSync(logs).isFile(), existsSync(join(own, 'logs/old'))]).toEqual([true, true]);
});

test('a backend named in Pulumi.yaml is left to Pulumi', () => {
  clone.write('Pulumi.yaml', 'name: swarm\nbackend:\n  url: s3://bucket\n');
  expect(valueOf('PULUMI_BACKEND_URL')).toBe('unset');
});

describe('the SSH agent', () => {
  let agent: Server;
  const socket = (): string => join(clone.base, 'agent');

  beforeEach(async () => {
    agent = createServer().listen(socket());
    await once(agent, 'listening');
  });
  afterEach(() => agent.close());

  test('stays where it answers, with keys or without', () => {
    for (const status of [0, 1]) {
      clone.program('ssh-add', `exit ${status}`);
      expect(valueOf('SSH_AUTH_SOCK', { SSH_AUTH_SOCK: socket() })).toBe(socket());
    }
  });

  test('is none where it is gone, by which the official plugin would fail', () => {
    clone.program('ssh-add', 'exit 2');
    expect(valueOf('SSH_AUTH_SOCK', { SSH_AUTH_SOCK: socket() })).toBe('');
    expect(valueOf('SSH_AUTH_SOCK', { SSH_AUTH_SOCK: join(clone.base, 'gone') })).toBe('');
    expect(valueOf('SSH_AUTH_SOCK')).toBe('unset');
  });
});

describe('the plugin command', () => {
  const own = (): string => join(clone.root, 'setup/command-plugin/pulumi-resource-command');
  const installed = (pulumiFolder: string): string =>
    join(pulumiFolder, 'plugins', `resource-command-v${pluginVersion()}`, 'pulumi-resource-command');
  const path = (environment = {}): string[] => valueOf('PATH', environment).split(':');

  test("is the project's own where there is no official one, and Pulumi looks for none", () => {
    expect(valueOf('PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION')).toBe('true');
    expect(valueOf('SWARM_COMMAND_PLUGIN')).toBe(own());
    expect(path()).not.toContain(dirname(own()));
  });

  test('is that of the clone whose settings it runs with, whichever clone was set up last', () => {
    const other = new Clone();
    const plugin = installed(valueOf('PULUMI_HOME'));
    other.bash('setup/command env', { SWARM_CACHE: clone.cache });
    other.remove();
    clone.write('plugin', '#!/bin/sh\necho "own $1"\n');
    const started = clone.bash(`chmod +x plugin && SWARM_COMMAND_PLUGIN="$PWD/plugin" '${plugin}' 127.0.0.1:1`);
    expect(started.stdout).toBe('own 127.0.0.1:1\n');
  });

  test("of the project's own is put in no Pulumi folder but the project's", () => {
    const folder = join(clone.base, 'my pulumi');
    expect(path({ PULUMI_HOME: folder })).toContain(dirname(own()));
    expect(existsSync(folder)).toBe(false);
  });

  test('is the official one when that is on PATH, even after settings that had the own one', () => {
    clone.program('pulumi-resource-command', 'true');
    expect(path({ PATH: `${clone.programs}:/usr/bin:/bin:${dirname(own())}` })).not.toContain(dirname(own()));
    expect(valueOf('PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION')).toBe('unset');
  });

  test.each(['.pulumi', 'cache/pulumi'])('is the official one when that is installed in %s', (folder) => {
    const official = installed(join(clone.base, folder));
    clone.bash(`mkdir -p '${dirname(official)}' && install -m 755 /bin/true '${official}'`);
    expect(path().includes(dirname(official))).toBe(folder === '.pulumi');
    expect(valueOf('PULUMI_DISABLE_AUTOMATIC_PLUGIN_ACQUISITION')).toBe('unset');
  });
});

function pluginVersion(): string {
  const { devDependencies } = JSON.parse(readFileSync(join(clone.root, 'package.json'), 'utf8')) as Package;
  return devDependencies['@pulumi/command'] ?? '';
}

interface Package {
  devDependencies: Record<string, string>;
}

/** What the command `pulumi-swarm` says and writes by itself; test/provider/package.test.ts has it bring up a swarm. */
import { spawnSync } from 'node:child_process';
import { readdirSync, rmSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { parse } from 'yaml';
import { createProgram } from '../../../command/main';
import { completionFor } from '../../../command/terminal/completion';
import { commandInFolder } from '../../support/command/command';
import { readYaml } from '../../support/environment-file';
import { withSshConfig } from '../../support/hosts/ssh-config';

const { run, write, read, said, folder } = commandInFolder();

describe('a wrong command line', () => {
  it.each([
    [['upp'], /unknown command 'upp'\n\(Did you mean up\?\)/],
    [['up', '--refreshh'], /unknown option '--refreshh'/],
    [['tunnel', 'home', 'shop_db'], /'shop_db' is not a service and a port\n {2}fix: name both/],
    [['tunnel', 'home', 'shop_db:0'], /'0' is not a TCP port\n {2}fix: use a number from 1 to 65535/],
    [['tunnel', 'home', 'shop_db:80', '--port', '0.0.0.0:80'], /'0.0.0.0:80' is not a TCP port/],
    [['exec', 'home', 'shop_db', '--replica', 'first'], /'first' is not the number of a replica/],
    [['exec', 'home', 'shop_db', '--fresh', '--replica', '1'], /'--fresh' cannot be used with option '--replica/],
    [['up'], /no Pulumi.yaml in .*\n {2}fix: create a project here: npx pulumi-swarm init/],
    [['restore', 'shop'], /if it is lost, fetch it from the backups[^]*restic dump --no-lock --tag shop,project /],
  ])('%j ends with 2 and says why', async (words, message) => {
    if (words.includes('home')) for (const file of ['Pulumi.yaml', 'Pulumi.home.yaml']) write(file, '');
    expect(await run(...words)).toBe(2);
    expect(said.join('\n')).toMatch(message);
  });

  it('without an environment lists them where there are several', async () => {
    for (const file of ['Pulumi.yaml', 'Pulumi.home.yaml', 'Pulumi.office.yaml']) write(file, '');
    expect(await run('up')).toBe(2);
    expect(said.join('\n')).toContain('no environment is given\n  fix: name one of them: home, office');
  });
});

it('env prints a failing command for eval if it has no settings', async () => {
  expect(await run('env')).toBe(2);
  expect(said[0]).toBe('false');
});

describe('init', () => {
  const sshConfig = withSshConfig();
  const FILES = ['.gitignore', 'Pulumi.home.yaml', 'Pulumi.yaml', 'index.js', 'stacks/web/compose.yaml'];
  const filesThere = (): string[] => {
    const files = readdirSync(folder(), { recursive: true, encoding: 'utf8' });
    return files.filter((file) => /\.\w+$/.test(file) && !file.includes('node_modules')).sort();
  };

  beforeEach(() => {
    write('node_modules/pulumi-swarm/package.json', '{}');
  });

  it('writes a project whose environment has the machines that it was told', async () => {
    expect(await run('init', 'home', '--managers', '192.0.2.1', '--workers', 'a.example.org b.example.org')).toBe(0);
    expect(filesThere()).toEqual(FILES);
    const { config } = parse(read('Pulumi.home.yaml')) as { config: { 'swarm:environment': { nodes: object[] } } };
    expect(config['swarm:environment']).not.toHaveProperty('volumes');
    expect(config['swarm:environment']).not.toHaveProperty('confirm');
    expect(config['swarm:environment'].nodes).toEqual([
      { name: 'node1', role: 'manager', host: '192.0.2.1' },
      { name: 'node2', role: 'worker', host: 'a.example.org' },
      { name: 'node3', role: 'worker', host: 'b.example.org' },
    ]);
  });

  it('closes the ports of services but for the example, and none of the machine', async () => {
    await run('init', 'home', '--managers', '192.168.1.11');
    const hosts = { firewall: { publishedPorts: 'closed', allow: [{ port: 80 }] } };
    expect(parse(read('Pulumi.home.yaml'))).toHaveProperty(['config', 'swarm:environment', 'hosts'], hosts);
    expect(said.join('\n')).toContain('`- port: 8080` under hosts.firewall.allow');
  });

  it.each([
    ['root where ssh_config names no user', '', [], { client: 'openssh', user: 'root' }],
    ['the user of ssh_config', 'User deploy', [], { client: 'openssh', sudo: true }],
    ['the user that is given', 'User deploy', ['--user', 'ada'], { client: 'openssh', user: 'ada', sudo: true }],
  ])('chooses this computer’s ssh, and %s', async (_, config, options, ssh) => {
    sshConfig.write(config);
    await run('init', 'home', '--managers', 'alpha', ...options);
    expect(parse(read('Pulumi.home.yaml'))).toHaveProperty(['config', 'swarm:environment', 'ssh'], ssh);
  });

  it('chooses the built-in client where there is no ssh', async () => {
    process.env.PATH = '/nowhere';
    await run('init', 'home', '--managers', 'alpha').finally(() => Object.assign(process.env, sshConfig.variables));
    const ssh = { user: 'root', privateKeyFile: '~/.ssh/id_ed25519' };
    expect(parse(read('Pulumi.home.yaml'))).toHaveProperty(['config', 'swarm:environment', 'ssh'], ssh);
  });

  it.each(['existing', 'aws'])('writes an environment of the kind %s that the program takes', async (kind) => {
    await run('init', 'home', '--kind', kind);
    const [, environment = ''] = read('Pulumi.home.yaml').split('swarm:environment:\n');
    const yaml = environment
      .replace(/^ {4}/gm, '')
      .replace('stacks/web', `${folder()}/stacks/web`)
      .replace(/^ *privateKeyFile.*\n/m, '  agentSocketPath: /run/agent\n');
    expect(readYaml(yaml, folder()).stacks).toMatchObject([{ name: 'web' }]);
  });

  it('keeps what is there, and says so', async () => {
    write('index.js', 'mine');
    write('.gitignore', 'mine');
    await run('init', 'home');
    expect([read('index.js'), read('.gitignore')]).toEqual(['mine', 'mine\n/node_modules/\n/.state/\n']);
    expect(said.join('\n')).toContain('kept  index.js (exists already)');
    expect(said.join('\n')).toContain('added /node_modules/ and /.state/ to .gitignore');
  });

  it('does not mind what is in a kept file that the project doesn’t depend on', async () => {
    write('Pulumi.yaml', 'plugins: { providers: [] }');
    write('index.js', 'no text: \0');
    expect(await run('init', 'home')).toBe(0);
  });

  it('fails if the environment exists without the given machines, and succeeds if it has them', async () => {
    await run('init', 'home', '--managers', '192.0.2.1');
    expect([await run('init', 'home', '--managers', '192.0.2.1'), await run('init', 'home')]).toEqual([0, 0]);
    expect(await run('init', 'home', '--managers', '192.0.2.7')).toBe(1);
    expect(said.at(-1)).toContain('Pulumi.home.yaml exists already, and does not mention 192.0.2.7');
  });

  it.each(['Pulumi.yaml', 'index.js'])('fails if %s belongs to another project', async (file) => {
    write(file, 'other');
    expect(await run('init', 'home')).toBe(1);
    expect(said.at(-1)).toContain(`${file} exists already`);
  });

  it('names a folder for the provider that a checkout has before its packages are installed', async () => {
    await run('init', 'home');
    expect(parse(read('Pulumi.yaml'))).toHaveProperty('plugins.providers', [{ name: 'swarm', path: '.' }]);
    expect(read('pulumi-resource-swarm')).toContain('/node_modules/pulumi-swarm/provider/pulumi-resource-swarm"');
  });

  it('adds no script for the provider to an existing project', async () => {
    write('Pulumi.yaml', 'plugins: { providers: [{ name: swarm, path: ./node_modules/pulumi-swarm/provider }] }');
    expect(await run('init', 'home')).toBe(0);
    expect(readdirSync(folder())).not.toContain('pulumi-resource-swarm');
  });

  it('asks for Pulumi’s SDK only while pnpm hides it from the project', async () => {
    const asks = async (): Promise<boolean | undefined> => {
      await run('init', 'home');
      return said.at(-1)?.includes('pnpm add @pulumi/pulumi');
    };
    expect(await asks()).toBe(false);
    const installed = path.join(folder(), 'node_modules/pulumi-swarm');
    rmSync(installed, { recursive: true });
    write('node_modules/.pnpm/pulumi-swarm/package.json', '{}');
    symlinkSync('.pnpm/pulumi-swarm', installed);
    expect(await asks()).toBe(true);
    write('node_modules/@pulumi/pulumi/package.json', '{}');
    expect(await asks()).toBe(false);
  });

  it('writes a module where package.json says that the files are', async () => {
    write('package.json', '{"type": "module"}');
    await run('init', 'home');
    expect(read('index.js')).toMatch(/^import .*\nexport default .*\n$/);
  });

  it('refuses a clone, whose program it would hide', async () => {
    rmSync(path.join(folder(), 'node_modules'), { recursive: true });
    write('package.json', '{"name": "pulumi-swarm", "exports": {"./package.json": "./package.json"}}');
    expect(await run('init', 'home')).toBe(2);
    expect(said.join('\n')).toContain('this folder is a clone of the repository');
  });

  it.each([
    [['--managers', '192.0.2.1,192.0.2.2'], 'use an odd number'],
    [['--kind', 'cloud'], 'Allowed choices are existing, containers, virtualbox, aws'],
  ])('refuses %j and writes nothing', async (options, message) => {
    expect(await run('init', 'home', ...options)).toBe(2);
    expect(said.join('\n')).toContain(message);
    expect(filesThere()).toEqual([]);
  });
});

it('restore refuses a second volume, instead of ignoring the first', async () => {
  expect(await run('restore', 'home', '--volume', 'a', '--volume', 'b')).toBe(2);
  expect(said.join('\n')).toContain('Run restore once for each volume');
});

it.each([
  ['pulumi-swarm', 'statu', 'status'],
  ['pulumi-swarm secret', 'se', 'set'],
  ['pulumi-swarm up', 'h', 'home'],
  ['pulumi-swarm up', '--r', '--refresh'],
])('bash completes "%s %s" to %s', (before, word, completed) => {
  write('Pulumi.home.yaml', '');
  const words = [...before.split(' '), word];
  const script = `${completionFor(createProgram(), 'bash')}
    COMP_WORDS=(${words.join(' ')}) COMP_CWORD=${words.length - 1}; _pulumi_swarm; echo "\${COMPREPLY[@]}"`;
  const { stdout, stderr } = spawnSync('bash', ['-c', script], { cwd: folder(), encoding: 'utf8' });
  expect([stdout.trim(), stderr]).toEqual([completed, '']);
});

it('fish runs nothing while it reads the script, whatever the descriptions contain', () => {
  const outsideQuotes = completionFor(createProgram(), 'fish').replaceAll(/'(\\.|[^'\\])*'/g, "''");
  expect(outsideQuotes).toMatch(/ -a env -d ''$/m);
  expect(outsideQuotes.replaceAll('$argv', '')).not.toMatch(/[$()"`]/);
});

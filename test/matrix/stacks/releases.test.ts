/**
 * A week of releases of the shop in support/application, from the package with a sudo login, on three machines. Its compose
 * file is the one of a laptop, and has no health check for the web service. Each test goes on from the one before.
 * @steps
 */
import { cpSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { type Keys, withValue } from '../../../config/file/edit';
import { ADD_SUDO_USER, LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { fetchText, labKeyFile } from '../../support/lab';
import { pushImage } from '../../support/labs/lab-stacks';
import { Load } from '../../support/probes/load';
import { projectRoot } from '../../support/plugin';
import { labImage } from '../../support/labs/stack-trial';

const FILE = 'Pulumi.production.yaml';
const NODES = [1, 2, 3];
/** Not the manager, which builds. */
const PROXY = 2;
/**
 * A longer wait is a pause. PHP under this load keeps a lab machine's one processor busy, and requests wait up to 4.4 s
 * while a task starts there. With no task to answer, they wait 18 s.
 */
const PAUSE_MS = 8000;

const HEALTHCHECK = `    healthcheck: { test: [CMD, busybox, wget, -qO/dev/null, 'http://127.0.0.1/'], interval: 2s, start_period: 20s }\n`;

const machines = LabMachines.withDocker('releases', '10.197.0', '22 443 8000', 1024);
const installation = new Installation();

async function command(...args: string[]): Promise<string> {
  const { status, text } = await installation.command(args);
  if (status !== 0) throw new Error(text);
  return text;
}

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

async function git(...args: string[]): Promise<string> {
  return (
    await installation.run('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args])
  ).stdout.trim();
}

async function commit(version: string, files: Record<string, string> = {}): Promise<void> {
  for (const [file, text] of Object.entries({ 'public/version.txt': version, ...files }))
    installation.write(file, text);
  await git('add', '--all');
  await git('commit', '--no-gpg-sign', '--message', `Release ${version}`);
}

/** Runs the command while clients ask the site and the published port, four times a second each. */
async function underLoad(
  ...args: string[]
): Promise<Result & { failed: { site: number; port: number }; longestWait: number }> {
  const { forward } = machines.get(PROXY);
  const ca = installation.read('.state/https/production.crt');
  const loads = [
    new Load([`https://${forward}/`], 250, { ca, timeout: 30_000 }),
    new Load([`http://${forward}:8000/`], 250, { timeout: 30_000 }),
  ];
  const result = await installation.command(args);
  const [site, port] = await Promise.all(loads.map((load) => load.stop()));
  if (!site || !port) throw new Error('no load');
  expect(site.requests).toBeGreaterThan(20);
  const counts = Object.entries({ site, port }).map(
    ([name, one]) =>
      `${name}: ${one.failures.length} of ${one.requests} failed, longest wait ${one.longestWait} ms${[...new Set(one.failures.map(({ why }) => ` (${why})`))].join('')}`,
  );
  process.stderr.write(`  ${expect.getState().currentTestName ?? ''}: ${counts.join('; ')}\n`);
  // What happened can't be found out later, as the next test goes on.
  if (result.status !== 0) {
    const tasks = await machines.run(1, 'docker service ps --no-trunc shop_web');
    process.stderr.write(`${result.text.slice(-3000)}\n${tasks.join('\n')}\n`);
  }
  const failed = { site: site.failures.length, port: port.failures.length };
  return { ...result, failed, longestWait: Math.max(site.longestWait, port.longestWait) };
}

const page = (): Promise<string> => fetchText(`http://${machines.get(1).forward}:8000/`);

/** The versions of the web service and of the worker. */
async function versions(): Promise<string[]> {
  const worker = await installation.command([
    'exec',
    'production',
    'shop_worker',
    '--',
    'cat',
    '/var/www/html/version.txt',
  ]);
  return [(await page()).split(' ')[0] ?? '', worker.stdout.trim()];
}

const migrations = (): Promise<string[]> => machines.run(1, 'docker service ps --quiet shop_migrate');

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(...NODES), installation.pack().then(({ file }) => installation.install(file))]);
  await Promise.all(NODES.map((number) => machines.run(number, ADD_SUDO_USER)));
  cpSync(path.join(projectRoot, 'test/support/application'), installation.folder, { recursive: true });
  await git('init');
  await command('init', '--managers', machines.get(1).address);
  set(['ssh'], { user: 'deploy', sudo: true, privateKeyFile: labKeyFile });
  set(
    ['nodes'],
    NODES.map((number) => machines.node(number, number === 1 ? 'manager' : 'worker')),
  );
  set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
  await command('add', './compose.yaml', '--name', 'shop');
  set(['hosts', 'firewall', 'allow'], [{ port: 8000 }]);
  set(['https'], {
    issuer: 'internal',
    image: labImage('caddy:1'),
    nodes: [`node${PROXY}`],
    sites: { [machines.get(PROXY).forward]: 'shop_web:80' },
  });
  await commit('v1');
  await command('up');
}, 1_800_000);

afterAll(async () => {
  await machines.end();
  installation.remove();
});

it('a good release', async () => {
  await commit('v2', { 'config/app.ini': 'title = Store\n' });
  expect(await command('preview')).not.toMatch(/pause/);
  const { status, failed, longestWait } = await underLoad('up');
  expect(longestWait).toBeLessThan(PAUSE_MS);
  expect([status, failed.site]).toEqual([0, 0]);
  expect(await versions()).toEqual(['v2', 'v2']);
}, 900_000);

it('a failing migration', async () => {
  await commit('v3', { 'migrations/002.sql': 'alter table nothing add note text;\n' });
  const { status, text, failed, longestWait } = await underLoad('up');
  expect(longestWait).toBeLessThan(PAUSE_MS);
  expect([status > 0, failed]).toEqual([true, { site: 0, port: 0 }]);
  expect(text).toMatch(/nothing' doesn't exist/);
  expect(await versions()).toEqual(['v2', 'v2']);
  expect(await command('rollback', 'production', 'shop')).toContain(
    'runs release 2 already, as its failed deployment was taken back',
  );
  rmSync(path.join(installation.folder, 'migrations/002.sql'));
}, 900_000);

it('a release that crashes', async () => {
  const dockerfile = installation.read('Dockerfile');
  await commit('v4', { Dockerfile: `${dockerfile}CMD ["apache2-foreground", "-c", "NoSuchDirective"]\n` });
  const { status, text } = await underLoad('up');
  expect(status).toBeGreaterThan(0);
  expect(text).toMatch(/rolled back to the previous version: .*_worker/);
  expect(await versions()).toEqual(['v2', 'v2']);
  installation.write('Dockerfile', dockerfile);
}, 900_000);

it('a broken page, with a health check', async () => {
  const good = installation.read('public/index.php');
  const compose = installation.read('compose.yaml').replace(/^ {2}web:\n/m, `$&${HEALTHCHECK}`);
  await commit('v5', { 'public/index.php': '<?php broken(', 'compose.yaml': compose });
  const webTasks = (): Promise<string[]> => machines.run(1, 'docker service ps -q -f desired-state=running shop_web');
  const before = await webTasks();
  const { status, text, failed, longestWait } = await underLoad('up');
  installation.write('public/index.php', good);
  expect(await webTasks()).toEqual(before);
  expect(text).toMatch(/stopped as unhealthy\s+its health check fails/);
  expect(longestWait).toBeLessThan(PAUSE_MS);
  expect([status > 0, failed]).toEqual([true, { site: 0, port: 0 }]);
  expect(await versions()).toEqual(['v2', 'v2']);
  const health = await installation.command(['status']);
  expect(health.status).toBe(1);
  expect(health.text).toMatch(
    /^stack shop: its last deployment has failed; the last good deployment is release 2 \(\w+ Release v2\)$/m,
  );
}, 900_000);

it('a good release, with a health check', async () => {
  await commit('v6', { 'config/app.ini': 'title = Market\n' });
  const { status, failed, longestWait } = await underLoad('up');
  expect(longestWait).toBeLessThan(PAUSE_MS);
  expect([status, failed]).toEqual([0, { site: 0, port: 0 }]);
  expect(await page()).toMatch(/^v6 .* title=Market /);
}, 900_000);

it('a rollback, from an older checkout', async () => {
  const before = await migrations();
  await git('checkout', 'HEAD~5');
  const { status, text, failed, longestWait } = await underLoad('rollback', 'production', 'shop');
  expect(await git('status', '--porcelain')).toBe('');
  await git('checkout', '-');
  expect(longestWait).toBeLessThan(PAUSE_MS);
  expect(text).not.toContain('warning');
  expect([status, failed.site]).toEqual([0, 0]);
  expect(text).toMatch(/^3 \(current\) +20\S+Z +\w{7,} Release v6\n2 +20\S+Z +\w{7,} Release v2\n1 /m);
  expect(await versions()).toEqual(['v2', 'v2']);
  expect(await page()).toContain('title=Store');
  expect(await migrations()).toEqual(before);
}, 900_000);

it('`status` and `drift` tell of the rollback, and the next `up` deploys what the files say', async () => {
  expect(await command('status')).toMatch(/^on purpose: stack shop is rolled back to release 2 /m);
  const drift = await installation.command(['drift']);
  expect([drift.status, drift.text]).toEqual([1, expect.stringContaining('is rolled back to release 2')]);
  await command('up');
  expect(await versions()).toEqual(['v6', 'v6']);
  expect(await command('status')).not.toContain('rolled back');
}, 900_000);

it('a preview says that a change of the database may pause the site', async () => {
  const compose = installation.read('compose.yaml');
  installation.write('compose.yaml', compose.replace(/^ {2}db:\n/m, '$&    stop_grace_period: 30s\n'));
  expect(await command('preview')).toMatch(
    /may pause https:\S+: db stops before its new task starts, as it has a local volume/,
  );
  installation.write('compose.yaml', compose);
});

describe('after eight releases of a small stack', () => {
  const onAll = (script: string): Promise<string[][]> =>
    Promise.all(NODES.map((number) => machines.run(number, script)));
  const builds = "docker image ls --format '{{.Repository}}:{{.Tag}}' 'localhost:0/blog*'";
  const pulled = async (): Promise<number> =>
    new Set((await onAll(`docker image ls --quiet ${labImage('demo')}`)).flat()).size;
  const blog = (demo: string): string => `services:
  web: { build: ., stop_grace_period: 1s, deploy: { update_config: { monitor: 1s } } }
  tool: { image: '${labImage(demo)}', command: [hostname], deploy: { mode: replicated-job } }
`;
  let pulledBefore: number;

  beforeAll(async () => {
    await machines.run(
      1,
      `${pushImage('demo:first', 'demo:1', 'LABEL version=first')} && docker image rm ${labImage('demo:first')}`,
    );
    await onAll(`docker pull -q ${labImage('httpd:1')} && docker create --name mine ${labImage('httpd:1')}`);
    installation.write('blog/Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY page /www/page\n`);
    set(['stacks', 'blog'], { compose: 'blog/compose.yaml' });
    for (const version of [1, 2, 3, 4, 5, 6, 7, 8]) {
      installation.write('blog/page', `page ${version}`);
      installation.write('blog/compose.yaml', blog(version === 1 ? 'demo:first' : 'demo:1'));
      await command('up', '--only', 'blog');
      if (version === 6) pulledBefore = await pulled();
    }
  }, 1_800_000);

  it('the nodes have the images of six, few containers, and all that the user has put there', async () => {
    expect((await onAll(builds)).map(({ length }) => length)).toEqual([6, 6, 6]);
    expect([pulledBefore, await pulled()]).toEqual([2, 1]);
    const ended = await onAll('docker ps --quiet --filter status=exited --filter name=blog_');
    expect(Math.max(...ended.map(({ length }) => length))).toBeLessThanOrEqual(4);
    expect(await onAll("docker inspect mine --format '{{.State.Status}}'")).toEqual(NODES.map(() => ['created']));
    expect(await command('logs', 'production', 'blog')).toMatch(/^blog_tool /m);
  });

  it('a rollback to the oldest copies its image to a node that lacks it', async () => {
    await machines.run(
      2,
      `docker ps -aq -f status=exited -f name=blog_ | xargs -r docker rm; docker image rm $(${builds} | tail -n 1)`,
    );
    expect(await command('rollback', 'production', 'blog', '--to', '3')).toMatch(/copied \d+ of \d+ layers/);
    expect(await command('exec', 'production', 'blog_web', '--', 'cat', '/www/page')).toBe('page 3');
  });
});

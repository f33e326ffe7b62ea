/**
 * Releases from the packed package under load: while a worker is off, while the builder is off, and after a failed release
 * that moves a port. It prints the figures of docs/measurements.md.
 * @steps
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Keys, withValue } from '../../../config/file/edit';
import { LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { Load, type LoadCount } from '../../support/probes/load';
import { labImage } from '../../support/labs/stack-trial';

const FILE = 'Pulumi.production.yaml';
const MINUTES = 60_000;

const machines = LabMachines.withDocker('baddays', '10.234.0', '22 8000 8001', 640);
const installation = new Installation();
const figures: string[] = [];

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

function writeApplication(version: number, { port = 8000, isBroken = false } = {}): void {
  const web = {
    build: '.',
    init: true,
    ports: [`${port}:80`],
    ...(isBroken && { command: 'sh -c "exit 3"' }),
    healthcheck: { test: ['CMD', 'wget', '-qO-', 'http://127.0.0.1/'], start_period: '30s', start_interval: '1s' },
    deploy: { replicas: 3 },
  };
  installation.write('compose.yaml', JSON.stringify({ services: { web } }));
  installation.write('Dockerfile', `FROM ${labImage('httpd:1')}\nCOPY index.html /www/\n`);
  installation.write('.dockerignore', '*\n!index.html\n');
  installation.write('index.html', `v${version}`);
  set(['hosts', 'firewall', 'allow'], [{ port }]);
}

const urlOf = (node: number, port = 8000): string => `http://${machines.get(node).forward}:${port}/`;

function versionAt(node: number, port?: number): Promise<string> {
  return fetch(urlOf(node, port), { signal: AbortSignal.timeout(3000), headers: { connection: 'close' } }).then(
    (response) => response.text(),
    () => 'no answer',
  );
}

/** Sends four requests a second to node2, which is always on, and records the figures. */
async function underLoad(name: string, work: () => Promise<unknown>): Promise<Partial<Result> & LoadCount> {
  const [load, begun] = [new Load([urlOf(2)], 250), Date.now()];
  const result = await work().catch(async (error: unknown) => {
    await load.stop();
    throw error;
  });
  const seconds = Math.round((Date.now() - begun) / 1000);
  const count = await load.stop();
  figures.push(`${name}: ${seconds} s, ${count.failures.length} of ${count.requests} failed, ${count.longestWait} ms`);
  return { ...(result as Partial<Result>), ...count };
}

const up = (name: string, ...options: string[]) =>
  underLoad(name, () => installation.command(['up', '--yes', ...options]));

const tasks = (): Promise<string[]> =>
  machines.run(2, "docker service ps shop_web -f desired-state=running --format '{{.ID}} {{.Node}} {{.CurrentState}}'");

/** Waits until the swarm has noticed a node's state, and all replicas run. */
async function settled(node: number, state: 'ready' | 'down'): Promise<void> {
  const command = `docker node inspect node${node} --format {{.Status.State}} || true`;
  const isSettled = async (): Promise<boolean> =>
    (await machines.run(2, command)).join() === state &&
    (await tasks()).filter((task) => task.includes(' Running ')).length === 3;
  while (!(await isSettled())) await sleep(1000);
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2, 3, 4), installation.pack().then(({ file }) => installation.install(file))]);
  await installation.command(['init', '--managers', machines.get(1).address]);
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['nodes'], [...[1, 2, 3].map((number) => machines.node(number, 'manager')), machines.node(4, 'worker')]);
  set(['engine'], { daemon: { 'insecure-registries': ['registry.lab:5000'] } });
  set(['stacks'], { shop: { compose: 'compose.yaml' } });
  writeApplication(1);
  expect(await installation.command(['up', '--yes'])).toMatchObject({ status: 0 });
}, 20 * MINUTES);

afterAll(async () => {
  process.stderr.write(`${figures.join('\n')}\n`);
  await machines.end();
  installation.remove();
});

jest.setTimeout(10 * MINUTES);

it('a release on a good day costs no request', async () => {
  writeApplication(2);
  expect(await up('good day')).toMatchObject({ status: 0, failures: [] });
  expect(await versionAt(2)).toBe('v2');
});

it('a hot fix is released while a worker is off', async () => {
  await machines.off(4);
  await settled(4, 'down');
  writeApplication(3);
  const result = await up('worker off');
  expect(result).toMatchObject({ status: 0, failures: [] });
  expect(result.text).toContain('warning: node4: down');
  expect(result.text).toMatch(/node4 was down, and lacks the image shop-web:/);
  expect(await versionAt(2)).toBe('v3');
});

it('the worker comes back without the image, and gets no task when another node is lost', async () => {
  const back = await underLoad('return', () => machines.boot(4).then(() => settled(4, 'ready')));
  expect(back.failures).toEqual([]);
  // The routing mesh sends requests to the lost node's task until the node is Down.
  await underLoad('loss of another node', () => machines.off(3).then(() => settled(3, 'down')));
  expect((await machines.run(2, "docker service ps shop_web --format '{{.Error}}'")).join()).not.toContain('image');
  expect((await tasks()).join()).not.toContain('node4');
  expect(await versionAt(4)).toBe('v3');
});

it('status names the image, and one plain up completes the worker without restarting a task', async () => {
  await machines.boot(3);
  await settled(3, 'ready');
  expect(await installation.command(['status'])).toMatchObject({
    status: 1,
    text: expect.stringMatching(/node4 was down, and lacks the image shop-web:\w+\n.*up production/) as string,
  });
  const ids = async (): Promise<unknown[]> => (await tasks()).map((task) => task.split(' ')[0]);
  const before = await ids();
  expect(await up('completion')).toMatchObject({ status: 0, failures: [] });
  expect(await ids()).toEqual(before);
  expect(await installation.command(['status'])).toMatchObject({ status: 0 });
});

it('a hot fix is released, and rolled back, while the builder is off', async () => {
  await machines.off(1);
  await settled(1, 'down');
  writeApplication(4);
  expect(await up('builder off')).toMatchObject({ status: 0, failures: [] });
  expect(await versionAt(2)).toBe('v4');
  const rollback = await underLoad('rollback', () => installation.command(['rollback', 'production', 'shop']));
  expect(rollback).toMatchObject({ status: 0, failures: [] });
  expect(await versionAt(2)).toBe('v3');
  await machines.boot(1);
  await settled(1, 'ready');
  expect(await up('builder back')).toMatchObject({ status: 0, failures: [] });
});

it('a failing release that moves the port leaves the old version on the old port', async () => {
  writeApplication(5, { port: 8001, isBroken: true });
  expect(await up('failing release')).toMatchObject({ status: 1 });
  expect(await Promise.all([1, 2, 3, 4].map((node) => versionAt(node)))).toEqual(['v4', 'v4', 'v4', 'v4']);
});

it('the fix needs no refresh, and closes the old port', async () => {
  writeApplication(6, { port: 8001 });
  // Only Pulumi's screen shows a refresh.
  const result = await up('fix (the old port closes)', '--verbose');
  expect(result).toMatchObject({ status: 0 });
  expect(result.text).not.toContain('refresh');
  expect(await Promise.all([1, 2, 3, 4].map((node) => versionAt(node, 8001)))).toEqual(['v6', 'v6', 'v6', 'v6']);
  expect(await versionAt(2)).toBe('no answer');
  expect((await machines.run(2, 'cat /etc/pulumi-swarm/ports/*.*')).join()).not.toContain('8000');
  expect(await installation.command(['drift'])).toMatchObject({ status: 0 });
});

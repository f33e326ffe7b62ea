/** Failures from daily use on two machines: each is named with its evidence, and the fix of its message works. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { Environment } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { lasting } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';

const machines = LabMachines.withDocker('causes', '10.211.0', '22', 640);
const folder = mkdtempSync(path.join(tmpdir(), 'causes-'));
const nodes = (): object[] => [machines.node(1, 'manager'), machines.node(2, 'worker')];
let environment: Environment;
let stacks: Record<string, object> = {};

interface Options {
  deploy?: object;
  seconds?: number;
  networks?: object;
  volumes?: object;
}

/** Declares a stack with the one service `app`, on the worker. */
function declare(name: string, service: object, { deploy = {}, seconds = 300, ...objects }: Options = {}): void {
  const placement = { constraints: ['node.hostname == node2'] };
  const app = { image: labImage('demo:1'), stop_grace_period: '1s', deploy: { placement, ...deploy }, ...service };
  const compose = path.join(folder, `${name}.yaml`);
  writeFileSync(compose, JSON.stringify({ services: { app }, ...objects }));
  stacks[name] = { compose, convergeTimeoutSeconds: seconds };
}

function command(...words: Parameters<Environment['command']>): Promise<string> {
  environment.configure(existingEnvironment(nodes(), { stacks }));
  return environment.commandOrFail(...words);
}

async function expectSuccess(...words: Parameters<Environment['command']>): Promise<void> {
  expect(await command(...words)).not.toMatch(/^failed\n/);
}

beforeAll(async () => {
  await machines.start();
  await machines.boot(1, 2);
  environment = await Environment.create('e2e-causes', existingEnvironment(nodes()));
  await expectSuccess('up');
});

afterAll(async () => {
  await machines.end();
  environment.forget();
  rmSync(folder, { recursive: true });
});

it('status shows memory, disk and load of each node', async () => {
  const text = await command('status');
  expect(text).toContain(': healthy;');
  expect(text.match(/^node\d .* \d+% of \d+ MB +\d+% of [\d.]+ GB +\d+\.\d\d\/\d+$/gm)).toHaveLength(2);
});

describe('a failing health check, a memory limit and a full network', () => {
  const healthcheck = (...test: string[]): object => ({
    healthcheck: { test: ['CMD', ...test], interval: '2s', retries: 2 },
  });
  const hungry = { command: ['sh', '-c', 'head -c 40000000 /dev/zero | tail -n 1 >/dev/null && exec serve'] };
  // On a busy computer, it takes longer than the usual five seconds to fill its memory.
  const limit = (memory: string): object => ({
    deploy: { resources: { limits: { memory } }, update_config: { monitor: '40s' } },
  });
  const subnet = (name: string, cidr: string): object => ({ [name]: { ipam: { config: [{ subnet: cidr }] } } });
  const CAUSES = {
    check: /its health check fails: .*"curl": executable file not found[^]*use a program that the image has/,
    memory: /killed at its memory limit of 24M[^]*raise deploy.resources.limits.memory/,
    full: /the network full_small \(10.99.0.0\/29\) has no address left: it has 5[^]*another name and a larger subnet/,
  };

  it('are named by up, before its time limit', async () => {
    declare('check', healthcheck('curl', '-f', 'http://localhost:8080/'));
    declare('memory', hungry, limit('24M'));
    declare('full', { networks: ['small'] }, { networks: subnet('small', '10.99.0.0/29') });
    const text = await command('up');
    expect(text).toMatch(CAUSES.check);
    expect(text).toMatch(CAUSES.memory);
    expect(text).not.toMatch(/meant to run once|no progress for/);
  });

  it('are named by status, tasks and restart', async () => {
    await machines.run(1, 'docker service scale --detach full_app=6');
    // A task that has just been replaced is `running` for a moment.
    const lacking = async (): Promise<RegExp[]> => {
      const text = await command('status');
      return Object.values(CAUSES).filter((cause) => !cause.test(text));
    };
    expect(await lasting(async () => (await lacking()).map(String))).toEqual([]);
    expect(await command('tasks', 'full_app')).toMatch(CAUSES.full);
    await machines.run(1, 'docker service rm memory_app');
    expect(await command('restart', 'check_app')).toMatch(CAUSES.check);
  });

  it('go with their fixes', async () => {
    declare('check', healthcheck('wget', '-qO/dev/null', 'http://127.0.0.1:8080/'));
    declare('memory', hungry, limit('200M'));
    declare('full', { networks: ['large'] }, { deploy: { replicas: 6 }, networks: subnet('large', '10.98.0.0/27') });
    await expectSuccess('up');
    await expectSuccess('status');
  });
});

it('a crash loop fails status and up, also while its task runs, until the task lasts', async () => {
  stacks = {};
  const script = '[ ! -e /host/database ] || exec serve; sleep 20; echo cannot reach the database; exit 1';
  declare('loop', { command: ['sh', '-c', script], volumes: ['/srv:/host:ro'] }, { seconds: 40 });
  await command('up');
  const loop = /^failed\n[^]*^loop_app +1\/1[^]*replica 1 has just failed 3 times[^]*cannot reach the database/m;
  const end = Date.now() + 300_000;
  while (!loop.test(await command('status'))) expect(Date.now()).toBeLessThan(end);
  expect(await command('up')).toMatch(
    /^failed\n[^]*(failed|crashed) \d times[^]*cannot reach the database[^]*look for the cause in the log/,
  );
  await machines.run(2, 'touch /srv/database');
  declare('loop', { command: ['sh', '-c', script], volumes: ['/srv:/host:ro'] });
  await expectSuccess('up');
  await expectSuccess('status');
});

it('a full disk fails status, and is the cause of a failed pull', async () => {
  await machines.run(2, 'fallocate -l 100G /root/fill 2>/dev/null; truncate -s -8M /root/fill; df /');
  expect(await command('status')).toMatch(/^failed\n[^]*the disk of node2 is nearly full: \d+ [kM]B of/);
  declare('loop', { image: labImage('mariadb:1'), entrypoint: ['/bin/sh', '-c', 'read -r line </dev/ptmx'] });
  expect(await command('up')).toMatch(
    /cannot pull \S+mariadb.*node2: .*no space left on device\n.*no service was changed[^]*fix: free some space/,
  );
  await machines.run(2, 'rm /root/fill');
  await expectSuccess('up');
});

it('a stopped Docker is named, before and after its node is down', async () => {
  const format = '{{index .Options "com.docker.network.driver.overlay.vxlanid_list"}}';
  const [id = ''] = await machines.run(1, `docker network inspect loop_default --format '${format}'`);
  await machines.run(2, 'systemctl stop docker.socket docker');
  // Docker only sometimes leaves the network's interface behind.
  const leave = `ip link add $(printf vx-%06x-abcde ${id}) type vxlan id ${id} dstport 4789`;
  await machines.run(2, `ip -details link | grep 'vxlan id ${id} ' || ${leave}`);
  const stopped = 'the machine runs, but Docker is stopped\n  fix: start Docker: ';
  expect(await command('status')).toContain(stopped);
  expect(await lasting(async () => ((await command('status')).includes('node2: down') ? [] : ['not down']))).toEqual(
    [],
  );
  expect(await command('status')).toContain(stopped);
  await expectSuccess('up', '--refresh');
});

it('a clock that is far off fails status', async () => {
  await machines.run(2, "date -s '+5 minutes'");
  expect(await command('status')).toMatch(/^failed\n[^]*node2: its clock is \d+ s ahead of the others/);
  await machines.run(2, "date -s '-5 minutes'");
  stacks = {};
  await expectSuccess('up');
  await expectSuccess('status');
});

describe('expired certificates', () => {
  const restartAt = (number: number, time: string): Promise<string[]> =>
    machines.run(number, `systemctl stop docker.socket docker; date -s '${time}'; systemctl start docker`);

  it('of a worker are named with its clock, and it returns once that is right', async () => {
    await restartAt(2, '+100 days');
    const named = /node2: down.*its certificate for the swarm has expired.*\n.*its clock is \d+ s ahead/;
    expect(await lasting(async () => (named.test(await command('status')) ? [] : ['not named']))).toEqual([]);
    await machines.run(2, "date -s '-100 days'");
    await expectSuccess('repair');
    await expectSuccess('status');
  });

  it('of the manager are named by status and up, and a wrong clock can be corrected', async () => {
    await restartAt(1, '+100 days');
    const named = /node1: [^]*its certificate for the swarm has expired/;
    expect(await command('status')).toMatch(named);
    expect(await command('up', '--refresh')).toMatch(named);
    await restartAt(1, '-100 days');
    await expectSuccess('up', '--refresh');
  });

  it('of all nodes take a new swarm, in which the data stays', async () => {
    stacks = {};
    declare('kept', { volumes: ['data:/data'] }, { volumes: { data: {} } });
    await expectSuccess('up');
    const inApp = (command: string): Promise<string[]> =>
      machines.run(2, `docker exec $(docker ps -qf name=kept_app) sh -c '${command}'`);
    await inApp('echo rows >/data/file');
    await Promise.all([1, 2].map((number) => restartAt(number, '+100 days')));
    for (const number of [1, 2]) await machines.run(number, "docker swarm leave --force; date -s '-100 days'");
    await expectSuccess('up', '--refresh');
    expect(await inApp('cat /data/file')).toEqual(['rows']);
  });
});

/**
 * Ways to break an environment, from the packed package: each turns `status` red with its cause, `up` agrees, and the printed
 * fix turns both green. It prints the figures of docs/measurements.md.
 * @steps
 */
import { type Keys, withValue } from '../../../config/file/edit';
import { type Health } from '../../../operations/health/verdict';
import { LabMachines } from '../../support/existing';
import { Installation, type Result } from '../../support/installation';
import { labKeyFile } from '../../support/lab';
import { Load } from '../../support/probes/load';
import { lasting, missing } from '../../support/reliability';
import { labImage } from '../../support/labs/stack-trial';

const FILE = 'Pulumi.production.yaml';
const MINUTES = 60_000;
const CALLS = 100;

const machines = LabMachines.withDocker('verdict', '10.240.0', '22 8000', 640);
const installation = new Installation();
const figures: string[] = [];

function set(keys: Keys, value: unknown): void {
  installation.write(FILE, withValue(installation.read(FILE), ['config', 'swarm:environment', ...keys], value));
}

function writeApplication(worker: object = {}): void {
  const services = {
    web: { build: 'web', init: true, ports: ['8000:80'], deploy: { replicas: 2 } },
    worker: { image: labImage('httpd:1'), init: true, command: 'sleep 100000', ...worker },
    report: { build: 'report', command: 'true', deploy: { mode: 'replicated-job' } },
  };
  installation.write('compose.yaml', JSON.stringify({ services }));
  for (const name of ['web', 'report'])
    installation.write(`${name}/Dockerfile`, `FROM ${labImage('httpd:1')}\nLABEL part=${name}\n`);
}

const status = (): Promise<Result> => installation.command(['status']);
const up = (): Promise<Result> => installation.command(['up', '--yes']);

async function untilStatusShows(pattern: RegExp): Promise<void> {
  const otherText = async (): Promise<string[]> => {
    const { text } = await status();
    return pattern.test(text) ? [] : [text];
  };
  expect(await lasting(otherText)).toEqual([]);
}

async function expectGreen(): Promise<void> {
  const green = { status: 0, text: expect.stringContaining('production: healthy') as string };
  expect(await up()).toMatchObject(green);
  expect(await status()).toMatchObject(green);
}

/** Expects the causes from `status` and `up`, and runs the command that `status` prints as the fix of the first one. */
async function expectRedUntilFixed(...causes: [RegExp, ...RegExp[]]): Promise<void> {
  const results = [await status(), await up()];
  for (const result of results) {
    for (const cause of causes) expect(result.text).toMatch(cause);
    expect(result.status).toBe(1);
  }
  const fixed = new RegExp(`${causes[0].source}[^]*?fix: .*?npx pulumi-swarm (.*)`).exec(results[0]?.text ?? '');
  expect(await installation.command(fixed?.at(-1)?.split(' ') ?? ['no fix'])).toMatchObject({ status: 0 });
  await expectGreen();
}

beforeAll(async () => {
  await machines.start();
  await Promise.all([machines.boot(1, 2, 3), installation.pack().then(({ file }) => installation.install(file))]);
  await installation.command(['init', '--managers', machines.get(1).address]);
  set(['ssh'], { privateKeyFile: labKeyFile });
  set(['nodes'], [machines.node(1, 'manager'), machines.node(2, 'worker'), machines.node(3, 'worker')]);
  set(['hosts', 'firewall', 'allow'], [{ port: 8000 }]);
  const services = { report: { schedule: '0 4 1 1 *' } };
  set(['stacks'], { shop: { compose: 'compose.yaml', services, convergeTimeoutSeconds: 60 } });
  writeApplication();
}, 20 * MINUTES);

afterAll(async () => {
  process.stderr.write(`${figures.join('\n')}\n`);
  await machines.end();
  installation.remove();
});

jest.setTimeout(15 * MINUTES);

it('a first up that fails is red, and green after the fix', async () => {
  set(['stacks', 'shop', 'services'], {});
  installation.write('compose.yaml', JSON.stringify({ services: { web: { image: labImage('nothing:1') } } }));
  expect(await up()).toMatchObject({ status: 1 });
  expect(await status()).toMatchObject({
    status: 1,
    text: expect.stringMatching(/stack shop: its last deployment has failed\n.*nothing:1/) as string,
  });
  set(['stacks', 'shop', 'services'], { report: { schedule: '0 4 1 1 *' } });
  writeApplication();
  const { text } = await up();
  expect(text).toMatch(/note: no alarms are set up.*\n.*add visualizer production --alarms ntfy/);
  expect((await up()).text).not.toContain('note:');
  await expectGreen();
});

it('the logs of services have a limit, although the engines have none', async () => {
  const inspect = "docker ps -q | xargs -r docker inspect -f '{{.HostConfig.LogConfig}}'";
  const settings = await Promise.all([1, 2, 3].map((node) => machines.run(node, inspect)));
  expect([...new Set(settings.flat())]).toEqual(['{json-file map[max-file:3 max-size:10.00m]}']);
  expect((await status()).text).not.toContain('logs without a limit');
});

// With two cores, the ratio is 1.7 to 2.2, so this can fail. The likely cause: in the minute after a deployment, `status` also
// sends the scheduler program, which bash reads byte by byte. That takes 280 ms on a lab machine, and 16 ms on a real kernel.
it('status takes less than twice as long as a command on all nodes', async () => {
  const seconds = { status: [] as number[], run: [] as number[] };
  for (let round = 0; round < 5; round++) {
    for (const [name, args] of [
      ['status', ['status']],
      ['run', ['run', 'production', 'true']],
    ] as const) {
      const begin = performance.now();
      expect(await installation.command(args)).toMatchObject({ status: 0 });
      seconds[name].push((performance.now() - begin) / 1000);
    }
  }
  const median = (all: number[]): number => all.sort((one, other) => one - other)[2] ?? NaN;
  figures.push(`status: ${median(seconds.status).toFixed(2)} s; run true: ${median(seconds.run).toFixed(2)} s`);
  expect(median(seconds.status)).toBeLessThan(2 * median(seconds.run));
});

// Before the faults: their fixes restart tasks, and `status` rightly warns of recent restarts.
it(
  `a healthy swarm is green in ${CALLS} calls under load`,
  async () => {
    const load = new Load(
      [1, 2, 3].map((node) => `http://${machines.get(node).forward}:8000/`),
      100,
    );
    const findings: unknown[] = [];
    try {
      for (let call = 0; call < CALLS; call++) {
        const health = JSON.parse((await installation.command(['status', '--json'])).stdout) as Health;
        if (!health.isHealthy) findings.push(health);
        findings.push(...health.findings.filter(({ severity }) => severity === 'warning'));
      }
    } finally {
      const { requests, failures } = await load.stop();
      figures.push(
        `${CALLS} calls under load: ${findings.length} findings; ${failures.length} of ${requests} requests failed`,
      );
    }
    expect(findings).toEqual([]);
  },
  30 * MINUTES,
);

it('a paused container', async () => {
  const pause = 'docker ps -q -f name=shop_worker | xargs -r docker pause';
  await Promise.all([1, 2, 3].map((node) => machines.run(node, pause)));
  await expectRedUntilFixed(/shop_worker: its container on node\d is paused/);
});

it('a published port that was removed', async () => {
  await machines.run(1, 'docker service update --quiet --publish-rm 80 shop_web');
  await expectRedUntilFixed(/shop_web: no longer publishes port 8000\/tcp/);
});

it('a slip in the environment file that was never deployed is no fault', async () => {
  const text = installation.read(FILE);
  installation.write(FILE, `${text}  a: b: c\n x`);
  const result = await status();
  installation.write(FILE, text);
  expect(result).toMatchObject({ status: 0 });
});

it('a removed stack', async () => {
  await machines.run(1, 'docker stack rm shop');
  await expectRedUntilFixed(/stack shop: none of its services is in the swarm/);
});

it('a node that has left the swarm', async () => {
  await machines.run(3, 'docker swarm leave');
  const stateOfNode = (): Promise<string[]> => machines.run(1, 'docker node inspect node3 -f {{.Status.State}}');
  expect(await lasting(async () => missing(['down'], await stateOfNode()))).toEqual([]);
  await expectRedUntilFixed(/node3: has left the swarm/);
});

it('a node that was removed from the swarm', async () => {
  await machines.run(1, 'docker node rm --force node3');
  await expectRedUntilFixed(/node3: is not in the swarm/);
});

it('a routing mesh that has lost its rules', async () => {
  await machines.run(2, 'iptables -w -t nat -F DOCKER-INGRESS');
  await expectRedUntilFixed(/port 8000\/tcp of shop_web can’t be reached on node2: Docker’s iptables rules/);
});

it('a worker that crashes after 20 s is shown at once, and fails status and up when it keeps crashing', async () => {
  writeApplication({ command: 'sh -c "sleep 20; echo out of disk; exit 1"' });
  const released = await up();
  // The release may be over before the first crash.
  if (released.status === 0) {
    await untilStatusShows(/shop_worker: .*(restarted|0\/1 running)/);
    // `up` hasn't seen that crash, so it watches the next task for only ten seconds, and may end with a warning.
    expect((await up()).text).toContain('out of disk');
    await untilStatusShows(/shop_worker: .*has just failed 3 times/);
    expect(await up()).toMatchObject({ status: 1, text: expect.stringContaining('out of disk') as string });
  } else expect(released.text).toMatch(/out of disk[^]*rolled back|rolled back[^]*out of disk/);
  expect(await status()).toMatchObject({ status: 1, text: expect.stringContaining('shop_worker') as string });
  writeApplication();
  await expectGreen();
});

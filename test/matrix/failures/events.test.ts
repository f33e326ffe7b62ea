/**
 * The events of docs/recovery.md, each handled as it says, and timed for docs/measurements.md. Each test goes on from the one before.
 * @steps
 */
import { Environment } from '../../support/environment';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { lasting } from '../../support/reliability';

const SUBNET = '10.71.0';
/** Where node4 moves to. It keeps its first address for SSH, as the lab forwards to that one. */
const MOVED = { address: `${SUBNET}.44` };

describe('a swarm with autolock is healthy again', () => {
  const machines = LabMachines.withDocker('events', SUBNET);
  let environment: Environment;

  const configuration = (managers: number[], fourth: object): object =>
    existingEnvironment([...managers.map((number) => machines.node(number, 'manager')), fourth], {
      cluster: { autolock: true },
      stacks: { web: { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '4' } } },
    });
  const problems = (): Promise<string[]> =>
    environment.command('status').then(
      () => [],
      (error: unknown) => [String(error)],
    );
  /** Prints the time from the first step until `status` finds nothing wrong. */
  const expectHealthyAfter = async (steps: () => Promise<unknown>): Promise<void> => {
    const begin = Date.now();
    await steps();
    expect(await lasting(problems)).toEqual([]);
    process.stderr.write(
      `  ${expect.getState().currentTestName ?? ''}: ${Math.round((Date.now() - begin) / 1000)} s\n`,
    );
  };
  const cutPower = (...numbers: number[]) => Promise.all(numbers.map((number) => machines.off(number)));

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3, 4);
    environment = await Environment.create('e2e-events', configuration([1, 2, 3], machines.node(4, 'worker')));
    await environment.command('up');
    await environment.command('run', '--', 'sync');
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('after a power cut', async () => {
    await cutPower(1, 2, 3, 4);
    await expectHealthyAfter(() => Promise.all([environment.command('on'), machines.boot(1, 2, 3, 4)]));
  });

  it('after lost quorum', async () => {
    await cutPower(1, 2);
    await expectHealthyAfter(async () => {
      await machines.boot(1, 2);
      expect(await environment.command('up', '--refresh')).not.toContain('has locked itself');
    });
  });

  it('after a lost unlock key', async () => {
    await machines.run(2, 'systemctl restart docker');
    const isExplained = async () =>
      (await problems()).some((text) => /node2: .*it is locked\n.* up .*--refresh/.test(text));
    expect(await lasting(async () => ((await isExplained()) ? [] : ['status doesn’t name the lock']))).toEqual([]);
    await expectHealthyAfter(async () => {
      const [key = ''] =
        /SWMKEY\S+/.exec(await environment.command('run', '--nodes', 'node1', '--', 'docker swarm unlock-key')) ?? [];
      await machines.run(2, `echo ${key} | docker swarm unlock`);
    });
  });

  it('after a full disk', async () => {
    await machines.run(4, 'fallocate -l 9G /srv/large; cat /dev/zero >/srv/rest; true');
    await expectHealthyAfter(async () => {
      expect(await environment.command('run', '--', 'df -h /')).toMatch(/^node4 .* 100% /m);
      await environment.command(
        'run',
        '--nodes',
        'node4',
        '--',
        'rm /srv/large /srv/rest && docker image prune --all --force',
      );
      await environment.command('up', '--refresh');
    });
  });

  it('after a moved address', async () => {
    await machines.run(4, `ip address add ${MOVED.address}/24 dev vec0`);
    // The other nodes drop overlay traffic that doesn't come from the advertise address.
    await machines.run(4, `ip route replace ${SUBNET}.0/24 dev vec0 src ${MOVED.address}`);
    environment.configure(configuration([1, 2, 3], machines.node(4, 'worker', MOVED)));
    await expectHealthyAfter(async () => {
      await machines.run(4, 'docker swarm leave');
      await environment.command('up');
    });
    expect(await machines.run(4, "docker info --format '{{.Swarm.NodeAddr}}'")).toEqual([MOVED.address]);
  });

  it('after a dead manager', async () => {
    // The worst one to lose: at its promotion, node4 turns to the manager that it has joined through.
    const [joined = ''] = await machines.run(4, 'cat /var/lib/docker/swarm/docker-state.json');
    const dead = Number(/"RemoteAddr":"[\d.]+(\d):/.exec(joined)?.[1]);
    const others = [1, 2, 3].filter((number) => number !== dead);
    await cutPower(dead);
    environment.configure(configuration(others, machines.node(4, 'manager', MOVED)));
    await expectHealthyAfter(() => environment.command('up'));
    expect(await machines.run(4, "docker node ls -f role=manager --format '{{.Hostname}}'")).toEqual(
      [...others, 4].map((number) => `node${number}`),
    );
    // The routing mesh takes the four tasks in turn.
    const ask = 'for i in $(seq 8); do curl -s -m 2 -o /dev/null -w "%{http_code}\\n" 127.0.0.1:8080; done; true';
    const failed = async (number: number) => (await machines.run(number, ask)).filter((status) => status !== '200');
    for (const number of [...others, 4]) expect(await lasting(() => failed(number), 30)).toEqual([]);
  });
});

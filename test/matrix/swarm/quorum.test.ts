/**
 * Two of three managers are lost for good: the swarm is brought back from the third, with all that ran on it.
 * @steps
 */
import { changesOf, Environment, succeed } from '../../support/environment';
import { type Outcome } from '../../support/pulumi/outcome';
import { existingEnvironment, LabMachines } from '../../support/existing';
import { fetchText } from '../../support/lab';

const WEB = { compose: 'test/support/compose/web.yaml', variables: { REPLICAS: '2' } };

describe('a swarm that has lost quorum', () => {
  const machines = LabMachines.withDocker('quorum', '10.97.0');
  let environment: Environment;
  let before: object;

  const config = (...managers: number[]): object =>
    existingEnvironment(
      managers.map((number) => machines.node(number, 'manager', { labels: { zone: `z${number}` } })),
      {
        cluster: { defaultAddressPools: ['10.30.0.0/16'], subnetSize: 26 },
        limits: { quorumSeconds: 20 },
        stacks: { web: WEB },
      },
    );
  /** What only another swarm would have otherwise, as the third machine has it. */
  const identity = async (): Promise<object> => {
    const { ID, CreatedAt, DefaultAddrPool, SubnetSize } = JSON.parse(
      (await machines.run(3, "docker info --format '{{json .Swarm.Cluster}}'")).join(),
    ) as Record<string, unknown>;
    return { ID, CreatedAt, DefaultAddrPool, SubnetSize };
  };
  const upWithoutLost = async (): Promise<Outcome> => {
    process.env.SWARM_ALLOW_QUORUM_LOSS = environment.name;
    return environment.up().finally(() => delete process.env.SWARM_ALLOW_QUORUM_LOSS);
  };

  beforeAll(async () => {
    await machines.start();
    await machines.boot(1, 2, 3);
    environment = await Environment.create('e2e-quorum', config(1, 2, 3));
    succeed(await environment.up());
    before = await identity();
    await Promise.all([machines.disconnect(1), machines.disconnect(2)]);
  });

  afterAll(async () => {
    await machines.end();
    environment.forget();
  });

  it('is left unchanged, and the error has the arithmetic and the steps to recover', async () => {
    environment.configure(config(3));
    const outcome = await environment.up();
    expect(outcome.succeeded).toBe(false);
    expect(outcome.text).toMatch(
      /failed: only node3 can recover the swarm: 3 managers, 1 reachable now, 2 needed\n\s+fix: start the managers that are down, or continue without them .*: SWARM_ALLOW_QUORUM_LOSS=e2e-quorum setup\/command up e2e-quorum/,
    );
    expect(await machines.run(3, "docker info --format '{{.Swarm.Error}}'")).toEqual([
      expect.stringContaining('does not have a leader'),
    ]);
  });

  it('goes on from the manager that is left, also when that was restarted meanwhile, and its services run again', async () => {
    await machines.run(3, 'systemctl restart docker');
    const outcome = succeed(await upWithoutLost());
    expect(outcome.text).toMatch(
      /warning: continuing without the managers that can’t be reached, as requested: only node3/,
    );
    expect(await identity()).toEqual(before);
    const format = '{{.Hostname}} {{.Status}} {{.ManagerStatus}}';
    expect(await machines.run(3, `docker node ls --format '${format}'`)).toEqual(['node3 Ready Leader']);
    await machines.run(3, `timeout 60 sh -c "until docker service ls | grep -q ' 2/2 '; do sleep 0.5; done"`);
    expect(await machines.services(3)).toEqual(['web_web 2/2']);
    expect(await fetchText(`http://${machines.get(3).forward}:8080/`)).not.toBe('');
  });

  it('works like any other swarm after the recovery', async () => {
    expect(changesOf(succeed(await environment.up({ refresh: true })))).toEqual([]);
  });

  it('is formed again from its file when no machine is in it any more', async () => {
    await machines.run(3, 'docker swarm leave --force');
    succeed(await environment.up({ refresh: true }));
    expect(await identity()).not.toMatchObject({ ID: (before as { ID: string }).ID });
    expect(await machines.run(3, "docker node inspect self --format '{{.Spec.Labels.zone}}'")).toEqual(['z3']);
    expect(await machines.services(3)).toEqual(['web_web 2/2']);
  });
});

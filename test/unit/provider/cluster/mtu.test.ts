import { setTimeout as sleep } from 'node:timers/promises';
import * as fc from 'fast-check';
import { mtuOf } from '../../../../core/swarm/mtu';
import { pathsAmong } from '../../../../core/swarm/preflight/path-mtu';
import { type Probe } from '../../../../core/swarm/preflight/reachability';
import { importSource } from '../../../../environment/import-source';
import { type ClusterInputs } from '../../../../provider/resources/cluster/properties';
import { ClusterResource } from '../../../../provider/resources/cluster/resource';
import { joinSwarm } from '../../../../provider/resources/node/join';
import { measureMtus, type PathEnd } from '../../../../provider/resources/preflight/path-mtu';
import { Importer } from '../../../../provider/run/importer';
import type * as simulatedTime from '../../../support/simulated-time';
import { Scene } from '../../../support/simulation/scene';

jest.mock('node:timers/promises', () =>
  jest.requireActual<typeof simulatedTime>('../../../support/simulated-time').simulatedTimers(),
);

describe('measuring the MTU', () => {
  /** @param passes whether a packet gets an answer, in a round that is counted from 0 */
  const end = (name: string, passes: (size: number, round: number) => boolean, interfaceMtu = 1500) => {
    const own = { rounds: 0 };
    const ask = (probes: readonly Probe[]) => {
      const round = own.rounds++;
      const lost = probes.filter(({ port }) => !passes(Number(port.split('/')[2]), round));
      return Promise.resolve(lost.map((probe) => ({ ...probe, why: 'no answer' })));
    };
    return Object.assign(own, { name, address: name, process: { ask }, answersAt: 'udp/4789', interfaceMtu });
  };
  const measured = async (...ends: PathEnd[]) => Object.fromEntries(await measureMtus(ends));

  it('finds every size exactly, also if a round after the first is lost as a whole', async () => {
    const sizes = fc.integer({ min: 576, max: 1500 });
    const property = fc.property(sizes, fc.integer({ min: 1, max: 5 }), async (mtu, lostRound) => {
      const passes = (size: number, round: number) => size <= mtu && round !== lostRound;
      expect(await measured(end('a', passes), end('b', passes))).toEqual({ a: mtu, b: mtu });
    });
    await fc.assert(property, { seed: 1, numRuns: 300 });
  });

  it('takes one round if the interfaces’ MTUs are right, and blames only the machine with the small one', async () => {
    const ends = [end('a', () => true), end('b', () => true, 1420), end('c', () => true)];
    expect(await measured(...ends)).toEqual({ a: 1500, b: 1420, c: 1500 });
    expect(ends.map(({ rounds }) => rounds)).toEqual([1, 1, 1]);
  });

  it('reports nothing for machines that answer no packet at all', async () => {
    expect(
      await measured(
        end('a', () => false),
        end('b', () => false),
      ),
    ).toEqual({});
  });

  it('crosses every boundary between two groups of machines, with at most three paths to each machine', async () => {
    const property = fc.property(fc.array(fc.boolean(), { minLength: 2, maxLength: 40 }), (sides) => {
      const members = sides.map((side) => ({ side }));
      const paths = pathsAmong(members);
      expect(paths.some(({ from, to }) => from.side && !to.side)).toBe(new Set(sides).size === 2);
      expect(paths.some(({ from, to }) => from === to)).toBe(false);
      expect(Math.max(...members.map((one) => paths.filter(({ to }) => to === one).length))).toBeLessThanOrEqual(3);
    });
    await fc.assert(property, { seed: 1 });
  });
});

describe('the MTU of a swarm', () => {
  const begin = () => {
    const scene = new Scene();
    for (const machine of scene.simulation.addMachines(3)) machine.prepare();
    const managers = scene.swarm.managers.slice(0, 1);
    const cluster = new ClusterResource(scene.run, new Importer(() => Promise.resolve(importSource)));
    const inputs = (more: Partial<ClusterInputs>): ClusterInputs => ({ name: 'test', managers, ...more });
    const create = (more: Partial<ClusterInputs>) => cluster.create(inputs(more), scene.context);
    const join = async (clusterId: string) => {
      const { address } = scene.simulation.machine('n2');
      const known = managers.map((one) => ({ ...one, address: scene.simulation.machine('n1').address }));
      const node = {
        name: 'n2',
        connection: { host: 'n2', hostKey: 'a key', privateKey: 'a key' },
        address,
        role: 'worker' as const,
        clusterId,
        managers: known,
      };
      await joinSwarm(scene.run, node, scene.context);
    };
    const gateways = (name: string) => [...scene.simulation.machine(name).networks.values()].map(mtuOf);
    return { scene, cluster, inputs, create, join, gateways };
  };

  it('is given to ingress, to the gateway bridge of each node, and to overlay networks without their own', async () => {
    const { scene, create, join, gateways } = begin();
    const { id, outputs } = await create({ pathMtu: 1400 });
    await join(id);
    await scene.deploy(`
      services: {web: {image: web:1, networks: [default, secure, own]}}
      networks:
        secure: {driver_opts: {encrypted: ''}}
        own: {driver_opts: {com.docker.network.driver.mtu: '1300'}}`);
    const { ingress, networks } = scene.simulation.swarm.objects;
    expect([outputs.mtu, mtuOf(ingress), gateways('n1'), gateways('n2')]).toEqual([1400, 1400, [1400], [1400]]);
    expect(Object.fromEntries([...networks.values()].map((one) => [one.Name, mtuOf(one)]))).toEqual({
      app_default: 1400,
      app_secure: 1400,
      app_own: 1300,
    });
    expect(scene.warnings).toEqual([]);
  });

  it('stays Docker’s default on Ethernet', async () => {
    const { scene, create, gateways } = begin();
    const { outputs } = await create({ pathMtu: 1500 });
    expect([outputs.mtu, mtuOf(scene.simulation.swarm.objects.ingress), gateways('n1')]).toEqual([
      undefined,
      undefined,
      [],
    ]);
  });

  it('is the declared one, whatever was measured', async () => {
    const { scene, create } = begin();
    expect((await create({ pathMtu: 1400, mtu: 9000 })).outputs.mtu).toBe(9000);
    expect(scene.warnings).toEqual([]);
  });

  it('is set by the next run if the first has ended without an ingress network', async () => {
    const { scene, create, gateways } = begin();
    await create({});
    await sleep(1000);
    scene.simulation.swarm.objects.ingress = undefined;
    expect([(await create({ pathMtu: 1400 })).outputs.mtu, gateways('n1')]).toEqual([1400, [1400]]);
  });

  it('is not changed in a running swarm, which gets a warning with the steps', async () => {
    const { scene, create, join } = begin();
    await join((await create({})).id);
    expect((await create({ pathMtu: 1400 })).outputs.mtu).toBeUndefined();
    expect(scene.warnings).toEqual([
      expect.stringMatching(/MTU of 1500.* only 1400[^]*set `mtu: 1400` and `protect: false`/),
    ]);
    await expect(create({ mtu: 1400 })).rejects.toThrow('has mtu 1500 instead of 1400');
  });

  it('changes only with a new swarm, and its present value ends the warning', async () => {
    const { scene, cluster, inputs, create } = begin();
    const old = { ...(await create({})), inputs: inputs({}) };
    const diff = (more: Partial<ClusterInputs>) =>
      cluster.diff(old, inputs({ pathMtu: 1400, owner: old.outputs.owner, ...more }), scene.context);
    expect([diff({ mtu: 1500 }).changes, scene.warnings]).toEqual([{}, []]);
    expect([diff({}).changes, scene.warnings.length]).toEqual([{}, 1]);
    expect(() => diff({ mtu: 1400 })).toThrow('this replaces the swarm');
    expect(diff({ mtu: 1400, protect: false })).toMatchObject({ changes: { mtu: { replace: true } } });
  });
});

import * as fc from 'fast-check';
import type { ApiNode, ApiService } from '../../../../../core/docker/types';
import { canonical } from '../../../../../core/swarm/services/tasks';
import { rankNodes } from '../../../../../core/swarm/data/volumes/choose-nodes';
import { planHandover, sourceOf } from '../../../../../core/swarm/data/volumes/handover';
import { nodesText } from '../../../../../core/swarm/data/volumes/location';
import {
  withDisposable,
  withoutMarks,
  withPin,
  withPlacement,
  withReplicasBeforeStop,
} from '../../../../../core/swarm/data/volumes/marks';
import { planPins } from '../../../../../core/swarm/data/volumes/plan';
import { aNode, aTask, using } from '../builders';
import type { SwarmSnapshot } from '../../../../../core/swarm/snapshot';

const [a, b, c] = [aNode({ name: 'a' }), aNode({ name: 'b' }), aNode({ name: 'c' })];

/** @param running each service with the nodes of its tasks */
function swarmWith(...running: [ApiService, ...string[]][]): SwarmSnapshot {
  const tasks = running.flatMap(([service, ...nodes]) => nodes.map((node, slot) => aTask(service, { node, slot })));
  return { nodes: [a, b, c], services: running.map(([service]) => service), tasks };
}

describe('the pins of any stack', () => {
  const stacks = fc
    .array(
      fc.tuple(fc.subarray(['u', 'v', 'w', 'x'], { minLength: 1 }), fc.subarray(['a', 'b', 'c'], { minLength: 1 })),
      { maxLength: 5 },
    )
    .map((list) =>
      list.map(([volumes, nodes], index): [ApiService, ...string[]] => [using(`s${index}`, volumes), ...nodes]),
    );
  const plan = ({ services }: SwarmSnapshot, look: SwarmSnapshot) =>
    planPins(
      { name: 'app', specs: services.map(({ Spec }) => Spec), policies: { default: 'pinned' } },
      look,
      new Map(),
    );

  it('are exactly the nodes where its services run, and change nothing else', async () => {
    const property = fc.property(stacks, (running) => {
      const look = swarmWith(...running);
      const { placements, specs } = plan(look, look);
      expect(placements.map(({ nodes }) => nodesText(nodes))).toEqual(running.map(([, ...nodes]) => nodes.join(', ')));
      expect(canonical(specs.map(withoutMarks))).toBe(canonical(look.services.map(({ Spec }) => Spec)));
    });
    await fc.assert(property, { seed: 1 });
  });

  it('put each new volume on one node, however the services share them', async () => {
    const property = fc.property(stacks, (wanted) => {
      const { placements } = plan(swarmWith(...wanted), swarmWith());
      const copies = placements.flatMap(({ volumes, nodes }) =>
        nodes.flatMap(({ ID }) => volumes.map((name) => name + ID)),
      );
      expect(placements).toHaveLength(wanted.length);
      expect(new Set(copies).size).toBe(new Set(placements.flatMap(({ volumes }) => volumes)).size);
    });
    await fc.assert(property, { seed: 1, numRuns: 500 });
  });
});

describe('the node for a new volume', () => {
  const { Spec: other } = using('other', []);
  const unfit = (description: Partial<ApiNode['Description']>): ApiNode => ({
    ...a,
    Description: { ...a.Description, ...description },
  });

  it.each([
    ['fewer tasks', a, 'id-a'],
    ['another architecture', unfit({ Platform: { Architecture: 'aarch64', OS: 'linux' } }), 'id-b'],
    ['too little memory', unfit({ Resources: { MemoryBytes: 1e9 } }), 'id-b'],
    ['availability drain', aNode({ name: 'a', availability: 'drain' }), 'id-b'],
  ])('is chosen among a busy one and one with %s', (_, node, chosen) => {
    const spec = withPlacement(using('db', ['data']).Spec, { Platforms: [{ Architecture: 'amd64' }] });
    spec.TaskTemplate.Resources = { Reservations: { MemoryBytes: 2e9 } };
    expect(rankNodes([b, node], spec, (one) => (one === b ? [other] : []))[0]?.ID).toBe(chosen);
  });
});

describe('a move', () => {
  const fromAToC = (look: SwarmSnapshot) => planHandover(look, 'data', c, (node) => node === a);
  const db = using('db', ['data', 'logs']);

  it('takes along the other volumes of its services, and their services', () => {
    const look = swarmWith([db, 'a'], [using('shipper', ['logs', 'queue']), 'a'], [using('web', ['uploads']), 'a']);
    const { volumes, moving } = fromAToC(look);
    expect(volumes).toEqual(['data', 'logs', 'queue']);
    expect(moving.map(({ service, nodes }) => `${service.Spec.Name} ${nodesText(nodes)}`)).toEqual([
      'db c',
      'shipper c',
    ]);
  });

  it('leaves the other replicas with their copies', () => {
    const look = swarmWith([db, 'a', 'b']);
    expect(() => sourceOf(look, 'data', [a, b])).toThrow('a, b each have a copy');
    expect(fromAToC(look).moving[0]?.nodes).toEqual([b, c]);
  });

  it.each([
    [
      'c does not meet a constraint of db: node.hostname == a',
      using('db', ['data'], { constraints: ['node.hostname == a'] }),
    ],
    ['db is a global service', using('db', ['data'], { mode: { Global: {} } })],
    ['it is disposable', { ...db, Spec: withDisposable(db.Spec, ['data']) }],
  ])('is refused if %s', (cause, service) => {
    expect(() => fromAToC(swarmWith([service, 'a']))).toThrow(cause);
  });

  it('takes no old copy for a lost one, but continues after an interruption between the labels', () => {
    const Spec = withPin(db.Spec, { kind: 'pinned', hostnames: ['a'] }, ['data']);
    expect(() => sourceOf(swarmWith([{ ...db, Spec }]), 'data', [b])).toThrow('no node of the swarm has its live copy');
    expect(sourceOf(swarmWith([{ ...db, Spec: withReplicasBeforeStop(Spec, 1) }]), 'data', [a, c])).toBe(a);
  });
});

import * as fc from 'fast-check';
import type { ApiNode, ApiService } from '../../../../../core/docker/types';
import {
  isLabelOfVolume,
  liveLabel,
  pinLabel,
  withReplicasBeforeStop,
} from '../../../../../core/swarm/data/volumes/marks';
import {
  assertSettled,
  assertUnused,
  isEndedTask,
  type RemovalChoice,
} from '../../../../../core/swarm/data/volumes/removal';
import { aNode, aTask, using } from '../builders';
import type { SwarmSnapshot } from '../../../../../core/swarm/snapshot';

const [a, b, c] = [aNode({ name: 'a' }), aNode({ name: 'b' }), aNode({ name: 'c' })];
const db = using('db', ['data']);

function swarmWith(service: ApiService, nodes: readonly ApiNode[]): SwarmSnapshot {
  const tasks = nodes.map(({ Description }, slot) => aTask(service, { node: Description.Hostname, slot }));
  return { nodes: [a, b, c], services: [service], tasks };
}

function verdict(look: SwarmSnapshot, choice: Partial<RemovalChoice> = {}): string {
  try {
    assertUnused({ volume: 'data', copies: [a, b], declared: [], ...choice }, look);
    return 'allowed';
  } catch (error) {
    return String(error);
  }
}

describe('the removal of a volume', () => {
  const others = swarmWith(using('web', ['files']), [a]);

  it.each<[string, SwarmSnapshot, Partial<RemovalChoice>, string]>([
    ['is allowed if no service mounts it', others, {}, 'allowed'],
    ['is refused if only the state has its service', others, { declared: ['db'] }, 'it is declared for db'],
    ['is refused for a service without tasks', swarmWith(db, []), { named: b }, 'it is used by db'],
    ['needs the node of an old copy', swarmWith(db, [a]), {}, 'to remove the old copy on b, name its node'],
    ['is allowed for an old copy', swarmWith(db, [a]), { named: b, declared: ['db'] }, 'allowed'],
    [
      'is refused for an old copy if the live one is not found',
      swarmWith(db, [c]),
      { named: b },
      'may be the last one',
    ],
  ])('%s', (_, look, choice, text) => {
    expect(verdict(look, choice)).toContain(text);
  });

  it('never takes a copy that a service uses, or its last one', async () => {
    const [some, one] = [fc.subarray([a, b, c]), fc.constantFrom(a, b, c, undefined)];
    const property = fc.property(some, some, one, (running, copies, named) => {
      const removed = verdict(swarmWith(db, running), { copies, named }) === 'allowed' ? [named ?? copies].flat() : [];
      expect(removed.filter((node) => running.includes(node))).toEqual([]);
      expect(removed.length === 0 || copies.some((node) => running.includes(node))).toBe(true);
    });
    await fc.assert(property, { seed: 1 });
  });

  it('leaves the kept files of a restore that has not finished', () => {
    const stopped = { ...db, Spec: withReplicasBeforeStop(db.Spec, 1) };
    expect(() => {
      assertSettled('data', swarmWith(stopped, []));
    }).toThrow('db is stopped for a move or restore');
  });

  it('takes the containers of ended tasks along, and no others', () => {
    const task = { 'com.docker.swarm.task.id': 't' };
    const containers = [
      { State: 'exited', Labels: task },
      { State: 'created', Labels: task },
      { State: 'running', Labels: task },
      { State: 'exited', Labels: null },
    ];
    expect(containers.map((one) => isEndedTask(one))).toEqual([true, false, false, false]);
  });

  it('takes its own labels along, and no others', () => {
    const keys = [liveLabel('data'), pinLabel('db', 'data'), pinLabel('db', 'old.data'), liveLabel('data2'), 'data'];
    expect(keys.filter((key) => isLabelOfVolume(key, 'data'))).toEqual(keys.slice(0, 2));
  });
});

import * as fc from 'fast-check';
import type { ApiService, ApiTask } from '../../../../../core/docker/types';
import {
  judgeDrained,
  judgeRestored,
  fullyReplicatedServices,
  servicesOnlyOn,
} from '../../../../../core/swarm/services/replicas';
import { aNode, aService, aTask } from '../builders';
import type { SwarmSnapshot } from '../../../../../core/swarm/snapshot';

const NO_NODE = 'no suitable node (2 nodes not available for new tasks)';
const web = aService({ name: 'web', mode: { Replicated: { Replicas: 2 } } });
const nodes = ['node1', 'node2', 'node3'].map((name) => aNode({ name }));
const drained = nodes.map((node) =>
  node.ID === 'id-node1' ? { ...node, Spec: { ...node.Spec, Availability: 'drain' as const } } : node,
);
const look = (tasks: ApiTask[], services: ApiService[] = [web], among = nodes): SwarmSnapshot => ({
  services,
  tasks,
  nodes: among,
});
const running = (service: ApiService, ...names: string[]): ApiTask[] =>
  names.map((node, index) => aTask(service, { node, slot: index + 1 }));

describe('the fully replicated services', () => {
  it('are those with all their replicas', () => {
    const api = aService({ name: 'api', mode: { Replicated: { Replicas: 3 } } });
    const seen = look([...running(web, 'node1', 'node2'), ...running(api, 'node1')], [web, api]);
    expect(fullyReplicatedServices(seen)).toEqual(new Set([web.ID]));
  });

  it('exclude jobs and services scaled to zero', () => {
    const job = aService({ name: 'job', mode: { ReplicatedJob: { TotalCompletions: 1 } } });
    const off = aService({ name: 'off', mode: { Replicated: { Replicas: 0 } } });
    expect(fullyReplicatedServices(look([aTask(job, { state: 'complete' })], [job, off])).size).toBe(0);
  });
});

describe('the drain of a node', () => {
  const atStrength = new Set([web.ID]);

  it('is not done while a task on it has not ended', () => {
    const ending = aTask(web, { node: 'node1', slot: 1, wanted: 'shutdown' });
    const seen = look([ending, ...running(web, 'node2', 'node3')], [web], drained);
    expect(judgeDrained(seen, 'id-node1', atStrength)).toEqual({
      done: false,
      missing: '1 of its tasks still running',
    });
  });

  it('is not done until its tasks run elsewhere', () => {
    const starting = aTask(web, { node: 'node3', slot: 2, state: 'starting' });
    const seen = look([...running(web, 'node2'), starting], [web], drained);
    expect(judgeDrained(seen, 'id-node1', atStrength)).toEqual({
      done: false,
      missing: 'web 1/2 running, 1 starting on node3',
      lacking: 1,
    });
    const moved = look(running(web, 'node2', 'node3'), [web], drained);
    expect(judgeDrained(moved, 'id-node1', atStrength)).toEqual({ done: true });
  });

  it('does not wait for tasks that no other node may take', () => {
    const homeless = aTask(web, { slot: 2, state: 'pending', error: NO_NODE });
    const seen = look([...running(web, 'node2'), homeless], [web], drained);
    expect(judgeDrained(seen, 'id-node1', atStrength)).toEqual({ done: true });
  });

  it('does not wait for services that lacked replicas before', () => {
    const seen = look(running(web, 'node2'), [web], drained);
    expect(judgeDrained(seen, 'id-node1', new Set())).toEqual({ done: true });
  });

  it('that is not Ready does not wait for its tasks to end', () => {
    const among = drained.map((node) => (node.ID === 'id-node1' ? aNode({ name: 'node1', state: 'down' }) : node));
    const orphan = aTask(web, { node: 'node1', slot: 1, wanted: 'shutdown' });
    const seen = look([orphan, ...running(web, 'node2', 'node3')], [web], among);
    expect(judgeDrained(seen, 'id-node1', atStrength)).toEqual({ done: true });
  });

  it('expects one task less of a global service', () => {
    const everywhere = aService({ name: 'all', mode: { Global: {} } });
    const tasks = ['node2', 'node3'].map((node) => aTask(everywhere, { node }));
    expect(judgeDrained(look(tasks, [everywhere], drained), 'id-node1', new Set([everywhere.ID]))).toEqual({
      done: true,
    });
    const back = judgeRestored(look(tasks, [everywhere]), new Set([everywhere.ID]));
    expect(back).toEqual({ done: false, missing: 'all 2/3 running', lacking: 7 });
  });
});

describe('reactivating a node', () => {
  it('is done only when services have their tasks again', () => {
    const homeless = aTask(web, { slot: 2, state: 'pending', error: NO_NODE });
    const verdict = judgeRestored(look([...running(web, 'node2'), homeless]), new Set([web.ID]));
    expect(verdict).toMatchObject({ done: false });
    expect(judgeRestored(look(running(web, 'node2', 'node1')), new Set([web.ID]))).toEqual({ done: true });
  });

  it('gets on with each state of a task, though none runs yet', () => {
    const lacking = (...states: string[]): object => {
      const tasks = states.map((state, index) => aTask(web, { node: 'node1', slot: index + 1, state }));
      return judgeRestored(look(tasks), new Set([web.ID]));
    };
    expect([
      lacking(),
      lacking('preparing', 'assigned'),
      lacking('preparing', 'preparing'),
      lacking('starting', 'preparing'),
      lacking('running', 'preparing'),
      lacking('running', 'failed'),
    ]).toMatchObject([14, 8, 6, 4, 3, 7].map((count) => ({ lacking: count })));
  });
});

describe('services that would pause', () => {
  it('are those whose replicas are all on the node, though they have more than one', () => {
    const single = aService({ name: 'single', mode: { Replicated: { Replicas: 1 } } });
    const spread = aService({ name: 'spread', mode: { Replicated: { Replicas: 2 } } });
    const tasks = [
      ...running(web, 'node1', 'node1'),
      ...running(single, 'node1'),
      ...running(spread, 'node1', 'node2'),
    ];
    expect(servicesOnlyOn(look(tasks, [web, single, spread]), 'id-node1')).toEqual(['web']);
  });
});

describe('in any swarm, a rolling update', () => {
  const anyTask = fc.record({
    node: fc.option(fc.constantFrom('node1', 'node2', 'node3'), { nil: undefined }),
    state: fc.constantFrom('pending', 'preparing', 'starting', 'running', 'shutdown', 'failed', 'complete'),
    wanted: fc.constantFrom('running', 'shutdown'),
    slot: fc.integer({ min: 1, max: 3 }),
    error: fc.option(fc.constant(NO_NODE), { nil: undefined }),
  });

  it('lets no engine be stopped that still runs a task, or whose replaced tasks are only starting', async () => {
    await fc.assert(
      fc.property(fc.array(anyTask, { maxLength: 6 }), (traits) => {
        const tasks = traits.map((trait) => aTask(web, trait));
        const seen = look(tasks, [web], drained);
        if (!judgeDrained(seen, 'id-node1', new Set([web.ID])).done) return;
        expect(tasks.filter(({ NodeID, Status }) => NodeID === 'id-node1' && Status.State === 'running')).toEqual([]);
        const good = tasks.filter(
          ({ Status, DesiredState }) => Status.State === 'running' && DesiredState === 'running',
        );
        const homeless = tasks.filter(({ NodeID, Status }) => !NodeID && Status.State === 'pending' && Status.Err);
        expect(good.length + homeless.length).toBeGreaterThanOrEqual(2);
      }),
    );
  });

  it('ends with at least as many replicas as it began with', async () => {
    await fc.assert(
      fc.property(fc.array(anyTask, { maxLength: 6 }), fc.array(anyTask, { maxLength: 6 }), (before, after) => {
        const strong = fullyReplicatedServices(look(before.map((trait) => aTask(web, trait))));
        const seen = look(after.map((trait) => aTask(web, trait)));
        if (judgeRestored(seen, strong).done)
          expect([...strong].every((id) => fullyReplicatedServices(seen).has(id))).toBe(true);
      }),
    );
  });
});

import * as fc from 'fast-check';
import type { ApiService, ApiTask } from '../../../../../core/docker/types';
import { judgeConvergence } from '../../../../../core/swarm/services/rollout/convergence';
import { RolloutProgress } from '../../../../../core/swarm/services/rollout/progress';
import { aNode, aService, aTask } from '../builders';
import { judge, nodes, running } from '../judge';

describe('a replicated service', () => {
  const web = aService();

  it('has converged when all its tasks run', () => {
    const verdict = judge(web, running(web, 'node1', 'node2', 'node2'));
    expect(verdict).toMatchObject({
      name: 'home_web',
      desired: 3,
      running: 3,
      states: {},
      nodes: ['node1', 'node2'],
      line: 'home_web 3/3 running',
      errors: [],
      converged: true,
      failed: false,
    });
    expect(verdict.all).toEqual({ converged: true, failed: false });
  });

  it('has converged between two scheduled restarts that are a minute or more apart', () => {
    const every = (delay: number): ApiService => {
      const service = aService({ mode: { Replicated: { Replicas: 1 } } });
      service.Spec.TaskTemplate.RestartPolicy = { Condition: 'any', Delay: delay * 1e9 };
      return service;
    };
    const after = (service: ApiService, state: string): ApiTask[] => [
      aTask(service, { slot: 1, node: 'node1', state, wanted: 'shutdown' }),
      aTask(service, { slot: 1, node: 'node1', state: 'ready', wanted: 'ready', created: '2026-01-02T00:00:00Z' }),
    ];
    const daily = every(24 * 3600);
    expect(judge(daily, after(daily, 'complete'))).toMatchObject({ line: 'home_web 1/1 running', converged: true });
    expect(judge(daily, after(daily, 'failed'))).toMatchObject({ running: 0, converged: false });
    const restless = every(5);
    expect(judge(restless, after(restless, 'complete'))).toMatchObject({ running: 0, converged: false });
  });

  it('says where the missing tasks are', () => {
    const tasks = [...running(web, 'node1', 'node2'), aTask(web, { slot: 3, node: 'node3', state: 'starting' })];
    expect(judge(web, tasks)).toMatchObject({
      line: 'home_web 2/3 running, 1 starting on node3',
      states: { starting: 1 },
      converged: false,
    });
  });

  it('says why a task finds no node', () => {
    const error = 'no suitable node (scheduling constraints not satisfied on 3 nodes)';
    const tasks = [...running(web, 'node1', 'node2'), aTask(web, { slot: 3, state: 'pending', error })];
    expect(judge(web, tasks)).toMatchObject({
      line: `home_web 2/3 running, 1 pending (${error})`,
      errors: [error],
      failed: false,
    });
  });

  it('does not count tasks on a node that is Down, though swarm lists them as running', () => {
    const withDead = [...nodes.slice(0, 2), aNode({ name: 'node3', state: 'down' })];
    const moved = running(web, 'node1', 'node2', 'node2');
    const lost = aTask(web, { slot: 3, node: 'node3' });
    expect(judge(web, [...moved, lost], withDead)).toMatchObject({ line: 'home_web 3/3 running', converged: true });
    expect(judge(web, [...moved.slice(0, 2), lost], withDead)).toMatchObject({ running: 2, converged: false });
  });

  it('does not count what is being shut down, nor other services', () => {
    const ending = aTask(web, { slot: 4, node: 'node1', wanted: 'shutdown' });
    const other = running(aService({ name: 'home_db' }), 'node1');
    expect(judge(web, [...running(web, 'node1', 'node2', 'node3'), ending, ...other])).toMatchObject({
      running: 3,
      converged: true,
    });
  });

  it('has not converged while more tasks run than wanted', () => {
    expect(judge(web, running(web, 'node1', 'node1', 'node1', 'node1')).converged).toBe(false);
  });

  it('with no replicas has converged at once', () => {
    expect(judge(aService({ mode: { Replicated: { Replicas: 0 } } }), [])).toMatchObject({
      line: 'home_web 0/0 running',
      converged: true,
    });
  });
});

describe('a global service', () => {
  const agent = (constraints: string[] = []): ApiService =>
    aService({ name: 'home_agent', mode: { Global: {} }, constraints });
  const on = (service: ApiService, ...names: string[]): ApiTask[] => names.map((node) => aTask(service, { node }));

  it('runs on every node that is Ready and active', () => {
    const mixed = [
      ...nodes,
      aNode({ name: 'node4', availability: 'drain' }),
      aNode({ name: 'node5', state: 'down' }),
      aNode({ name: 'node6', availability: 'pause' }),
    ];
    expect(judge(agent(), on(agent(), 'node1', 'node2', 'node3'), mixed)).toMatchObject({
      desired: 3,
      converged: true,
    });
  });

  it('is left alone on a node that is paused, whatever version runs there', () => {
    const paused = [...nodes, aNode({ name: 'node4', availability: 'pause' })];
    const tasks = on(agent(), 'node1', 'node2', 'node3');
    const old = { ...aTask(agent(), { node: 'node4' }), Spec: { ContainerSpec: { Image: 'old' } } };
    for (const task of [aTask(agent(), { node: 'node4' }), old]) {
      expect(judge(agent(), [...tasks, task], paused)).toMatchObject({
        line: 'home_agent 3/3 running',
        converged: true,
      });
    }
  });

  it('runs only where its constraints allow', () => {
    const managers = agent(['node.role == manager']);
    expect(judge(managers, on(managers, 'node1'))).toMatchObject({ line: 'home_agent 1/1 running', converged: true });
    const zoned = agent(['node.labels.zone != b']);
    expect(judge(zoned, on(zoned, 'node1'))).toMatchObject({ desired: 2, converged: false });
  });
});

describe('a job', () => {
  it('has converged when it has completed as often as wanted', () => {
    const job = aService({ name: 'home_job', mode: { ReplicatedJob: { MaxConcurrent: 1, TotalCompletions: 2 } } });
    const done = aTask(job, { slot: 1, node: 'node1', state: 'complete', wanted: 'complete' });
    const busy = aTask(job, { slot: 2, node: 'node2', state: 'running', wanted: 'complete' });
    expect(judge(job, [done, busy])).toMatchObject({
      line: 'home_job 1/2 complete, 1 running on node2',
      converged: false,
      failed: false,
    });
    const both = [done, { ...busy, Status: { ...busy.Status, State: 'complete' } }];
    expect(judge(job, both)).toMatchObject({ line: 'home_job 2/2 complete', converged: true, failed: false });
  });

  it('has failed when its first replica fails, on whichever node', () => {
    const job = aService({ mode: { ReplicatedJob: { TotalCompletions: 1 } } });
    const tasks = ['node1', 'node2', 'node3'].map((node) => aTask(job, { node, state: 'failed', wanted: 'shutdown' }));
    expect(judge(job, [...tasks, aTask(job, { node: 'node1', wanted: 'complete' })]).errors).toContain(
      'replica 0 failed 3 times',
    );
  });

  it('does not count completions of an earlier run', () => {
    const job = {
      ...aService({ mode: { ReplicatedJob: { TotalCompletions: 1 } } }),
      JobStatus: { JobIteration: { Index: 7 } },
    };
    const of = (Index: number) => ({
      ...aTask(job, { slot: 1, node: 'node1', state: 'complete', wanted: 'complete' }),
      JobIteration: { Index },
    });
    expect(judge(job, [of(6)]).converged).toBe(false);
    expect(judge(job, [of(6), of(7)]).converged).toBe(true);
  });
});

describe('a job on every node', () => {
  const job = aService({ name: 'home_job', mode: { GlobalJob: {} } });
  const on = (node: string, state: string, wanted = 'complete'): ApiTask => aTask(job, { node, state, wanted });

  it('has not begun before it has tasks', () => {
    expect(judge(job, [])).toMatchObject({ desired: 3, converged: false });
  });

  it('has converged when it has completed on the nodes that there were when it began', () => {
    const ran = [on('node1', 'complete'), on('node2', 'complete')];
    expect(judge(job, ran)).toMatchObject({ line: 'home_job 2/2 complete', converged: true });
    expect(judge(job, ran, nodes.slice(1))).toMatchObject({ converged: true });
    expect(judge(job, [...ran, on('node3', 'running')])).toMatchObject({ desired: 3, converged: false });
  });

  it('has not converged while a task that has failed has no successor yet', () => {
    expect(judge(job, [on('node1', 'complete'), on('node2', 'failed')]).converged).toBe(false);
  });

  it('does not wait for a node that was drained in the middle of it, nor for one that is Down', () => {
    const tasks = [on('node1', 'complete'), on('node2', 'shutdown', 'shutdown'), on('node3', 'running')];
    const among = [...nodes.slice(0, 2), aNode({ name: 'node3', state: 'down' })];
    expect(judge(job, tasks, among).converged).toBe(true);
  });
});

describe('whatever the tasks', () => {
  const web = aService();
  const task = fc.record({
    slot: fc.integer({ min: 1, max: 4 }),
    node: fc.constantFrom('node1', 'node2', 'node3', 'gone'),
    state: fc.constantFrom(
      'new',
      'pending',
      'preparing',
      'starting',
      'running',
      'failed',
      'rejected',
      'complete',
      'shutdown',
      'orphaned',
    ),
    wanted: fc.constantFrom('running', 'shutdown', 'remove', 'ready'),
    image: fc.constantFrom('web:1', 'web:0'),
  });

  it('a service has converged only with exactly the wanted tasks, all running on Ready nodes', async () => {
    await fc.assert(
      fc.property(fc.array(task, { maxLength: 8 }), fc.boolean(), (traits, dead) => {
        const among = dead ? [...nodes.slice(0, 2), aNode({ name: 'node3', state: 'down' })] : nodes;
        const verdict = judge(
          web,
          traits.map((one) => aTask(web, one)),
          among,
        );
        const ready = (name: string) =>
          among.some(({ Description, Status }) => Description.Hostname === name && Status.State === 'ready');
        const good = traits.filter(
          (one) =>
            one.wanted !== 'shutdown' &&
            one.wanted !== 'remove' &&
            one.state === 'running' &&
            one.image === 'web:1' &&
            ready(one.node),
        );
        if (verdict.converged) expect(good).toHaveLength(3);
        expect(verdict.running).toBe(good.length);
      }),
    );
  });
});

it('a replica to which swarm has given two tasks counts once, but a surplus replica counts', () => {
  const service = aService({ mode: { Replicated: { Replicas: 1 } } });
  const judged = (...slots: number[]) =>
    judgeConvergence(
      [service],
      slots.map((Slot) => ({ ...aTask(service, { node: 'node1', state: 'running' }), Slot })),
      [aNode({ name: 'node1' })],
    ).converged;
  expect([judged(1, 1), judged(1, 2)]).toEqual([true, false]);
});

it('an update that has given one replica two tasks, and never reaches the other, is reported as stopped', () => {
  const old = aService({ mode: { Replicated: { Replicas: 2 } } });
  const service = { ...structuredClone(old), UpdateStatus: { State: 'updating' } } as ApiService;
  service.Spec.TaskTemplate.ForceUpdate = 1;
  const taskOf = (version: ApiService, Slot: number): ApiTask => ({
    ...aTask(version, { node: 'node1', state: 'running' }),
    Slot,
  });
  const tasks = [taskOf(service, 1), taskOf(service, 1), taskOf(old, 2)];
  const convergence = judgeConvergence([service], tasks, [aNode({ name: 'node1' })]);
  const progress = new RolloutProgress({ before: new Set(), limitSeconds: 300, lasting: true });
  expect(progress.judge(convergence, 0)).toHaveProperty('pending');
  const outcome = progress.judge(convergence, 400_000);
  expect(outcome).toMatchObject({ done: { services: [{ running: 1, failed: true }] } });
  expect(JSON.stringify(outcome)).toContain('swarm has stopped replacing its tasks');
});

it.each([
  ['updating', 'assigned', 'down', true],
  ['paused', 'shutdown', 'ready', true],
  ['updating', 'running', 'down', false],
  ['paused', 'failed', 'ready', false],
] as const)(
  'an update that is %s, with a task %s on a node that is %s, blames the node: %s',
  (State, state, ofNode, isBlamed) => {
    const service = aService({});
    const lost: ApiTask = { ...aTask(service, { node: 'node2', state }), DesiredState: 'shutdown' };
    const Message = `update paused due to failure or early termination of task ${lost.ID}`;
    const [judged] = judgeConvergence(
      [{ ...service, UpdateStatus: { State, Message } }],
      [lost, aTask(service, { node: 'node1', state: 'running' })],
      [aNode({ name: 'node1' }), aNode({ name: 'node2', state: ofNode })],
      { touched: new Map([[service.ID, 0]]) },
    ).services;
    expect(judged?.errors.includes('node2 was down or drained while a new task started there')).toBe(isBlamed);
    expect(judged?.fix).toBe(isBlamed ? 'check node2, then run this again' : undefined);
  },
);

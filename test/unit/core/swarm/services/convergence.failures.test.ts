import type { ApiTask } from '../../../../../core/docker/types';
import { judgeConvergence } from '../../../../../core/swarm/services/rollout/convergence';
import { aNode, aService, aTask, type TaskTraits } from '../builders';
import { judge, nodes, running } from '../judge';

describe('a failing service', () => {
  const web = aService();
  const failures = (count: number, traits: TaskTraits = {}): ApiTask[] =>
    Array.from({ length: count }, () => {
      const error = 'task: non-zero exit (1)';
      return aTask(web, { slot: 1, node: 'node2', state: 'failed', wanted: 'shutdown', error, ...traits });
    });
  const next = aTask(web, { slot: 1, node: 'node2', state: 'starting' });

  it('is detected after three failures of one replica, with each error once', () => {
    expect(judge(web, [...failures(2), next])).toMatchObject({
      failed: false,
      errors: ['node2: task: non-zero exit (1)'],
    });
    expect(judge(web, [...failures(3), next])).toMatchObject({
      failed: true,
      errors: ['replica 1 failed 3 times', 'node2: task: non-zero exit (1)'],
    });
  });

  it('has an error once for each node, although Docker names other ids in it each time', () => {
    const errorWith = (digit: string, port = 8082): string =>
      `container ${digit.repeat(64)}: endpoint gateway_${digit.repeat(12)}: Bind for 0.0.0.0:${port} failed`;
    const tasks = [
      ...['a', 'b'].flatMap((digit) => failures(1, { error: errorWith(digit) })),
      ...failures(1, { error: errorWith('c'), node: 'node1' }),
      ...failures(1, { error: errorWith('d', 8083) }),
    ];
    expect(judge(web, [...tasks, next]).errors).toEqual([
      'replica 1 failed 4 times',
      `node2: ${errorWith('b')}`,
      `node1: ${errorWith('c')}`,
      `node2: ${errorWith('d', 8083)}`,
    ]);
  });

  it('is detected when nodes reject its tasks, as for a missing image', () => {
    const error = 'No such image: web:1';
    const tasks = [...failures(3, { state: 'rejected', error }), next];
    expect(judge(web, tasks)).toMatchObject({ failed: true, errors: ['replica 1 failed 3 times', `node2: ${error}`] });
  });

  it.each([
    'No such image: web:1',
    'Get "https://registry.lan/v2/": dial tcp: lookup registry.lan: no such host',
    'failed to resolve reference "registry.lan/web:1": registry.lan/web:1: not found',
    'manifest for web:1 not found: manifest unknown',
    'error from registry: You have reached your unauthenticated pull rate limit.',
    'toomanyrequests: You have reached your pull rate limit.',
    'failed to register layer: write /usr/bin/a: no space left on device',
  ])('has the image of its task if that was rejected with: %s', (error) => {
    const tasks = failures(3, { state: 'rejected', error });
    expect(judge(web, tasks).failedPull).toEqual({ image: tasks[0]?.Spec.ContainerSpec?.Image, error });
  });

  it.each([
    'invalid mount config for type "bind": stat /srv/a: permission denied',
    'network sandbox join failed: network web_default not found',
  ])('has no failed pull if a task was rejected with: %s', (error) => {
    expect(judge(web, failures(3, { state: 'rejected', error })).failedPull).toBeUndefined();
  });

  it('is not inferred from failures of the old version, or from before the deployment', () => {
    expect(judge(web, [...failures(5, { image: 'web:0' }), next]).failed).toBe(false);
    const history = failures(3);
    const before = new Set(history.map(({ ID }) => ID));
    expect(judgeConvergence([web], [...history, next], nodes, { before }).failed).toBe(false);
  });

  it('is not inferred from different replicas that each failed once', () => {
    const tasks = [1, 2, 3].flatMap((slot) => [...failures(1, { slot }), aTask(web, { slot, node: 'node1' })]);
    expect(judge(web, tasks)).toMatchObject({ converged: true, failed: false });
  });

  it('is detected at once when its restart policy starts no other task', () => {
    expect(judge(web, failures(1))).toMatchObject({
      failed: true,
      errors: expect.arrayContaining(['replica 1 has ended, and its restart policy does not restart it']) as string[],
    });
    const completed = [aTask(web, { slot: 1, node: 'node1', state: 'complete', wanted: 'shutdown' })];
    expect(judge(web, completed)).toMatchObject({
      failed: true,
      errors: ['replica 1 has ended with status 0, and its restart policy does not restart it'],
    });
  });

  it('gets the advice to be a job if its tasks end without an error, and only then', () => {
    const completed = aTask(web, { slot: 1, node: 'node1', state: 'complete', wanted: 'shutdown' });
    const advice = `if ${web.Spec.Name} is meant to run once, set its deploy.mode to replicated-job`;
    expect([judge(web, [completed]).fix, judge(web, [completed, next]).fix]).toEqual([advice, advice]);
    expect([judge(web, [completed, ...failures(1)]).fix, judge(web, [next]).fix]).toEqual([undefined, undefined]);
  });

  it('is not inferred from a replica that was scaled away after a failure', () => {
    const ended = failures(1, { slot: 4 });
    expect(judge(web, [...running(web, 'node1', 'node2', 'node3'), ...ended])).toMatchObject({
      ...{ failed: false, ended: false, converged: true },
    });
    const [, ...others] = running(web, 'node1', 'node2', 'node3');
    expect(judge(web, [...failures(1), ...others])).toMatchObject({ failed: true, ended: true });
  });

  it('is not inferred from a node that its constraints now exclude', () => {
    const everywhere = aService({ mode: { Global: {} }, constraints: ['node.labels.zone == b'] });
    const ended = aTask(everywhere, { node: 'node1', state: 'failed', wanted: 'shutdown' });
    expect(judge(everywhere, [ended, aTask(everywhere, { node: 'node3' })])).toMatchObject({ ended: false });
  });

  it('is detected at once when no node fits it, but not while a fitting node is down', () => {
    const placed = aService({ constraints: ['node.labels.zone == b'] });
    const pending = [aTask(placed, { slot: 1, state: 'pending', error: 'no suitable node' })];
    const down = nodes.map((node) =>
      node.ID === 'id-node3' ? aNode({ name: 'node3', labels: { zone: 'b' }, state: 'down' }) : node,
    );
    expect(judge(placed, pending, down).failed).toBe(false);
    expect(judge(placed, pending, nodes.slice(0, 2))).toMatchObject({
      failed: true,
      errors: ['no node of the swarm matches node.labels.zone == b', 'no suitable node'],
    });
  });

  it('fails the deployment, while the other services keep their own result', () => {
    const db = aService({ name: 'home_db', mode: { Replicated: { Replicas: 1 } } });
    const verdict = judgeConvergence([web, db], [...failures(3), next, ...running(db, 'node1')], nodes);
    expect(verdict).toMatchObject({ converged: false, failed: true });
    expect(verdict.services.map(({ name, converged, failed }) => [name, converged, failed])).toEqual([
      ['home_db', true, false],
      ['home_web', false, true],
    ]);
  });
});

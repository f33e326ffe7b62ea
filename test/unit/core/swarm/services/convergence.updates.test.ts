import type { ApiTask } from '../../../../../core/docker/types';
import { aService, aTask } from '../builders';
import { judge, nodes, running } from '../judge';

describe('an update', () => {
  const web = aService({ image: 'web:2', update: { State: 'updating' } });

  it('has not converged while tasks of the old version are meant to run', () => {
    const tasks = [...running(web, 'node1', 'node2'), aTask(web, { slot: 3, node: 'node3', image: 'web:1' })];
    expect(judge(web, tasks)).toMatchObject({
      line: 'home_web 2/3 running, 1 of the old version, updating',
      running: 2,
      converged: false,
    });
  });

  it('has not converged before swarm calls it completed: it may still roll back', () => {
    const tasks = running(web, 'node1', 'node2', 'node3');
    expect(judge(web, tasks).converged).toBe(false);
    expect(judge({ ...web, UpdateStatus: { State: 'completed' } }, tasks).converged).toBe(true);
  });

  it('that changes only where tasks may run leaves fitting tasks alone', () => {
    const constrained = aService({ constraints: ['node.role == worker'] });
    const tasks = running(aService(), 'node2', 'node2', 'node3');
    expect(judge(constrained, tasks).converged).toBe(true);
  });

  it('has failed when swarm paused it or rolled it back, with swarm’s reason', () => {
    const paused = judge(
      { ...web, UpdateStatus: { State: 'paused', Message: 'update paused due to failure of task x' } },
      [],
    );
    expect(paused).toMatchObject({ failed: true, errors: ['update paused due to failure of task x'] });
    const back = judge(
      { ...web, UpdateStatus: { State: 'rollback_completed', Message: 'rollback completed' } },
      running(web, 'node1', 'node2', 'node3'),
    );
    expect(back).toMatchObject({ failed: true, converged: false, errors: ['rolled back: rollback completed'] });
  });

  it('that swarm has rolled back still reports the errors of its tasks', () => {
    const error = 'task: non-zero exit (3)';
    const failed = aTask(web, { slot: 1, node: 'node2', state: 'failed', wanted: 'shutdown', image: 'web:9', error });
    const back = { ...web, UpdateStatus: { State: 'rollback_completed', Message: 'rollback completed' } };
    expect(judge(back, [failed, ...running(web, 'node1', 'node2', 'node3')]).errors).toEqual([
      'rolled back: rollback completed',
      `node2: ${error}`,
    ]);
  });

  it('suspects the last task that has failed', () => {
    const failed = (ID: string, minute: number): ApiTask => {
      const task = aTask(web, { slot: 1, node: 'node2', state: 'failed', wanted: 'shutdown' });
      const CreatedAt = new Date(Date.UTC(2026, 0, 1, 0, minute)).toISOString();
      return { ...task, ID, CreatedAt };
    };
    expect(judge(web, [failed('t1', 1), failed('t3', 3), failed('t2', 2)]).suspect?.ID).toBe('t3');
  });

  it('from before the deployment is ignored, unless it is still running', () => {
    const tasks = running(web, 'node1', 'node2', 'node3');
    const judgeOld = (State: string) => judge({ ...web, UpdateStatus: { State } }, tasks, nodes, new Map());
    expect(judgeOld('rollback_completed')).toMatchObject({ failed: false, converged: true });
    for (const state of ['updating', 'rollback_started']) expect(judgeOld(state).converged).toBe(false);
  });

  it('has not begun while swarm still shows the version that was changed', () => {
    const next = aService();
    const tasks = running(next, 'node1', 'node2', 'node3');
    expect(judge(next, tasks, nodes, new Map([[next.ID, next.Version.Index]])).converged).toBe(false);
    expect(judge(next, tasks, nodes, new Map([[next.ID, next.Version.Index - 1]])).converged).toBe(true);
  });

  it('of ports has not converged before swarm has published them', () => {
    const ports = [{ Protocol: 'tcp' as const, TargetPort: 80, PublishedPort: 8080 }];
    const published = aService({ ports });
    const tasks = running(published, 'node1', 'node2', 'node3');
    expect(judge({ ...published, Endpoint: { Ports: [] } }, tasks).converged).toBe(false);
    for (const other of [{ TargetPort: 81 }, { Protocol: 'udp' as const }, { PublishedPort: 8081 }]) {
      const given = ports.map((port) => ({ ...port, ...other }));
      expect(judge({ ...published, Endpoint: { Ports: given } }, tasks).converged).toBe(false);
    }
    expect(judge(published, tasks).converged).toBe(true);
  });
});

/** How long a deployment waits, and for what, told by looks at its services and the times of these. */
import * as fc from 'fast-check';
import type { ApiService, ApiTask } from '../../../../../core/docker/types';
import { judgeConvergence } from '../../../../../core/swarm/services/rollout/convergence';
import {
  type ProgressOptions,
  type RolloutOutcome,
  RolloutProgress,
} from '../../../../../core/swarm/services/rollout/progress';
import { aService, aTask } from '../builders';
import { nodes } from '../judge';

const SECOND = 1e9;
const web = (replicas: number, update = {}): ApiService => {
  const service = aService({ mode: { Replicated: { Replicas: replicas } } });
  return { ...service, Spec: { ...service.Spec, UpdateConfig: update } };
};

/** Looks at a service again and again. @param tasksAt those that run, by the second @returns when it was over, and how */
function follow(
  service: ApiService,
  tasksAt: (second: number) => ApiTask[],
  terms: Partial<ProgressOptions> = {},
): { after: number; outcome: RolloutOutcome } {
  const progress = new RolloutProgress({ before: new Set(), limitSeconds: 300, lasting: true, ...terms });
  for (let second = 0; second < 10_000; second++) {
    const outcome = progress.judge(judgeConvergence([service], tasksAt(second), nodes), second * 1000);
    if ('done' in outcome) return { after: second, outcome };
  }
  throw new Error('it did not come to an end');
}

const tasks = (service: ApiService, count: number, id = 'first'): ApiTask[] =>
  Array.from({ length: count }, (_, index) => aTask(service, { id: `${id}-${index}`, slot: index + 1, node: 'node1' }));
const GOOD = { done: expect.objectContaining({ converged: true, failed: false }) as object };

describe('a deployment', () => {
  const service = web(2);

  it('is complete when new tasks have run for the update’s monitor period', () => {
    expect(follow(service, () => tasks(service, 2))).toEqual({ after: 5, outcome: GOOD });
    const watched = web(2, { Monitor: 20 * SECOND });
    expect(follow(watched, () => tasks(watched, 2))).toEqual({ after: 20, outcome: GOOD });
  });

  it('restarts the monitor period when a task is replaced', () => {
    const crashing = (second: number): ApiTask[] => tasks(service, 2, second < 4 ? 'first' : 'second');
    expect(follow(service, crashing).after).toBe(4 + 5);
  });

  it('has no monitor period for tasks from before it, nor for services that others wait for', () => {
    const before = new Set(tasks(service, 2).map(({ ID }) => ID));
    expect(follow(service, () => tasks(service, 2), { before })).toEqual({ after: 1, outcome: GOOD });
    expect(follow(service, () => tasks(service, 2), { lasting: false })).toEqual({ after: 1, outcome: GOOD });
  });

  it('has no time limit while further tasks keep coming up', () => {
    const many = web(30, { Delay: 10 * SECOND });
    const rolling = (second: number): ApiTask[] => tasks(many, Math.min(30, Math.floor(second / 15)));
    expect(follow(many, rolling, { limitSeconds: 20 })).toEqual({ after: 30 * 15 + 5, outcome: GOOD });
  });

  it('has failed when no further task comes up within the limit, not counting swarm’s update delays', () => {
    const stuck = follow(service, () => tasks(service, 1), { limitSeconds: 60 });
    expect(stuck.after).toBe(60 + 5 + 1);
    const errors = ['no progress for 60 s (startTimeoutSeconds)'];
    expect(stuck.outcome).toMatchObject({ done: { failed: true, services: [{ failed: true, errors }] } });
    const slow = web(2, { Delay: 600 * SECOND });
    expect(follow(slow, () => tasks(slow, 1), { limitSeconds: 60 }).after).toBe(600 + 60 + 5 + 1);
  });

  it('doesn’t wait for the successor of a crashed replica that was scaled away', () => {
    const crashed = aTask(service, { slot: 3, node: 'node1', state: 'failed', error: 'task: non-zero exit (1)' });
    expect(follow(service, () => [crashed, ...tasks(service, 2)])).toEqual({ after: 5, outcome: GOOD });
  });

  it('comes to an end whatever its tasks do', async () => {
    await fc.assert(
      fc.property(fc.array(fc.nat(3), { minLength: 1 }), fc.boolean(), (counts, again) => {
        const at = (second: number): ApiTask[] =>
          tasks(service, counts[second % counts.length] ?? 0, again ? `${second}` : 'first');
        expect(follow(service, at, { limitSeconds: 10 }).after).toBeLessThanOrEqual(counts.length + 4 * (10 + 5 + 1));
      }),
    );
  });
});

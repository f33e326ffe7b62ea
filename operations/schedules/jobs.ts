/**
 * Runs a scheduled job now, on request. It calls the scheduler program on a manager (./program.ts), which the timers
 * call too. That program starts a run by raising the service's ForceUpdate counter, and keeps its state in labels.
 */
import { type ApiService } from '../../core/docker/types';
import { isConnectionFailure } from '../../core/errors';
import { jobStateOf } from '../../core/swarm/schedules/marks';
import { forceUpdateOf } from '../../core/swarm/specs';
import { type RunOnManager } from '../access/access';
import { type Observation, pollUntilDone, waitUntil } from '../access/wait';
import { type StepContext } from '../context';
import { runScheduler } from './program';

type Context = Pick<StepContext, 'signal' | 'status'>;

/** Time for the tasks of a stopped run to end, and for an election. */
const START_SECONDS = 60;

/**
 * Starts a run, unless there is one, and waits for its result. The schedule stays as it is.
 * @returns the job after the run
 * @throws StepError if the run can't be started
 */
export async function runJob(onManager: RunOnManager, before: ApiService, context: Context): Promise<ApiService> {
  const { signal } = context;
  const { Name: name } = before.Spec;
  const step = (words: Parameters<typeof runScheduler>[2]): Promise<{ job: ApiService; failure?: string }> =>
    onManager(async ({ ssh, api }) => {
      // The program's failure isn't thrown, as it also fails if a timer has just done the same. The job's service shows
      // what has happened.
      const failure = await runScheduler(ssh, `running ${name}`, words, signal).then(() => undefined, toFailure);
      return { job: await api.service(before.ID, { signal }), failure };
    });
  const start = {
    machine: name,
    step: 'it to start',
    limitSeconds: START_SECONDS,
    fix: 'correct that, then run it again',
    intervalMs: 1000,
  };
  const running = jobStateOf(before.Spec).isRunning
    ? before
    : await waitUntil(start, context, async (): Promise<Observation<ApiService>> => {
        const { job, failure } = await step(['start', name, forceUpdateOf(before)]);
        if (forceUpdateOf(job) > forceUpdateOf(before)) return { done: job };
        return { pending: failure ?? 'a task of its last run has not ended' };
      });
  return pollUntilDone({ step: name, intervalMs: 2000 }, context, async (): Promise<Observation<ApiService>> => {
    const { job, failure } = await step(['follow', name]);
    const { isRunning, started } = jobStateOf(job.Spec);
    const hasNextRunBegun = started !== jobStateOf(running.Spec).started;
    if (!isRunning || hasNextRunBegun) return { done: job };
    return { pending: failure ?? 'running' };
  });
}

/** Returns the first line of an error. Throws a lost connection again, so that `onManager` tries another manager. */
function toFailure(error: unknown): string {
  if (isConnectionFailure(error) || !(error instanceof Error)) throw error;
  return error.message.split('\n')[0] ?? '';
}

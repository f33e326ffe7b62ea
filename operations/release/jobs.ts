/**
 * Handles the jobs of a deployment that has failed. An unfinished job that is past its first attempt is stopped, so
 * that swarm doesn't keep repeating it. A job in its first attempt, such as a running migration, goes on, with a
 * warning.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { commandLine } from '../../core/command-line';
import { messageOf } from '../../core/errors';
import { hasFailedTask, isInFirstAttempt, isRetried, isStoppedJob, stoppedJob } from '../../core/swarm/services/jobs';
import { isJob } from '../../core/swarm/services/mode';
import { judgeConvergence } from '../../core/swarm/services/rollout/convergence';
import type { RunOnManager } from '../access/access';
import { changeService, type StackView } from '../access/services';
import type { StepContext } from '../context';
import { readStack } from '../services/view';
import type { Wave } from './services';

type Jobs = Pick<Wave, 'environment' | 'stack' | 'specs' | 'waiting'>;

/**
 * Seconds to wait for the other tasks of a failed job to end their first attempt, so that the job can be stopped. Swarm
 * retries a failed task whenever another task ends, so two failing tasks would be retried for ever. The stack's
 * rollback waits meanwhile.
 */
const OTHER_TASKS_SECONDS = 30;

/** Runs the deployment of one wave. If it fails, stops the wave's unfinished jobs, or warns of those that go on. */
export async function watchingJobs(
  wave: Jobs,
  onManager: RunOnManager,
  context: StepContext,
  work: () => Promise<void>,
): Promise<void> {
  // The `waiting` jobs can't run until a node is back, so they aren't stopped.
  const names = wave.specs.filter((spec) => isJob(spec.Mode) && !wave.waiting.has(spec.Name)).map(({ Name }) => Name);
  if (names.length === 0) return work();
  const warnOfAll = (reason = ''): void => {
    context.warn(`jobs may still be running${reason}: ${names.join(', ')}; ${followUp(wave)}`);
  };
  // A cancelled run has no time left to ask the swarm.
  const onAbort = (): void => {
    warnOfAll();
  };
  context.signal.addEventListener('abort', onAbort);
  try {
    await work();
  } catch (error) {
    context.signal.throwIfAborted();
    await stopUnfinished(wave, names, onManager, context).catch((reason: unknown) => {
      warnOfAll(`, as they could not be stopped (${messageOf(reason)})`);
    });
    throw error;
  } finally {
    context.signal.removeEventListener('abort', onAbort);
  }
}

async function stopUnfinished(
  wave: Jobs,
  names: readonly string[],
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const { services, tasks, nodes } = await awaitOtherTasks(wave, names, onManager, context);
  for (const job of services.filter(({ Spec }) => names.includes(Spec.Name) && !isStoppedJob(Spec))) {
    if (judgeConvergence([job], tasks, nodes).converged) continue;
    if (isInFirstAttempt(job, tasks)) {
      const retried = isRetried(job.Spec) ? ', and its restart policy repeats it if it fails' : '';
      const failed = hasFailedTask(job, tasks) ? ', and swarm repeats its failed tasks whenever another one ends' : '';
      context.warn(`the job ${job.Spec.Name} is still running${retried}${failed}; ${followUp(wave)}`);
    } else {
      await changeService(onManager, job.ID, context, stoppedJob);
      context.info(`the job ${job.Spec.Name} is stopped; the next deployment runs it again`);
    }
  }
}

/** Returns the stack once no failed job has a task in its first attempt, or after {@link OTHER_TASKS_SECONDS}. */
async function awaitOtherTasks(
  { stack }: Jobs,
  names: readonly string[],
  onManager: RunOnManager,
  { signal }: StepContext,
): Promise<StackView> {
  for (let second = 0; ; second++) {
    const view = await readStack(stack, onManager, { signal });
    const failed = view.services.filter((job) => names.includes(job.Spec.Name) && hasFailedTask(job, view.tasks));
    if (second === OTHER_TASKS_SECONDS || !failed.some((job) => isInFirstAttempt(job, view.tasks))) return view;
    await sleep(1000, undefined, { signal });
  }
}

function followUp({ environment }: Jobs): string {
  return `see ${commandLine('status', environment)}; the next deployment waits for a running job, and repeats a failed one`;
}

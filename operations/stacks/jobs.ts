/** Leaves no job of a failed deployment behind unnoticed. */
import { subcommandLine } from '../../core/command-line';
import { messageOf } from '../../core/errors';
import { judgeConvergence } from '../../core/swarm/services/convergence';
import { isInFirstAttempt, isRetried, isStoppedJob, stoppedJob } from '../../core/swarm/services/jobs';
import { isJob } from '../../core/swarm/services/mode';
import { type RunOnManager } from '../access/access';
import { changeService, viewStack } from '../access/services';
import { type StepContext } from '../context';
import { nameInStack } from './view';
import { type Wave } from './services';

type Jobs = Pick<Wave, 'environment' | 'stack' | 'specs' | 'waiting'>;

/** Runs the deployment of one wave. If it fails, stops the wave's unfinished jobs, or warns of those that go on. */
export async function watchingJobs(
  wave: Jobs,
  onManager: RunOnManager,
  context: StepContext,
  work: () => Promise<void>,
): Promise<void> {
  const names = wave.specs
    .filter((spec) => isJob(spec.Mode) && !wave.waiting.has(nameInStack(wave.stack, spec)))
    .map(({ Name }) => Name);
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
  const { services, tasks, nodes } = await onManager(({ api }) => viewStack(api, wave.stack, context.signal));
  for (const job of services.filter(({ Spec }) => names.includes(Spec.Name) && !isStoppedJob(Spec))) {
    if (judgeConvergence([job], tasks, nodes).converged) continue;
    if (isInFirstAttempt(job, tasks)) {
      const retried = isRetried(job.Spec) ? ', and its restart policy repeats it if it fails' : '';
      context.warn(`the job ${job.Spec.Name} is still running${retried}; ${followUp(wave)}`);
    } else {
      await changeService(onManager, job.ID, context, stoppedJob);
      context.info(`the job ${job.Spec.Name} is stopped; the next deployment runs it again`);
    }
  }
}

function followUp({ environment }: Jobs): string {
  return `see ${subcommandLine('status', environment)}; the next deployment waits for a running job, and repeats a failed one`;
}

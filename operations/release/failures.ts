/** Explains why a stack fails, with the errors of its tasks, their causes and their last log lines. */
import { type FailureParts, StepError, stepText } from '../../core/errors';
import { type FailedStack, located } from '../../core/swarm/releases/locate';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { isEnded } from '../../core/swarm/services/tasks';
import type { Investigation } from '../access/on-node';
import { diagnose, diagnosisLines } from '../services/diagnose';
import { subjectName } from '../services/view';

/** Returns an error that lists each failing service with its source location in the compose file. */
export async function explainFailures(
  { stack, root }: FailedStack,
  failing: readonly ServiceConvergence[],
  investigation: Investigation,
): Promise<StepError> {
  const explained = await Promise.all(
    failing.map(async (service) => {
      const { name, line, errors, suspect, failedPull } = service;
      const { cause, fix, log } = await diagnose(service, investigation);
      const message = [line, errors, cause ?? [], log.length > 0 ? `last log lines: ${log.join(' | ')}` : []]
        .flat()
        .join('; ');
      const withLocation = (text: string): string => located(text, { stack, root }, name, failedPull?.image);
      // Swarm's note that it has paused the update is outdated after the rollback, and only has the id of a task.
      const taskErrors = errors.filter((error) => !error.startsWith('update paused'));
      // `errors` says enough if the task has ended, or if it runs and doesn't answer (`isServerFault`). For a task that
      // is only stuck, the service's progress `line` is shown too, which says where the task waits.
      const hasEnded = suspect !== undefined && isEnded(suspect);
      const hasError = service.isServerFault ?? hasEnded;
      const progress = hasError ? [] : [line];
      const reasons = [
        ...progress,
        ...(taskErrors.length > 0 ? taskErrors : errors),
        ...diagnosisLines({ cause, log }),
      ].map((reason) => `  ${reason}`);
      return { message: withLocation(message), lines: [withLocation(`${name} has failed`), ...reasons], fix };
    }),
  );
  return new StepError({
    subject: subjectName(stack),
    step: 'waiting for its services',
    cause: explained.map(({ message }) => message).join('; '),
    report: [`the release of ${stack ?? 'a service'} has failed`, ...explained.flatMap(({ lines }) => lines)],
    summary: explained.flatMap(({ lines }) => lines),
    fix: [...new Set(explained.map(({ fix }) => fix))].join('; '),
  });
}

/** What undoing a failed release has left behind, as lines for its error. */
export interface Aftermath {
  facts: string[];
  /**
   * Such as "to repeat the set-up, delete…". It is left out of the summary that `status` shows later, as it may be
   * wrong by then.
   */
  advice: string[];
}

/** Adds the aftermath to a release's error. */
export function withAftermath(parts: FailureParts, { facts, advice }: Aftermath): FailureParts {
  const { code, subject, cause, summary, report = [`${subject}: ${stepText(parts)} failed: ${cause}`] } = parts;
  return {
    ...parts,
    // The code `refused` promises that nothing was changed, but services have changed by now.
    code: code === 'refused' ? 'failed' : code,
    cause: [cause, ...facts, ...advice].join('; '),
    report: [...report, ...facts, ...advice],
    summary: summary && [...summary, ...facts],
  };
}

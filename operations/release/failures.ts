/** Explains why a stack fails, with the errors of its tasks, their causes and their last log lines. */
import type { Cursor } from '../../core/compose/yaml/cursor';
import { formatProblem } from '../../core/compose/yaml/source';
import { StepError } from '../../core/errors';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { isEnded } from '../../core/swarm/services/tasks';
import type { Investigation } from '../access/on-node';
import { diagnose, diagnosisLines } from '../services/diagnose';
import { nameInStack, subjectName } from '../services/view';

interface FailedStack {
  /** Undefined for a service that belongs to no stack. */
  stack?: string;
  /** The compose file, to find the line number of a service. Default: errors name no file. */
  root?: Cursor;
}

/** Returns an error with each failing service at its place in the compose file. */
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
      const at = (text: string): string => located(text, { stack, root }, name, failedPull?.image);
      // Swarm's note that it has paused the update is outdated after the rollback, and only has the id of a task.
      const own = errors.filter((error) => !error.startsWith('update paused'));
      // A task that is stuck has no error. Only the line says where the task waits, and why.
      const hasEnded = suspect !== undefined && isEnded(suspect);
      const hasError = service.isServerFault ?? hasEnded;
      const progress = hasError ? [] : [line];
      const reasons = [...progress, ...(own.length > 0 ? own : errors), ...diagnosisLines({ cause, log })].map(
        (reason) => `  ${reason}`,
      );
      return { message: at(message), lines: [at(`${name} has failed`), ...reasons], fix };
    }),
  );
  return new StepError({
    machine: subjectName(stack),
    step: 'waiting for its services',
    cause: explained.map(({ message }) => message).join('; '),
    report: [`the release of ${stack ?? 'a service'} has failed`, ...explained.flatMap(({ lines }) => lines)],
    fix: [...new Set(explained.map(({ fix }) => fix))].join('; '),
  });
}

/** Puts the place of a service in the compose file before a text. @param image the image that the service lacks */
export function located(text: string, { stack = '', root }: FailedStack, service: string, image?: string): string {
  const place = root && placeOf(root.at('services').at(nameInStack(stack, { Name: service })), image);
  return place ? formatProblem(place.problem(text)) : text;
}

/**
 * Returns the place of the service in the compose file; or that of its image if the image does not exist and is set in
 * another file. An image with a digest was found in its registry, so its name is correct.
 */
function placeOf(service: Cursor, lacking: string | undefined): Cursor {
  const image = service.at('image');
  const isElsewhere = image.problem('').file !== service.problem('').file;
  const isMissing = lacking !== undefined && !lacking.includes('@');
  return isElsewhere && isMissing ? image : service;
}

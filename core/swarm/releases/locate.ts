/** Adds the file and line of a service in its compose file to messages about that service. */
import { hasDigest } from '../../compose/image';
import type { Cursor } from '../../compose/yaml/cursor';
import { formatProblem } from '../../compose/yaml/source';
import { type FailureParts, type Step } from '../../errors';
import { nameInStack } from '../specs';
import type { Obstacle } from './starts';

export interface FailedStack {
  /** Undefined for a service that belongs to no stack. */
  stack?: string;
  /** The compose file, to find the line number of a service. Default: errors name no file. */
  root?: Cursor;
}

export function refusalOfObstacles(
  obstacles: readonly Obstacle[],
  { attempted, stack, root }: FailedStack & { attempted: Step },
): FailureParts {
  const lines = obstacles.map(({ service, cause, image }) =>
    located(`${service} can’t start: ${cause}`, { stack, root }, service, image),
  );
  const fix = [...new Set(obstacles.map((obstacle) => obstacle.fix))].join('; ');
  const { subject, step, outcome } = attempted;
  return { subject, step, outcome, cause: lines.join('; '), fix };
}

/**
 * Puts the source location of a service before a text, if it is known. @param image the image that the service lacks
 */
export function located(text: string, { stack = '', root }: FailedStack, service: string, image?: string): string {
  const location = root && locationOf(root.at('services').at(nameInStack(stack, { Name: service })), image);
  return location ? formatProblem(location.problem(text)) : text;
}

/**
 * Returns the location of the service, or that of its key `image` if the image's name may be wrong and is set in
 * another file. An image with a digest was found in its registry, so its name is correct.
 */
function locationOf(service: Cursor, missingImage: string | undefined): Cursor {
  const image = service.at('image');
  const isInOtherFile = image.problem('').file !== service.problem('').file;
  const mayBeMisnamed = missingImage !== undefined && !hasDigest(missingImage);
  return isInOtherFile && mayBeMisnamed ? image : service;
}

/** Finds the place of a service in its compose file, for messages. */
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

/** Updates of swarm objects: each update has to state the version that it is based on. */
import { ApiError } from '../../core/docker/engine-api';

/** Labels, roles and the swarm's own bookkeeping change the same object, so conflicts are common. */
const ATTEMPTS = 5;

/** Repeats an update if another one came in between. @param change reads the object, then writes it */
export async function changeVersioned(change: () => Promise<void>): Promise<void> {
  for (let attempt = 1; ; attempt++) {
    try {
      await change();
      return;
    } catch (error) {
      if (attempt === ATTEMPTS || !String(error).includes('update out of sequence')) throw error;
    }
  }
}

/** Returns true if another run was faster, or this run itself through a manager that failed before its answer. */
export function isRace(error: unknown): boolean {
  if (!(error instanceof ApiError)) return false;
  const { status, parts } = error;
  return status === 409 || status === 404 || parts.cause.includes('update out of sequence');
}

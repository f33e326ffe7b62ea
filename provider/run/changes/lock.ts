/** Takes the swarm's lock before the first change of a run. The provider keeps it until Pulumi ends. */
import { hasCode } from '../../../core/errors';
import { DEPLOYMENT_WORK, REMOVAL_WORK } from '../../../core/swarm/lock';
import { whenAborted } from '../../../core/time-limit';
import { type AnyResource, IncompleteError } from '../../protocol/resource';
import { aroundChanges } from './wrap';
import { type RunParts } from '../run';

/**
 * Wraps a resource, so that its changes run under the lock, and are aborted if the lock is lost. The wrapper that
 * checks the swarm's owner has to run before this one, as it finds the manager on which the lock is taken.
 */
export function withSwarmLock(resource: AnyResource, run: RunParts<'access' | 'checked' | 'failures'>): AnyResource {
  return aroundChanges(resource, async ({ context, isDeletion, changesMachines }, work) => {
    if (!changesMachines) return work(context);
    const stop = new AbortController();
    const abort = stop.abort.bind(stop);
    const listenerRemovers = [whenAborted(context.signal, abort)];
    try {
      const lockedFor = isDeletion && !run.checked.isUpdate ? REMOVAL_WORK : DEPLOYMENT_WORK;
      const lockLost = await run.access.lock.acquire(lockedFor, context);
      listenerRemovers.push(whenAborted(lockLost, abort));
      return await work({ ...context, signal: stop.signal });
    } catch (error) {
      const cause: unknown = stop.signal.reason ?? error;
      if (!hasCode(cause, 'lock-taken', 'lock-lost')) throw error;
      run.failures.isRunEnding = true;
      // Counts as an abandoned wait: the resource hasn't failed itself, so the command neither records it as failed nor
      // goes on without it.
      run.failures.record('wait', context.urn);
      // An IncompleteError has the outputs that Pulumi must store, so they are passed on with the new cause.
      const isPartlyDone = error instanceof IncompleteError && hasCode(cause, 'lock-lost');
      throw isPartlyDone ? new IncompleteError(error.id, error.outputs, cause) : cause;
    } finally {
      for (const removeListener of listenerRemovers) removeListener();
    }
  });
}

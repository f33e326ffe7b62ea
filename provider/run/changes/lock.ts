/** Takes the swarm's lock before the first change of a run. The provider keeps it until Pulumi ends. */
import { hasCode } from '../../../core/errors';
import { DEPLOYMENT_WORK, REMOVAL_WORK } from '../../../core/swarm/lock';
import { whenAborted } from '../../../core/time-limit';
import { type AnyResource, IncompleteError } from '../../protocol/resource';
import { aroundChanges } from './wrap';
import { type RunParts } from '../run';

/** Wraps a resource. It has to follow the check of the owner, which finds a manager. */
export function withSwarmLock(resource: AnyResource, run: RunParts<'access' | 'checked' | 'failures'>): AnyResource {
  return aroundChanges(resource, async ({ context, isDeletion, changesMachines }, work) => {
    if (!changesMachines) return work(context);
    const stop = new AbortController();
    const abort = stop.abort.bind(stop);
    const listeners = [whenAborted(context.signal, abort)];
    try {
      const what = isDeletion && !run.checked.isUpdate ? REMOVAL_WORK : DEPLOYMENT_WORK;
      listeners.push(whenAborted(await run.access.lock.acquire(what, context), abort));
      return await work({ ...context, signal: stop.signal });
    } catch (error) {
      const cause: unknown = stop.signal.reason ?? error;
      if (!hasCode(cause, 'lock-taken', 'lock-lost')) throw error;
      run.failures.isRunEnding = true;
      // The resource hasn't failed itself, so the command neither records it nor goes on without it.
      run.failures.record('wait', context.urn);
      const isPartlyDone = error instanceof IncompleteError && hasCode(cause, 'lock-lost');
      throw isPartlyDone ? new IncompleteError(error.id, error.outputs, cause) : cause;
    } finally {
      for (const forget of listeners) forget();
    }
  });
}

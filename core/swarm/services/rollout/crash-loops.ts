/** Finds the services that keep crashing, from a single snapshot of their tasks. */
import type { SwarmSnapshot } from '../../snapshot';
import { isAnyJob } from '../mode';
import { judgeConvergence, type ServiceConvergence } from './convergence';
import { isCrash } from './crashes';
import { recentCrashLoops } from './failure-signs';

/**
 * A service that lacks tasks is crashing if it has failed, and a crash is among its tasks. A service with all its tasks
 * may be between two crashes, so it is crashing if one of its replicas has just failed three times. Jobs are left out.
 * @param now milliseconds since 1970
 */
export function crashingServices({ services, tasks, nodes }: SwarmSnapshot, now: number): ServiceConvergence[] {
  const longRunning = services.filter(({ Spec }) => !isAnyJob(Spec));
  const judged = judgeConvergence(longRunning, tasks, nodes).services;
  return judged.filter(({ slots, running, desired, failed }) => {
    if (running < desired) return failed && [...slots.values()].flat().some(isCrash);
    return recentCrashLoops(slots, now).length > 0;
  });
}

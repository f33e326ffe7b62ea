/** Finds the services that keep crashing, from one look at their tasks. */
import type { SwarmSnapshot } from '../../snapshot';
import { isAnyJob } from '../mode';
import { judgeConvergence, type ServiceConvergence } from './convergence';
import { isCrash } from './crashes';
import { recentCrashLoops } from './failure-signs';

/** @param now milliseconds since 1970 */
export function crashingServices({ services, tasks, nodes }: SwarmSnapshot, now: number): ServiceConvergence[] {
  const lasting = services.filter(({ Spec }) => !isAnyJob(Spec));
  return judgeConvergence(lasting, tasks, nodes).services.filter(({ places, running, desired, failed }) =>
    running < desired ? failed && [...places.values()].flat().some(isCrash) : recentCrashLoops(places, now).length > 0,
  );
}

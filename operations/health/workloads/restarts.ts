/** Finds the recent restarts of a service, which are a warning long before they count as a crash loop. */
import { type ApiTask } from '../../../core/docker/types';
import { isCrash } from '../../../core/swarm/services/rollout/crashes';
import { type TasksBySlot } from '../../../core/swarm/services/rollout/failure-signs';
import { changedAt, reasonOf } from '../../../core/swarm/services/tasks';

/** A crash counts for 24 hours, so that a `status` each night sees every restart. */
const RECENT_MS = 24 * 3600_000;

export interface Restarts {
  /** Crashes of the current version within 24 hours, as far as swarm keeps their tasks (`cluster.taskHistoryLimit`). */
  count: number;
  /** Time of the last crash, in the format of RFC 3339. */
  last: string;
  /** Swarm's error for the last crash. */
  cause: string;
  /** Id of the task that has crashed last. */
  task: string;
}

/** @param now milliseconds since 1970 */
export function isRecent(task: ApiTask, now: number): boolean {
  return now - changedAt(task) < RECENT_MS;
}

/** @param now milliseconds since 1970 @returns undefined if there are none */
export function recentRestarts(tasksBySlot: TasksBySlot, now: number): Restarts | undefined {
  const crashes = [...tasksBySlot.values()]
    .flat()
    .filter((task) => isCrash(task) && isRecent(task, now))
    .sort((one, other) => changedAt(other) - changedAt(one));
  const [last] = crashes;
  if (!last) return undefined;
  const time = new Date(changedAt(last)).toISOString();
  return { count: crashes.length, last: time, cause: reasonOf(last) ?? 'unknown cause', task: last.ID };
}

/**
 * Decides during a release what the crashes of a new version mean: a bad start, or a failed release. After a crash,
 * swarm starts a "successor" in the same slot (the replica, or the node for a global service). The successor has to
 * keep running for a while, its "trial". If it does, it has "outlasted" the crash, and the release goes on.
 */
import type { ApiTask } from '../../../docker/types';
import { CRASH_LOOP, type TasksBySlot } from './failure-signs';
import { changedAt, endedWithItsNode, hasContainer, isComplete, isWanted, lastOf, lifeOf, reasonOf } from '../tasks';

/** A successor has outlasted a crash once it has run twice as long as the crashed task lived, within these bounds. */
const SHORTEST_TRIAL_MS = 10_000;
const LONGEST_TRIAL_MS = 120_000;

/**
 * For this long, another service's running task counts as still starting. Without a health check, a task runs before
 * its server listens: PostgreSQL takes 10 to 30 s to create its data.
 */
const WARM_UP_MS = 30_000;

/** `slot` is a name such as `replica 2`. `crash` is its last crashed task, and `count` the number of its crashes. */
export type CrashVerdict =
  | { kind: 'none' }
  /** The successor has to run for `seconds` more. The countdown begins when it is running. */
  | { kind: 'waiting'; crash: ApiTask; slot: string; count: number; seconds: number }
  | { kind: 'outlasted'; crash: ApiTask; slot: string; count: number }
  | { kind: 'repeated'; crash: ApiTask; slot: string; count: number };

export interface Circumstances {
  /** The tasks of the swarm, to tell whether another service was starting at the time of a crash. Default: none. */
  tasks?: readonly ApiTask[];
  /**
   * When the caller first saw each task running, by id, on the clock of `now`. Default: the task's timestamp, which
   * makes the wait too long or too short by the error of its node's clock.
   */
  runningSince?: ReadonlyMap<string, number>;
  /** Ids of the crashed tasks whose successors get the shortest trial. Default: none. */
  excused?: ReadonlySet<string>;
}

/** True if a task's process has started and ended with an error. A job's task is left to its restart policy. */
export function isCrash(task: ApiTask): boolean {
  const { State, Err = '' } = task.Status;
  if (State !== 'failed' || task.JobIteration || endedWithItsNode(task)) return false;
  // Any other error of a task with a container counts too, unless Docker couldn't start or find that container.
  return Err.includes('non-zero exit') || (hasContainer(task) && !/starting container|No such container/.test(Err));
}

/**
 * Judges each replica of a service, and returns the worst verdict. After a crash, the next task has to run twice as
 * long as the crashed task did: a crash after 20 s is forgiven once the next task has run for 40 s. A second crash
 * fails the release. If another service, such as the database, was still starting, only the third crash does.
 * @param slots the tasks of the current version that count
 * @param now milliseconds since 1970
 */
export function judgeCrashes(slots: TasksBySlot, now: number, circumstances: Circumstances = {}): CrashVerdict {
  const verdicts = [...slots].map(([slot, tasks]) => judgeSlot(slot, tasks, now, circumstances));
  return verdicts.reduce((worst, next) => (weightOf(next) > weightOf(worst) ? next : worst), { kind: 'none' });
}

/**
 * Returns the line that explains the wait for a successor. The seconds go in steps of 10, as logs keep each new line.
 */
export function describeTrial(service: string, { crash, seconds }: { crash: ApiTask; seconds: number }): string {
  const rounded = Math.ceil(seconds / 10) * 10;
  return `${service} has crashed (${reasonOf(crash) ?? 'no reason known'}): watching its new task for up to ${rounded} s more`;
}

function weightOf(verdict: CrashVerdict): number {
  return verdict.kind === 'waiting' ? verdict.seconds : { none: -1, outlasted: 0, repeated: Infinity }[verdict.kind];
}

function judgeSlot(
  slot: string,
  slotTasks: readonly ApiTask[],
  now: number,
  { tasks = [], runningSince, excused }: Circumstances,
): CrashVerdict {
  const crashes = slotTasks.filter(isCrash);
  const crash = lastOf(crashes);
  if (!crash) return { kind: 'none' };
  const details = { crash, slot, count: crashes.length };
  const limit = tasks.some((task) => wasStartingAt(crash, task)) ? CRASH_LOOP : 2;
  if (crashes.length >= limit) return { kind: 'repeated', ...details };
  // A later task that has exited with 0 ends the trial too: a worker that exits after each batch never runs for long.
  if (slotTasks.some((task) => isComplete(task) && task.CreatedAt > crash.CreatedAt))
    return { kind: 'outlasted', ...details };
  // No successor will come: the service was scaled down, or it has failed because of its restart policy.
  if (crash.DesiredState !== 'running' && !slotTasks.some(isWanted)) return { kind: 'none' };
  const lifetimes = crashes.filter(({ ID }) => !excused?.has(ID)).map(lifeOf);
  const trial = Math.min(Math.max(2 * Math.max(...lifetimes), SHORTEST_TRIAL_MS), LONGEST_TRIAL_MS);
  const successor = slotTasks.find((task) => isWanted(task) && task.Status.State === 'running');
  const since = successor ? (runningSince?.get(successor.ID) ?? changedAt(successor)) : now;
  const remainingMs = trial - Math.max(now - since, 0);
  return remainingMs > 0
    ? { kind: 'waiting', ...details, seconds: Math.ceil(remainingMs / 1000) }
    : { kind: 'outlasted', ...details };
}

/**
 * True if `other`, a task of another service, may not have been ready at the time of the crash: it is still starting,
 * or it became ready less than WARM_UP_MS before the crash, or after it. A service's task is ready when it runs, and a
 * job's, such as a migration, when it is complete. Goes by the leader's clock.
 */
function wasStartingAt(crash: ApiTask, other: ApiTask): boolean {
  if (other.ServiceID === crash.ServiceID) return false;
  const isReady = other.Status.State === (other.JobIteration ? 'complete' : 'running');
  // A task that waits for its restart delay or for a node isn't starting: a scheduled job may wait like that for a day.
  if (!isReady) return isWanted(other) && other.DesiredState !== 'ready' && !other.Status.Err;
  return Date.parse(crash.UpdatedAt) - Date.parse(other.UpdatedAt) < WARM_UP_MS;
}

/**
 * Detects services that will not reach their desired state by themselves. Most functions return an error line for each
 * failed "slot": a position that one task after another fills, which is a replica, or a node for a global service.
 */
import type { ApiNode, ApiService, ApiTask } from '../../../docker/types';
import { isPullFailure } from '../../../registries';
import { matchesConstraints } from '../constraints';
import { isGlobal, isJob } from '../mode';
import {
  changedAt,
  endedWithItsNode,
  hasHealthCheck,
  isComplete,
  isEnded,
  isFailed,
  isScheduledRestart,
  isWanted,
  lastOf,
  lifeOf,
  nodeNameOf,
  type NodesById,
} from '../tasks';

/** Number of failures of one replica in the current version after which the service is considered failed. */
export const CRASH_LOOP = 3;

/** Tasks by the name of their slot in messages: `replica 2`, or `the task on node2`. */
export type TasksBySlot = ReadonlyMap<string, readonly ApiTask[]>;

/** Groups tasks by slot: by replica number, which starts at 0 for a job, or by node for a global service. */
export function groupBySlot({ Spec }: ApiService, tasks: readonly ApiTask[], nodes: NodesById): TasksBySlot {
  if (isGlobal(Spec.Mode)) return Map.groupBy(tasks, (task) => `the task on ${nodeNameOf(task, nodes) ?? 'no node'}`);
  return Map.groupBy(tasks, ({ Slot = 0 }) => `replica ${Slot}`);
}

/** Returns an error for each slot whose tasks have failed at least {@link CRASH_LOOP} times. */
export function crashLoops({ Spec }: ApiService, slots: TasksBySlot): string[] {
  // Swarm stops a task whose health check fails. If its server ends cleanly then, the task is `complete`.
  // So `complete` counts as a failure too, unless the slot has a working task again.
  const mayBeUnhealthy = (task: ApiTask): boolean =>
    hasHealthCheck(Spec.TaskTemplate) && !isJob(Spec.Mode) && isComplete(task);
  return [...slots].flatMap(([slot, tasks]) => {
    const isUp = tasks.some((task) => task.Status.State === 'running' || isScheduledRestart(task, tasks));
    const { length } = tasks.filter((task) => isFailed(task) || (!isUp && mayBeUnhealthy(task)));
    return length < CRASH_LOOP ? [] : [`${slot} failed ${length} times`];
  });
}

/** Failures that are further apart than this are no loop. */
const LOOP_MS = 10 * 60_000;

/**
 * Finds slots whose task may run at this moment, but has just failed {@link CRASH_LOOP} times. A slot has recovered
 * once its task has run twice as long as the median life of the three failed tasks. It is the median, as one of them
 * may have ended for another reason, such as a reboot.
 * @param slots the tasks of the current version
 * @param now milliseconds since 1970
 */
export function recentCrashLoops(slots: TasksBySlot, now: number): string[] {
  return [...slots].flatMap(([slot, tasks]) => {
    const running = tasks.find((task) => isWanted(task) && task.Status.State === 'running');
    const ended = tasks.filter(isEnded).sort((one, other) => changedAt(other) - changedAt(one));
    const last = ended.slice(0, CRASH_LOOP);
    if (!running || last.length < CRASH_LOOP || !last.every(isFailed) || last.some(endedWithItsNode)) return [];
    const ends = last.map(changedAt);
    const [, medianLife = 0] = last.map(lifeOf).sort((one, other) => one - other);
    const failedInShortTime = Math.max(...ends) - Math.min(...ends) < LOOP_MS;
    const isTooYoung = now - changedAt(running) < 2 * medianLife;
    const isLoop = failedInShortTime && isTooYoung;
    return isLoop ? [`${slot} has just failed ${CRASH_LOOP} times`] : [];
  });
}

/**
 * Returns the task that shows best why a service fails: the last one that has ended by itself, or one that doesn't
 * start.
 * @param tried the tasks whose failures count
 */
export function suspectAmong(
  { Spec }: ApiService,
  tried: readonly ApiTask[],
  waiting: readonly ApiTask[],
): ApiTask | undefined {
  const ended = tried.filter((task) => isFailed(task) || (isComplete(task) && !isJob(Spec.Mode)));
  return lastOf(ended) ?? lastOf(waiting);
}

/**
 * Finds slots whose task has ended for good: because of the restart policy, swarm has set its desired state to
 * shutdown and starts no other.
 * @param missing number of tasks that the service lacks. If it lacks none, a slot without a task isn't needed any
 * more, because the service was scaled down or its constraints exclude the node, and swarm only keeps its history
 */
export function endedForGood({ Spec }: ApiService, slots: TasksBySlot, missing: number): string[] {
  if (missing <= 0) return [];
  return [...slots].flatMap(([slot, tasks]) => {
    const last = lastOf(tasks);
    if (!last) return [];
    const ended = isFailed(last) || (last.Status.State === 'complete' && !isJob(Spec.Mode));
    if (!ended || last.DesiredState !== 'shutdown' || tasks.some(isWanted)) return [];
    // For a job with several tasks, don't blame the restart policy: swarm repeats a failed task when another one ends.
    if (isJob(Spec.Mode) && slots.size > 1) return [`${slot} has failed`];
    return [`${slot} has ended${isFailed(last) ? '' : ' with status 0'}, and its restart policy does not restart it`];
  });
}

/**
 * Returns advice for a service whose tasks end without an error. They can't count as done: swarm takes their end for a
 * failure of each update, and a server ends in the same way when its node shuts down.
 */
export function meantToRunOnce({ Spec }: ApiService, tasks: readonly ApiTask[]): string | undefined {
  const hasCompleted = tasks.some(isComplete);
  if (isJob(Spec.Mode) || !hasCompleted || tasks.some(isFailed)) return undefined;
  return `if ${Spec.Name} is meant to run once, set its deploy.mode to ${isGlobal(Spec.Mode) ? 'global' : 'replicated'}-job`;
}

/** Returns an error if no node matches the constraints. Nodes that are down count, because they may come back. */
export function unsatisfiable({ Spec }: ApiService, nodes: readonly ApiNode[]): string[] {
  const constraints = Spec.TaskTemplate.Placement?.Constraints ?? [];
  if (nodes.some((node) => matchesConstraints(node, constraints))) return [];
  return [`no node of the swarm matches ${constraints.join(' and ')}`];
}

/**
 * Errors that occur on busy machines, and go away with a retry. Docker reports "missing network attachments" also if a
 * task started before its network was ready on the node. Before 29.4.1, it tries only once to make a task's configs and
 * secrets read-only (moby issue 48783).
 */
const TRANSIENT_ERROR = /missing network attachments|unable to remount dir as readonly/;

/** Returns true if all tasks started before their node was ready for them. Then a second attempt succeeds. */
export function startedTooEarly(failures: readonly ApiTask[]): boolean {
  return failures.length > 0 && failures.every(({ Status }) => TRANSIENT_ERROR.test(Status.Err ?? ''));
}

/** An image that a node couldn't pull, with the node's error. */
export interface FailedPull {
  image: string;
  error: string;
}

/** Returns the last pull that has failed. The image is the task's, as the service may have been rolled back. */
export function failedPullOf(failures: readonly ApiTask[]): FailedPull | undefined {
  const last = lastOf(
    failures.filter(({ Status }) => !Status.ContainerStatus?.ContainerID && isPullFailure(Status.Err ?? '')),
  );
  if (!last) return undefined;
  return { image: last.Spec.ContainerSpec?.Image ?? '', error: last.Status.Err ?? '' };
}

import type { ApiTask } from '../../../docker/types';
import { isEnded } from '../tasks';

/**
 * Keeps the tasks of a deployment between checks. Swarm only keeps `taskHistoryLimit` tasks per replica, including the
 * running one, which can be too few to recognise a crash loop.
 */
export class TaskHistory {
  private readonly seen = new Map<string, ApiTask>();

  /** Returns the listed tasks, and those that swarm has deleted since an earlier check in their final state. */
  add(listed: readonly ApiTask[]): ApiTask[] {
    const ids = new Set(listed.map(({ ID }) => ID));
    for (const task of this.seen.values()) if (!ids.has(task.ID)) this.seen.set(task.ID, endOf(task));
    for (const task of listed) this.seen.set(task.ID, task);
    return [...this.seen.values()];
  }
}

/**
 * Returns the final state of a task that swarm has deleted. If it was last seen while it should run, it counts as
 * failed: with a limit of 1, swarm deletes a task within 250 ms after its end (swarmkit, task_reaper.go), so its error
 * may never be seen.
 */
function endOf(task: ApiTask): ApiTask {
  if (isEnded(task)) return task;
  // The task was stopped on purpose.
  if (task.DesiredState !== 'running') return { ...task, Status: { ...task.Status, State: 'shutdown' } };
  const Err = 'ended for an unknown reason, because swarm has deleted its record (cluster.taskHistoryLimit)';
  return { ...task, DesiredState: 'shutdown', Status: { ...task.Status, State: 'failed', Err } };
}

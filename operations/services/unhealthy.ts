/**
 * Tells tasks that swarm has stopped as unhealthy from tasks that have ended by themselves. Both are `complete` if their
 * process exits with 0 (moby, daemon/cluster/executor/container/controller.go, Wait); only the container knows more.
 */
import { type ApiTask } from '../../core/docker/types';
import { failingHealthCheck } from '../../core/swarm/causes/container';
import { hasContainer, hasHealthCheck, isComplete } from '../../core/swarm/services/tasks';
import type { Investigation } from '../access/on-node';
import { containerOf } from './diagnose';

/**
 * Returns the tasks, with the state `failed` for each that was stopped as unhealthy.
 * @param cache the status of each task that was looked up, by id; for callers that poll
 */
export function markUnhealthy(
  tasks: readonly ApiTask[],
  investigation: Investigation,
  cache = new Map<string, ApiTask['Status']>(),
): Promise<ApiTask[]> {
  return Promise.all(
    tasks.map(async (task) => {
      if (!isComplete(task) || !hasContainer(task) || task.JobIteration) return task;
      const Status = cache.get(task.ID) ?? (await statusOf(task, investigation));
      cache.set(task.ID, Status);
      return { ...task, Status };
    }),
  );
}

export function stoppedAsUnhealthy({ Status }: ApiTask): ApiTask['Status'] & { Err: string } {
  return { ...Status, State: 'failed', Err: 'stopped as unhealthy' };
}

async function statusOf(task: ApiTask, investigation: Investigation): Promise<ApiTask['Status']> {
  const container = await containerOf(task, investigation);
  if (container && failingHealthCheck(container, task)) return stoppedAsUnhealthy(task);
  if (container || !hasHealthCheck(task.Spec)) return task.Status;
  return { ...task.Status, Err: 'unknown whether it was stopped as unhealthy: its container can’t be read' };
}

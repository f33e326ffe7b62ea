/**
 * Compares the old and the new tasks of each replica while swarm updates a service, to decide whether a failing update
 * can be taken back early. A "successor" is the new task that replaces a replica's old one.
 */
import type { ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { groupBySlot } from '../services/rollout/failure-signs';
import { isCurrent, isEnded, isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';

/**
 * Finds the new tasks for which a start-first update waits before it stops an old one. Returns none if the update would
 * go on after one failed task, by its `max_failure_ratio`.
 */
export function startingSuccessors(service: ApiService, { tasks, nodes }: SwarmSnapshot): ApiTask[] {
  const replicas = tasksByReplica(service, { tasks: tasks.filter(isWanted), nodes });
  const toleratesOneFailure = (service.Spec.UpdateConfig?.MaxFailureRatio ?? 0) * replicas.length >= 1;
  if (toleratesOneFailure) return [];
  const isOldAndRunning = (task: ApiTask): boolean => !isCurrent(task, service) && task.Status.State === 'running';
  const isNewAndStarting = (task: ApiTask): boolean => isCurrent(task, service) && task.Status.State === 'starting';
  return replicas
    .filter((replicaTasks) => replicaTasks.some(isOldAndRunning))
    .flatMap((replicaTasks) => replicaTasks.filter(isNewAndStarting));
}

/**
 * True if going back to `previous` would replace a task that works. A running new task doesn't count as working if its
 * replica has already crashed in this update, as it may only be between two crashes.
 */
export function wouldReplaceWorkingTask(service: ApiService, previous: ServiceSpec, stack: SwarmSnapshot): boolean {
  const isNew = (task: ApiTask): boolean => isCurrent(task, service);
  // Only crashes since the start of this update count, as an earlier attempt that was undone has had the same spec.
  const start = Date.parse(service.UpdateStatus?.StartedAt ?? service.UpdatedAt);
  const isCrash = (task: ApiTask): boolean => isNew(task) && isEnded(task) && Date.parse(task.CreatedAt) >= start;
  return tasksByReplica(service, stack)
    .flatMap((tasks) => (tasks.some(isCrash) ? tasks.filter((task) => !isNew(task)) : tasks))
    .filter((task) => isWanted(task) && task.Status.State === 'running')
    .some((task) => !isCurrent(task, { ...service, Spec: previous }));
}

function tasksByReplica(
  service: ApiService,
  { tasks, nodes }: Omit<SwarmSnapshot, 'services'>,
): (readonly ApiTask[])[] {
  const serviceTasks = tasks.filter(({ ServiceID }) => ServiceID === service.ID);
  return [...groupBySlot(service, serviceTasks, new Map(nodes.map((node) => [node.ID, node]))).values()];
}

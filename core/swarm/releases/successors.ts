/** Compares the old and the new tasks of each replica during an update. */
import type { ApiService, ApiTask, ServiceSpec } from '../../docker/types';
import { placesOf } from '../services/rollout/failure-signs';
import { isCurrent, isEnded, isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';

/**
 * Finds the new tasks for which a start-first update waits before it stops an old one. Returns none if the update would
 * go on after one failed task, by its `max_failure_ratio`.
 */
export function startingSuccessors(service: ApiService, { tasks, nodes }: SwarmSnapshot): ApiTask[] {
  const replicas = tasksByReplica(service, { tasks: tasks.filter(isWanted), nodes });
  if ((service.Spec.UpdateConfig?.MaxFailureRatio ?? 0) * replicas.length >= 1) return [];
  return replicas
    .filter((own) => own.some((task) => !isCurrent(task, service) && task.Status.State === 'running'))
    .flatMap((own) => own.filter((task) => isCurrent(task, service) && task.Status.State === 'starting'));
}

/** True if going back to `previous` would replace a running task, other than a new one between two crashes. */
export function wouldReplaceWorkingTask(service: ApiService, previous: ServiceSpec, stack: SwarmSnapshot): boolean {
  const isNew = (task: ApiTask): boolean => isCurrent(task, service);
  // An earlier attempt that was undone has had the same spec.
  const start = Date.parse(service.UpdateStatus?.StartedAt ?? service.UpdatedAt);
  const isCrash = (task: ApiTask): boolean => isNew(task) && isEnded(task) && Date.parse(task.CreatedAt) >= start;
  return tasksByReplica(service, stack)
    .flatMap((own) => (own.some(isCrash) ? own.filter((task) => !isNew(task)) : own))
    .filter((task) => isWanted(task) && task.Status.State === 'running')
    .some((task) => !isCurrent(task, { ...service, Spec: previous }));
}

function tasksByReplica(
  service: ApiService,
  { tasks, nodes }: Omit<SwarmSnapshot, 'services'>,
): (readonly ApiTask[])[] {
  const own = tasks.filter(({ ServiceID }) => ServiceID === service.ID);
  return [...placesOf(service, own, new Map(nodes.map((node) => [node.ID, node]))).values()];
}

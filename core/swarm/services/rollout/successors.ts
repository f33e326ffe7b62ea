/** Finds the new tasks for which a start-first update waits before it stops an old one. */
import type { ApiService, ApiTask } from '../../../docker/types';
import type { SwarmSnapshot } from '../replicas';
import { isCurrent, isWanted } from '../tasks';
import { placesOf } from './failure-signs';

/** Returns none if the update would go on after one failed task, by its `max_failure_ratio`. */
export function startingSuccessors(service: ApiService, { tasks, nodes }: SwarmSnapshot): ApiTask[] {
  const wanted = tasks.filter((task) => task.ServiceID === service.ID && isWanted(task));
  const replicas = [...placesOf(service, wanted, new Map(nodes.map((node) => [node.ID, node]))).values()];
  if ((service.Spec.UpdateConfig?.MaxFailureRatio ?? 0) * replicas.length >= 1) return [];
  return replicas
    .filter((own) => own.some((task) => !isCurrent(task, service) && task.Status.State === 'running'))
    .flatMap((own) => own.filter((task) => isCurrent(task, service) && task.Status.State === 'starting'));
}

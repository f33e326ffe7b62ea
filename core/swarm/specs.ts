/** Reads the basic facts of a service. */
import { STACK_LABEL } from '../compose/objects';
import type { ApiService, ServiceSpec, TaskSpec } from '../docker/types';

/** Returns the name of the stack that an object belongs to, or undefined. */
export function stackOf({ Labels }: { Labels?: Record<string, string> | null }): string | undefined {
  return Labels?.[STACK_LABEL];
}

export function imageOf({ TaskTemplate }: Pick<ServiceSpec, 'TaskTemplate'>): string {
  return TaskTemplate.ContainerSpec?.Image ?? '';
}

/** Returns the service's ForceUpdate counter. Swarm replaces all tasks when it increases. */
export function forceUpdateOf(service: ApiService | undefined): number {
  return service?.Spec.TaskTemplate.ForceUpdate ?? 0;
}

/** Returns the volumes and folders that a task writes to. Leaves out sockets, because they store nothing. */
export function storageOf({ ContainerSpec }: Pick<TaskSpec, 'ContainerSpec'>): string[] {
  return (ContainerSpec?.Mounts ?? [])
    .filter(({ Source, ReadOnly }) => Source && !ReadOnly && !Source.endsWith('.sock'))
    .map(({ Type, Source }) => `${Type} ${Source}`);
}

/** True for what the manual calls a service with data. */
export function hasData({ TaskTemplate }: ServiceSpec): boolean {
  return storageOf(TaskTemplate).length > 0;
}

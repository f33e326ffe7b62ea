/** Reads the basic facts of a service. */
import { STACK_LABEL } from '../compose/objects';
import type { ApiNetwork, ApiService, ServiceSpec, TaskSpec } from '../docker/types';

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

/** Returns the volumes and folders that a task writes to. Leaves out sockets and memory, because they store nothing. */
export function storageOf({ ContainerSpec }: Pick<TaskSpec, 'ContainerSpec'>): string[] {
  return (ContainerSpec?.Mounts ?? [])
    .filter(({ Source, ReadOnly }) => Source && !ReadOnly && !Source.endsWith('.sock'))
    .filter(({ VolumeOptions }) => !isInMemory(VolumeOptions?.DriverConfig?.Options))
    .map(({ Type, Source }) => `${Type} ${Source}`);
}

/** True for the options of a volume that is empty again when its last container has ended. */
export function isInMemory(options: Readonly<Record<string, string>> | null | undefined): boolean {
  return options?.type === 'tmpfs';
}

/** True for a "service with data": one that writes to a volume or a folder (see {@link storageOf}). */
export function hasData({ TaskTemplate }: ServiceSpec): boolean {
  return storageOf(TaskTemplate).length > 0;
}

const FOREIGN_PREFIX = 'service ';

/**
 * Returns the key of a service in the compose file: `web` for `shop_web`. A service that got the stack's label by hand
 * may lack the stack's prefix. It gets a key that no compose file can have: `service notes` for `notes`.
 */
export function nameInStack(stack: string, { Name }: Pick<ServiceSpec, 'Name'>): string {
  return Name.startsWith(`${stack}_`) ? Name.slice(stack.length + 1) : `${FOREIGN_PREFIX}${Name}`;
}

/** Returns true for the key of a service that has the label of the stack but not its name. */
export function isForeignKey(name: string): boolean {
  return name.startsWith(FOREIGN_PREFIX);
}

/** True if a service is connected to a network. */
export function isConnected({ Spec }: ApiService, { Id, Name }: ApiNetwork): boolean {
  return (Spec.TaskTemplate.Networks ?? []).some(({ Target }) => Target === Id || Target === Name);
}

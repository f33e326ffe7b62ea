/**
 * Names the volumes that replicas get for a `VOLUME` of their image: `shop_folder-web-data` for the first, and
 * `shop_folder-web-data.2` for the second. The first has no number, so that it keeps its files when the service is
 * scaled from or to one replica. Swarm chooses the name by a template. All other code sees ordinary volumes.
 */
import type { ApiMount, ServiceSpec } from '../../../docker/types';
import { withoutUpdateStop } from '../../services/stop-for-update';

/** `.Task.Slot` is a string that counts from 1 (swarmkit, template/context.go). */
const SUFFIX = '{{if ne .Task.Slot "1"}}.{{.Task.Slot}}{{end}}';

/** Label of a service that was scaled to 0 for a move or a restore. */
export const REPLICAS_BEFORE_STOP_LABEL = 'pulumi-swarm.replicas-before-stop';

/** Returns a mount by which each replica gets a volume of its own. */
export function forEachReplica(mount: ApiMount): ApiMount {
  return { ...mount, Source: `${mount.Source ?? ''}${SUFFIX}` };
}

export function isForEachReplica(mount: ApiMount | undefined): boolean {
  return mount?.Source?.endsWith(SUFFIX) ?? false;
}

/** Returns a mount as one replica gets it. */
export function mountOfReplica(mount: ApiMount, replica = 1): ApiMount {
  if (!isForEachReplica(mount)) return mount;
  return { ...mount, Source: volumeOfReplica(mount.Source?.replace(SUFFIX, '') ?? '', replica) };
}

/** @param volume the volume of the first replica */
export function volumeOfReplica(volume: string, replica = 1): string {
  return replica === 1 ? volume : `${volume}.${replica}`;
}

/** Lists the numbers of a service's replicas, from 1. A service that is stopped for an update, a move or a restore keeps its replicas. */
export function replicaNumbers(spec: ServiceSpec): number[] {
  const replicas = spec.Labels?.[REPLICAS_BEFORE_STOP_LABEL] ?? withoutUpdateStop(spec).Mode.Replicated?.Replicas ?? 1;
  return Array.from({ length: Math.max(1, Number(replicas)) }, (_, index) => index + 1);
}

/** Lists the mounts of a service's tasks: one for each replica where each has its own volume. */
export function mountsOfReplicas(spec: ServiceSpec): ApiMount[] {
  return (spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap((mount) =>
    isForEachReplica(mount) ? replicaNumbers(spec).map((replica) => mountOfReplica(mount, replica)) : [mount],
  );
}

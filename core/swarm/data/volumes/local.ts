/** Finds the volumes whose data is on one node's disk. On any other node, Docker creates them again, empty. */
import type { ServiceModel, StackModel } from '../../../compose/model';
import { mountsOf } from '../../../compose/swarm-spec/mounts';
import type { ApiMount, ApiVolume, ServiceSpec } from '../../../docker/types';
import { grouped, ownValue } from '../../../records';
import { type VolumePolicy } from '../../../settings/values';
import { mountsOfReplicas } from './replicas';

/** Policies by the name of the volume on the swarm. */
export type VolumePolicies = Readonly<Record<string, VolumePolicy>>;

/** Key of the policy for all volumes that have none of their own. */
export const DEFAULT_KEY = 'default';

export function policyOf(volume: string, policies: VolumePolicies = {}): VolumePolicy {
  return ownValue(policies, volume) ?? policies[DEFAULT_KEY] ?? 'pinned';
}

/** True for a folder that Docker manages. With a `device`, the driver `local` mounts something else, such as NFS. */
export function isLocal({ Driver = '', Options }: Partial<Pick<ApiVolume, 'Driver' | 'Options'>>): boolean {
  return ['', 'local'].includes(Driver) && Options?.device === undefined;
}

/** A named volume that a service mounts. */
export interface VolumeMount {
  volume: string;
  /** Also true for an external volume, whose driver only its nodes know. */
  isLocal: boolean;
  isWritable: boolean;
}

export function mountsIn({ TaskTemplate }: Pick<ServiceSpec, 'TaskTemplate'>): ApiMount[] {
  return TaskTemplate.ContainerSpec?.Mounts ?? [];
}

/**
 * Label of a service that lists its "node storage": the folders and volumes that a deployment has found on the node's
 * own disk, although the spec doesn't show that (../node-storage.ts).
 */
export const NODE_STORAGE_LABEL = 'pulumi-swarm.node-storage';

export function nodeStorageOf({ Labels }: Pick<ServiceSpec, 'Labels'>): string[] {
  return JSON.parse(Labels?.[NODE_STORAGE_LABEL] ?? '[]') as string[];
}

/** True for the path of a folder. Lists of volumes also have the folders that keep a service on its node. */
export function isFolder(volume: string): boolean {
  return volume.startsWith('/');
}

/** Lists the named volumes of a service, and the folders of its node storage, which count as local volumes. */
export function volumeMounts(spec: ServiceSpec): VolumeMount[] {
  const onNode = nodeStorageOf(spec);
  return [
    ...namedVolumes(mountsOfReplicas(spec)).map((mount) =>
      onNode.includes(mount.volume) ? { ...mount, isLocal: true } : mount,
    ),
    ...onNode.filter(isFolder).map((volume) => ({ volume, isLocal: true, isWritable: true })),
  ];
}

/** Returns the volumes of a service in a compose file, with their names on the swarm. */
export function declaredMounts(stack: string, { volumes }: StackModel, service: ServiceModel): VolumeMount[] {
  return namedVolumes(mountsOf(service.volumes, { stack, volumes }));
}

function namedVolumes(mounts: readonly ApiMount[]): VolumeMount[] {
  return mounts.flatMap(({ Type, Source, ReadOnly, VolumeOptions }) => {
    if (Type !== 'volume' || !Source) return [];
    const { Name: Driver, Options } = VolumeOptions?.DriverConfig ?? {};
    return [{ volume: Source, isLocal: isLocal({ Driver, Options }), isWritable: !ReadOnly }];
  });
}

export function mounts(spec: ServiceSpec, volume: string): boolean {
  return volumeMounts(spec).some((mount) => mount.volume === volume);
}

export function writesTo(spec: ServiceSpec, volume: string): boolean {
  return volumeMounts(spec).some((mount) => mount.volume === volume && mount.isWritable);
}

/** Returns the sorted names of the local volumes among these. */
export function localNames(all: readonly VolumeMount[]): string[] {
  return [...new Set(all.filter((mount) => mount.isLocal).map(({ volume }) => volume))].sort();
}

/** Returns `volume a`, or `volumes a, b and folder /c`. */
export function volumesText(volumes: readonly string[]): string {
  const kinds = [...grouped(volumes, (name) => (isFolder(name) ? 'folder' : 'volume'))].reverse();
  return kinds.map(([kind, names]) => `${kind}${names.length === 1 ? '' : 's'} ${names.join(', ')}`).join(' and ');
}

/**
 * Returns the items that are connected to `first` by shared volumes, directly or through others, and `first` itself.
 */
export function connected<Item extends { volumes: readonly string[] }>(
  first: readonly Item[],
  all: readonly Item[],
): Item[] {
  const reached = new Set(first);
  // The loop also visits the items that it adds.
  for (const { volumes } of reached) {
    for (const other of all) if (other.volumes.some((volume) => volumes.includes(volume))) reached.add(other);
  }
  return [...reached];
}

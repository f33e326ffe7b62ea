/**
 * Decides which user owns a volume that stands for a folder of the project. A mount such as `./uploads:/uploads`
 * becomes the volume `shop_folder-uploads` on the swarm. Under docker compose, the folder belongs to the developer,
 * whose id the service's `user` usually names. A new volume belongs to root, or to the owner of the image's folder, so
 * the service might be unable to write to it. operations/data/owners.ts therefore changes the owner.
 */
import { dataVolumeKey } from '../../../compose/mounted';
import { STACK_LABEL } from '../../../compose/objects';
import type { ApiMount, ServiceSpec } from '../../../docker/types';
import type { Workload } from '../image-volumes';
import { mountsIn } from './local';

/**
 * Lists a service's mounts of the volumes that stand for folders: those named `<stack>_folder` or `<stack>_folder-…`.
 */
export function folderMounts(spec: ServiceSpec): ApiMount[] {
  const prefix = `${spec.Labels?.[STACK_LABEL] ?? ''}_${dataVolumeKey('.')}-`;
  return mountsIn(spec).filter(({ Type, Source }) => Type === 'volume' && `${Source ?? ''}-`.startsWith(prefix));
}

/**
 * Returns the user who should own a volume, as `1000:1000` or `node`; undefined for root, and if the services that may
 * write to it disagree. A `user` in the compose file counts more than the `USER` of any image.
 */
export function ownerOf(volume: string, workloads: readonly Workload[]): string | undefined {
  const writers = workloads.filter(({ spec }) =>
    folderMounts(spec).some(({ Source, ReadOnly }) => Source === volume && !ReadOnly),
  );
  // Matches `root`, `0` and no user at all, each also with a group, as in `0:1000`.
  const isRoot = (user: string): boolean => /^(root|0|)(:|$)/.test(user);
  const declared = writers
    .map(({ spec }) => spec.TaskTemplate.ContainerSpec?.User ?? '')
    .filter((user) => !isRoot(user));
  const [user = '', ...otherUsers] = new Set(declared.length > 0 ? declared : writers.map(userOf));
  return isRoot(user) || otherUsers.length > 0 ? undefined : user;
}

export function userOf({ spec, image }: Workload): string {
  return spec.TaskTemplate.ContainerSpec?.User ?? image?.user ?? '';
}

/**
 * Sets `NoCopy` on the folder mounts of these volumes, so that they keep their owner, and clears it on all other folder
 * mounts. Without it, each new container would give an empty volume the owner of the image's folder again (moby,
 * container_unix.go, CopyImagePathContent). Fingerprints leave this setting out.
 */
export function withKeptOwners(spec: ServiceSpec, volumes: readonly string[]): ServiceSpec {
  const { ContainerSpec } = spec.TaskTemplate;
  const folders = folderMounts(spec);
  if (!ContainerSpec || folders.length === 0) return spec;
  const Mounts = mountsIn(spec).map((mount) => {
    const NoCopy = volumes.includes(mount.Source ?? '') || undefined;
    return folders.includes(mount) ? { ...mount, VolumeOptions: { ...mount.VolumeOptions, NoCopy } } : mount;
  });
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Mounts } } };
}

/** Names the volumes whose owner {@link withKeptOwners} protects in this spec. */
export function keptOwners(spec: ServiceSpec): string[] {
  return folderMounts(spec).flatMap(({ Source = '', VolumeOptions }) => (VolumeOptions?.NoCopy ? Source : []));
}

/**
 * Decides what becomes of each `VOLUME` of an image that no mount covers. Docker compose passes such an unnamed volume
 * on to the next container. Swarm gives each task a new one, and deletes the old one with its task. So {@link useOf}
 * decides whether the volume holds data, and if it does, {@link keepImageVolumes} adds a kept mount for it.
 *
 * In this file, the mount "above" a path is the innermost mount that contains it: for /var/lib/postgresql/data, that
 * may be a volume at /var/lib/postgresql. `mounts` in backticks is the setting of a stack in the environment file.
 */
import { repositoryOf } from '../../compose/image';
import { dataVolumeKey, normalPath } from '../../compose/mounted';
import { supportsSubpath } from '../../compose/newer-keys';
import type { ApiImage, ApiMount, ApiNode, ServiceSpec } from '../../docker/types';
import { ownValue } from '../../records';
import { volumeLabelsOf } from '../guests';
import { isStaleJoin } from '../nodes';
import { isAnyJob, isGlobal } from '../services/mode';
import { commandOf } from '../services/tasks';
import { imageOf, stackOf } from '../specs';
import { isDatabaseFolder, isOfSystem, isScratch, isWithin, runsClient, savesNothing } from './paths';
import {
  type Disks,
  isSamePlace,
  isTemplate,
  mountAbove,
  nameOfPlace,
  type Place,
  placeIn,
  placeOfReplica,
  rootsOf,
} from './places';
import { mostReplicasPerNode } from './volumes/choose-nodes';
import { keptMounts, withKeptMounts, withoutKeptMounts } from './volumes/kept-mounts';
import { mountsIn, policyOf, type VolumePolicies } from './volumes/local';
import { withoutReplicaLimit } from './volumes/marks';
import { forEachReplica, isForEachReplica, replicaNumbers } from './volumes/replicas';

export interface ImageFacts {
  /** The paths of its `VOLUME`s. */
  volumes: string[];
  /** As `NAME=value`. */
  variables: string[];
  /** Its `USER`. */
  user?: string;
  /** Its `CMD`, or else its `ENTRYPOINT`. */
  command?: string[];
  /** As `repository@digest`. */
  digests?: string[];
}

export function factsOf({ Config, RepoDigests }: Pick<ApiImage, 'Config' | 'RepoDigests'>): ImageFacts {
  const volumes = Object.keys(Config?.Volumes ?? {}).map((path) => normalPath(`/${path}`));
  const command = Config?.Cmd ?? Config?.Entrypoint ?? undefined;
  return {
    volumes: volumes.sort(),
    variables: Config?.Env ?? [],
    user: Config?.User,
    command,
    digests: RepoDigests ?? undefined,
  };
}

/** A service with what is known of its image. */
export interface Workload {
  spec: ServiceSpec;
  /** Undefined if the image wasn't read. */
  image?: ImageFacts;
  /** Returns true if a task has written files to its unnamed volume at this path. Default: unknown. */
  hasUnnamedFilesAt?: (path: string) => boolean;
}

/** Lists the paths at which each task gets a new, unnamed volume. */
export function unnamedPaths({ spec, image }: Workload): string[] {
  const mounts = mountsIn(spec);
  const declared = mounts.filter(({ Type, Source, ReadOnly }) => Type === 'volume' && !Source && !ReadOnly);
  const uncovered = image?.volumes.filter((path) => !mounts.some(({ Target }) => normalPath(Target) === path)) ?? [];
  return [...uncovered, ...declared.map(({ Target }) => normalPath(Target))];
}

/** Returns the path of the unnamed volume that contains a path, if there is one. */
export function unnamedAbove(workload: Workload, path: string): string | undefined {
  const { Target = '/' } = mountAbove(workload.spec, path) ?? {};
  return unnamedPaths(workload).findLast((unnamed) => isWithin(path, unnamed) && isWithin(unnamed, Target));
}

/** Returns where a task has the files at a path; undefined if they end with the task. */
export function placeAt(workload: Workload, path: string): Place | undefined {
  const mount = mountAbove(workload.spec, path);
  return mount && unnamedAbove(workload, path) === undefined ? placeOfMount(workload.spec, mount, path) : undefined;
}

/** Lists where the replicas have the files at a path: in one place, or each in its own. */
export function placesAt(workload: Workload, path: string): Place[] {
  const { spec } = workload;
  const place = placeAt(workload, path);
  if (!place) return [];
  if (!isForEachReplica(mountAbove(spec, path))) return [place];
  return replicaNumbers(spec).map((replica) => placeOfReplica(place, replica));
}

/** Lists the paths at which the image says that its program keeps data. */
export function dataPaths(workload: Workload): string[] {
  const folder = postgresFolder(workload);
  return folder === undefined ? (workload.image?.volumes.filter((path) => !isScratch(path)) ?? []) : [folder];
}

/**
 * Returns the value of `PGDATA` for an image that sets it; the service's value overrides the image's. It is the exact
 * folder of PostgreSQL's data: from version 18 on, each major version has its own within the same `VOLUME`.
 */
export function postgresFolder({ spec, image }: Workload): string | undefined {
  const isSetting = (variable: string): boolean => variable.startsWith('PGDATA=/');
  // Only the image proves that this is PostgreSQL, as other services may get the variable from a shared env_file.
  const inImage = image?.variables.find(isSetting);
  const setting = inImage && (spec.TaskTemplate.ContainerSpec?.Env?.findLast(isSetting) ?? inImage);
  return setting && normalPath(setting.slice('PGDATA='.length));
}

/**
 * Returns the name of the volume that is made for one path of one service, such as `shop_folder-cache-data` for /data
 * of `shop_cache`. The setting `mounts: { 'cache:/data': data }` stands for the same volume.
 */
export function ownVolume(spec: Pick<ServiceSpec, 'Name' | 'Labels'>, path: string): string {
  return `${stackOf(spec) ?? ''}_${dataVolumeKey(mountsKey(spec, path))}`;
}

/** Returns the key of a service's path in the stack's setting `mounts`, such as `cache:/data`. */
export function mountsKey(spec: Pick<ServiceSpec, 'Name' | 'Labels'>, path: string): string {
  return `${spec.Name.slice((stackOf(spec) ?? '').length + 1)}:${path}`;
}

/**
 * What an unnamed volume is used for.
 * - `data`: it gets a kept mount.
 * - `disposable`: each task starts with the files of the image.
 * - `unused`: it is a database's folder, but the service's settings suggest that nothing is stored there. This only
 *   applies while the volume has no files.
 */
export type VolumeUse = 'data' | 'disposable' | 'unused';

/** Decides what an unnamed volume is used for. @param path one of {@link unnamedPaths} */
export function useOf(workload: Workload, path: string, policies: VolumePolicies = {}): VolumeUse {
  const { spec } = workload;
  const above = placeAbove(spec, path);
  const volumeForPath = ownVolume(spec, path);
  // A policy that names the path's volume counts first, then the policy of the mount above, then the default.
  const policy = ownValue(policies, volumeForPath) ?? policyOf(above?.source ?? volumeForPath, policies);
  if (policy === 'disposable' || isScratch(path) || isAnyJob(spec)) return 'disposable';
  // With `wp-content` mounted, WordPress has a site's own files there. Its `VOLUME` then only has the code, which it
  // copies from the image at each start.
  if (mountsIn(spec).some(({ Target }) => Target === `${path}/wp-content`)) return 'disposable';
  const isUnused = isDatabaseAt(workload, path) && seemsUnused(workload, path) && !workload.hasUnnamedFilesAt?.(path);
  return isUnused ? 'unused' : 'data';
}

/**
 * True if the replicas of a service need volumes of different names for a `VOLUME`, as each container has its own under
 * docker compose. With one task on each node, one name is enough, and the files stay with the node.
 */
export function needsVolumePerReplica(workload: Workload, path: string): boolean {
  const { spec } = workload;
  if (replicaNumbers(spec).length === 1 || mostReplicasPerNode(withoutReplicaLimit(spec)) === 1) return false;
  // Replicas that share the mount above expect to share this subfolder too. Database servers can't share files.
  return !placeAbove(spec, path) || isDatabaseAt(workload, path);
}

/** True if the settings of a service suggest that it writes nothing to the data folder of its image. */
function seemsUnused(workload: Workload, path: string): boolean {
  const folder = postgresFolder(workload);
  // `PGDATA` leads PostgreSQL to a folder outside this volume, or into a mount below it.
  if (folder !== undefined && unnamedAbove(workload, folder) !== path) return true;
  const command = commandOf(workload.spec.TaskTemplate);
  // Below a writable volume or folder of the compose file, the path counts as used, whatever the command is.
  return !placeAbove(workload.spec, path) && (runsClient(command) || savesNothing(command));
}

/**
 * True if a service has an unnamed volume or an unmounted `PGDATA` that isn't disposable. The user's policies, which
 * could make it disposable, are not considered.
 */
export function hasLastingVolumes(workload: Workload): boolean {
  const unmounted = dataPaths(workload).filter((path) => !mountAbove(workload.spec, path));
  return [...unnamedPaths(workload), ...unmounted].some((path) => useOf(workload, path) !== 'disposable');
}

export function isDatabaseAt({ spec, image }: Workload, path: string): boolean {
  return isDatabaseFolder(path, imageOf(spec), image?.variables);
}

/** Returns the place that a path would have in the writable volume or folder above it, without the image's `VOLUME`. */
function placeAbove(spec: ServiceSpec, path: string): Place | undefined {
  const mount = mountAbove(withoutKeptMounts(spec), path);
  const place = mount && !mount.ReadOnly ? placeIn(mount, path) : undefined;
  return place?.kind === 'folder' && isOfSystem(place.source) ? undefined : place;
}

export interface MountContext {
  policies?: VolumePolicies;
  nodes: readonly ApiNode[];
  disks: Disks;
  /** All services of the stack. */
  specs: readonly ServiceSpec[];
}

/**
 * Returns the spec with a mount for each `VOLUME` that holds data.
 * @param before the spec of the running service, whose kept mounts stay where possible; undefined for a new service
 */
export function keepImageVolumes(
  workload: Workload,
  before: ServiceSpec | undefined,
  around: MountContext,
): ServiceSpec {
  const plain = { ...workload, spec: withoutKeptMounts(workload.spec) };
  const staying: ApiMount[] = [];
  if (before) {
    // The next spec may have kept mounts already, as in a rollback or a drain. At one path, its mount wins.
    const earlier = [...keptMounts(before), ...keptMounts(workload.spec)];
    const byTarget = new Map(earlier.map((mount) => [mount.Target, mount]));
    for (const mount of byTarget.values()) {
      const kept = stillKept(mount, before, plain, around);
      if (kept) staying.push(kept);
    }
  }
  const added = unnamedPaths(plain)
    .filter((path) => useOf(plain, path, around.policies) === 'data' && !staying.some(({ Target }) => Target === path))
    .map((path) => keepingMount(plain, path, around));
  return withKeptMounts(plain.spec, [...staying, ...added]);
}

/**
 * Returns what a kept mount becomes in the next version of its service; undefined if that version doesn't get it. The
 * mount is dropped if the compose file mounts something at its path, or if the path becomes disposable. Otherwise it
 * normally lasts as long as the image has the `VOLUME`.
 */
function stillKept(mount: ApiMount, before: ServiceSpec, next: Workload, around: MountContext): ApiMount | undefined {
  const { spec, image } = next;
  const path = mount.Target;
  const isUnnamed = unnamedPaths(next).includes(path);
  const isMountedByComposeFile = !isUnnamed && mountAbove(spec, path)?.Target === path;
  if (isMountedByComposeFile) return undefined;
  if (useOf(next, path, around.policies) === 'disposable') return undefined;
  // An image that wasn't read may still have the VOLUME.
  const mayBeUnnamed = isUnnamed || !image;
  const above = placeAbove(before, path);
  // A kept subfolder of a declared mount becomes the same subfolder of the next version's mount. If the next image has
  // no VOLUME there, the declared mount covers the path by itself.
  const isSubfolder = above?.subpath && isSamePlace(above, placeIn(mount));
  if (isSubfolder) return mayBeUnnamed ? mountWithin(spec, path) : undefined;
  // The mount also stays for a new version of the same image that has no VOLUME at all: Redis 8 still writes to /data.
  const isSameProgram = repositoryOf(imageOf(spec)) === repositoryOf(imageOf(before));
  if (!mayBeUnnamed && !(isSameProgram && image.volumes.length === 0)) return undefined;
  // A kept volume follows the number of replicas. A volume of `mounts`, which a rollback keeps too, stays shared.
  const wasKept = keptMounts(before).some(({ Target }) => Target === path);
  return wasKept && placeIn(mount)?.source === ownVolume(spec, path) ? separateMount(next, path) : mount;
}

/**
 * Returns the mount that keeps the files of a `VOLUME`. It prefers a subfolder of the volume or folder above, so that
 * its backups, moves and restores include the files. For example, with `data:/var/lib/postgresql`, the `VOLUME`
 * /var/lib/postgresql/data gets the subfolder `data` of that volume. In all other cases, it gets a volume of its own.
 */
function keepingMount({ spec, image }: Workload, path: string, { nodes, disks, specs }: MountContext): ApiMount {
  const above = placeAbove(spec, path);
  const separateVolume = separateMount({ spec, image }, path);
  // A global service can't use a subfolder, as a node that joins later wouldn't have it.
  if (isGlobal(spec.Mode)) return separateVolume;
  if (!above || isForEachReplica(separateVolume)) return separateVolume;
  // The subfolder has to be created on the node's disk before the task starts, which these mounts don't allow.
  if (above.isRemote || isTemplate(above)) return separateVolume;
  if ([...disks.values()].some((disk) => !rootsOf(above, disk))) return separateVolume;
  // Two databases that share the volume above must not get the same subfolder.
  const getsSameSubfolder = (other: ServiceSpec): boolean =>
    other.Name !== spec.Name &&
    placeAbove(other, path)?.source === above.source &&
    repositoryOf(imageOf(other)) === repositoryOf(imageOf(spec)) &&
    useOf({ spec: withoutKeptMounts(other), image }, path) === 'data';
  if (isDatabaseAt({ spec, image }, path) && specs.some(getsSameSubfolder)) return separateVolume;
  // Old engines can't mount a subfolder of a volume. The entry of an interrupted join has no engine to judge.
  const lacksSubpath = (node: ApiNode): boolean =>
    !isStaleJoin(node) && !supportsSubpath(node.Description.Engine.EngineVersion);
  if (above.kind === 'volume' && nodes.some(lacksSubpath)) return separateVolume;
  return mountWithin(spec, path) ?? separateVolume;
}

function separateMount(workload: Workload, path: string): ApiMount {
  const mount = ownMount(workload.spec, path);
  return needsVolumePerReplica(workload, path) ? forEachReplica(mount) : mount;
}

/** Returns the mount of the named volume that stands for one `VOLUME` of one service. */
export function ownMount(spec: ServiceSpec, path: string): ApiMount {
  const Labels = volumeLabelsOf(spec);
  return { Type: 'volume', Source: ownVolume(spec, path), Target: path, VolumeOptions: { Labels } };
}

/** Returns a mount of the subfolder that a path has in the mount above it. */
function mountWithin(spec: ServiceSpec, path: string): ApiMount | undefined {
  const [mount, place] = [mountAbove(spec, path), placeAbove(spec, path)];
  if (!mount || !place) return undefined;
  if (place.kind === 'folder') return { ...mount, Source: nameOfPlace(place), Target: path };
  return { ...mount, Target: path, VolumeOptions: { ...mount.VolumeOptions, Subpath: place.subpath } };
}

/**
 * Returns the place of a path within a mount. For a kept mount of a subfolder, the place is given as a subfolder of the
 * mount above: /srv with the subpath `data`, and not the folder /srv/data.
 */
export function placeOfMount(spec: ServiceSpec, mount: ApiMount, path = mount.Target): Place | undefined {
  const [place, above] = [placeIn(mount, path), placeAbove(spec, path)];
  return above && isSamePlace(above, place) ? above : place;
}

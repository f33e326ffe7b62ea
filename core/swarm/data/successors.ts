/**
 * Helps to check that a service keeps its data when it is renamed, or moves to another stack. Its "successor" is the
 * service under the new name. provider/resources/stack/data/renames.ts calls this with the outlines of the stacks
 * before and after a deployment.
 */
import { normalImage } from '../../compose/image';
import { dataVolumeKey } from '../../compose/mounted';
import { STACK_LABEL } from '../../compose/objects';
import { type ServiceSpec } from '../../docker/types';
import { mapValues, ownValue } from '../../records';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { areNested, isScratch, isWithin } from './paths';
import { type DataEntry } from './record';
import type { DataRecord } from './record';
import { isFolder } from './volumes/local';
import { type MountOutline, type ServiceOutline, type StackOutline, type StackOutlines } from './volumes/outline';

/**
 * Adds mounts to the outlines for data that is in no volume of a compose file. volumes/switches.ts compares mounts to
 * find a service that would start on another volume (a "switch"), and would otherwise overlook such data.
 * - A removed service gets a mount for each folder and each image `VOLUME` in its record of data.
 * - A new service gets a mount for each of its folders. If it has the image of a removed service, it also gets the
 *   mounts that it would have at that service's recorded paths.
 *
 * For example, `cache` runs Redis without a mount, and is renamed to `redis`. Each gets a mount at /data here: `cache`
 * the volume in its record, and `redis` the new volume that a deployment would create. The two then make a switch.
 */
export function withRecordedPlaces(
  before: StackOutlines,
  after: StackOutlines,
  records: readonly DataRecord[],
): [before: StackOutlines, after: StackOutlines] {
  const removed = dataOfRemovedServices(before, after, records);
  const oldMounts = (stack: string, service: string): MountOutline[] =>
    removed
      .filter((data) => data.stack === stack && data.service === service && !data.isDeclared)
      .map(({ path, source }) => undeclared(path, source));
  const newMounts = (stack: string, service: string, outline: ServiceOutline): MountOutline[] =>
    hasService(before, stack, service) ? [] : mountsOfNewService(stack, service, outline, removed);
  return [withMounts(before, oldMounts), withMounts(after, newMounts)];
}

/** The recorded data at one path of a service that is removed. */
interface RemovedData extends Pick<DataEntry, 'path' | 'source'> {
  stack: string;
  /** Its name in the compose file. */
  service: string;
  /** As in {@link ServiceOutline}. */
  image: string | undefined;
  /** True if the service's outline has a mount at the path already. */
  isDeclared: boolean;
}

function dataOfRemovedServices(
  before: StackOutlines,
  after: StackOutlines,
  records: readonly DataRecord[],
): RemovedData[] {
  const removed: RemovedData[] = [];
  for (const { stack, entries } of records) {
    for (const { service: name, path, source, subpath, kind } of entries) {
      const service = name.slice(stack.length + 1);
      const { image, mounts } = ownValue(ownValue(before, stack) ?? {}, service) ?? {};
      if (!mounts || hasService(after, stack, service)) continue;
      // A subfolder needs no mount of its own, as the whole volume or folder is compared.
      if (subpath !== undefined) continue;
      if (kind === 'folder' && isScratch(path)) continue;
      removed.push({ stack, service, image, path, source, isDeclared: mounts.some(({ target }) => target === path) });
    }
  }
  return removed;
}

/**
 * Lists a new service's folders, and what it would have at each path at which a removed service with its image had
 * data.
 */
function mountsOfNewService(
  stack: string,
  service: string,
  { image, mounts = [], data }: ServiceOutline,
  removed: readonly RemovedData[],
): MountOutline[] {
  const binds = data?.mounts.filter(({ Type }) => Type === 'bind') ?? [];
  const folders = binds.map(({ Target, Source }) => undeclared(Target, Source));
  // Built images have no name here, so the name of the service has to match instead.
  const isSameProgram = (old: RemovedData): boolean =>
    old.image === image && (image !== undefined || old.service === service);

  const atOldPaths: MountOutline[] = [];
  for (const { path, source } of removed.filter(isSameProgram)) {
    const nested = [...mounts, ...folders].filter(({ target }) => areNested(path, target));
    const needsNoMount = nested.some(({ target, volume }) => target === path || volume === source);
    if (needsNoMount) continue;
    const above = nested.find(({ target }) => isWithin(path, target));
    // A bind mount below the path only counts if it is within the old folder. Any other may only hold settings.
    const below = nested.find(({ volume }) => !isFolder(volume) || isWithin(volume, source));
    const mount = above ?? below;
    if (mount) atOldPaths.push({ ...mount, target: path });
    else atOldPaths.push(undeclared(path, `${stack}_${dataVolumeKey(`${service}:${path}`)}`));
  }
  return [...folders, ...atOldPaths];
}

function hasService(stacks: StackOutlines, stack: string, service: string): boolean {
  return Object.hasOwn(ownValue(stacks, stack) ?? {}, service);
}

/** Returns a mount that is no volume of a compose file, and therefore has an empty key. */
function undeclared(target: string, volume: string): MountOutline {
  return { target, volume, key: '', hasDevice: false };
}

function withMounts(
  stacks: StackOutlines,
  mountsToAdd: (stack: string, service: string, outline: ServiceOutline) => MountOutline[],
): StackOutlines {
  return mapValues(
    stacks,
    (services, stack) =>
      services &&
      mapValues(services, (outline, service) => ({
        ...outline,
        mounts: outline.mounts?.concat(mountsToAdd(stack, service, outline)),
      })),
  );
}

/**
 * Returns a spec for each service of a declared stack that mounts a volume or folder of `entries`. The spec has only
 * what decides where the service looks for its data: image, mounts, variables and replicas. An image that is still to
 * be built is an empty text.
 */
export function successorsIn(
  stack: string,
  outline: StackOutline | null,
  entries: readonly DataEntry[],
  snapshot: SwarmSnapshot,
): ServiceSpec[] {
  const successors: ServiceSpec[] = [];
  for (const [service, { data }] of Object.entries(outline ?? {})) {
    const inherited = entries.filter(({ source }) => data?.mounts.some(({ Source }) => Source === source));
    if (!data || inherited.length === 0) continue;
    const { image, mounts: Mounts, postgresFolder, replicas = 1 } = data;
    const tag = image === undefined ? '' : normalImage(image);
    // Under the same tag, a deployment keeps the image that has written the data.
    const Image = inherited.find((entry) => entry.image.startsWith(`${tag}@`))?.image ?? tag;
    // Without a declared PGDATA, the old service's variables count: PGDATA may come from a file that isn't read yet.
    const oldVariables = inherited.flatMap(
      (entry) => serviceNamed(entry.service, snapshot)?.Spec.TaskTemplate.ContainerSpec?.Env ?? [],
    );
    const Env = postgresFolder === undefined ? oldVariables : [`PGDATA=${postgresFolder}`];
    successors.push({
      Name: `${stack}_${service}`,
      Labels: { [STACK_LABEL]: stack },
      Mode: { Replicated: { Replicas: replicas } },
      TaskTemplate: { ContainerSpec: { Image, Mounts, Env } },
    });
  }
  return successors;
}

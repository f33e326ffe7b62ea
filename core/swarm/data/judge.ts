/**
 * Compares the data that a service has with what its next task would get. Every way to start a task asks `findLosses`.
 * An entry has `isOfImage` if the image names its path, by `VOLUME` or `PGDATA`: the program is known to look there.
 */
import { repositoryOf } from '../../compose/image';
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob } from '../services/mode';
import { serviceNamed } from '../snapshot';
import { imageOf } from '../specs';
import { dataPaths, isDatabaseAt, placeAt, unnamedAbove, useOf, type Workload } from './image-volumes';
import {
  dataOf,
  type Inventory,
  isDisposable,
  isStillMounted,
  mountedData,
  nodesThatMayHave,
  workloadOf,
} from './inventory';
import { missingData, type MissingData } from './missing';
import { areNested, isScratch, isWithin } from './paths';
import { isSamePlace, mayHaveFiles, nameOfPlace, type Place, placeOfReplica } from './places';
import type { DataEntry } from './record';
import { isFolder } from './volumes/local';
import { dataVolumes, liveNodes } from './volumes/location';
import { ownConstraints } from './volumes/marks';
import { mountsOfReplicas } from './volumes/replicas';

/** Data that stays where it is, while the next task looks elsewhere. */
export interface LeftData {
  entry: DataEntry;
  /**
   * - `mount`: the path gets another volume or folder, or none.
   * - `image`: the program keeps its data at another path.
   * - `target`: the data is mounted at another path, which the program may know (volumes/moved-mounts.ts).
   * - `unreadable`: the data is in an unnamed volume that can't be moved now.
   */
  reason: 'mount' | 'image' | 'target' | 'unreadable';
  /** The nodes that have the files, or can't be asked. */
  nodes: ApiNode[];
  /** What the task gets instead. */
  place?: Place;
  /** The other path. */
  path?: string;
}

export type Loss = MissingData | LeftData;

export interface NextTask {
  spec: ServiceSpec;
  /** The other services of the stack after the change. */
  others: readonly ServiceSpec[];
  /** Where the files of unnamed volumes are moved beforehand, by their paths in the container. */
  carried: ReadonlyMap<string, Place>;
}

/**
 * Lists the data that the next task of a service would start without. For example, `db` has its rows in `shop_data`:
 * - Somebody has deleted that volume: the data is missing ({@link MissingData}).
 * - The compose file now mounts the empty `shop_rows` instead: the data is left behind ({@link LeftData}).
 */
export function findLosses(task: NextTask, inventory: Inventory): Loss[] {
  const { spec } = task;
  const entries = dataBefore(task, inventory);
  const left = entries
    .filter((entry) => !containsDataPath(entry, entries, spec))
    .map((entry) => findLeftData(task, entry, entries, inventory))
    .filter((loss) => loss !== undefined);
  const startsNoTask = spec.Mode.Replicated?.Replicas === 0 && !isAnyJob(spec);
  if (startsNoTask) return left;
  return [...findMissingData(task, inventory), ...left];
}

/** Names the recorded services that the stack no longer has. The next task may be one of them under a new name. */
function removedServices({ spec, others }: NextTask, { record }: Inventory): string[] {
  const remaining = [spec, ...others].map(({ Name }) => Name);
  const recorded = new Set(record.entries.map(({ service }) => service));
  return [...recorded].filter((name) => !remaining.includes(name));
}

/** Lists a service's own data. A new service also gets the data of the removed service that it was renamed from. */
function dataBefore(task: NextTask, inventory: Inventory): DataEntry[] {
  const { spec } = task;
  const own = dataOf(spec.Name, inventory);
  if (serviceNamed(spec.Name, inventory)) return own;
  // Only the repositories are compared, as a renamed service may get a new version in the same change.
  const isInherited = (entry: DataEntry): boolean =>
    entry.isOfImage === true && mountsSource(spec, entry) && repositoryOf(entry.image) === repositoryOf(imageOf(spec));
  const ofRemoved = removedServices(task, inventory).flatMap((name) => dataOf(name, inventory));
  return [...own, ...ofRemoved.filter(isInherited)];
}

/**
 * True for a mount that stays, and in which the image names the folder that matters. Only that folder is judged: for a
 * volume at /var/lib/postgresql, that may be /var/lib/postgresql/18/docker.
 */
function containsDataPath(entry: DataEntry, entries: readonly DataEntry[], next: ServiceSpec): boolean {
  if (!mountsSource(next, entry)) return false;
  return entries.some(({ path, isOfImage }) => isOfImage && path !== entry.path && isWithin(path, entry.path));
}

function mountsSource(spec: ServiceSpec, { source }: DataEntry): boolean {
  return mountsOfReplicas(spec).some(({ Source }) => Source === source);
}

/** Lists the recorded data that the next task would look for, and that is gone from the disks. */
function findMissingData(task: NextTask, inventory: Inventory): MissingData[] {
  const next = workloadOf(task.spec, inventory);
  const own = missingData(task.spec.Name, inventory)
    .map((loss) => missedBy(next, loss, inventory))
    .filter((loss) => loss !== undefined);
  const ofRemoved = removedServices(task, inventory).flatMap((name) => missingData(name, inventory));
  return [...own, ...ofRemoved.filter(({ entry }) => isStillMounted(entry, next))];
}

/** True if a service starts without some of its data. */
export function startsEmpty(service: string, losses: readonly Loss[]): boolean {
  return losses.some(({ entry }) => entry.service === service);
}

/** Keeps one loss for each service, volume or folder, and reason. */
export function oncePerSource<One extends Loss>(losses: readonly One[]): One[] {
  const isSame = (one: Loss, other: Loss): boolean =>
    one.entry.service === other.entry.service && one.entry.source === other.entry.source && one.reason === other.reason;
  return losses.filter((loss, index) => losses.findIndex((other) => isSame(loss, other)) === index);
}

/** Returns undefined if the next task no longer mounts the missing data, or finds the files in a new mount. */
function missedBy(next: Workload, loss: MissingData, inventory: Inventory): MissingData | undefined {
  const { entry } = loss;
  if (entry.kind !== 'unnamed') return isStillMounted(entry, next) ? loss : undefined;
  // An unnamed volume is gone. That is a loss for a service that runs. For one that is created again, the record may be
  // the state's copy, which doesn't know that a command has since moved the files to a mount. So that mount is judged.
  const place = serviceNamed(entry.service, inventory) ? undefined : placeAt(next, entry.path);
  if (!place) return loss;
  return isFilled(place, next.spec, inventory) ? undefined : { ...loss, entry: { ...entry, ...place } };
}

/** A change of a service, as it concerns one entry of its data. */
interface Comparison {
  task: NextTask;
  next: Workload;
  /** Undefined if the swarm doesn't have the entry's service. */
  running: ServiceSpec | undefined;
  entry: DataEntry;
  /** Where the entry's files are when the next task starts. */
  files: Place;
  /** All data of the service so far. */
  entries: readonly DataEntry[];
  inventory: Inventory;
}

/** Returns undefined if the next task finds the entry's files, or if there are none to lose. */
function findLeftData(
  task: NextTask,
  entry: DataEntry,
  entries: readonly DataEntry[],
  inventory: Inventory,
): LeftData | undefined {
  const next = workloadOf(task.spec, inventory);
  const nodes = nodesThatMayHave(entry, inventory);
  if (nodes.length === 0 || isGivenUp(entry, next, inventory)) return undefined;

  const running = serviceNamed(entry.service, inventory)?.Spec;
  // The files of a running service's unnamed volume only survive where they are carried to.
  const files = entry.kind === 'unnamed' && running ? task.carried.get(entry.path) : entry;
  if (!files) return { entry, nodes, reason: 'unreadable' };
  const comparison = { task, next, running, entry, files, entries, inventory };

  const newPaths = newDataPaths(comparison);
  if (newPaths.some((path) => findsDataAt(path, comparison))) return undefined;
  if (newPaths.length > 0) return { entry, nodes, reason: 'image', path: newPaths[0] };

  if (findsDataAt(entry.path, comparison)) return undefined;
  const loss: LeftData = { entry, nodes, reason: 'mount', place: placeAt(next, entry.path) };
  const isNamedByImage = dataPaths(next).includes(entry.path);
  // A database is certain to look at the path that its image names.
  if (isNamedByImage && isDatabaseAt(next, entry.path)) return loss;
  // The volume is at a new path: uploads:/uploads becomes uploads:/files.
  const added = mountedData(next).filter(({ path }) => !entries.some((other) => other.path === path));
  const moved = added.find((other) => isSamePlace(entry, other));
  if (moved) return { ...loss, reason: 'target', path: moved.path };
  return isNamedByImage ? loss : unlessHarmless(loss, added, comparison);
}

/**
 * Lists the paths at which the next image looks for the entry's data instead of the old path. For example, PostgreSQL 17
 * uses /var/lib/postgresql/data, and 18 uses /var/lib/postgresql/18/docker.
 */
function newDataPaths({ next, running, entry, entries, inventory }: Comparison): string[] {
  const before = running && workloadOf(running, inventory);
  const recordedPaths = entries.filter(({ isOfImage }) => isOfImage).map(({ path }) => path);
  const oldPaths = before?.image ? dataPaths(before) : recordedPaths;
  const nextPaths = dataPaths(next);

  // If the old image has named no folder, any volume may hold the database that the new image looks for.
  const mayBeDatabase = before?.image !== undefined && oldPaths.length === 0 && !isScratch(entry.path);
  if (mayBeDatabase) return nextPaths.filter((path) => isDatabaseAt(next, path) && placeAt(next, path) !== undefined);

  const dropsOldPath = oldPaths.some((path) => isWithin(path, entry.path) && !nextPaths.includes(path));
  if (!entry.isOfImage || !dropsOldPath) return [];
  return nextPaths.filter((path) => !oldPaths.includes(path));
}

/** True if the next task has data at a path: the entry's files, or other files, such as a copy that the user has made. */
function findsDataAt(path: string, { next, entry, files, inventory }: Comparison): boolean {
  const place = placeAt(next, path);
  if (!place) return false;
  // The same files at a path above or below are in the wrong folder for the program. A replica's files count as found
  // after a scale-down too: they wait in their volume until the replica returns.
  if (isSamePlace(files, placeOfReplica(place, files.replica)))
    return path === entry.path || !areNested(path, entry.path);
  // So are the files in a subfolder of the new place.
  if (isWithin(nameOfPlace(files), nameOfPlace(place))) return false;
  // Nobody can look into another folder of the same share.
  if (place.isRemote && place.source === files.source) return false;
  return isFilled(place, next.spec, inventory);
}

/**
 * Judges the change of a mount whose path the image doesn't name, so that the program may use another one.
 * @param added the data of the next task at new paths
 */
function unlessHarmless(loss: LeftData, added: readonly DataEntry[], comparison: Comparison): LeftData | undefined {
  const { task, next, entry } = comparison;
  // The service has mounted the volume twice, and only drops one mount.
  if (!loss.place && mountedData(next).some((other) => isSamePlace(entry, other))) return undefined;

  // Another volume or folder is mounted at the path, or above or below it.
  const nearby = added.find(({ path }) => areNested(path, entry.path));
  if (nearby && findsDataAt(nearby.path, comparison)) return undefined;
  const replacement = loss.place ?? nearby;
  if (replacement) return { ...loss, place: replacement };
  // The mount is removed. A worker may no longer need the uploads that its web service keeps.
  const isStillUsed = task.others.some((spec) => !isAnyJob(spec) && isStillMounted(entry, { spec }));
  return isStillUsed || isScratch(entry.path) ? undefined : loss;
}

/** True if the user calls the files at this path disposable from now on. */
function isGivenUp({ path }: DataEntry, next: Workload, { record: { policies } }: Inventory): boolean {
  const [place, unnamed] = [placeAt(next, path), unnamedAbove(next, path)];
  if (place) return isDisposable(place, policies);
  // A job's unnamed volumes are always disposable, which shows no decision of the user.
  return unnamed !== undefined && !isAnyJob(next.spec) && useOf(next, unnamed, policies) === 'disposable';
}

/** True if a service finds data in a place that is new to it. A volume on other storage finds its data by its options. */
function isFilled(place: Place, spec: ServiceSpec, inventory: Inventory): boolean {
  if (place.isRemote) return true;
  return nodesFor(place, spec, inventory).some(({ ID }) => {
    const disk = inventory.disks.get(ID);
    return disk !== undefined && mayHaveFiles(place, disk);
  });
}

/** Returns the nodes on which a service may get a place. Files on other nodes, such as an old copy, are of no use to it. */
function nodesFor({ kind, source }: Place, spec: ServiceSpec, inventory: Inventory): readonly ApiNode[] {
  // A folder has no live copy. The service gets it on the nodes that have its volumes, or else on any that it fits.
  const volumes = kind === 'volume' ? [source] : dataVolumes(spec, [spec]).filter((name) => !isFolder(name));
  const live = volumes.flatMap((volume) => liveNodes(volume, inventory));
  return live.length > 0 ? live : inventory.nodes.filter((node) => matchesConstraints(node, ownConstraints(spec)));
}

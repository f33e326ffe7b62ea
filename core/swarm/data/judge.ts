/** Compares the data that a service has with what its next task would get. Every way to start a task asks this function. */
import { repositoryOf } from '../../compose/image';
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob } from '../services/mode';
import { canonical, commandOf } from '../services/tasks';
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
import { isSamePlace, mayHaveFiles, nameOfPlace, type Place } from './places';
import type { DataEntry } from './record';
import { isFolder, mountsIn } from './volumes/local';
import { dataVolumes, liveNodes } from './volumes/location';
import { ownConstraints } from './volumes/marks';

/** Data that stays where it is, while the next task looks elsewhere. */
export interface LeftData {
  entry: DataEntry;
  /**
   * - `mount`: the path gets another volume or folder, or none.
   * - `image`: the program keeps its data at another path.
   * - `target`: the data is mounted at another path, and a changed setting may tell the program. Only a warning.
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

/** Lists the data that the next task of a service would start without. */
export function findLosses(task: NextTask, inventory: Inventory): Loss[] {
  const { spec, others } = task;
  const next = workloadOf(spec, inventory);
  const isRemoved = (name: string): boolean => name !== spec.Name && !others.some(({ Name }) => Name === name);
  const predecessors = [...new Set(inventory.record.entries.map(({ service }) => service))].filter(isRemoved);
  const missing = [
    ...missingData(spec.Name, inventory).flatMap((loss) => missedBy(next, loss, inventory) ?? []),
    ...predecessors.flatMap((name) => missingData(name, inventory)).filter(({ entry }) => isStillMounted(entry, next)),
  ];
  const isMounted = ({ source }: DataEntry): boolean => mountsIn(spec).some(({ Source }) => Source === source);
  // A renamed service may get a new image in the same change.
  const isInherited = (entry: DataEntry): boolean =>
    entry.isOfImage === true && isMounted(entry) && repositoryOf(entry.image) === repositoryOf(imageOf(spec));
  const inherited = serviceNamed(spec.Name, inventory) ? [] : predecessors.flatMap((name) => dataOf(name, inventory));
  const entries = [...dataOf(spec.Name, inventory), ...inherited.filter(isInherited)];
  // The image names the folder that matters within a volume.
  const isAboveData = (entry: DataEntry): boolean =>
    isMounted(entry) &&
    entries.some(({ path, isOfImage }) => isOfImage && path !== entry.path && isWithin(path, entry.path));
  const left = entries
    .filter((entry) => !isAboveData(entry))
    .flatMap((entry) => leftBy(task, entry, entries, inventory) ?? []);
  const isStopped = spec.Mode.Replicated?.Replicas === 0 && !isAnyJob(spec);
  return [...(isStopped ? [] : missing), ...left];
}

export function oncePerSource<One extends Loss>(losses: readonly One[]): One[] {
  const isSame = (one: Loss, other: Loss): boolean =>
    one.entry.service === other.entry.service && one.entry.source === other.entry.source && one.reason === other.reason;
  return losses.filter((loss, index) => losses.findIndex((other) => isSame(loss, other)) === index);
}

function missedBy(next: Workload, loss: MissingData, inventory: Inventory): MissingData | undefined {
  const { entry } = loss;
  if (entry.kind !== 'unnamed') return isStillMounted(entry, next) ? loss : undefined;
  const place = serviceNamed(entry.service, inventory) ? undefined : placeAt(next, entry.path);
  if (!place) return loss;
  // The state's copy of the record doesn't know that a command has moved the files since.
  return isFilled(place, next.spec, inventory) ? undefined : { ...loss, entry: { ...entry, ...place } };
}

function leftBy(
  task: NextTask,
  entry: DataEntry,
  entries: readonly DataEntry[],
  inventory: Inventory,
): LeftData | undefined {
  const next = workloadOf(task.spec, inventory);
  const nodes = nodesThatMayHave(entry, inventory);
  if (nodes.length === 0 || isGivenUp(entry, next, inventory)) return undefined;
  const running = serviceNamed(entry.service, inventory)?.Spec;
  const before = running && workloadOf(running, inventory);
  const old = entry.kind === 'unnamed' && running ? task.carried.get(entry.path) : entry;
  if (!old) return { entry, nodes, reason: 'unreadable' };

  const leadsToData = (path: string): boolean => {
    const place = placeAt(next, path);
    // The same files at a path above or below are in the wrong folder for the program.
    if (isSamePlace(old, place)) return path === entry.path || !areNested(path, entry.path);
    if (!place || isWithin(nameOfPlace(old), nameOfPlace(place))) return false;
    // Nobody can look into another folder of the same share.
    return !(place.isRemote && place.source === old.source) && isFilled(place, next.spec, inventory);
  };
  const known = before?.image
    ? dataPaths(before)
    : entries.filter(({ isOfImage }) => isOfImage).map(({ path }) => path);
  const wanted = dataPaths(next);
  const isAbandoned = known.some((path) => isWithin(path, entry.path) && !wanted.includes(path));
  // If the old image has named no folder, any volume may hold the database that the new image looks for.
  const mayBeDatabase = before?.image !== undefined && known.length === 0 && !isScratch(entry.path);
  const successors = wanted.filter((path) => {
    if (mayBeDatabase) return isDatabaseAt(next, path) && placeAt(next, path) !== undefined;
    return entry.isOfImage && isAbandoned && !known.includes(path);
  });
  if (successors.some(leadsToData)) return undefined;
  if (successors.length > 0) return { entry, nodes, reason: 'image', path: successors[0] };
  if (leadsToData(entry.path)) return undefined;

  const loss: LeftData = { entry, nodes, reason: 'mount', place: placeAt(next, entry.path) };
  return wanted.includes(entry.path) ? loss : unlessHarmless(loss, { task, entries, running, leadsToData }, next);
}

interface Comparison {
  task: NextTask;
  /** All data of the service so far. */
  entries: readonly DataEntry[];
  running?: ServiceSpec;
  /** True if the next task finds data at this path. */
  leadsToData: (path: string) => boolean;
}

/** Judges the change of a mount whose path the image doesn't name, so that the program may use another one. */
function unlessHarmless(
  loss: LeftData,
  { task, entries, running, leadsToData }: Comparison,
  next: Workload,
): LeftData | undefined {
  const { entry } = loss;
  const mounted = mountedData(next);
  const added = mounted.filter(({ path }) => !entries.some((other) => other.path === path));
  const moved = mounted.find((other) => isSamePlace(entry, other));
  if (moved && !loss.place)
    return added.includes(moved) ? movedTarget({ ...loss, path: moved.path }, task.spec, running) : undefined;
  const nearby = added.find(({ path }) => areNested(path, entry.path));
  if (nearby && leadsToData(nearby.path)) return undefined;
  if (loss.place ?? nearby) return { ...loss, place: loss.place ?? nearby };
  // A worker may no longer need the uploads that its web service keeps.
  const isStillUsed = task.others.some((spec) => !isAnyJob(spec) && isStillMounted(entry, { spec }));
  return isStillUsed || isScratch(entry.path) ? undefined : loss;
}

/** A program follows its data to another path only if something tells it to. */
function movedTarget(loss: LeftData, next: ServiceSpec, running: ServiceSpec | undefined): LeftData | undefined {
  if (loss.entry.image !== imageOf(next)) return undefined;
  const settingsOf = ({ TaskTemplate: { ContainerSpec: container } }: ServiceSpec): string =>
    canonical([
      container?.Env?.toSorted().join() ?? '',
      commandOf({ ContainerSpec: container }),
      container?.Dir ?? '',
      container?.Configs?.map(({ ConfigName }) => ConfigName).join() ?? '',
      container?.Secrets?.map(({ SecretName }) => SecretName).join() ?? '',
    ]);
  return running && settingsOf(running) === settingsOf(next) ? loss : { ...loss, reason: 'target' };
}

/** True if the user calls the files at this path disposable from now on. */
function isGivenUp({ path }: DataEntry, next: Workload, { record: { policies } }: Inventory): boolean {
  const [place, unnamed] = [placeAt(next, path), unnamedAbove(next, path)];
  if (place) return isDisposable(place, policies);
  return unnamed !== undefined && !isAnyJob(next.spec) && useOf(next, unnamed, policies) === 'disposable';
}

/** True if a service finds data in a place that is new to it. A volume on other storage finds its data by its options. */
function isFilled(place: Place, spec: ServiceSpec, inventory: Inventory): boolean {
  const disks = nodesFor(place, spec, inventory).flatMap(({ ID }) => inventory.disks.get(ID) ?? []);
  return place.isRemote ?? disks.some((disk) => mayHaveFiles(place, disk));
}

/** Returns the nodes on which a service may get a place. Files on other nodes, such as an old copy, are of no use to it. */
function nodesFor({ kind, source }: Place, spec: ServiceSpec, inventory: Inventory): readonly ApiNode[] {
  const volumes = kind === 'volume' ? [source] : dataVolumes(spec, [spec]).filter((name) => !isFolder(name));
  const live = volumes.flatMap((volume) => liveNodes(volume, inventory));
  return live.length > 0 ? live : inventory.nodes.filter((node) => matchesConstraints(node, ownConstraints(spec)));
}

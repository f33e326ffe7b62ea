/** Works out where the services of a stack have their data, from their containers, their images and the record. */
import { normalPath } from '../../compose/mounted';
import type { ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { nameOf } from '../nodes';
import { isGlobal } from '../services/mode';
import { isStoppedForUpdate } from '../services/stop-for-update';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { imageOf } from '../specs';
import {
  dataPaths,
  type ImageFacts,
  isDatabaseAt,
  needsVolumePerReplica,
  ownVolume,
  placesAt,
  unnamedPaths,
  useOf,
  type Workload,
} from './image-volumes';
import { isOfSystem } from './paths';
import {
  contentOf,
  type Disk,
  type Disks,
  isSamePlace,
  mayHaveFiles,
  mountAbove,
  type Place,
  placeOfReplica,
} from './places';
import type { DataEntry, DataRecord } from './record';
import { newestFirst, unnamedOn, type UnnamedVolume } from './unnamed';
import { mountsIn, policyOf, type VolumePolicies } from './volumes/local';
import { nodesWithDataOf } from './volumes/location';
import { pinOf } from './volumes/marks';
import { replicaNumbers } from './volumes/replicas';

/** A stack as it runs, with what was read from its nodes. */
export interface Inventory extends SwarmSnapshot {
  record: DataRecord;
  /** By reference. Images that weren't read are missing. */
  images: ReadonlyMap<string, ImageFacts>;
  disks: Disks;
}

/** Adds to a spec what the inventory knows of its image and its unnamed volumes. */
export function workloadOf(spec: ServiceSpec, { images, disks, record }: Inventory): Workload {
  const hasUnnamedFilesAt = (path: string): boolean => {
    const isAtPath = (volume: DataEntry | UnnamedVolume): boolean =>
      volume.kind === 'unnamed' && volume.service === spec.Name && volume.path === path;
    const hasFiles = (disk: Disk): boolean =>
      unnamedOn(disk).some((volume) => isAtPath(volume) && contentOf(volume, disk) === 'files');
    return record.entries.some(isAtPath) || [...disks.values()].some(hasFiles);
  };
  return { spec, image: images.get(imageOf(spec)), hasUnnamedFilesAt };
}

/** Returns those nodes of an entry that are still in the swarm. */
export function nodesOf({ nodes }: Pick<DataEntry, 'nodes'>, snapshot: SwarmSnapshot): ApiNode[] {
  return snapshot.nodes.filter(({ ID }) => nodes.some(({ id }) => id === ID));
}

/**
 * Returns the nodes that a service is pinned to, or else those on which it runs or has run last. If the swarm knows no
 * such node for a service without a pin, the nodes in the record of data count.
 */
export function homesOf(service: ApiService, inventory: Inventory): ApiNode[] {
  const homes = nodesWithDataOf(service, inventory);
  if (homes.length > 0 || pinOf(service.Spec)) return homes;
  return nodesOf({ nodes: recordedFor(service.Spec.Name, inventory).flatMap(({ nodes }) => nodes) }, inventory);
}

/** Lists a service's entries in the record, without the disposable ones. */
export function recordedFor(service: string, { record }: Inventory): DataEntry[] {
  return record.entries.filter((entry) => entry.service === service && !isDisposable(entry, record.policies));
}

export function isDisposable({ kind, source }: Place, policies: VolumePolicies | undefined): boolean {
  return kind !== 'unnamed' && policyOf(source, policies) === 'disposable';
}

/** Lists the paths at which a service writes to a named volume or a folder. */
export function mountedData(
  workload: Workload,
  policies?: VolumePolicies,
  nodes: readonly ApiNode[] = [],
): DataEntry[] {
  const { spec } = workload;
  const ofImage = dataPaths(workload);
  const targets = mountsIn(spec).map(({ Target }) => normalPath(Target));
  const entries: DataEntry[] = [];
  for (const path of new Set([...ofImage, ...targets])) {
    if (mountAbove(spec, path)?.ReadOnly) continue;
    for (const place of placesAt(workload, path)) {
      if (isDisposable(place, policies)) continue;
      // System folders and the folders of a global service are no data of the stack. They belong to the node, like the
      // Docker socket or the working folder of an agent.
      if (place.kind === 'folder' && (isOfSystem(place.source) || isGlobal(spec.Mode))) continue;
      entries.push({ ...place, ...entryFor(spec, path, nodes), isOfImage: ofImage.includes(path) || undefined });
    }
  }
  return entries;
}

function entryFor(spec: ServiceSpec, path: string, nodes: readonly ApiNode[]): Omit<DataEntry, keyof Place> {
  const named = nodes.map((node) => ({ id: node.ID, name: nameOf(node) }));
  return { service: spec.Name, path, image: imageOf(spec), nodes: named };
}

/** Lists a service's unnamed volumes on a node, the newest first. */
export function unnamedOf({ Spec }: ApiService, node: ApiNode, { disks, tasks }: Inventory): UnnamedVolume[] {
  const disk = disks.get(node.ID);
  // Leaves out a volume that a task mounts by its name, which is how users save an unnamed volume by hand.
  const isMounted = (volume: string): boolean =>
    tasks.some((task) => task.Spec.ContainerSpec?.Mounts?.some(({ Source }) => Source === volume));
  return disk ? unnamedOn(disk).filter(({ service, source }) => service === Spec.Name && !isMounted(source)) : [];
}

/** Returns the named volume to which the files of a path are moved first when they leave their unnamed volume. */
export function rescuePlace(spec: ServiceSpec, path: string, replica?: number): Place {
  return placeOfReplica({ kind: 'volume', source: ownVolume(spec, path) }, replica);
}

/**
 * Lists the data that a service has in unnamed volumes. If swarm has replaced the task since the record was written,
 * the data is still in the recorded volume, as long as that has its files.
 */
export function unnamedData(service: ApiService, inventory: Inventory): DataEntry[] {
  const workload = workloadOf(service.Spec, inventory);
  const recorded = recordedUnnamed(service, inventory);
  // Without the image, its `VOLUME`s are unknown, so only the record can tell.
  if (!workload.image) return recorded;
  const mayStillHaveFiles = (entry: DataEntry): boolean =>
    nodesOf(entry, inventory).some(({ ID }) => mayHaveFiles(entry, inventory.disks.get(ID)));
  const paths = unnamedPaths(workload).filter((path) => useOf(workload, path, inventory.record.policies) === 'data');
  return paths.flatMap((path) => {
    const intact = recorded.filter((entry) => entry.path === path && mayStillHaveFiles(entry));
    if (needsVolumePerReplica(workload, path)) {
      const isRecorded = ({ replica }: DataEntry): boolean => intact.some((entry) => entry.replica === replica);
      return [...intact, ...entriesOfReplicas(service, path, inventory).filter((entry) => !isRecorded(entry))];
    }
    if (intact.length > 0) return intact;
    return homesOf(service, inventory)
      .map((node) => {
        const newest = unnamedOf(service, node, inventory).find((one) => one.path === path);
        return unnamedEntry(service, path, { node, volume: newest }, inventory);
      })
      .filter((entry) => entry !== undefined);
  });
}

/** An unnamed volume on a node. */
interface Found {
  node: ApiNode;
  volume: UnnamedVolume;
}

/** Lists a service's unnamed volumes at a path on all its homes, the newest first. */
export function unnamedAt(service: ApiService, path: string, inventory: Inventory): Found[] {
  return homesOf(service, inventory)
    .flatMap((node) => unnamedOf(service, node, inventory).map((volume) => ({ node, volume })))
    .filter(({ volume }) => volume.path === path)
    .sort((one, other) => newestFirst(one.volume.container, other.volume.container));
}

/** Lists the entries for each replica's newest unnamed volume at a path, and for the homes that couldn't be read. */
function entriesOfReplicas(service: ApiService, path: string, inventory: Inventory): DataEntry[] {
  const replicas = replicaNumbers(service.Spec);
  const bySlot = Map.groupBy(unnamedAt(service, path, inventory), ({ volume }) => volume.slot);
  // Scaling down may have left the slots 1 and 3. After the stop for the carry, swarm starts the slots 1 and 2.
  const spareSlots = [...bySlot.keys()].filter((slot) => !replicas.includes(slot));
  const entries: DataEntry[] = [];
  for (const replica of replicas) {
    const [newest] = bySlot.get(replica) ?? bySlot.get(spareSlots.shift() ?? replica) ?? [];
    const entry = newest && unnamedEntry(service, path, newest, inventory);
    if (entry) entries.push({ ...entry, replica });
  }
  const unread = homesOf(service, inventory).filter(({ ID }) => !inventory.disks.has(ID));
  return [...entries, ...unread.flatMap((node) => unnamedEntry(service, path, { node }, inventory) ?? [])];
}

/** Returns the entry for an unnamed volume at a path; undefined if the node is known to have no data there. */
function unnamedEntry(
  { Spec }: ApiService,
  path: string,
  { node, volume }: { node: ApiNode; volume?: UnnamedVolume },
  inventory: Inventory,
): DataEntry | undefined {
  const disk = inventory.disks.get(node.ID);
  // A node without such a volume has no data, unless the service is stopped for an update: that stop may have deleted
  // the container after its files were moved to the `rescuePlace`.
  if (!volume && disk && !isStoppedForUpdate(Spec)) return undefined;
  const entry: DataEntry = {
    kind: 'unnamed',
    // The name is empty if the node couldn't be read, or the volume is gone.
    source: volume?.source ?? '',
    ...entryFor(Spec, path, [node]),
    isOfImage: true,
  };
  // A database's volume counts even while it is empty, as the first file may be written at any moment.
  if (isDatabaseAt(workloadOf(Spec, inventory), path)) return entry;
  // Other volumes don't count while nothing was written to them, as many images declare a `VOLUME` that they never use.
  return ['empty', 'unchanged'].includes(contentOf(entry, disk)) ? undefined : entry;
}

/** Lists a service's recorded unnamed volumes, except at paths that have got a mount or have become disposable. */
export function recordedUnnamed({ Spec }: ApiService, inventory: Inventory): DataEntry[] {
  const needsMount = (path: string): boolean =>
    !mountsIn(Spec).some(({ Source, Target }) => Source && Target === path) &&
    useOf(workloadOf(Spec, inventory), path, inventory.record.policies) !== 'disposable';
  return recordedFor(Spec.Name, inventory).filter(({ kind, path }) => kind === 'unnamed' && needsMount(path));
}

/** Lists the data of a service: as it runs, or as it was recorded if the swarm doesn't have the service. */
export function dataOf(name: string, inventory: Inventory): DataEntry[] {
  const service = serviceNamed(name, inventory);
  const recorded = recordedFor(name, inventory);
  if (!service) return recorded;
  const workload = workloadOf(service.Spec, inventory);
  const mounted = mountedData(workload, inventory.record.policies, homesOf(service, inventory));
  // If the image couldn't be read, as it was pruned or its node is down, the record supplies the image's data paths.
  const remembered = workload.image
    ? []
    : recorded.filter((entry) => entry.isOfImage && isStillMounted(entry, workload));
  const atOtherPaths = mounted.filter(({ path }) => !remembered.some((entry) => entry.path === path));
  return [...unnamedData(service, inventory), ...remembered, ...atOtherPaths];
}

/** True if a workload has the entry's volume or folder at the entry's path. */
export function isStillMounted(entry: DataEntry, workload: Workload): boolean {
  return placesAt(workload, entry.path).some((place) => isSamePlace(entry, place));
}

/** Returns the nodes that have files of an entry, or can't be asked. Any node counts if the entry's nodes are gone. */
export function nodesThatMayHave(entry: DataEntry, inventory: Inventory): ApiNode[] {
  const recordedNodes = nodesOf(entry, inventory);
  const candidates = recordedNodes.length > 0 ? recordedNodes : inventory.nodes;
  return candidates.filter(({ ID }) => mayHaveFiles(entry, inventory.disks.get(ID)));
}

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
  ownVolume,
  placeAt,
  unnamedPaths,
  useOf,
  type Workload,
} from './image-volumes';
import { isOfSystem } from './paths';
import { contentOf, type Disk, type Disks, isSamePlace, mayHaveFiles, mountAbove, type Place } from './places';
import type { DataEntry, DataRecord } from './record';
import { unnamedOn, type UnnamedVolume } from './unnamed';
import { mountsIn, policyOf, type VolumePolicies } from './volumes/local';
import { nodesWithDataOf } from './volumes/location';
import { pinOf } from './volumes/marks';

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
    const isAtPath = (one: DataEntry | UnnamedVolume): boolean =>
      one.kind === 'unnamed' && one.service === spec.Name && one.path === path;
    const hasFiles = (disk: Disk): boolean =>
      unnamedOn(disk).some((one) => isAtPath(one) && contentOf(one, disk) === 'files');
    return record.entries.some(isAtPath) || [...disks.values()].some(hasFiles);
  };
  return { spec, image: images.get(imageOf(spec)), hasUnnamedFilesAt };
}

/** Returns those nodes of an entry that are still in the swarm. */
export function nodesOf({ nodes }: Pick<DataEntry, 'nodes'>, snapshot: SwarmSnapshot): ApiNode[] {
  return snapshot.nodes.filter(({ ID }) => nodes.some(({ id }) => id === ID));
}

/** Returns the nodes on which a service runs, or has run last. */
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
    const place = placeAt(workload, path);
    if (!place || mountAbove(spec, path)?.ReadOnly || isDisposable(place, policies)) continue;
    // Such a folder belongs to the node, like the Docker socket or the working folder of an agent.
    if (place.kind === 'folder' && (isOfSystem(place.source) || isGlobal(spec.Mode))) continue;
    entries.push({ ...place, ...entryFor(spec, path, nodes), isOfImage: ofImage.includes(path) || undefined });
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
  // Users rescue an unnamed volume by mounting it with its name.
  const isMounted = (volume: string): boolean =>
    tasks.some((task) => task.Spec.ContainerSpec?.Mounts?.some(({ Source }) => Source === volume));
  return disk ? unnamedOn(disk).filter(({ service, source }) => service === Spec.Name && !isMounted(source)) : [];
}

/** Returns the volume that gets the files of a path when its unnamed volume is rescued. */
export function rescuePlace(spec: ServiceSpec, path: string): Place {
  return { kind: 'volume', source: ownVolume(spec, path) };
}

/**
 * Lists the data that a service has in unnamed volumes. If swarm has replaced the task since the record was written, the
 * data is still in the recorded volume, as long as that has its files.
 */
export function unnamedData(service: ApiService, inventory: Inventory): DataEntry[] {
  const workload = workloadOf(service.Spec, inventory);
  const recorded = recordedUnnamed(service, inventory);
  if (!workload.image) return recorded;
  const mayStillHaveFiles = (entry: DataEntry): boolean =>
    nodesOf(entry, inventory).some(({ ID }) => mayHaveFiles(entry, inventory.disks.get(ID)));
  const paths = unnamedPaths(workload).filter((path) => useOf(workload, path, inventory.record.policies) === 'data');
  return paths.flatMap((path) => {
    const intact = recorded.filter((entry) => entry.path === path && mayStillHaveFiles(entry));
    if (intact.length > 0) return intact;
    return homesOf(service, inventory)
      .map((node) => newestUnnamedEntry(service, path, node, inventory))
      .filter((entry) => entry !== undefined);
  });
}

/** Returns the entry for the newest unnamed volume at a path; undefined if the node is known to have no data there. */
function newestUnnamedEntry(
  service: ApiService,
  path: string,
  node: ApiNode,
  inventory: Inventory,
): DataEntry | undefined {
  const { Spec } = service;
  const disk = inventory.disks.get(node.ID);
  const volume = unnamedOf(service, node, inventory).find((one) => one.path === path);
  // A stop for an update may have deleted the container, after its files were rescued.
  if (!volume && disk && !isStoppedForUpdate(Spec)) return undefined;
  const entry: DataEntry = {
    kind: 'unnamed',
    source: volume?.source ?? '',
    ...entryFor(Spec, path, [node]),
    isOfImage: true,
  };
  // A database may write its first file at any moment.
  if (isDatabaseAt(workloadOf(Spec, inventory), path)) return entry;
  // Many images declare a `VOLUME` that nothing writes to.
  return ['empty', 'unchanged'].includes(contentOf(entry, disk)) ? undefined : entry;
}

/** Lists the recorded unnamed volumes of a service that has neither got a mount for them, nor given them up. */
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
  // The image may have been pruned, or its node may be down.
  const remembered = workload.image
    ? []
    : recorded.filter((entry) => entry.isOfImage && isStillMounted(entry, workload));
  const others = mounted.filter(({ path }) => !remembered.some((entry) => entry.path === path));
  return [...unnamedData(service, inventory), ...remembered, ...others];
}

/** True if a workload has the entry's volume or folder at the entry's path. */
export function isStillMounted(entry: DataEntry, workload: Workload): boolean {
  return isSamePlace(entry, placeAt(workload, entry.path));
}

/** Returns the nodes that have files of an entry, or can't be asked. Any node counts if the entry's nodes are gone. */
export function nodesThatMayHave(entry: DataEntry, inventory: Inventory): ApiNode[] {
  const own = nodesOf(entry, inventory);
  return (own.length > 0 ? own : inventory.nodes).filter(({ ID }) => mayHaveFiles(entry, inventory.disks.get(ID)));
}

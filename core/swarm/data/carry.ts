/**
 * Plans the carries of a service: the moves of files from its unnamed volumes to mounts. They are made before its tasks
 * are replaced, as swarm deletes an unnamed volume with its task.
 */
import type { ApiMount, ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { isStoppedForUpdate, withoutUpdateStop } from '../services/stop-for-update';
import { needsVolumePerReplica, ownVolume, placeOfMount, unnamedPaths } from './image-volumes';
import {
  homesOf,
  type Inventory,
  isDisposable,
  nodesOf,
  rescuePlace,
  unnamedAt,
  unnamedData,
  unnamedOf,
  workloadOf,
} from './inventory';
import { canTakeFiles, contentOf, isSamePlace, isTemplate, mayHaveFiles, type Place, placeOfReplica } from './places';
import { nodesNeeded } from './volumes/choose-nodes';
import { keptMounts } from './volumes/kept-mounts';
import { mountsIn } from './volumes/local';
import { pinOf } from './volumes/marks';
import { isForEachReplica, replicaNumbers } from './volumes/replicas';

/** Files that move from an unnamed volume to a mount. */
export interface Carry {
  /** The node that has the unnamed volume. */
  node: ApiNode;
  /** Name of the unnamed volume; empty if an earlier run has moved its files to a named volume already. */
  source: string;
  mount: ApiMount;
  place: Place;
  /** The node on which the next task gets the files. Only a replica's files may change their node. */
  home: ApiNode;
}

type Origin = Pick<Carry, 'node' | 'source'> & Pick<Place, 'replica'>;
type Destination = Pick<Carry, 'mount' | 'place'>;

/**
 * Lists the moves that save the files in a service's unnamed volumes. For example, `shop_cache` runs Redis without a
 * mount for /data. If its next version mounts an empty volume there, the files move to that volume. If it mounts none,
 * they move to the kept mount for /data.
 * @param kept the spec of the running service, with the kept mounts that it needs for its unnamed volumes
 * @param next the service after the change; undefined if it is removed
 */
export function planCarries(
  service: ApiService,
  kept: ServiceSpec,
  next: ServiceSpec | undefined,
  inventory: Inventory,
): Carry[] {
  const carries: Carry[] = [];
  for (const path of unnamedPaths(workloadOf(service.Spec, inventory))) {
    const origins = originsAt(path, service, inventory);
    // Skips the path if a node with its files is unreachable. judge.ts reports those files as a loss.
    if (origins.some(({ node }) => !inventory.disks.has(node.ID))) continue;

    const destination = destinationAt({ service, path, origins }, kept, next, inventory);
    if (!destination) continue;
    const { mount, place } = destination;
    if (isForEachReplica(mount)) {
      for (const { node, source, replica } of origins)
        carries.push({ node, source, mount, place: placeOfReplica(place, replica), home: node });
      continue;
    }
    // A shared place gets the files of the first replica on each node. Those of the others are set aside.
    const first = origins.filter((origin) => origins.find(({ node }) => node === origin.node) === origin);
    for (const { node, source } of first) carries.push({ node, source, mount, place, home: node });
  }
  return gathered(carries, withoutUpdateStop(service.Spec));
}

/**
 * Leads the volumes of all replicas to one node. Swarm can't tie a replica to a node, so replicas on two nodes may swap
 * their nodes at any restart, and would both start empty.
 */
function gathered(carries: Carry[], spec: ServiceSpec): Carry[] {
  const [first] = carries;
  const mayMove = !pinOf(spec) && nodesNeeded(spec) === 1 && carries.every(({ mount }) => isForEachReplica(mount));
  return first && mayMove ? carries.map((carry) => ({ ...carry, home: first.node })) : carries;
}

/** The unnamed volumes of a service at one path. */
interface Files {
  service: ApiService;
  path: string;
  origins: readonly Origin[];
}

/** Chooses the mount of the next version if that may get the files, and else the kept mount of the running version. */
function destinationAt(
  files: Files,
  kept: ServiceSpec,
  next: ServiceSpec | undefined,
  inventory: Inventory,
): Destination | undefined {
  const ofRunning = destinationIn(kept, keptMounts(kept), files.path);
  const ofNext = next && destinationIn(next, mountsIn(next), files.path);
  if (!ofNext || !mayReceiveFiles(ofNext.place, files, inventory)) return ofRunning;
  // The running version gets the mount first, so a kept volume has to fit its number of replicas.
  const isSameKeptVolume = keptMounts(next).includes(ofNext.mount) && isSamePlace(ofNext.place, ofRunning?.place);
  return isSameKeptVolume ? ofRunning : ofNext;
}

/**
 * Lists the unnamed volumes to move files from: the volumes at the path that count as data. If there are none, lists
 * the volumes at the path to which the service has written files, as those of an ended task.
 */
function originsAt(path: string, service: ApiService, inventory: Inventory): Origin[] {
  const origins = unnamedData(service, inventory)
    .filter((entry) => entry.path === path)
    .flatMap((entry) =>
      nodesOf(entry, inventory).map((node) => ({ node, source: entry.source, replica: entry.replica })),
    );
  if (!needsVolumePerReplica(workloadOf(service.Spec, inventory), path))
    return origins.length > 0 ? origins : writtenAt(path, service, inventory);
  const ofReplicas = replicaNumbers(service.Spec).map(
    (replica) => origins.find((one) => one.replica === replica) ?? writtenBy(replica, path, service, inventory),
  );
  // An origin without a replica stands for a node that couldn't be read.
  return [...ofReplicas.filter((one) => one !== undefined), ...origins.filter(({ replica }) => replica === undefined)];
}

/**
 * True if the files may move to a place that the compose file mounts at their path. The place has to be a lasting one
 * that a script can write to, and must have no files of its own.
 */
function mayReceiveFiles(place: Place, { service, path, origins }: Files, { disks, record }: Inventory): boolean {
  if (isTemplate(place) || isDisposable(place, record.policies)) return false;
  if (!origins.every(({ node }) => canTakeFiles(place, disks.get(node.ID)))) return false;
  // Files that are already there don't count in these two cases, as they can only come from an interrupted carry.
  const isMadeForThisPath = place.source === ownVolume(service.Spec, path);
  if (isMadeForThisPath || isStoppedForUpdate(service.Spec)) return true;
  // If the place has files on any node, the user has mounted it to get those files, so they must not be replaced.
  return ![...disks.values()].some((disk) => mayHaveFiles(place, disk));
}

/** Finds the writable mount at exactly this path among `mounts`, with its place. */
function destinationIn(spec: ServiceSpec, mounts: readonly ApiMount[], path: string): Destination | undefined {
  const mount = mounts.find(({ Target, ReadOnly }) => Target === path && !ReadOnly);
  const place = mount && placeOfMount(spec, mount);
  return place && { mount, place };
}

/**
 * Lists the unnamed volumes at a path to which a service has written files. If an earlier run has already moved the
 * files to a named volume, `source` is empty.
 */
function writtenAt(path: string, service: ApiService, inventory: Inventory): Origin[] {
  const origins: Origin[] = [];
  for (const node of homesOf(service, inventory)) {
    const hasFiles = (place: Place): boolean => contentOf(place, inventory.disks.get(node.ID)) === 'files';
    const written = unnamedOf(service, node, inventory).find((volume) => volume.path === path && hasFiles(volume));
    if (written) origins.push({ node, source: written.source });
    else if (hasFiles(rescuePlace(service.Spec, path))) origins.push({ node, source: '' });
  }
  return origins;
}

/** Finds the files that one replica has written at a path: in an unnamed volume, or moved by an earlier run. */
function writtenBy(replica: number, path: string, service: ApiService, inventory: Inventory): Origin | undefined {
  const hasFiles = (place: Place, { ID }: ApiNode): boolean => contentOf(place, inventory.disks.get(ID)) === 'files';
  // A service that is stopped for its update has no tasks that would tell its nodes.
  const nodes = isStoppedForUpdate(service.Spec) ? inventory.nodes : homesOf(service, inventory);
  const moved = nodes.find((node) => hasFiles(rescuePlace(service.Spec, path, replica), node));
  if (moved) return { node: moved, source: '', replica };
  const written = unnamedAt(service, path, inventory).find(
    ({ node, volume }) => volume.slot === replica && hasFiles(volume, node),
  );
  return written && { node: written.node, source: written.volume.source, replica };
}

/**
 * Plans the carries of a service: the moves of files from its unnamed volumes to mounts. They are made before its tasks
 * are replaced, as swarm deletes an unnamed volume with its task.
 */
import type { ApiMount, ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { isStoppedForUpdate } from '../services/stop-for-update';
import { ownVolume, placeOfMount, unnamedPaths } from './image-volumes';
import {
  homesOf,
  type Inventory,
  isDisposable,
  nodesOf,
  rescuePlace,
  unnamedData,
  unnamedOf,
  workloadOf,
} from './inventory';
import { canTakeFiles, contentOf, isTemplate, mayHaveFiles, type Place } from './places';
import { keptMounts } from './volumes/kept-mounts';
import { mountsIn } from './volumes/local';

/** Files that move from an unnamed volume to a mount, on one node. */
export interface Carry {
  node: ApiNode;
  /** Name of the unnamed volume. */
  source: string;
  mount: ApiMount;
  place: Place;
}

type Origin = Pick<Carry, 'node' | 'source'>;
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

    const declared = next && destinationIn(next, mountsIn(next), path);
    const usesDeclared = declared && mayReceiveFiles(declared.place, { service, path, origins }, inventory);
    const destination = usesDeclared ? declared : destinationIn(kept, keptMounts(kept), path);
    if (!destination) continue;
    for (const origin of origins) carries.push({ ...origin, ...destination });
  }
  return carries;
}

/**
 * Lists the unnamed volumes to move files from: the volumes at the path that count as data. If there are none, lists
 * the volumes at the path to which the service has written files. Those of several replicas, for example, don't count
 * as data, but their files still move if the service gets a mount there.
 */
function originsAt(path: string, service: ApiService, inventory: Inventory): Origin[] {
  const entries = unnamedData(service, inventory).filter((entry) => entry.path === path);
  if (entries.length === 0) return writtenAt(path, service, inventory);
  return entries.flatMap((entry) => nodesOf(entry, inventory).map((node) => ({ node, source: entry.source })));
}

/**
 * True if the files may move to a place that the compose file mounts at their path. The place has to be a lasting one
 * that a script can write to, and must have no files of its own.
 */
function mayReceiveFiles(
  place: Place,
  { service, path, origins }: { service: ApiService; path: string; origins: readonly Origin[] },
  { disks, record }: Inventory,
): boolean {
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
export function writtenAt(path: string, service: ApiService, inventory: Inventory): Origin[] {
  const origins: Origin[] = [];
  for (const node of homesOf(service, inventory)) {
    const hasFiles = (place: Place): boolean => contentOf(place, inventory.disks.get(node.ID)) === 'files';
    const written = unnamedOf(service, node, inventory).find((volume) => volume.path === path && hasFiles(volume));
    if (written) origins.push({ node, source: written.source });
    else if (hasFiles(rescuePlace(service.Spec, path))) origins.push({ node, source: '' });
  }
  return origins;
}

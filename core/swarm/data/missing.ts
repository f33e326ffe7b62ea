/**
 * Finds recorded data that is no longer on the disks. For example, the record of data says that `shop_db` has files in
 * the volume `shop_data` on node2, but somebody has deleted that volume. Docker would create it again, empty.
 */
import type { ApiNode, ApiService } from '../../docker/types';
import { nameOf } from '../nodes';
import { isGlobal } from '../services/mode';
import { isStoppedForUpdate } from '../services/stop-for-update';
import { serviceNamed } from '../snapshot';
import { isDatabaseAt } from './image-volumes';
import {
  homesOf,
  type Inventory,
  isStillMounted,
  nodesOf,
  recordedFor,
  recordedUnnamed,
  workloadOf,
} from './inventory';
import { contentOf, isTemplate, markerOn, mayHaveFiles } from './places';
import type { DataEntry } from './record';
import { replicasOf } from './volumes/choose-nodes';
import { pinOf } from './volumes/marks';

/** Recorded data that isn't where the service would look for it. */
export interface MissingData {
  entry: DataEntry;
  /** `replaced`: the node has another volume of that name. `empty`: a database's files were deleted. */
  reason: 'missing' | 'replaced' | 'empty';
  /** Absent if the service has no node. */
  node?: ApiNode;
}

/** Compares the recorded data of a service with the disks. Data on a node that couldn't be read isn't missing. */
export function missingData(name: string, inventory: Inventory): MissingData[] {
  const service = serviceNamed(name, inventory);
  const entries = recordedFor(name, inventory).filter((entry) => !entry.isRemote && !isTemplate(entry));
  if (!service)
    return entries.filter((entry) => !isAnywhere(entry, inventory)).map((entry) => ({ entry, reason: 'missing' }));
  return [...missingMounts(service, entries, inventory), ...missingUnnamed(service, inventory)];
}

/** Checks the recorded volumes and folders that a running service still mounts. */
function missingMounts(service: ApiService, entries: readonly DataEntry[], inventory: Inventory): MissingData[] {
  const { Spec } = service;
  const workload = workloadOf(Spec, inventory);
  const homes = homesOf(service, inventory);
  const staysTogether = replicasOf(Spec) === 1 || pinOf(Spec) !== undefined;
  const hasOneCopy = homes.length === 1 && !isGlobal(Spec.Mode) && staysTogether;
  const missing: MissingData[] = [];
  for (const entry of entries) {
    if (!isStillMounted(entry, workload)) continue;
    // A service with one copy needs it on the node where it runs now. With several copies, only the recorded nodes are
    // checked, as a further replica starts a new copy on its node.
    const nodes = hasOneCopy ? homes : nodesOf(entry, { ...inventory, nodes: homes });
    for (const node of nodes) {
      const reason = reasonOn(node, entry, isDatabaseAt(workload, entry.path), inventory);
      if (reason) missing.push({ entry, reason, node });
    }
  }
  return missing;
}

/** Finds the unnamed volumes that had files, and that swarm has deleted with their tasks. */
function missingUnnamed(service: ApiService, inventory: Inventory): MissingData[] {
  // A service that is stopped for its update is about to get its mounts, and its files may have moved already.
  if (isStoppedForUpdate(service.Spec)) return [];
  // Also true if all its nodes have left the swarm.
  const isGone = (entry: DataEntry): boolean =>
    nodesOf(entry, inventory).every(({ ID }) => contentOf(entry, inventory.disks.get(ID)) === 'missing');
  return recordedUnnamed(service, inventory)
    .filter((entry) => entry.hadFiles && isGone(entry))
    .map((entry) => ({ entry, reason: 'missing' }));
}

/** Returns why a node lacks the data of an entry; undefined if it may have the data, or there was none to lose. */
function reasonOn(
  node: ApiNode,
  entry: DataEntry,
  isDatabase: boolean,
  inventory: Inventory,
): MissingData['reason'] | undefined {
  const disk = inventory.disks.get(node.ID);
  const recordedNodes = nodesOf(entry, inventory);
  const hadFiles =
    entry.hadFiles ?? recordedNodes.some(({ ID }) => contentOf(entry, inventory.disks.get(ID)) === 'files');
  // A service that has moved to another node loses nothing if its old copy had no files.
  if (!recordedNodes.includes(node) && !hadFiles) return undefined;
  if (contentOf({ ...entry, subpath: undefined }, disk) === 'missing') return 'missing';
  // The recorded volume had a marker, so a volume without one is a new volume of the same name.
  if (entry.isMarked && markerOn(entry, disk) === 'absent') return 'replaced';
  // An emptied folder is only a loss for a database, which never deletes all its files: somebody else has deleted them,
  // or their disk isn't mounted. Other programs may empty their folders.
  if (isDatabase && entry.hadFiles && !mayHaveFiles(entry, disk)) return 'empty';
  return undefined;
}

/** True if the data of a service that has to be created again may be on a node. Old copies don't count. */
function isAnywhere(entry: DataEntry, { nodes, disks }: Inventory): boolean {
  return nodes.some((node) => {
    const disk = disks.get(node.ID);
    const wasThere = entry.nodes.length === 0 || entry.nodes.some(({ name }) => name === nameOf(node));
    if (!disk) return wasThere;
    if (!entry.isMarked) return entry.hadFiles ? mayHaveFiles(entry, disk) : contentOf(entry, disk) !== 'missing';

    const marker = markerOn(entry, disk);
    if (marker === 'present') return true;
    // A copy without the marker is an old one, except on a restored machine: a node with the recorded name and a new
    // id. The restore brings the files back, but not the marker.
    const isRestoredMachine = wasThere && !entry.nodes.some(({ id }) => id === node.ID);
    if (marker === 'absent' && !isRestoredMachine) return false;
    return mayHaveFiles(entry, disk);
  });
}

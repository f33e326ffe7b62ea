/**
 * Decides which entries the record of data gets when it is written again, as at the end of a change
 * (operations/data/record.ts).
 */
import { type Agreements } from '../../agreements';
import type { ApiService } from '../../docker/types';
import { isAnyJob } from '../services/mode';
import { isComplete } from '../services/tasks';
import { dataOf, type Inventory, recordedFor } from './inventory';
import { missingData, type MissingData } from './missing';
import { contentOf, type Disks, isInspected, isSamePlace, markerOn, rootsOf } from './places';
import type { DataEntry } from './record';
import { pinOf } from './volumes/marks';

/**
 * Returns the entries to record for a service: the data that it has now, and the recorded data that is missing. Missing
 * data stays in the record until it is back, so that later releases still notice the loss.
 * @param isAccepted true if the missing data is to be forgotten; see {@link isLossAgreed} and {@link hasPassedCheck}
 */
export function entriesToRecord(service: ApiService, inventory: Inventory, isAccepted: boolean): DataEntry[] {
  const { ID, Spec } = service;
  // Nothing is recorded for a job without a pin, as each run uses the copy of whichever node it gets.
  if (isAnyJob(Spec) && !pinOf(Spec)) return [];
  const recorded = recordedFor(Spec.Name, inventory);
  const hasWorked = inventory.tasks.some(
    (task) => task.ServiceID === ID && (task.Status.State === 'running' || isComplete(task)),
  );
  // Nothing is recorded for a service that has never worked, so that its files can be deleted without a later refusal.
  // A service with 0 replicas hasn't failed: it wasn't meant to start.
  const hasFailedFirstStart = !hasWorked && recorded.length === 0 && Spec.Mode.Replicated?.Replicas !== 0;
  if (hasFailedFirstStart) return [];
  const missing = isAccepted ? [] : missingData(Spec.Name, inventory).map(({ entry }) => entry);
  const present = dataOf(Spec.Name, inventory).filter(({ path }) => !missing.some((entry) => entry.path === path));
  const entries = [...new Set(missing)];
  for (const entry of present) {
    const old = recorded.find((one) => one.path === entry.path && isSamePlace(one, entry));
    const areAllNodesRead =
      entry.nodes.length > 0 && entry.nodes.every(({ id }) => isInspected(entry, inventory.disks.get(id)));
    // The old entry stays while a node is unread, as the new one would leave out that node and its data.
    if (old && !areAllNodesRead) {
      entries.push({ ...old, image: entry.image });
      continue;
    }
    const updated = withStateOfDisks(entry, inventory.disks);
    if (updated) entries.push(updated);
  }
  return entries;
}

/** True if the user gives up all the data that a service misses; also if it misses none. */
export function isLossAgreed(service: string, inventory: Inventory, agreements: Agreements): boolean {
  return missingData(service, inventory).every(({ entry }) => agreements.allowsStartWithout(entry.source));
}

/**
 * True if the data that a service seems to miss after a change was accepted by the check before that change: the check
 * found nothing missing, although it inspected the same places and saw no marker there. For example, the files of a
 * restored machine have no marker.
 * @param checked the inventory of the check before the change
 * @param now the inventory after the change
 */
export function hasPassedCheck(service: string, checked: Inventory, now: Inventory): boolean {
  const wasSeen = ({ entry, node }: MissingData): boolean => {
    const disk = node && checked.disks.get(node.ID);
    return isInspected(entry, disk) && markerOn(entry, disk) !== 'present';
  };
  return missingData(service, checked).length === 0 && missingData(service, now).every(wasSeen);
}

/**
 * Returns the entry with what the disks show, and with only the nodes that have its volume or folder. Returns undefined
 * if no node has it.
 */
function withStateOfDisks(entry: DataEntry, allDisks: Disks): DataEntry | undefined {
  const nodes = entry.nodes.filter(
    ({ id }) => allDisks.has(id) && !['missing', 'other'].includes(contentOf(entry, allDisks.get(id))),
  );
  const disks = nodes.map(({ id }) => allDisks.get(id)).filter((disk) => disk !== undefined);
  if (disks.length === 0) return undefined;
  return {
    ...entry,
    nodes,
    isRemote: disks.some((disk) => !rootsOf(entry, disk)) || undefined,
    isMarked: disks.every((disk) => markerOn(entry, disk) === 'present') || undefined,
    hadFiles: disks.some((disk) => contentOf(entry, disk) === 'files') || undefined,
  };
}

/** Decides what the record says after the nodes were read. */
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
 * Returns the entries to record for a service. Missing data stays in the record until it is back, or the user has agreed
 * to the loss.
 */
export function entriesToRecord(service: ApiService, inventory: Inventory, isAccepted: boolean): DataEntry[] {
  const { ID, Spec } = service;
  // A job without a pin gets any node's copy.
  if (isAnyJob(Spec) && !pinOf(Spec)) return [];
  const recorded = recordedFor(Spec.Name, inventory);
  const hasWorked = inventory.tasks.some(
    (task) => task.ServiceID === ID && (task.Status.State === 'running' || isComplete(task)),
  );
  // What a failed first start has left behind may be removed without a question.
  if (!hasWorked && recorded.length === 0 && Spec.Mode.Replicated?.Replicas !== 0) return [];
  const missing = isAccepted ? [] : missingData(Spec.Name, inventory).map(({ entry }) => entry);
  const present = dataOf(Spec.Name, inventory).filter(({ path }) => !missing.some((entry) => entry.path === path));
  const entries = [...new Set(missing)];
  for (const entry of present) {
    const old = recorded.find((one) => one.path === entry.path && isSamePlace(one, entry));
    const isKnown =
      entry.nodes.length > 0 && entry.nodes.every(({ id }) => isInspected(entry, inventory.disks.get(id)));
    if (old && !isKnown) {
      entries.push({ ...old, image: entry.image });
      continue;
    }
    const found = asFound(entry, inventory.disks);
    if (found) entries.push(found);
  }
  return entries;
}

/** True if the user gives up all the data that a service misses. */
export function isLossAgreed(service: string, inventory: Inventory, agreements: Agreements): boolean {
  return missingData(service, inventory).every(({ entry }) => agreements.allowsStartWithout(entry.source));
}

/**
 * True if the check before a change has seen, and passed, the places in which a service now differs from the record. For
 * example, the files of a restored machine have no marker.
 */
export function hasPassedCheck(service: string, checked: Inventory, now: Inventory): boolean {
  const wasSeen = ({ entry, node }: MissingData): boolean => {
    const disk = node && checked.disks.get(node.ID);
    return isInspected(entry, disk) && markerOn(entry, disk) !== 'present';
  };
  return missingData(service, checked).length === 0 && missingData(service, now).every(wasSeen);
}

/** Returns undefined if none of the entry's nodes has such a volume or folder. */
function asFound(entry: DataEntry, all: Disks): DataEntry | undefined {
  const nodes = entry.nodes.filter(
    ({ id }) => all.has(id) && !['missing', 'other'].includes(contentOf(entry, all.get(id))),
  );
  const disks = nodes.flatMap(({ id }) => all.get(id) ?? []);
  if (disks.length === 0) return undefined;
  return {
    ...entry,
    nodes,
    isRemote: disks.some((disk) => !rootsOf(entry, disk)) || undefined,
    isMarked: disks.every((disk) => markerOn(entry, disk) === 'present') || undefined,
    hadFiles: disks.some((disk) => contentOf(entry, disk) === 'files') || undefined,
  };
}

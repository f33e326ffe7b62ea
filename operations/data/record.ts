/** Reads and writes the record of a stack's data (core/swarm/data/record.ts). */
import type { ApiSwarmFile } from '../../core/docker/types';
import { hasLastingVolumes } from '../../core/swarm/data/image-volumes';
import { type Inventory, nodesOf, workloadOf } from '../../core/swarm/data/inventory';
import { missingData } from '../../core/swarm/data/missing';
import { entriesToRecord } from '../../core/swarm/data/next-record';
import { sharesFiles } from '../../core/swarm/data/other-writers';
import { markerOn, markersOf } from '../../core/swarm/data/places';
import {
  DATA_LABEL,
  type DataEntry,
  type DataRecord,
  recordConfig,
  recordIn,
  recordsAmong,
} from '../../core/swarm/data/record';
import { lostRecords, type RecordCopies } from '../../core/swarm/data/record-copies';
import { disposableOf } from '../../core/swarm/data/volumes/marks';
import { isOfHistory } from '../../core/swarm/releases/history';
import { canonical } from '../../core/swarm/services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { stackOf } from '../../core/swarm/specs';
import { type RunOnManager } from '../access/access';
import { ignoreNotFound, viewStack } from '../access/services';
import { updateBackupNotes } from './backup-notes';
import { runOnFiles } from './files';
import { takeInventory } from './inventory';
import { type NodeReader } from './reader';
import { anchorUnnamed } from './unnamed';

export async function readRecords(onManager: RunOnManager, signal: AbortSignal): Promise<Map<string, DataRecord>> {
  return recordsAmong(await onManager(({ api }) => api.configs({ label: [DATA_LABEL] }, { signal })));
}

/** Returns the record to begin with for a stack that has none. */
export function blankRecord(stack: string, { services }: SwarmSnapshot): DataRecord {
  const disposable = services.flatMap(({ Spec }) => (stackOf(Spec) === stack ? disposableOf(Spec) : []));
  return { stack, policies: Object.fromEntries(disposable.map((name) => [name, 'disposable'])), entries: [] };
}

/**
 * Returns the record of a stack, or a blank record if the stack has releases but no record. Returns undefined for a
 * stack with neither, which was deployed by hand.
 */
export function ownRecord(
  stack: string,
  swarm: SwarmSnapshot,
  configs: readonly ApiSwarmFile[],
): DataRecord | undefined {
  const own = configs.filter((config) => stackOf(config.Spec) === stack);
  const record = recordsAmong(configs).get(stack);
  if (record) return record;
  return own.some(isOfHistory) ? blankRecord(stack, swarm) : undefined;
}

/** Restores the records that the swarm has lost from their copies in Pulumi's state. @returns their stacks' names */
export async function restoreRecords(
  copies: RecordCopies,
  onManager: RunOnManager,
  signal: AbortSignal,
): Promise<string[]> {
  const [records, services] = await Promise.all([
    readRecords(onManager, signal),
    onManager(({ api }) => api.services({}, { signal })),
  ]);
  const lost = lostRecords({ services }, records, copies);
  for (const record of lost) await storeRecord(record.stack, record, onManager, signal);
  return lost.map(({ stack }) => stack);
}

interface Changes {
  /** True for a service whose present volumes count as its data, even if the record has others. Default: for none. */
  isAccepted?: (service: string, now: Inventory) => boolean;
  /** True for a service that is no longer declared. Other services keep their entries while the swarm lacks them. */
  isRemoved?: (service: string) => boolean;
}

/**
 * Records where the services of a stack have their data now, marks their volumes, and tells the nodes which to back up.
 * @returns the stack with its new record
 */
export async function recordData(
  old: DataRecord,
  { isAccepted, isRemoved }: Changes,
  onManager: RunOnManager,
  reader: NodeReader,
): Promise<Inventory> {
  const { signal } = reader;
  reader.forgetDisks();
  const [snapshot, records] = await Promise.all([
    onManager(({ api }) => viewStack(api, old.stack, signal)),
    readRecords(onManager, signal),
  ]);
  const inventory = await takeInventory(old, snapshot, reader);
  const { services } = inventory;
  const accepted = new Set(services.map(({ Spec }) => Spec.Name).filter((name) => isAccepted?.(name, inventory)));
  const currentEntries = (): DataEntry[] =>
    services.flatMap((service) => entriesToRecord(service, inventory, accepted.has(service.Spec.Name)));
  const missingSourcesOf = (areAccepted: boolean): string[] =>
    services
      .flatMap(({ Spec }) => (accepted.has(Spec.Name) === areAccepted ? missingData(Spec.Name, inventory) : []))
      .map(({ entry }) => entry.source);
  // A volume that has lost its data gets no new marker, unless the loss is accepted. Services may share a volume, and
  // it is enough that the loss is accepted for one of them.
  const missing = missingSourcesOf(false);
  const agreed = missingSourcesOf(true);
  await writeMarkers(
    currentEntries().filter(({ source }) => !missing.includes(source) || agreed.includes(source)),
    inventory,
    reader,
  );
  const absent = old.entries.filter(({ service }) => !serviceNamed(service, inventory) && !isRemoved?.(service));
  const record = { ...old, entries: [...currentEntries(), ...absent] };
  await anchorUnnamed({ ...inventory, record }, reader);
  // A stack with unnamed volumes needs a record even without entries: it tells commands which ones are disposable.
  const hasUnnamed = services.some(({ Spec }) => hasLastingVolumes(workloadOf(Spec, inventory)));
  const backupNotes = await updateBackupNotes(record, records.get(old.stack)?.backupNotes, inventory, reader);
  const isNeeded = record.entries.length > 0 || hasUnnamed || backupNotes !== undefined || sharesFiles(record);
  await storeRecord(old.stack, isNeeded ? { ...record, backupNotes } : undefined, onManager, signal);
  return { ...inventory, record };
}

/**
 * After pins have changed, tells the nodes which copies of volumes to back up. Does so for all stacks, as services of
 * several stacks may use one volume.
 */
export async function renewBackupNotes(
  snapshot: SwarmSnapshot,
  onManager: RunOnManager,
  reader: NodeReader,
): Promise<void> {
  for (const [stack, record] of await readRecords(onManager, reader.signal)) {
    const backupNotes = await updateBackupNotes(record, record.backupNotes, snapshot, reader);
    if (canonical(backupNotes) === canonical(record.backupNotes)) continue;
    await storeRecord(stack, { ...record, backupNotes }, onManager, reader.signal);
  }
}

/** Removes the record of a stack that is being removed, and ends the backups of its volumes. */
export async function removeRecord(
  stack: string,
  { nodes }: Pick<SwarmSnapshot, 'nodes'>,
  onManager: RunOnManager,
  reader: NodeReader,
): Promise<void> {
  const record = (await readRecords(onManager, reader.signal)).get(stack);
  if (!record) return;
  await updateBackupNotes(record, record.backupNotes, { nodes, services: [], tasks: [] }, reader);
  await storeRecord(stack, undefined, onManager, reader.signal);
}

async function writeMarkers(entries: readonly DataEntry[], inventory: Inventory, reader: NodeReader): Promise<void> {
  const marking = inventory.nodes.map(async (node) => {
    const disk = reader.disks.get(node.ID);
    const unmarked = entries.filter(
      (entry) => markerOn(entry, disk) === 'absent' && nodesOf(entry, inventory).includes(node),
    );
    const markers = [...new Set(unmarked.flatMap((entry) => markersOf(entry, disk)))];
    if (markers.length === 0) return;
    await runOnFiles((await reader.connect(node)).ssh, 'mark', markers, reader.signal);
    // Notes the new markers, so that the disk needn't be read again. `other` is the content of a path that is a file.
    for (const marker of markers) disk?.paths.set(marker, { content: 'other' });
  });
  await Promise.all(marking);
}

/**
 * Creates a config with the record, unless an equal one exists, and then removes the stack's other record configs.
 * @param record undefined to remove the stack's record
 */
export function storeRecord(
  stack: string,
  record: DataRecord | undefined,
  onManager: RunOnManager,
  signal: AbortSignal,
): Promise<void> {
  return onManager(async ({ api }) => {
    const configs = await api.configs({ label: [DATA_LABEL] }, { signal });
    const own = configs.filter((config) => recordIn(config)?.stack === stack);
    const same = own.find((config) => canonical(recordIn(config)) === canonical(record));
    if (record && !same) {
      const { name, data, labels } = recordConfig(record);
      await api.configCreate(name, data, labels, { signal });
    }
    for (const { ID } of own.filter((config) => config !== same))
      await api.configRemove(ID, { signal }).catch(ignoreNotFound);
  });
}

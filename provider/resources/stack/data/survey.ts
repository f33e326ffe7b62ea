/** Records the data of a stack that doesn't change, as after an upgrade from 0.3.0. Restarts no task. */
import { describeMissing } from '../../../../core/swarm/data/describe';
import { homesOf, type Inventory } from '../../../../core/swarm/data/inventory';
import { oncePerSource } from '../../../../core/swarm/data/judge';
import { missingData } from '../../../../core/swarm/data/missing';
import { isLossAgreed } from '../../../../core/swarm/data/next-record';
import { findNodeStorage } from '../../../../core/swarm/data/node-storage';
import { type DataRecord } from '../../../../core/swarm/data/record';
import { planPinning } from '../../../../core/swarm/data/volumes/hold';
import { isFolder, nodeStorageOf, policyOf, volumesText } from '../../../../core/swarm/data/volumes/local';
import { mayBeRescheduled, nodesText } from '../../../../core/swarm/data/volumes/location';
import { withNodeStorage } from '../../../../core/swarm/data/volumes/marks';
import { type Logins } from '../../../../operations/access/registry-logins';
import { viewStack } from '../../../../operations/access/services';
import { readNextPlaces, takeInventory } from '../../../../operations/data/inventory';
import { type DataAccess, NodeReader } from '../../../../operations/data/reader';
import { readRecords, recordData } from '../../../../operations/data/record';
import { createSubfolders } from '../../../../operations/data/secure';
import { pin } from '../../../../operations/data/temporary-pins';
import { type OperationContext } from '../../../protocol/resource';
import { currentRecord, reportData } from './guard';

/** @param idle names of the services whose missing data is given up, if the agreement covers it */
export async function surveyData(
  stored: DataRecord,
  idle: readonly string[],
  access: DataAccess,
  logins: Logins,
  context: OperationContext,
): Promise<DataRecord> {
  const { environment, onManager, machineOf } = access;
  const { signal } = context;
  const reader = new NodeReader(machineOf, signal);
  const [records, snapshot] = await Promise.all([
    readRecords(onManager, signal),
    onManager(({ api }) => viewStack(api, stored.stack, signal)),
  ]);
  const record = currentRecord(stored, records);
  const inventory = await takeInventory(record, snapshot, reader);
  const specs = inventory.services.map(({ Spec }) => Spec);
  await readNextPlaces(specs, inventory, reader);
  await pinToNodeStorage(inventory, access, context);
  const accepted = idle.filter((name) => isLossAgreed(name, inventory, environment));
  for (const missing of oncePerSource(accepted.flatMap((name) => missingData(name, inventory))))
    context.warn(`continuing as requested: ${describeMissing(missing, inventory, environment).cause}`);
  // A volume that was created again may lack the subfolder for an image's `VOLUME`.
  for (const service of inventory.services.filter(({ Spec }) => accepted.includes(Spec.Name)))
    await createSubfolders(service.Spec, homesOf(service, inventory), reader, logins, context);
  const recorded = await recordData(record, { isAccepted: (name) => accepted.includes(name) }, onManager, reader);
  reportData(recorded, context);
  return recorded.record;
}

async function pinToNodeStorage(
  inventory: Inventory,
  { onManager }: DataAccess,
  context: OperationContext,
): Promise<void> {
  const isPinned = (name: string): boolean => isFolder(name) || policyOf(name, inventory.record.policies) === 'pinned';
  for (const service of inventory.services.filter(({ Spec }) => mayBeRescheduled(Spec))) {
    const storage = findNodeStorage(service.Spec, inventory);
    const added = storage.filter((name) => isPinned(name) && !nodeStorageOf(service.Spec).includes(name));
    const nodes = homesOf(service, inventory);
    if (added.length === 0 || nodes.length === 0) continue;
    context.info(`${service.Spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(added)}`);
    const pinning = planPinning({ service, nodes }, (spec) => withNodeStorage(spec, storage), inventory);
    await pin(onManager, service, pinning, context);
  }
}

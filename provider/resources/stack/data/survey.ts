/**
 * The update of a stack whose services don't change, but whose record of data has to be written, as after an upgrade of
 * this package. It looks for the data on the nodes, pins the services to it, and records it. It restarts no task.
 */
import { changeRefusal } from '../../../../core/errors';
import { joinCauses } from '../../../../core/swarm/cause';
import { describeMissing } from '../../../../core/swarm/data/describe';
import { homesOf, type Inventory } from '../../../../core/swarm/data/inventory';
import { oncePerSource } from '../../../../core/swarm/data/judge';
import { missingData } from '../../../../core/swarm/data/missing';
import { isLossAgreed } from '../../../../core/swarm/data/next-record';
import { findNodeStorage } from '../../../../core/swarm/data/node-storage';
import { type DataRecord } from '../../../../core/swarm/data/record';
import { labelsOfPlacements } from '../../../../core/swarm/data/volumes/labels';
import { nodeStorageOf, volumesText } from '../../../../core/swarm/data/volumes/local';
import { mayBeRescheduled, nodesText } from '../../../../core/swarm/data/volumes/location';
import { type Pin, pinConstraints, pinOf, withNodeStorage, withPin } from '../../../../core/swarm/data/volumes/marks';
import { describeContradictions } from '../../../../core/swarm/data/volumes/pin-refusals';
import { type Placement, planPins } from '../../../../core/swarm/data/volumes/plan';
import { nameOf } from '../../../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../../../core/swarm/snapshot';
import { type Logins } from '../../../../operations/access/registry-logins';
import { changeService, readSwarm } from '../../../../operations/access/services';
import { readNextPlaces, takeInventory } from '../../../../operations/data/inventory';
import { labelNodes } from '../../../../operations/data/labels';
import { type DataAccess, NodeReader } from '../../../../operations/data/reader';
import { readRecords, recordData } from '../../../../operations/data/record';
import { createSubfolders } from '../../../../operations/data/secure';
import { type OperationContext } from '../../../protocol/resource';
import { currentRecord, reportData } from './guard';

/**
 * Returns the new record.
 * @param stored the record from the state
 * @param idle names of jobs and services without replicas. If the user gives up all the data that such a service
 * misses, the record accepts that loss
 */
export async function surveyData(
  stored: DataRecord,
  idle: readonly string[],
  access: DataAccess,
  logins: Logins,
  context: OperationContext,
): Promise<DataRecord> {
  const { environment, agreements, onManager, machineOf } = access;
  const { signal } = context;
  const reader = new NodeReader(machineOf, signal);
  const [records, snapshot] = await Promise.all([readRecords(onManager, signal), readSwarm(onManager, context)]);
  const record = currentRecord(stored, records);
  const inventory = await takeInventory(record, snapshot, reader);
  const specs = inventory.services.map(({ Spec }) => Spec);
  await readNextPlaces(specs, inventory, reader);
  await pinInPlace(inventory, snapshot, access, context);
  const accepted = idle.filter((name) => isLossAgreed(name, inventory, agreements));
  for (const missing of oncePerSource(accepted.flatMap((name) => missingData(name, inventory))))
    context.warn(`continuing as requested: ${describeMissing(missing, inventory, environment).cause}`);
  // Creates the subfolders for the `VOLUME`s of their images, which a volume that was created again may lack.
  for (const service of inventory.services.filter(({ Spec }) => accepted.includes(Spec.Name)))
    await createSubfolders(service.Spec, homesOf(service, inventory), reader, logins, context);
  const recorded = await recordData(record, { isAccepted: (name) => accepted.includes(name) }, onManager, reader);
  reportData(recorded, context);
  return recorded.record;
}

/**
 * Pins the services that lack a pin to the nodes on which they have run. Jobs get their pins with their next change.
 * @throws StepError (`refused`) if the record has a service's data on another node
 */
async function pinInPlace(
  inventory: Inventory,
  swarm: SwarmSnapshot,
  { agreements, onManager }: DataAccess,
  context: OperationContext,
): Promise<void> {
  const { services, disks, record } = inventory;
  // Labels each spec with the other storage that keeps it on its node, such as a folder on the node's own disk.
  const specs = services.map(({ Spec }) => withNodeStorage(Spec, findNodeStorage(Spec, inventory)));
  const copies = new Map([...disks].map(([id, { volumes }]) => [id, volumes]));
  const { placements } = planPins({ name: record.stack, specs, policies: record.policies, disks }, swarm, copies);
  const newPins = placements.filter((placement) => canPinWithoutMove(placement, inventory));
  const contradictions = newPins.flatMap((placement) => describeContradictions(placement, inventory, agreements));
  if (contradictions.length > 0) {
    const work = { subject: `stack ${record.stack}`, step: 'pinning its services', outcome: 'no service was changed' };
    throw changeRefusal({ ...work, ...joinCauses(contradictions) });
  }
  const labels = [...labelsOfPlacements(specs, newPins)].filter(([, nodes]) => nodes.length > 0);
  await labelNodes(onManager, new Map(labels), context);
  for (const { spec, volumes, nodes, running } of newPins) {
    context.info(`${spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`);
    const pin: Pin = { kind: 'pinned', hostnames: nodes.map(nameOf) };
    await changeService(onManager, running.ID, context, (now) =>
      withPin(withNodeStorage(now, nodeStorageOf(spec)), pin, volumes),
    );
  }
}

/** True if a pin is new, and leads to all the nodes on which its service has run, so that no task has to move. */
function canPinWithoutMove(placement: Placement, inventory: Inventory): placement is Required<Placement> {
  const { spec, nodes, running } = placement;
  if (!running || !mayBeRescheduled(spec)) return false;
  const isPinned = pinOf(running.Spec)?.kind === 'pinned';
  if (isPinned && pinConstraints(running.Spec).join() === pinConstraints(spec).join()) return false;
  const homes = homesOf(running, inventory);
  return homes.length > 0 && homes.every((node) => nodes.includes(node));
}

/** Removes what a guest's application has left in the swarm and on the nodes, once its services are gone. */
import type { GuestRecord } from '../../core/swarm/guests';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { storeGuestRecord } from './records';

export async function removeLeftovers(record: GuestRecord, access: DataAccess, context: StepContext): Promise<void> {
  await storeGuestRecord(record, undefined, { onManager: access.onManager, signal: context.signal });
}

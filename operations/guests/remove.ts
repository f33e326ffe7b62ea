/** Removes a guest from its owner's swarm, without the guest's state. */
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { removeLeftovers } from './leftovers';
import { readGuestRecords } from './records';

/** The caller holds the lock. */
export async function removeGuest(guest: string, access: DataAccess, context: StepContext): Promise<void> {
  const records = await readGuestRecords({ onManager: access.onManager, signal: context.signal });
  for (const record of records.filter((each) => each.guest === guest)) await removeLeftovers(record, access, context);
}

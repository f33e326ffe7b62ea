import { missingOwnerKey } from '../../../core/swarm/guest-refusals';
import { type RunOnManager } from '../../../operations/access/access';
import { readGuestRecords } from '../../../operations/guests/records';
import { type OperationContext } from '../../protocol/resource';
import { type RunParts } from '../../run/run';
import { type PreflightInputs } from './properties';

/**
 * Refuses to remove the key `guests` from an environment whose swarm still has guests. Preflight checks this in every
 * run, as that edit only takes away an output. It changes no resource, so run/changes/guest-guard.ts wouldn't see it.
 * @param former the inputs of the last run
 * @throws Failure (`held`) if the swarm still has guests
 */
export async function assertGuestsKept(
  { access, firstContact }: RunParts<'access' | 'firstContact'>,
  former: PreflightInputs,
  context: OperationContext,
): Promise<void> {
  // `intent` is the summary of the environment that the program sends; `offered` lists its keys that guests may need.
  // It is missing in a preview, which contacts no machine.
  const { intent, managers } = firstContact;
  if (!former.takesGuests || !intent || intent.offered.includes('guests')) return;
  const onManager: RunOnManager = (work) => access.onManager({ managers }, context, work);
  const records = await readGuestRecords({ onManager, signal: context.signal });
  const refusal = missingOwnerKey(records, intent.offered, context.agreements);
  if (refusal) throw refusal;
}

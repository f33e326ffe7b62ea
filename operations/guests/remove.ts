/**
 * Removes a guest from its owner's swarm. This needs no Pulumi state of the guest: it finds the guest's stacks by the
 * labels of their services, and by the guest's records in the swarm.
 */
import { isHttpsStack } from '../../core/https/sites';
import { guestOf, type GuestRecord, stacksEverOf } from '../../core/swarm/guests';
import { stackOf } from '../../core/swarm/specs';
import { readSwarm, viewStack } from '../access/services';
import type { StepContext } from '../context';
import { secureForRemoval } from '../data/guard';
import type { DataAccess } from '../data/reader';
import { blankRecord, readRecords } from '../data/record';
import { handOverDataImages } from '../release/data-images';
import { pruneServices } from '../release/services';
import { removeLeftovers } from './leftovers';
import { readGuestRecords, storeGuestRecord } from './records';

/** Only a temporary guest loses its volumes. Can be interrupted and repeated. The caller holds the lock. */
export async function removeGuest(guest: string, access: DataAccess, context: StepContext): Promise<void> {
  const recordAccess = { onManager: access.onManager, signal: context.signal };
  const [{ services }, all] = await Promise.all([readSwarm(access.onManager, context), readGuestRecords(recordAccess)]);
  const records = all.filter((record) => record.guest === guest);
  const guestServices = services.filter(({ Spec }) => guestOf(Spec) === guest);
  const stacks = [...new Set(guestServices.flatMap(({ Spec }) => stackOf(Spec) ?? []))];
  const unlisted = stacks.filter((stack) => !records.flatMap(stacksEverOf).includes(stack));
  if (unlisted.length > 0) {
    // Stacks that no record lists get a record first. Once their services are gone, a repeated removal needs it.
    const record = recordOfUnlisted(guest, unlisted);
    await storeGuestRecord(record, record, recordAccess);
    records.push(record);
  }
  const temporary = records.filter(({ isTemporary }) => isTemporary).flatMap(stacksEverOf);
  // The HTTPS stacks go first, so that the proxies don't answer with errors for the guest's sites.
  for (const stack of [...stacks.filter(isHttpsStack), ...stacks.filter((name) => !isHttpsStack(name))]) {
    context.status(`removing the stack ${stack}`);
    if (!temporary.includes(stack) && !isHttpsStack(stack)) await keepData(guest, stack, access, context);
    await access.onManager((manager) => pruneServices(manager, stack, ({ Spec }) => guestOf(Spec) === guest, context));
  }
  for (const record of records) await removeLeftovers(record, access, context);
}

/** Returns a record for stacks that have none. It isn't temporary, as nothing says that the volumes may be deleted. */
function recordOfUnlisted(guest: string, stacks: readonly string[]): GuestRecord {
  return {
    guest,
    application: stacks.join(', '),
    isTemporary: false,
    needs: ['guests'],
    stacks,
    formerStacks: [],
    hostNames: [],
    repositories: [],
  };
}

/** Saves the files of unnamed volumes, and records which images have written the data, for a later stack. */
async function keepData(guest: string, stack: string, access: DataAccess, context: StepContext): Promise<void> {
  const { onManager } = access;
  const { signal } = context;
  const [records, found] = await Promise.all([
    readRecords(onManager, signal),
    onManager(({ api }) => viewStack(api, stack, signal)),
  ]);
  const snapshot = { ...found, services: found.services.filter(({ Spec }) => guestOf(Spec) === guest) };
  await secureForRemoval({ record: records.get(stack) ?? blankRecord(stack, snapshot), snapshot }, access, context);
  await onManager(({ api }) => handOverDataImages(api, stack, signal));
}

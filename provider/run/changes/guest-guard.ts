/**
 * Keeps the owner of a swarm and its guests from using each other's stacks and host names (core/swarm/guests.ts). Each
 * such name has one "holder": the owner, or a guest. For example, a guest's run is refused if it declares the stack
 * `shop` while the owner runs a stack of that name.
 *
 * provider.ts wraps every resource in this guard. The first change of a run reads the holders, and checks all that the
 * run declares. The holders can't change afterwards, as the run has the swarm's lock.
 */
import { type StackModel } from '../../../core/compose/model';
import { hasCode } from '../../../core/errors';
import { declaredLabels, servedNames } from '../../../core/https/route-labels';
import { isHttpsStack } from '../../../core/https/sites';
import { ownerOf } from '../../../core/state/urn';
import { guestsRemain, heldByOthers, missingOwnerKey } from '../../../core/swarm/guest-refusals';
import { type HeldNames, Holders, isSameApplication, nextGuestRecord } from '../../../core/swarm/guests';
import { ownerName } from '../../../core/swarm/owner';
import { type RunOnManager } from '../../../operations/access/access';
import { readGuestRecords, storeGuestRecord } from '../../../operations/guests/records';
import { type AnyResource, type OperationContext } from '../../protocol/resource';
import { type StackInputs } from '../../resources/stack/state/properties';
import { knownManagers } from '../owner-check';
import { type RunParts } from '../run';
import { aroundChanges, type ResourceOperation } from './wrap';

const STACK = 'swarm:index:Stack';

export class GuestGuard {
  private holders?: Promise<Holders>;

  constructor(private readonly run: RunParts<'access' | 'checked' | 'failures' | 'firstContact' | 'guests'>) {}

  /** Wraps a resource. The wrapper that takes the swarm's lock has to run before this one. */
  wrap(resource: AnyResource): AnyResource {
    return aroundChanges(resource, async (change, work) => {
      const isAllowed = await this.admit(resource, change).catch((error: unknown) => {
        if (!hasCode(error, 'held')) throw error;
        this.run.failures.isRunEnding = true;
        // Counts as an abandoned wait: the resource hasn't failed itself, so the command neither records it as failed
        // nor goes on without it.
        this.run.failures.record('wait', change.context.urn);
        throw error;
      });
      // Only a deletion is ever skipped, and it has no result.
      return isAllowed ? work(change.context) : (undefined as never);
    });
  }

  /**
   * Checks one change of a resource against the holders.
   * @returns false to skip the deletion of a stack, or of its timer, as the stack has another holder by now
   * @throws Failure (`held`) if the run is refused
   */
  private async admit({ token }: AnyResource, change: ResourceOperation): Promise<boolean> {
    const { inputs, context, isDeletion, changesMachines } = change;
    // If the run doesn't have the lock, no manager has answered. A deletion then goes on unchecked, and so does any
    // change of the owner, whose run may be the one that forms or repairs the swarm.
    const mayLackSwarm = this.run.guests.guestOf === undefined || isDeletion;
    if (!changesMachines || (mayLackSwarm && !this.run.access.lock.isHeld)) return true;
    const holders = await (this.holders ??= this.admitRun(change));
    const stack = token === STACK ? inputs.name : inputs.stack;
    if (typeof stack !== 'string') return true;
    if (!isDeletion) {
      const { model } = inputs as Partial<StackInputs>;
      assertFree(namesOf({ [stack]: model }), holders, context, context.agreements.takeFrom);
      return true;
    }
    const holder = holders.otherHolder('stacks', stack, [ownerName(ownerOf(context.urn))]);
    if (holder !== undefined) context.info(`the stack ${stack} belongs to ${holder} by now, so it keeps running`);
    return holder === undefined;
  }

  /**
   * Checks all stacks and host names that the run declares. Also refuses an owner's run that destroys the swarm of
   * guests, or removes a setting that they need. In a guest's run, stores the guest's record in the swarm.
   */
  private async admitRun({ inputs, context, isDeletion }: ResourceOperation): Promise<Holders> {
    const { access, checked, firstContact, guests } = this.run;
    const { agreements, signal, urn } = context;
    const swarm = access.lock.heldSwarm ?? { managers: knownManagers(inputs, firstContact) };
    const onManager: RunOnManager = (work) => access.onManager(swarm, context, work);
    const records = await readGuestRecords({ onManager, signal });
    const isOwner = guests.guestOf === undefined;
    const owner = guests.guestOf ?? ownerName(ownerOf(urn));
    if (isOwner && records.length === 0) return new Holders(owner, [], []);
    const isDestroy = isDeletion && !checked.isUpdate;
    if (isOwner && isDestroy && !agreements.has('SWARM_ALLOW_SERVICE_LOSS')) throw guestsRemain(records, agreements);

    const holders = new Holders(owner, records, await onManager(({ api }) => api.services({}, { signal })));
    const { intent } = firstContact;
    // `offered` has the keys of the owner's environment file that guests may need, such as `https`.
    const refusal = intent && missingOwnerKey(records, intent.offered, agreements);
    if (refusal) throw refusal;
    const { declared } = guests;
    const wanted = declared ?? namesOf(firstContact.declaredStacks);
    const { takeFrom } = agreements;
    // The user may agree to take names from another holder. That only counts if one of that holder's stacks moves here.
    const isMove = takeFrom !== undefined && holders.holdsAny(takeFrom, wanted.stacks);
    assertFree(wanted, holders, context, isMove ? takeFrom : undefined);
    if (declared) {
      const earlier = records.find((record) => isSameApplication(record, declared));
      await storeGuestRecord(declared, nextGuestRecord(declared, earlier), { onManager, signal });
    }
    return holders;
  }
}

/** Returns the names of these stacks, and the host names that the HTTPS stacks among them serve. */
function namesOf(stacks: Readonly<Record<string, StackModel | undefined>>): HeldNames {
  const withRoutes = Object.entries(stacks).filter(([stack]) => isHttpsStack(stack));
  const sites = withRoutes.flatMap(([, model]) => servedNames(declaredLabels(model)));
  return { stacks: Object.keys(stacks), hostNames: sites.map(({ name }) => name) };
}

/**
 * Throws if one of the `wanted` names has another holder than this environment.
 * @param giver a holder whose names this run may take
 */
function assertFree(wanted: HeldNames, holders: Holders, { urn, agreements }: OperationContext, giver?: string): void {
  const allowed = [ownerName(ownerOf(urn)), giver ?? []].flat();
  const conflicts = holders.conflicts(wanted, allowed);
  if (conflicts.length > 0) throw heldByOthers(conflicts, agreements);
}

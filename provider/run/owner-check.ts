/** Checks who owns the swarm before the first change of a run, whichever resource makes that change. */
import { type GuestMachine } from '../../core/settings/values';
import { isOfEnvironment, ownerOf, typeOf } from '../../core/state/urn';
import { type PropertyMap } from '../../core/state/values';
import { type MachineEndpoint, type ManagerEndpoint } from '../../core/swarm/endpoints';
import { guestStackRefusal } from '../../core/swarm/owner';
import { type Caller, ForeignSwarm } from '../../operations/access/ownership';
import { type AnyResource, type OperationContext } from '../protocol/resource';
import { aroundChanges } from './changes/wrap';
import { type FirstSwarmContact } from './first-contact';
import { withLogins } from './inputs';
import { type RunParts } from './run';

/**
 * Wraps a resource, so that it leaves the machines of another environment's swarm alone. Preflight checks the owner itself, as
 * its machines may still be booting.
 */
export function withOwnerCheck(
  resource: AnyResource,
  run: RunParts<'access' | 'checked' | 'firstContact' | 'guests'>,
): AnyResource {
  const guarded = aroundChanges(resource, async ({ inputs, context, changesMachines }, work) => {
    run.access.caller = { ...callerOf(context), guestOf: run.guests.guestOf };
    if (changesMachines) {
      await checkOnce(run, inputs, context).catch((error: unknown) => {
        if (!(error instanceof ForeignSwarm) || !isStrayStack(run, inputs, context)) throw error;
        throw new Error(guestStackRefusal((inputs.stack ?? inputs.name) as string, error.mark));
      });
    }
    return work(context);
  });
  return Object.assign(guarded, {
    read: (old, context) => {
      run.access.caller = { ...callerOf(context), guestOf: run.guests.guestOf };
      return resource.read(old, context);
    },
  } satisfies Partial<AnyResource>);
}

export function callerOf({ urn, agreements }: OperationContext): Caller {
  return { owner: ownerOf(urn), agreements };
}

/** True for a stack, or one of its timers, in a program that neither declares the swarm nor is its guest. */
function isStrayStack({ checked }: RunParts<'checked'>, { round }: PropertyMap, { urn }: OperationContext): boolean {
  return /:(Stack|Scheduler)$/.test(typeOf(urn)) && !isOfEnvironment(urn) && round === undefined && !checked.isUpdate;
}

/** @throws ForeignSwarm */
async function checkOnce(
  run: RunParts<'access' | 'firstContact'>,
  inputs: PropertyMap,
  context: OperationContext,
): Promise<void> {
  const { firstContact } = run;
  const ask = async (machines: readonly MachineEndpoint[]): Promise<void> => {
    const manager = await run.access.checkOwner(machines, context);
    if (manager) firstContact.noteSwarm(manager.swarm, context.urn);
  };
  const managers = knownManagers(inputs, firstContact);
  if (managers.length > 0) firstContact.ownerCheck ??= ask(managers);
  // If no managers are known, each resource asks its own machine. The answer isn't shared, as that machine may be a
  // worker.
  await (firstContact.ownerCheck ?? ask([inputs as unknown as MachineEndpoint]));
}

/** Returns the managers to ask before a change of a resource. A destroy checks no resource, so only the inputs of the deleted resource name the managers. */
export function knownManagers(inputs: PropertyMap, firstContact: FirstSwarmContact): readonly MachineEndpoint[] {
  const { managers, machines } = withLogins(inputs as { managers?: ManagerEndpoint[]; machines?: GuestMachine[] });
  return managers ?? machines?.filter(({ role }) => role === 'manager') ?? firstContact.managers;
}

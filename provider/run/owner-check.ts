/**
 * Refuses a run on a swarm that belongs to another environment, as a label of the swarm tells. provider.ts wraps every
 * resource in this check, so it comes before the first change of a run, whichever resource makes that change.
 */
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
 * Wraps a resource, so that it leaves the machines of another environment's swarm alone. Also tells the run's
 * connections in whose name they work, which a provider only learns from a resource's URN. Preflight checks the owner
 * itself, as its machines may still be booting.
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

/**
 * True for a stack, or one of its timers, in a program that neither declares the swarm nor is its guest. Such a stack
 * gets a refusal of its own, which explains how to become a guest.
 */
function isStrayStack({ checked }: RunParts<'checked'>, { round }: PropertyMap, { urn }: OperationContext): boolean {
  if (!/:(Stack|Scheduler)$/.test(typeOf(urn))) return false;
  // A stack only has the input `round` if its `clusterId` comes from a Swarm of the same program.
  // `isUpdate` is only set once this run has checked a resource of the swarm itself, such as a node.
  const programHasSwarm = isOfEnvironment(urn) || round !== undefined || checked.isUpdate;
  return !programHasSwarm;
}

/**
 * Asks the managers for the swarm's owner, once for all resources of the run.
 * @throws ForeignSwarm if the owner is another environment
 */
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

/**
 * Returns the managers to ask before a change of a resource: those in its input `managers`, else the managers in its
 * input `machines`, else those that Preflight was given. In a destroy, Pulumi doesn't check Preflight, so only the
 * resource's own inputs can name managers.
 */
export function knownManagers(inputs: PropertyMap, firstContact: FirstSwarmContact): readonly MachineEndpoint[] {
  const { managers, machines } = withLogins(inputs as { managers?: ManagerEndpoint[]; machines?: GuestMachine[] });
  return managers ?? machines?.filter(({ role }) => role === 'manager') ?? firstContact.managers;
}

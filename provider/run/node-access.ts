/**
 * Connects to the machine of a node that a manager has listed. The swarm only knows the node's advertise address, so
 * the login is looked up by that address among the machines that the run knows.
 */
import { type ApiNode } from '../../core/docker/types';
import { environmentOf } from '../../core/state/urn';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { addressOf, isAt } from '../../core/swarm/nodes';
import { type Access, type ConnectedMachine, type SwarmTarget } from '../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../operations/access/limits';
import type { ReleaseAccess } from '../../operations/release/request';
import { type OperationContext } from '../protocol/resource';
import { type RunParts } from './run';

/** @returns undefined if the program doesn't declare the node */
export function machineOf(
  run: RunParts<'access' | 'checked'>,
  node: ApiNode,
  context: OperationContext,
): Promise<ConnectedMachine | undefined> {
  return connect(run.access, run.checked.nodesSoFar.get(addressOf(node)), context);
}

/**
 * Returns the access to managers and nodes that a release and the guard for data need. It looks for a node's login
 * among the checked Node resources, then among the machines of Preflight, then among the managers of `swarm`.
 *
 * So it also works before Pulumi has checked the nodes. A destroy, and a program without nodes, only reach the
 * managers.
 */
export function dataAccess(
  { access, checked, environment }: RunParts<'access' | 'checked' | 'environment'>,
  swarm: SwarmTarget,
  context: OperationContext,
): ReleaseAccess {
  const endpointOf = (node: ApiNode): MachineEndpoint | undefined =>
    checked.nodesSoFar.get(addressOf(node)) ??
    environment.declaration?.machines.find(({ name }) => name === environment.machineAt(addressOf(node))) ??
    swarm.managers.find((manager) => isAt(node, manager));
  return {
    environment: environmentOf(context.urn),
    agreements: context.agreements,
    onManager: (work) => access.onManager(swarm, context, work),
    machineOf: async (node) => {
      const machine = await connect(access, endpointOf(node), context);
      return machine && { ...machine, limits: swarm.limits };
    },
    mutexes: access.mutexes,
    withLock: (what, work) => access.lock.during(what, context, work),
  };
}

/** Like the `machineOf` of {@link dataAccess}, but for a refresh, which finds the logins of workers only in the state. */
export function machinesInRefresh(
  run: RunParts<'access' | 'checked' | 'environment' | 'storedNodes'>,
  swarm: SwarmTarget,
  context: OperationContext,
): ReleaseAccess['machineOf'] {
  const known = dataAccess(run, swarm, context);
  return async (node) =>
    (await known.machineOf(node)) ?? connect(run.access, await run.storedNodes.find(node, context.urn), context);
}

async function connect(
  access: Access,
  machine: MachineEndpoint | undefined,
  context: OperationContext,
): Promise<ConnectedMachine | undefined> {
  if (!machine) return undefined;
  // A new login gets short timeouts. An existing login is used as it is, as other timeouts would need another login.
  const timeouts = access.isLoggedIn(machine) ? {} : SHORT_TIMEOUTS;
  return access.connect({ ...machine, connection: { ...machine.connection, ...timeouts } }, context);
}

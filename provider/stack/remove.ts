/** Removes a stack, completely enough to deploy it again right after. */
import { messageOf } from '../../core/errors';
import { nameOf } from '../../core/swarm/membership/nodes';
import { stackOf } from '../../core/swarm/services/refusals';
import { unfinished } from '../../core/swarm/services/tasks';
import { type OperationContext } from '../protocol/resource';
import { type Access, type ConnectedMachine, type SwarmTarget } from '../shared/access';
import { DEFAULT_CONVERGE_SECONDS } from '../shared/limits';
import { waitUntil, type Observation } from '../shared/wait';
import { isConnected, removeIfFree } from './networks';
import { removeUnused } from './objects';
import { stackFilter, viewStack } from './observe';
import { pruneServices } from './services';

/** Seconds to wait for a network that services of other stacks use: the same run may remove them too. */
const SHARED_NETWORK_SECONDS = 20;

/**
 * Removes services, configs, secrets and networks, and waits until containers and networks are gone. If only the
 * services could be removed, this is a warning: after an error, Pulumi would assume that the stack still runs.
 */
export async function removeStack(
  access: Access,
  stack: string,
  swarm: SwarmTarget & { convergeTimeoutSeconds?: number },
  context: OperationContext,
): Promise<void> {
  await access.onManager(swarm, context, async (manager) => {
    await pruneServices(manager, stack, () => true, context);
    await removeUnused(manager, stack, [], context);
  });
  const wait = {
    machine: `stack ${stack}`,
    step: 'its networks and tasks to be gone',
    limitSeconds: swarm.convergeTimeoutSeconds ?? DEFAULT_CONVERGE_SECONDS,
    fix: 'the services are removed; list what is left with `docker stack ps` and `docker network ls`',
  };
  const begun = Date.now();
  const check = async (): Promise<Observation<Held[]>> => {
    const { left, held } = await access.onManager(swarm, context, (manager) => removeNetworks(manager, stack, context));
    const isOpen = ({ holder }: Held): boolean => holder !== undefined && access.run.canWaitFor(holder, stack);
    const isPatient =
      Date.now() - begun < SHARED_NETWORK_SECONDS * 1000 || (!access.run.failures.isRunEnding && held.some(isOpen));
    if (left.length === 0 && (held.length === 0 || !isPatient)) return { done: held };
    return { pending: [...left, ...held.map(({ network }) => network)].join(', ') };
  };
  try {
    for (const { network, service } of await waitUntil(wait, context, check)) {
      context.warn(`the network ${network} is not removed, as the service ${service} uses it`);
    }
  } catch (error) {
    context.warn(messageOf(error));
  }
}

/** A network that a service outside of the stack uses. `holder`: the stack of that service. */
interface Held {
  network: string;
  service: string;
  holder?: string;
}

/** Removes the free networks. @returns `left`: what still exists; `held`: the networks that others use */
async function removeNetworks(
  { api }: ConnectedMachine,
  stack: string,
  { signal }: OperationContext,
): Promise<{ left: string[]; held: Held[] }> {
  const [{ services, tasks, nodes }, networks, all] = await Promise.all([
    viewStack(api, stack, signal),
    api.networks(stackFilter(stack), { signal }),
    api.services({}, { signal }),
  ]);
  const containers = unfinished(tasks, nodes).map(({ ID, NodeID = '' }) => {
    const node = nodes.find((one) => one.ID === NodeID);
    return `task ${ID} on ${node ? nameOf(node) : NodeID}`;
  });
  const held = networks.flatMap((network): Held[] => {
    const other = all.find((service) => stackOf(service.Spec) !== stack && isConnected(service, network));
    return other ? [{ network: network.Name, service: other.Spec.Name, holder: stackOf(other.Spec) }] : [];
  });
  const own = networks.filter(({ Name }) => !held.some(({ network }) => network === Name));
  if (services.length + containers.length === 0) {
    for (const { Id } of own) await removeIfFree(api, Id, signal);
  }
  return { left: [...services.map(({ Spec }) => Spec.Name), ...containers, ...own.map(({ Name }) => Name)], held };
}

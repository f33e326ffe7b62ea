/** Removes a stack, completely enough to deploy it again right after. */
import { type ApiNetwork, type ApiService } from '../../../core/docker/types';
import { messageOf } from '../../../core/errors';
import { isInterimService } from '../../../core/https/interim';
import { isHttpsStack } from '../../../core/https/sites';
import { isConnected, stackOf, storageOf } from '../../../core/swarm/specs';
import { type ConnectedMachine, type RunOnManager, type SwarmTarget } from '../../../operations/access/access';
import { DEFAULT_CONVERGE_SECONDS } from '../../../operations/access/limits';
import { changeService, viewStack } from '../../../operations/access/services';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { endHandovers, handOverDataImages } from '../../../operations/release/data-images';
import { removeIfFree } from '../../../operations/release/networks';
import {
  describeNetworkInUse,
  type NetworkInUse,
  removeNetworks,
  removeStackObjects,
} from '../../../operations/release/removal';
import { type OperationContext } from '../../protocol/resource';
import { dataAccess } from '../../run/node-access';
import { type RunParts } from '../../run/run';
import { cleanUpNodes } from './clean-up';
import { Interims } from './hand-over/interim';
import { type StackInputs } from './state/properties';

type RemovalRun = RunParts<'access' | 'checked' | 'environment' | 'failures' | 'handOver' | 'images' | 'stacks'>;

/** Seconds to wait for a network that services of other stacks use: the same run may remove them too. */
const SHARED_NETWORK_SECONDS = 20;

/**
 * Removes services, configs, secrets and networks, and waits until containers and networks are gone. If only the
 * services could be removed, this is a warning: after an error, Pulumi would assume that the stack still runs.
 */
export async function removeStack(
  run: RemovalRun,
  stack: string,
  swarm: SwarmTarget & Pick<StackInputs, 'convergeTimeoutSeconds' | 'model'>,
  context: OperationContext,
): Promise<void> {
  const onManager: RunOnManager = (work) => run.access.onManager(swarm, context, work);
  // The removal of an HTTPS stack also removes the old versions of renamed services, which have only stayed for its
  // sites (hand-over/interim.ts).
  if (isHttpsStack(stack) && run.checked.isUpdate)
    await new Interims(run, dataAccess(run, swarm, context), context).end(isInterimService);
  const { tasks } = await onManager(({ api }) => viewStack(api, stack, context.signal));
  const dropped = await onManager(async (manager) => {
    // Records which images wrote the stack's data, for later services. A destroy must leave no such record, and the
    // proxies need none: any version can read their certificates.
    if (run.checked.isUpdate && !isHttpsStack(stack)) await leaveDataImages(manager, stack, run, context);
    return removeStackObjects(manager, { name: stack, model: swarm.model }, context);
  });
  run.handOver.markRemoved(stack);
  const wait = {
    machine: `stack ${stack}`,
    step: 'its networks and tasks to be gone',
    limitSeconds: swarm.convergeTimeoutSeconds ?? DEFAULT_CONVERGE_SECONDS,
    fix: 'the services are removed; list what is left with `docker stack ps` and `docker network ls`',
  };
  const begun = Date.now();
  const check = (): Promise<Observation<NetworkInUse[]>> => tryRemovingNetworks(run, stack, begun, onManager, context);
  try {
    for (const networkInUse of await waitUntil(wait, context, check)) context.warn(describeNetworkInUse(networkInUse));
  } catch (error) {
    context.warn(messageOf(error));
  }
  // The images stay if the stack has a successor, which is about to start and most likely needs them.
  if (run.checked.isUpdate && !run.handOver.hasSuccessor(stack))
    await cleanUpNodes({ stack, dropped, tasks }, run, onManager, context);
}

/**
 * Makes one attempt to remove the stack's networks. If a service of another stack (the `holder`) uses a network, the
 * removal waits, as this run may change or remove that stack too. It waits {@link SHARED_NETWORK_SECONDS}, and longer
 * while the holder is still to be deployed.
 * @param begun when the first attempt was made, in milliseconds since 1970
 * @returns when the wait is over: the networks that other services still use
 */
async function tryRemovingNetworks(
  run: RemovalRun,
  stack: string,
  begun: number,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<Observation<NetworkInUse[]>> {
  const remaining = await onManager((manager) => removeNetworks(manager, stack, context));
  // A stack that waits for this removal can't leave the network yet. That stack's deployment removes the network later.
  const waitsForUs = ({ holder }: NetworkInUse): boolean =>
    holder !== undefined && run.handOver.waitsForRemovalOf(holder, stack);
  const postponed = remaining.held.filter(waitsForUs);
  const inUse = remaining.held.filter((one) => !waitsForUs(one));
  // But if a new stack needs the network's name or subnet, the HTTPS services are taken off the network at once.
  const urgent = postponed.filter(
    ({ holder, network }) => isHttpsStack(holder) && isClaimed(network, run.stacks.claimsSoFar),
  );
  for (const one of urgent) await disconnect(one, onManager, context);

  const nameOf = ({ network }: NetworkInUse): string => network.Name;
  const beingRemoved = [...remaining.left, ...urgent.map(nameOf)];
  const isStillToBeDeployed = ({ holder }: NetworkInUse): boolean =>
    holder !== undefined && run.handOver.canWaitFor(holder, stack);
  const isEarly = Date.now() - begun < SHARED_NETWORK_SECONDS * 1000;
  const mayBeFreed = inUse.length > 0 && (isEarly || (!run.failures.isRunEnding && inUse.some(isStillToBeDeployed)));
  if (beingRemoved.length === 0 && !mayBeFreed) return { done: inUse };
  return { pending: [...beingRemoved, ...inUse.map(nameOf)].join(', ') };
}

/**
 * Records in the swarm which images have written the stack's volumes and folders. Keeps no such record for the volumes
 * that a declared stack has taken already, as that stack may have written them with a newer image.
 */
async function leaveDataImages(
  { api }: ConnectedMachine,
  stack: string,
  { stacks }: RunParts<'stacks'>,
  { signal }: OperationContext,
): Promise<void> {
  await handOverDataImages(api, stack, signal);
  const services = await api.services({}, { signal });
  const staying = services.filter(({ Spec }) => stackOf(Spec) !== stack && stacks.has(stackOf(Spec) ?? ''));
  await endHandovers(
    api,
    staying.flatMap(({ Spec }) => storageOf(Spec.TaskTemplate)),
    signal,
  );
}

/** True if another stack gets the name or a subnet of this network. */
function isClaimed({ Name, IPAM }: ApiNetwork, claims: ReadonlySet<string>): boolean {
  const subnets = (IPAM?.Config ?? []).map(({ Subnet = '' }) => `subnet ${Subnet}`);
  return [`network ${Name}`, ...subnets].some((claim) => claims.has(claim));
}

/** Takes the proxies off a network. Their routes change with the stack, so their deployment follows in this run. */
function disconnect(
  { network, service }: NetworkInUse,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  return changeService(onManager, service.ID, context, (spec) => {
    const Networks = spec.TaskTemplate.Networks?.filter(({ Target }) => Target !== network.Id);
    return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Networks } };
  });
}

/**
 * Removes the networks that removed stacks left behind because `stack` still used them. Only stacks that this run removed
 * count. For the proxies, stacks removed in earlier runs count too, as the proxies join only the networks of their sites.
 * @param before the services of `stack` before its deployment
 */
export async function removeAbandonedNetworks(
  stack: string,
  before: readonly ApiService[],
  run: RunParts<'handOver' | 'stacks'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  if (before.length === 0 || (!isHttpsStack(stack) && run.handOver.removedSoFar.size === 0)) return;
  const { signal } = context;
  const wait = {
    machine: `stack ${stack}`,
    step: 'the networks of removed stacks to be gone',
    limitSeconds: SHARED_NETWORK_SECONDS,
    fix: 'remove them with `docker network rm`',
  };
  const check = async ({ api }: ConnectedMachine): Promise<Observation<true>> => {
    const [networks, services] = await Promise.all([api.networks({}, { signal }), api.services({}, { signal })]);
    const isGone = (owner: string): boolean =>
      (run.handOver.removedSoFar.has(owner) || isHttpsStack(stack)) &&
      !run.stacks.has(owner) &&
      !services.some(({ Spec }) => stackOf(Spec) === owner);
    const abandoned = networks.filter((network) => {
      const owner = stackOf(network);
      const isUsedBy = (service: ApiService): boolean => isConnected(service, network);
      return owner !== undefined && isGone(owner) && before.some(isUsedBy) && !services.some(isUsedBy);
    });
    const stillInUse: string[] = [];
    for (const { Id, Name } of abandoned) if (!(await removeIfFree(api, Id, signal))) stillInUse.push(Name);
    return stillInUse.length === 0 ? { done: true } : { pending: stillInUse.join(', ') };
  };
  await waitUntil(wait, context, () => onManager(check)).catch((error: unknown) => {
    signal.throwIfAborted();
    context.warn(messageOf(error));
  });
}

/** Removes the services of a stack, and its other objects in the swarm. */
import { type StackModel } from '../../core/compose/model';
import { isVersionOf, type SwarmObject } from '../../core/compose/objects';
import { isNotFound } from '../../core/docker/engine-api';
import { type ApiNetwork, type ApiService } from '../../core/docker/types';
import { FRESH_LABEL } from '../../core/swarm/exec/fresh';
import { isReady, nameOf } from '../../core/swarm/nodes';
import { type Release } from '../../core/swarm/releases/history';
import { unfinished } from '../../core/swarm/services/tasks';
import { isConnected, stackOf } from '../../core/swarm/specs';
import { type ConnectedMachine } from '../access/access';
import { stackFilter, viewStack } from '../access/services';
import { type StepContext } from '../context';
import { removeFresh } from '../services/fresh';
import { removeHistory } from './history';
import { removeIfFree } from './networks';
import { pruneServices } from './services';

/**
 * Removes a stack's services, configs, secrets and history. Its networks stay, as they can only go after its tasks.
 * @returns the releases that the stack had
 */
export async function removeStackObjects(
  manager: ConnectedMachine,
  stack: { name: string; model?: StackModel },
  context: StepContext,
): Promise<Release[]> {
  // First the temporary services in which users run single commands (../services/fresh.ts).
  await removeFresh(manager.api, ({ Spec }) => Spec.Labels?.[FRESH_LABEL] === stack.name, context.signal);
  await pruneServices(manager, stack.name, () => true, context);
  await removeUnused(manager, stack, [], context);
  return removeHistory(manager, stack.name, context);
}

/**
 * Removes old versions of configs and secrets, except for versions that a task still uses. External objects and objects
 * made by `docker stack deploy` stay even if they have the stack's label, as they couldn't be created again.
 * @param objects the versions that stay
 */
export async function removeUnused(
  { api }: ConnectedMachine,
  { name: stack, model }: { name: string; model?: StackModel },
  objects: readonly Pick<SwarmObject, 'kind' | 'name'>[],
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  const externals = (['config', 'secret'] as const).flatMap((kind) =>
    Object.entries(model?.[`${kind}s`] ?? {}).flatMap(([key, { external, name = key }]) =>
      external ? { kind, name } : [],
    ),
  );
  const wanted = new Set([...objects, ...externals].map(({ kind, name }) => `${kind} ${name}`));
  const isOld = (kind: SwarmObject['kind'], name: string): boolean =>
    isVersionOf(name) && !wanted.has(`${kind} ${name}`);
  const [configs, secrets] = await Promise.all([
    api.configs(stackFilter(stack), { signal }),
    api.secrets(stackFilter(stack), { signal }),
  ]);
  const ignoreGoneOrInUse = (error: unknown): void => {
    if (!isNotFound(error) && !String(error).includes('is in use')) throw error;
  };
  for (const { ID, Spec } of configs) {
    if (isOld('config', Spec.Name)) await api.configRemove(ID, { signal }).catch(ignoreGoneOrInUse);
  }
  for (const { ID, Spec } of secrets) {
    if (isOld('secret', Spec.Name)) await api.secretRemove(ID, { signal }).catch(ignoreGoneOrInUse);
  }
}

/** A network that a service outside of the stack uses. `holder`: the stack of that service. */
export interface NetworkInUse {
  network: ApiNetwork;
  service: ApiService;
  holder?: string;
}

export function describeNetworkInUse({ network, service }: NetworkInUse): string {
  return `the network ${network.Name} is not removed, as the service ${service.Spec.Name} uses it`;
}

/**
 * Makes one attempt to remove a stack's networks; the caller repeats it. Networks are only removed once the stack's
 * services and tasks are gone, and only those that no service outside of the stack uses.
 * @returns
 * - `left`: the stack's services, tasks and removable networks that this attempt has still found
 * - `held`: the networks that services outside of the stack use
 * - `mayWaitForNode`: true if only networks may be left, and a node is down, whose tasks may still block them
 */
export async function removeNetworks(
  { api }: ConnectedMachine,
  stack: string,
  { signal }: StepContext,
): Promise<{ left: string[]; held: NetworkInUse[]; mayWaitForNode: boolean }> {
  const [{ services, tasks, nodes }, networks, allServices] = await Promise.all([
    viewStack(api, stack, signal),
    api.networks(stackFilter(stack), { signal }),
    api.services({}, { signal }),
  ]);
  const containers = unfinished(tasks, nodes).map(({ ID, NodeID = '' }) => {
    const node = nodes.find((one) => one.ID === NodeID);
    return `task ${ID} on ${node ? nameOf(node) : NodeID}`;
  });
  const held = networks.flatMap((network): NetworkInUse[] => {
    const other = allServices.find((service) => stackOf(service.Spec) !== stack && isConnected(service, network));
    return other ? [{ network, service: other, holder: stackOf(other.Spec) }] : [];
  });
  const removable = networks.filter(({ Name }) => !held.some(({ network }) => network.Name === Name));
  const hasEnded = services.length + containers.length === 0;
  if (hasEnded) {
    for (const { Id } of removable) await removeIfFree(api, Id, signal);
  }
  const left = [...services.map(({ Spec }) => Spec.Name), ...containers, ...removable.map(({ Name }) => Name)];
  return { left, held, mayWaitForNode: hasEnded && !nodes.every(isReady) };
}

/** Creates and removes the networks of a stack. */
import { commandLine } from '../../../core/command-line';
import { type StackModel } from '../../../core/compose/model';
import { networksOf, type StackNetworks } from '../../../core/compose/swarm-spec';
import { ApiError, isNotFound, type EngineApi } from '../../../core/docker/engine-api';
import { type ApiNetwork, type ApiService } from '../../../core/docker/types';
import { withFix } from '../../../core/errors';
import { environmentOf } from '../../../core/state/urn';
import {
  encryptsNetworks,
  isUnencrypted,
  externalNetworkWarning,
  withEncryption,
} from '../../../core/swarm/encryption';
import { swarmMtu, withMtu } from '../../../core/swarm/mtu';
import { fingerprintNetwork, isSame, type Fingerprint } from '../../../core/swarm/releases/fingerprint';
import { type RunOnManager, type ConnectedMachine } from '../../../operations/access/access';
import { ignoreConflict, stackFilter } from '../../../operations/access/services';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { pruneServices } from '../../../operations/release/services';
import { type OperationContext } from '../../protocol/resource';
import { networkKey } from './state/observe';

interface DeployedStack {
  name: string;
  model: StackModel;
  /** Services and networks as they were after the last deployment. */
  deployed: Readonly<Record<string, Fingerprint>>;
  /** Timeout in seconds for a network to become free. */
  limitSeconds: number;
}

/**
 * Removes networks that were replaced by hand with different settings. Swarm can't change a network, so the services on
 * it are removed first; the deployment creates both again.
 */
export async function removeChangedNetworks(
  stack: DeployedStack,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  const networks = await onManager(({ api }) => api.networks(stackFilter(stack.name), { signal }));
  for (const network of networks.filter((one) => isChanged(one, stack))) {
    context.status(`removing the network ${network.Name}, which was changed, and the services on it`);
    await onManager((manager) =>
      pruneServices(manager, stack.name, (service) => isConnected(service, network), context),
    );
    const wait = {
      machine: `stack ${stack.name}`,
      step: `the network ${network.Name}, which was changed by hand, to be removed`,
      limitSeconds: stack.limitSeconds,
      fix: `disconnect containers and services outside of the stack from ${network.Name}, then run it again`,
    };
    await waitUntil(wait, context, async (): Promise<Observation<true>> => {
      const isFree = await onManager(({ api }) => removeIfFree(api, network.Id, signal));
      return isFree ? { done: true } : { pending: 'still in use' };
    });
  }
}

/** True for a network of the stack that was replaced by hand with different settings. */
export function isChanged(network: ApiNetwork, { name, model, deployed }: DeployedStack): boolean {
  const isWanted = networksOf(model, name).own.some(({ Name }) => Name === network.Name);
  const before = deployed[networkKey(network)];
  if (!isWanted || before === undefined) return false;
  return !isSame(before, fingerprintNetwork(network, before.subnets !== undefined));
}

/** Returns true if a service is connected to a network. */
export function isConnected({ Spec }: ApiService, { Id, Name }: ApiNetwork): boolean {
  return (Spec.TaskTemplate.Networks ?? []).some(({ Target }) => Target === Id || Target === Name);
}

/** Removes a network unless it is in use. @returns true if it is gone; it stays until the last task has released it */
export async function removeIfFree(api: EngineApi, id: string, signal: AbortSignal): Promise<boolean> {
  try {
    await api.networkRemove(id, { signal });
    return true;
  } catch (error) {
    if (!(error instanceof ApiError)) throw error;
    // Docker 26.1 returns status 500 for an unknown network, but 404 for other unknown objects.
    if (isNotFound(error) || error.parts.cause.endsWith('not found')) return true;
    if (/in use|active endpoints/.test(error.parts.cause)) return false;
    throw error;
  }
}

/** Creates the networks that don't exist yet, with the MTU and the encryption of the swarm. */
export async function createNetworks(
  { api }: ConnectedMachine,
  { own, external }: StackNetworks,
  context: OperationContext,
): Promise<void> {
  const { signal } = context;
  if (own.length + external.length === 0) return;
  const [networks, { Spec }] = await Promise.all([api.networks({}, { signal }), api.swarmInspect({ signal })]);
  const isEncrypted = encryptsNetworks(Spec);
  for (const network of isEncrypted ? networks.filter(isUnencrypted) : []) {
    if (external.includes(network.Name)) context.warn(externalNetworkWarning(network));
    if (!own.some(({ Name }) => Name === network.Name)) continue;
    const command = commandLine('up', environmentOf(context.urn), '--refresh');
    context.warn(
      withFix(`the network ${network.Name} is not encrypted`, `${command}, which pauses the services on it`),
    );
  }
  const there = new Set(networks.map(({ Name }) => Name));
  for (const network of own.filter(({ Name }) => !there.has(Name))) {
    context.status(`creating the network ${network.Name}`);
    const request = withMtu(isEncrypted ? withEncryption(network) : network, swarmMtu(networks));
    await api.networkCreate(request, { signal }).catch(ignoreConflict);
  }
}

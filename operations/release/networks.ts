/** Creates and removes the networks of a stack. */
import { commandLine } from '../../core/command-line';
import type { StackNetworks } from '../../core/compose/swarm-spec';
import { ApiError, isNotFound, type EngineApi } from '../../core/docker/engine-api';
import type { ApiNetwork } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { encryptsNetworks, isUnencrypted, externalNetworkWarning, withEncryption } from '../../core/swarm/encryption';
import { swarmMtu, withMtu } from '../../core/swarm/mtu';
import { isConnected } from '../../core/swarm/specs';
import { type RunOnManager, type ConnectedMachine } from '../access/access';
import { ignoreConflict } from '../access/services';
import { waitUntil, type Observation } from '../access/wait';
import type { StepContext } from '../context';
import { pruneServices } from './services';

/** The networks of a deployment. */
export interface WantedNetworks extends StackNetworks {
  /** Timeout in seconds for a replaced network to become free. */
  limitSeconds: number;
}

/**
 * Removes networks that were replaced by hand with different settings. Swarm can't change a network, so the services on
 * it are removed first; the deployment creates both again.
 */
export async function removeChangedNetworks(
  stack: { name: string; limitSeconds: number },
  networks: readonly ApiNetwork[],
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  for (const network of networks) {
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

/**
 * Removes a network unless it is in use, as it is until the last task has released it.
 * @returns true if the network is gone
 */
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
  environment: string,
  context: StepContext,
): Promise<void> {
  const { signal } = context;
  if (own.length + external.length === 0) return;
  const [networks, { Spec }] = await Promise.all([api.networks({}, { signal }), api.swarmInspect({ signal })]);
  const isEncrypted = encryptsNetworks(Spec);
  // Existing networks aren't changed here, so those that lack the swarm's encryption only get a warning.
  for (const network of isEncrypted ? networks.filter(isUnencrypted) : []) {
    if (external.includes(network.Name)) context.warn(externalNetworkWarning(network));
    if (!own.some(({ Name }) => Name === network.Name)) continue;
    const command = commandLine('up', environment, '--refresh');
    context.warn(
      withFix(`the network ${network.Name} is not encrypted`, `${command}, which pauses the services on it`),
    );
  }
  const existing = new Set(networks.map(({ Name }) => Name));
  for (const network of own.filter(({ Name }) => !existing.has(Name))) {
    context.status(`creating the network ${network.Name}`);
    const request = withMtu(isEncrypted ? withEncryption(network) : network, swarmMtu(networks));
    await api.networkCreate(request, { signal }).catch(ignoreConflict);
  }
}

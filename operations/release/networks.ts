/** Creates and removes the networks of a stack. */
import { commandLine } from '../../core/command-line';
import type { StackNetworks } from '../../core/compose/swarm-spec';
import { ApiError, isNotFound, type EngineApi } from '../../core/docker/engine-api';
import { withFix } from '../../core/errors';
import { encryptsNetworks, isUnencrypted, externalNetworkWarning, withEncryption } from '../../core/swarm/encryption';
import { swarmMtu, withMtu } from '../../core/swarm/mtu';
import { type ConnectedMachine } from '../access/access';
import { ignoreConflict } from '../access/services';
import type { StepContext } from '../context';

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

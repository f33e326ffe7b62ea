/** Reads the services of a stack, with the names of their networks. */
import type { EngineApi } from '../../core/docker/engine-api';
import type { ApiNetwork, ApiService } from '../../core/docker/types';
import type { RunOnManager } from '../access/access';
import { readSwarm, stackFilter, type StackView, viewStack, withHostNetworks } from '../access/services';
import type { StepContext } from '../context';

/** Names a stack in an error. @param stack undefined for a service that belongs to none */
export function subjectName(stack: string | undefined): string {
  return stack === undefined ? 'the swarm' : `stack ${stack}`;
}

/** Reads the services and tasks of a stack; without one, of the whole swarm. */
export function readStack(
  stack: string | undefined,
  onManager: RunOnManager,
  context: Pick<StepContext, 'signal'>,
): Promise<StackView> {
  return stack === undefined
    ? readSwarm(onManager, context)
    : onManager(({ api }) => viewStack(api, stack, context.signal));
}

/** The services of the stack, all networks, and network names by id, as services refer to networks by id. */
export interface ServicesView {
  services: ApiService[];
  networks: ApiNetwork[];
  networkNames: Readonly<Record<string, string>>;
}

/**
 * Like {@link listServices}, but `networkNames` also has the networks `host` and `bridge` if services use them.
 * @param stack undefined for the services of the whole swarm
 */
export async function viewServices(
  api: EngineApi,
  stack: string | undefined,
  signal: AbortSignal,
): Promise<ServicesView> {
  const view = await listServices(api, stack, signal);
  return { ...view, networkNames: namesOf(await withHostNetworks(api, view, signal)) };
}

/** Reads the services of a stack. `networkNames` omits the network `host`, because stored fingerprints contain its id. */
export async function listServices(
  api: EngineApi,
  stack: string | undefined,
  signal: AbortSignal,
): Promise<ServicesView> {
  const [services, networks] = await Promise.all([
    api.services(stack === undefined ? {} : stackFilter(stack), { signal }),
    api.networks({}, { signal }),
  ]);
  return { services, networks, networkNames: namesOf(networks) };
}

function namesOf(networks: readonly ApiNetwork[]): ServicesView['networkNames'] {
  return Object.fromEntries(networks.map(({ Id, Name }) => [Id, Name]));
}

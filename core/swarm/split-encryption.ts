/**
 * Some versions of Docker exchange no traffic with each other on encrypted networks. This file finds such a "split"
 * among the nodes of a swarm, the services that it affects, and the fix.
 */
import { type ApiNetwork, type ApiNode, type ApiService } from '../docker/types';
import { adviceFor, lacksRelease } from '../engine/advice';
import { canEncryptTogether, GOOD_RELEASE } from '../engine/known-faults';
import { isUnencrypted, usesNetwork } from './encryption';
import { isReady } from './nodes';

/**
 * Returns the advice to bring all nodes to a good version of Docker. If the operating system of a node has no such
 * version, the advice is about that system.
 * @param systems the operating systems of the nodes, as their engines report them
 */
export function sameVersionFix(systems: readonly string[]): string {
  const operatingSystem = systems.find((system) => lacksRelease(system, GOOD_RELEASE));
  const advice = adviceFor(GOOD_RELEASE, { source: { kind: 'docker' }, operatingSystem });
  if (operatingSystem !== undefined) return advice;
  return `give all nodes one version: ${advice}, and \`source: { kind: docker }\` if engine.source isn’t set`;
}

export function engineVersionOf({ Description }: ApiNode): string {
  return Description.Engine.EngineVersion;
}

/**
 * Returns two Ready nodes whose Docker versions can't exchange encrypted traffic; undefined if there is no such pair.
 */
export function splitAmong(nodes: readonly ApiNode[]): [ApiNode, ApiNode] | undefined {
  const [first, ...rest] = nodes.filter(isReady);
  if (!first) return undefined;
  const incompatible = rest.find((node) => !canEncryptTogether(engineVersionOf(first), engineVersionOf(node)));
  return incompatible && [first, incompatible];
}

export function encryptedServices(services: readonly ApiService[], networks: readonly ApiNetwork[]): ApiService[] {
  const encrypted = networks.filter((network) => network.Driver === 'overlay' && !isUnencrypted(network));
  return services.filter((service) => encrypted.some((network) => usesNetwork(service, network)));
}

/**
 * Chooses the nodes for a new pinned volume. Swarm's scheduler can't: it places each service alone, also those that
 * share the volume, and the service would run without its pin at first.
 */
import { dockerArchitecture } from '../../../docker/architectures';
import type { ApiNode, ServiceSpec } from '../../../docker/types';
import { grouped } from '../../../records';
import { compareNames, nameOf, takesTasks } from '../../nodes';
import { isWanted } from '../../services/tasks';
import type { SwarmSnapshot } from '../../snapshot';

/** What runs on a node, or is about to: a service for each task. */
export type Load = (node: ApiNode) => readonly ServiceSpec[];

export function loadIn({ services, tasks }: SwarmSnapshot): Load {
  const specs = new Map(services.map(({ ID, Spec }) => [ID, Spec]));
  const byNode = grouped(tasks.filter(isWanted), ({ NodeID = '' }) => NodeID);
  return ({ ID }) => (byNode.get(ID) ?? []).flatMap(({ ServiceID }) => specs.get(ServiceID) ?? []);
}

/**
 * Sorts nodes, the best first: those that can run the service, then by the preferences, then by their number of tasks.
 * @param preferences the most important first
 */
export function rankNodes(
  nodes: readonly ApiNode[],
  spec: ServiceSpec,
  load: Load,
  preferences: readonly ((node: ApiNode) => boolean)[] = [],
): ApiNode[] {
  const scored = nodes.map((node) => {
    const others = load(node).filter(({ Name }) => Name !== spec.Name);
    const canRun = takesTasks(node) && hasPlatform(node, spec) && hasRoom(node, spec, others);
    const failed = [canRun, ...preferences.map((isPreferred) => isPreferred(node))].map((isMet) => Number(!isMet));
    return { node, failed: failed.join(''), tasks: others.length };
  });
  scored.sort(
    (one, other) =>
      one.failed.localeCompare(other.failed) ||
      one.tasks - other.tasks ||
      compareNames(nameOf(one.node), nameOf(other.node)),
  );
  return scored.map(({ node }) => node);
}

export function replicasOf({ Mode }: ServiceSpec): number {
  return Math.max(1, Mode.Replicated?.Replicas ?? 1);
}

/** Returns the fewest nodes that can run all replicas. On one node, they all see the same data. */
export function nodesNeeded(spec: ServiceSpec): number {
  const perNode = hostPorts(spec).length > 0 ? 1 : (spec.TaskTemplate.Placement?.MaxReplicas ?? 0);
  return perNode === 0 ? 1 : Math.ceil(replicasOf(spec) / perNode);
}

export function hasPlatform({ Description }: ApiNode, { TaskTemplate }: ServiceSpec): boolean {
  const architecture = dockerArchitecture({ architecture: Description.Platform.Architecture });
  const platforms = TaskTemplate.Placement?.Platforms ?? [];
  return platforms.length === 0 || platforms.some(({ Architecture }) => !Architecture || Architecture === architecture);
}

function hasRoom({ Description }: ApiNode, spec: ServiceSpec, others: readonly ServiceSpec[]): boolean {
  const taken = others.flatMap(hostPorts);
  if (hostPorts(spec).some((port) => taken.includes(port))) return false;
  const replicas = Math.ceil(replicasOf(spec) / nodesNeeded(spec));
  return (['NanoCPUs', 'MemoryBytes'] as const).every((resource) => {
    const reserved = ({ TaskTemplate }: ServiceSpec): number => TaskTemplate.Resources?.Reservations?.[resource] ?? 0;
    const needed = others.reduce((sum, other) => sum + reserved(other), replicas * reserved(spec));
    return needed <= (Description.Resources?.[resource] ?? Infinity);
  });
}

function hostPorts({ EndpointSpec }: ServiceSpec): string[] {
  return (EndpointSpec?.Ports ?? []).flatMap(({ PublishMode, PublishedPort, Protocol }) =>
    PublishMode === 'host' && PublishedPort ? [`${PublishedPort}/${Protocol}`] : [],
  );
}

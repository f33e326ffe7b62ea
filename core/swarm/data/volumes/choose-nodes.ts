/**
 * Chooses the nodes for a service with a new volume, so that it can be pinned before its first start. Swarm's scheduler
 * can't make that choice: it could put two services that share the volume on different nodes, and the service would run
 * without its pin at first.
 */
import { dockerArchitecture } from '../../../docker/architectures';
import type { ApiNode, ServiceSpec } from '../../../docker/types';
import { grouped } from '../../../records';
import { compareNames, nameOf, takesTasks } from '../../nodes';
import { isWanted } from '../../services/tasks';
import type { SwarmSnapshot } from '../../snapshot';

/** Lists what runs on a node, or is about to: for each task, the spec of its service. */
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
    const otherTasks = load(node).filter(({ Name }) => Name !== spec.Name);
    const canRun = takesTasks(node) && hasPlatform(node, spec) && hasRoom(node, spec, otherTasks);
    const criteria = [canRun, ...preferences.map((isPreferred) => isPreferred(node))];
    // One digit for each criterion, 0 if it is met. So `001` sorts before `010`.
    const sortKey = criteria.map((isMet) => Number(!isMet)).join('');
    return { node, sortKey, tasks: otherTasks.length };
  });
  scored.sort(
    (one, other) =>
      one.sortKey.localeCompare(other.sortKey) ||
      one.tasks - other.tasks ||
      compareNames(nameOf(one.node), nameOf(other.node)),
  );
  return scored.map(({ node }) => node);
}

export function replicasOf({ Mode }: ServiceSpec): number {
  return Math.max(1, Mode.Replicated?.Replicas ?? 1);
}

/**
 * Returns the fewest nodes that can run all replicas. That is one node, where they all see the same data, unless a port
 * in host mode or `max_replicas_per_node` spreads them.
 */
export function nodesNeeded(spec: ServiceSpec): number {
  return Math.max(1, Math.ceil(replicasOf(spec) / mostReplicasPerNode(spec)));
}

export function mostReplicasPerNode(spec: ServiceSpec): number {
  if (hostPorts(spec).length > 0) return 1;
  const limit = spec.TaskTemplate.Placement?.MaxReplicas ?? 0;
  return limit === 0 ? Infinity : limit;
}

export function hasPlatform({ Description }: ApiNode, { TaskTemplate }: ServiceSpec): boolean {
  const architecture = dockerArchitecture({ architecture: Description.Platform.Architecture });
  const platforms = TaskTemplate.Placement?.Platforms ?? [];
  return platforms.length === 0 || platforms.some(({ Architecture }) => !Architecture || Architecture === architecture);
}

/**
 * True if the node's other tasks leave the service its ports in host mode, and the CPUs and memory that it reserves.
 */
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

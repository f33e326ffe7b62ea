/** Finds out from a swarm's services, tasks and labels on which nodes their data is. */
import type { ApiNode, ApiService, ApiTask, ServiceSpec } from '../../../docker/types';
import { compareNames, isReady, nameOf, takesTasks } from '../../nodes';
import { matchesConstraints } from '../../services/constraints';
import { isAnyJob, isGlobal } from '../../services/mode';
import { isWanted, lastOf } from '../../services/tasks';
import type { SwarmSnapshot } from '../../snapshot';
import { localNames, volumeMounts, volumesText, writesTo } from './local';
import { disposableOf, liveLabel, ownConstraints, pinConstraints, pinOf } from './marks';

/** A service with data in local volumes. */
export interface StatefulService {
  service: ApiService;
  volumes: string[];
  /** The nodes with its data. Empty if it has never run, or if they have left the swarm. */
  nodes: ApiNode[];
}

export function statefulServices(snapshot: SwarmSnapshot): StatefulService[] {
  const specs = snapshot.services.map(({ Spec }) => Spec);
  return snapshot.services.flatMap((service) => {
    const volumes = dataVolumes(service.Spec, specs);
    return volumes.length === 0 ? [] : [{ service, volumes, nodes: nodesWithDataOf(service, snapshot) }];
  });
}

/** Returns the local volumes of a service that it or another one writes to, without the disposable ones. */
export function dataVolumes(spec: ServiceSpec, all: readonly ServiceSpec[]): string[] {
  const disposable = disposableOf(spec);
  return localNames(volumeMounts(spec)).filter(
    (volume) => !disposable.includes(volume) && all.some((other) => writesTo(other, volume)),
  );
}

/** Returns the nodes that a service is pinned to, or else those on which its replicas last had a container. */
export function nodesWithDataOf({ ID, Spec }: ApiService, { tasks, nodes }: SwarmSnapshot): ApiNode[] {
  const pins = pinConstraints(Spec);
  if (pins.length > 0) return nodes.filter((node) => matchesConstraints(node, pins));
  const serviceTasks = tasks.filter(({ ServiceID }) => ServiceID === ID);
  const tasksByReplica = Map.groupBy(serviceTasks, ({ NodeID, Slot }) => String(isGlobal(Spec.Mode) ? NodeID : Slot));
  const wantedReplicas = [...tasksByReplica.values()].filter((history) => history.some(isWanted));
  // If swarm wants no replica to run, only the service's last container counts.
  const histories = wantedReplicas.length > 0 ? wantedReplicas : [serviceTasks];
  const ids = new Set(histories.map((history) => lastStarted(history)?.NodeID));
  return nodes.filter((node) => ids.has(node.ID));
}

function lastStarted(tasks: readonly ApiTask[]): ApiTask | undefined {
  const running = tasks.find((task) => isWanted(task) && task.Status.State === 'running');
  return running ?? lastOf(tasks.filter(({ Status }) => Status.ContainerStatus?.ContainerID));
}

/**
 * Returns the nodes with a live copy of a volume. The first of these that has any nodes counts:
 * 1. The nodes of the services that write to it, without jobs.
 * 2. The nodes with the label of the live copy, which a pin has left there.
 * 3. The nodes of the jobs that write to it.
 */
export function liveNodes(volume: string, snapshot: SwarmSnapshot): ApiNode[] {
  const writers = snapshot.services.filter(({ Spec }) => writesTo(Spec, volume));
  const lasting = writers.filter(({ Spec }) => !isAnyJob(Spec));
  const answers = [
    lasting.flatMap((service) => nodesWithDataOf(service, snapshot)),
    snapshot.nodes.filter(({ Spec }) => Spec.Labels?.[liveLabel(volume)] !== undefined),
    writers.flatMap((service) => nodesWithDataOf(service, snapshot)),
  ];
  return [...new Set(answers.find(({ length }) => length > 0))];
}

/** True if swarm may start the service's tasks on other nodes than before. */
export function mayBeRescheduled(spec: ServiceSpec): boolean {
  return !isGlobal(spec.Mode) && !isAnyJob(spec);
}

/**
 * Returns the services that would lose data without these nodes. For a pinned service, any one of its nodes is enough,
 * as its replicas may have different data. A service without a pin only counts if all its nodes are among them, and a
 * job without a pin never does.
 */
export function servicesWithDataOnlyOn(nodeIds: readonly string[], snapshot: SwarmSnapshot): StatefulService[] {
  return statefulServices(snapshot).filter(({ service: { Spec }, nodes }) => {
    const leaving = nodes.filter(({ ID }) => nodeIds.includes(ID));
    if (leaving.length === 0) return false;
    if (pinOf(Spec) !== undefined) return true;
    return leaving.length === nodes.length && !isAnyJob(Spec);
  });
}

/** True if no node with the data of a pinned or held service is in the swarm any longer. */
export function hasNodeLeft({ nodes }: Pick<StatefulService, 'nodes'>): boolean {
  return nodes.length === 0;
}

/** Returns why a pinned or held service can run on none of its nodes; undefined if it can. */
export function reasonToWait(
  spec: ServiceSpec,
  { volumes, nodes }: Pick<StatefulService, 'volumes' | 'nodes'>,
): string | undefined {
  const pin = pinOf(spec);
  if (!pin || nodes.some((node) => takesTasks(node) && matchesConstraints(node, ownConstraints(spec))))
    return undefined;
  const waits = `waits for its ${volumesText(volumes)}`;
  if (hasNodeLeft({ nodes })) return `${waits} on ${pin.hostnames.join(', ')}, which has left the swarm`;
  const obstacles = nodes.map((node) => `${nameOf(node)}, which ${obstacleOf(node)}`);
  return `${waits} on ${obstacles.join('; ')}`;
}

function obstacleOf(node: ApiNode): string {
  if (!isReady(node)) return `is ${node.Status.State}`;
  return { drain: 'is drained', pause: 'is paused', active: 'does not meet its constraints' }[node.Spec.Availability];
}

export function nodesText(nodes: readonly ApiNode[]): string {
  return nodes.map(nameOf).sort(compareNames).join(', ');
}

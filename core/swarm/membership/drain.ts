/**
 * Predicts, before a node is drained, what becomes of its tasks: which services move to which nodes, and which have to
 * wait for the node. The caller uses that to provide images beforehand, and to check the services afterwards.
 *
 * A drain is temporary (`isTemporary`) if the node becomes active again in the same run, as around an engine update.
 */
import type { ApiNode, ApiService } from '../../docker/types';
import { mayBeRescheduled, statefulServices } from '../data/volumes/location';
import { ownConstraints } from '../data/volumes/marks';
import { takesTasks } from '../nodes';
import { fittingNodes } from '../releases/outage';
import { nodesRunning, type Start } from '../releases/starts';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob } from '../services/mode';
import { judgeConvergence } from '../services/rollout/convergence';
import { startsNoTasks } from '../services/stop-for-update';
import { isWanted } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';

/** Lists the long-running services that have a task on one of these nodes. */
function servicesOn(snapshot: SwarmSnapshot, nodeIds: readonly string[]): ApiService[] {
  return snapshot.services.filter(
    (service) => !isAnyJob(service.Spec) && nodesRunning(service, snapshot).some(({ ID }) => nodeIds.includes(ID)),
  );
}

/** Lists the services whose tasks swarm would start elsewhere. Services with data on the node wait for it instead. */
function movedByDrain(snapshot: SwarmSnapshot, nodeId: string): ApiService[] {
  const staying = statefulServices(snapshot).map(({ service }) => service);
  return servicesOn(snapshot, [nodeId]).filter(
    (service) => mayBeRescheduled(service.Spec) && !staying.includes(service),
  );
}

/**
 * Lists the services that the drain moves, each with the nodes on which its new tasks may start. Leaves out a service
 * that fits on no other node.
 * @param leaving ids of other nodes that are being drained or removed, and so take no tasks either
 */
export function startsOfDrain(snapshot: SwarmSnapshot, nodeId: string, leaving: readonly string[]): Start[] {
  const stopsOn = snapshot.nodes.filter(({ ID }) => ID === nodeId);
  const targets = snapshot.nodes.filter((node) => takesTasks(node) && ![nodeId, ...leaving].includes(node.ID));
  return movedByDrain(snapshot, nodeId).flatMap(({ Spec: spec }) => {
    const nodes = fittingNodes(spec, targets);
    return nodes.length > 0 ? { spec, nodes, stopsOn } : [];
  });
}

/** Lists the services that start on a drained node once it takes tasks again, as it has their data. */
export function startsAfterDrain(snapshot: SwarmSnapshot, nodeId: string): Start[] {
  const starts: Start[] = [];
  for (const { service, nodes } of statefulServices(snapshot)) {
    const spec = service.Spec;
    const node = nodes.find(({ ID }) => ID === nodeId);
    if (node && !isAnyJob(spec) && !startsNoTasks(spec)) starts.push({ spec, nodes: [node], stopsOn: [] });
  }
  return starts;
}

/** True if draining these nodes takes a service down: it runs only on them, and can't move. */
function causesDowntime(snapshot: SwarmSnapshot, nodeIds: readonly string[]): boolean {
  const moved = nodeIds.flatMap((id) => startsOfDrain(snapshot, id, nodeIds)).map(({ spec }) => spec);
  return servicesOn(snapshot, nodeIds).some(
    (service) =>
      !moved.includes(service.Spec) && nodesRunning(service, snapshot).every(({ ID }) => nodeIds.includes(ID)),
  );
}

/**
 * Names the services that the drain would move, but whose constraints none of the `remaining` nodes meets. A node that
 * is still joining might. Leaves out services that name their node by host name or id, as no new node helps them.
 */
export function strandedByDrain(snapshot: SwarmSnapshot, nodeId: string, remaining: readonly ApiNode[]): string[] {
  const targets = remaining.filter((node) => node.ID !== nodeId && takesTasks(node));
  const stranded = movedByDrain(snapshot, nodeId).filter(({ Spec }) => {
    const constraints = ownConstraints(Spec);
    const namesItsNode = constraints.some((constraint) => /^node\.(hostname|id)\s*==/i.test(constraint));
    return !namesItsNode && !targets.some((node) => matchesConstraints(node, constraints));
  });
  return stranded.map(({ Spec }) => Spec.Name);
}

/**
 * Returns the starts that have to succeed: a single replica of each service that doesn't run on any of its target nodes
 * yet, and so is down unless that replica starts.
 * @param isTemporary true to ignore the memory and processors that a task reserves. A task without room may then wait
 * for its node to return, as a full swarm could never be updated otherwise
 */
export function lastTasksAmong(starts: readonly Start[], snapshot: SwarmSnapshot, isTemporary: boolean): Start[] {
  return starts.flatMap(({ spec, nodes }) => {
    const targetIds = nodes.map(({ ID }) => ID);
    const runsOnTarget = servicesOn(snapshot, targetIds).some(({ Spec }) => Spec === spec);
    if (runsOnTarget) return [];
    const TaskTemplate = { ...spec.TaskTemplate, ...(isTemporary && { Resources: undefined }) };
    return { spec: { ...spec, TaskTemplate, Mode: { Replicated: { Replicas: 1 } } }, nodes, stopsOn: [] };
  });
}

/**
 * Names the services that work now, and have to work after the drain: all services of the node after a temporary drain,
 * and the moved ones after a lasting drain. If a lasting drain takes any service down, none has to work, as that
 * service may be the database of the others.
 */
export function servicesToJudge(
  snapshot: SwarmSnapshot,
  nodeId: string,
  leaving: readonly string[],
  isTemporary: boolean,
): string[] {
  if (!isTemporary && causesDowntime(snapshot, [nodeId, ...leaving])) return [];
  const services = isTemporary ? servicesOn(snapshot, [nodeId]) : movedByDrain(snapshot, nodeId);
  const verdicts = judgeConvergence(services, snapshot.tasks, snapshot.nodes).services;
  return verdicts.filter(({ converged }) => converged).map(({ name }) => name);
}

/** True if the scheduler has found no node for a task of a service. */
export function waitsForRoom(name: string, { services, tasks }: SwarmSnapshot): boolean {
  const { ID } = services.find(({ Spec }) => Spec.Name === name) ?? {};
  return tasks.some(
    (task) =>
      task.ServiceID === ID && isWanted(task) && !task.NodeID && task.Status.Err?.startsWith('no suitable node'),
  );
}

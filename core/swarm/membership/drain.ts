/** Foresees what becomes of the tasks of a node that is drained. */
import type { ApiNode, ApiService } from '../../docker/types';
import { mayBeRescheduled, statefulServices } from '../data/volumes/location';
import { ownConstraints } from '../data/volumes/marks';
import { takesTasks } from '../nodes';
import { fittingNodes } from '../releases/outage';
import { nodesRunning, type Start } from '../releases/starts';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob } from '../services/mode';
import { judgeConvergence } from '../services/rollout/convergence';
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

/** @param leaving ids of the further nodes that get no more tasks */
export function startsOfDrain(snapshot: SwarmSnapshot, nodeId: string, leaving: readonly string[]): Start[] {
  const stopsOn = snapshot.nodes.filter(({ ID }) => ID === nodeId);
  const others = snapshot.nodes.filter((node) => takesTasks(node) && ![nodeId, ...leaving].includes(node.ID));
  return movedByDrain(snapshot, nodeId).flatMap(({ Spec: spec }) => {
    const nodes = fittingNodes(spec, others);
    return nodes.length > 0 ? { spec, nodes, stopsOn } : [];
  });
}

/** True if a service of these nodes has to wait for them while they are drained. */
function causesDowntime(snapshot: SwarmSnapshot, nodeIds: readonly string[]): boolean {
  const moved = nodeIds.flatMap((id) => startsOfDrain(snapshot, id, nodeIds)).map(({ spec }) => spec);
  return servicesOn(snapshot, nodeIds).some(
    (service) =>
      !moved.includes(service.Spec) && nodesRunning(service, snapshot).every(({ ID }) => nodeIds.includes(ID)),
  );
}

/** Names the services of a node that none of the `remaining` nodes can run, but a further node might. */
export function strandedByDrain(snapshot: SwarmSnapshot, nodeId: string, remaining: readonly ApiNode[]): string[] {
  const others = remaining.filter((node) => node.ID !== nodeId && takesTasks(node));
  return movedByDrain(snapshot, nodeId).flatMap(({ Spec }) => {
    const constraints = ownConstraints(Spec);
    const namesItsNode = constraints.some((constraint) => /^node\.(hostname|id)\s*==/i.test(constraint));
    return namesItsNode || others.some((node) => matchesConstraints(node, constraints)) ? [] : Spec.Name;
  });
}

/**
 * Returns one task of each service that has none on the other nodes, and so is down unless that task starts.
 * @param isTemporary true if a task without room may wait for its node, as a full swarm could never be updated otherwise
 */
export function lastTasksAmong(starts: readonly Start[], snapshot: SwarmSnapshot, isTemporary: boolean): Start[] {
  return starts.flatMap(({ spec, nodes }) => {
    const isElsewhere = servicesOn(
      snapshot,
      nodes.map(({ ID }) => ID),
    ).some(({ Spec }) => Spec === spec);
    const TaskTemplate = { ...spec.TaskTemplate, ...(isTemporary && { Resources: undefined }) };
    return isElsewhere
      ? []
      : { spec: { ...spec, TaskTemplate, Mode: { Replicated: { Replicas: 1 } } }, nodes, stopsOn: [] };
  });
}

/**
 * Names the services of a node that work, and have to work after its drain. While a service waits for its node, none has
 * to: it may be their database.
 */
export function servicesToJudge(
  snapshot: SwarmSnapshot,
  nodeId: string,
  leaving: readonly string[],
  isTemporary: boolean,
): string[] {
  if (!isTemporary && causesDowntime(snapshot, [nodeId, ...leaving])) return [];
  const services = isTemporary ? servicesOn(snapshot, [nodeId]) : movedByDrain(snapshot, nodeId);
  return judgeConvergence(services, snapshot.tasks, snapshot.nodes).services.flatMap(({ name, converged }) =>
    converged ? name : [],
  );
}

/** True if the scheduler has found no node for a task of a service. */
export function waitsForRoom(name: string, { services, tasks }: SwarmSnapshot): boolean {
  const { ID } = services.find(({ Spec }) => Spec.Name === name) ?? {};
  return tasks.some(
    (task) =>
      task.ServiceID === ID && isWanted(task) && !task.NodeID && task.Status.Err?.startsWith('no suitable node'),
  );
}

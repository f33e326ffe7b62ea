/**
 * Decides which services are stopped before their tasks are replaced. In the order stop-first, swarm starts the new
 * task after a minute, even if the old one is still stopping (swarmkit restart.go, defaultOldTaskTimeout; issue 3274).
 * The other reason for a stop is in ../services/mesh-ports.ts.
 */
import { type ApiService, NANOSECONDS_PER_SECOND, type ServiceSpec, type TaskSpec } from '../../docker/types';
import { volumeMounts } from '../data/volumes/local';
import { mayBeRescheduled } from '../data/volumes/location';
import { pinOf } from '../data/volumes/marks';
import { matchesConstraints } from '../services/constraints';
import { breaksMeshPorts } from '../services/mesh-ports';
import { isAnyJob, isGlobal, modeName } from '../services/mode';
import { isStoppedForDrain, startsNoTasks } from '../services/stop-for-update';
import { canonical, isCurrent, isWanted, unfinished } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';
import { storageOf } from '../specs';

/** Time that Docker gives a container to stop if its service has no `stop_grace_period`. */
export const DEFAULT_GRACE_SECONDS = 10;

/**
 * The longest `stop_grace_period` that fits into swarm's minute. The rest is for the two seconds in which Docker takes
 * a task off the load balancer, for the kill, and for the node's report.
 */
export const LONGEST_SAFE_GRACE_SECONDS = 50;

export function graceSecondsOf({ ContainerSpec }: TaskSpec): number {
  const nanoseconds = ContainerSpec?.StopGracePeriod;
  return nanoseconds === undefined ? DEFAULT_GRACE_SECONDS : nanoseconds / NANOSECONDS_PER_SECOND;
}

/** True if a task may take longer to stop than swarm waits. */
export function isSlowToStop(task: TaskSpec): boolean {
  return graceSecondsOf(task) > LONGEST_SAFE_GRACE_SECONDS;
}

/** True if a service must be stopped before tasks of `from` are replaced by tasks of `to`. */
export function mustStopBeforeUpdate(from: ServiceSpec, to: ServiceSpec): boolean {
  if (mayOverlap(from, to)) return true;
  if (isAnyJob(from) || isAnyJob(to)) return false;
  return breaksMeshPorts(from, to) || passesOnVolume(from, to);
}

/**
 * True if a single replica gets company, each with a volume of its own. Its volume then belongs to slot 1, which swarm
 * would start at once if the replica runs in another slot, as it may after a scale-down.
 */
function passesOnVolume(from: ServiceSpec, to: ServiceSpec): boolean {
  return mostTasksOf(from) === 1 && hasDataOnNode(from) && !hasVolumePerTask(from) && hasVolumePerTask(to);
}

/**
 * True if swarm may start a task of `to` while its predecessor is still stopping. The grace period of `to` counts
 * too, as swarm may roll the update back.
 *
 * Swarm can't delay the successor of a single task, so the only remedy is to stop all tasks of the service. This
 * therefore only returns true if they would all stop anyway, or if a new task gets the data of its old one. Any other
 * service keeps its rolling update, in which old and new tasks run side by side in any case.
 */
function mayOverlap(from: ServiceSpec, to: ServiceSpec): boolean {
  if (isAnyJob(from) || isAnyJob(to) || !stopsFirst(to) || to.Mode.Replicated?.Replicas === 0) return false;
  if (!isSlowToStop(from.TaskTemplate) && !isSlowToStop(to.TaskTemplate)) return false;
  const { Parallelism = 1 } = to.UpdateConfig ?? {};
  const stopsAll = Parallelism === 0 || Math.min(mostTasksOf(from), mostTasksOf(to)) <= Parallelism;
  return stopsAll || changesMode(from, to) || hasDataOnNode(from) || hasVolumePerTask(from);
}

/** True if an update to `next` makes swarm replace a task that hasn't ended (swarmkit orchestrator.IsTaskDirty). */
export function replacesTasks(
  service: ApiService,
  next: ServiceSpec,
  { tasks, nodes }: Pick<SwarmSnapshot, 'tasks' | 'nodes'>,
): boolean {
  const { ID, Spec } = service;
  const liveTasks = unfinished(tasks, nodes).filter(({ ServiceID }) => ServiceID === ID);
  const replacesAll =
    startsNoTasks(Spec) || changesMode(Spec, next) || canonical(Spec.EndpointSpec) !== canonical(next.EndpointSpec);
  if (replacesAll) return liveTasks.length > 0;
  const constraints = next.TaskTemplate.Placement?.Constraints ?? [];
  const fitting = new Set(nodes.filter((node) => matchesConstraints(node, constraints)).map((node) => node.ID));
  // A task moves if its node no longer fits. A global service's task doesn't count, as it ends without a successor.
  const moves = (nodeId = ''): boolean => !isGlobal(next.Mode) && !fitting.has(nodeId);
  return liveTasks.filter(isWanted).some((task) => !isCurrent(task, { ...service, Spec: next }) || moves(task.NodeID));
}

/**
 * Lists the services to stop before a node is drained: those with a slow task there, whose successor must not run
 * beside it. A pinned service needs no stop, as its new task waits for the node. The list includes the services that an
 * interrupted drain has stopped already.
 */
export function servicesToStopForDrain({ services, tasks, nodes }: SwarmSnapshot, nodeId: string): ApiService[] {
  const slow = unfinished(tasks, nodes).filter(
    (task) => task.NodeID === nodeId && isWanted(task) && isSlowToStop(task.Spec),
  );
  const mustRunAlone = (spec: ServiceSpec): boolean =>
    stopsFirst(spec) && (mostTasksOf(spec) === 1 || hasVolumePerTask(spec));
  return services.filter(({ ID, Spec }) => {
    if (isStoppedForDrain(Spec, nodeId)) return true;
    const moves = slow.some(({ ServiceID }) => ServiceID === ID) && mayBeRescheduled(Spec) && !pinOf(Spec);
    return moves && mustRunAlone(Spec);
  });
}

export function stopsFirst({ UpdateConfig }: ServiceSpec): boolean {
  return UpdateConfig?.Order !== 'start-first';
}

function changesMode(from: ServiceSpec, to: ServiceSpec): boolean {
  return modeName(from.Mode) !== modeName(to.Mode);
}

/** A global service is taken to have many tasks. */
function mostTasksOf({ Mode }: ServiceSpec): number {
  return isGlobal(Mode) ? Infinity : (Mode.Replicated?.Replicas ?? 1);
}

/** True if the service writes to a local volume or a folder of its node. */
function hasDataOnNode(spec: ServiceSpec): boolean {
  const writesToFolder = storageOf(spec.TaskTemplate).some((storage) => storage.startsWith('bind '));
  return writesToFolder || volumeMounts(spec).some(({ isLocal, isWritable }) => isLocal && isWritable);
}

/** True if the name of a volume or folder is a template, such as `data-{{.Task.Slot}}`. */
function hasVolumePerTask({ TaskTemplate }: ServiceSpec): boolean {
  return storageOf(TaskTemplate).some((storage) => storage.includes('{{'));
}

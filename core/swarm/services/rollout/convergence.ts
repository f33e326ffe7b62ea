/**
 * Judges from one snapshot of the tasks how far each service is from its desired state. A service has "converged" when
 * all its replicas run the current spec, no old task is left, and swarm's update has ended. It has "failed" when it
 * won't get there by itself. progress.ts follows these results over time.
 *
 * A "slot" is a position that one task after another fills: a replica number, or a node for a global service.
 */
import type { ApiNode, ApiService, ApiTask } from '../../../docker/types';
import type { Cause } from '../../cause';
import { isReady, takesTasks } from '../../nodes';
import { isScheduled } from '../../schedules/marks';
import { matchesConstraints } from '../constraints';
import { isGlobal, isJob } from '../mode';
import { isStoppedForUpdate, withoutUpdateStop } from '../stop-for-update';
import {
  isScheduledRestart,
  isComplete,
  isCurrent,
  isFailed,
  isWanted,
  lacksAddresses,
  lastOf,
  nodeNameOf,
  reasonOf,
  type NodesById,
} from '../tasks';
import {
  startedTooEarly,
  crashLoops,
  endedForGood,
  type FailedPull,
  failedPullOf,
  meantToRunOnce,
  groupBySlot,
  suspectAmong,
  type TasksBySlot,
  unsatisfiable,
} from './failure-signs';
import { updateTimingOf, portsApplied, updateOf, lostNodeOf } from './updates';

/**
 * The state of a service's deployment. Only counts tasks of the current version that should run, on nodes that are
 * Ready.
 */
export interface ServiceConvergence {
  id: string;
  name: string;
  /** Number of tasks that should run; for a job, that should complete. */
  desired: number;
  /** Number of running tasks; for a job, of completed ones. */
  running: number;
  /** Number of the other tasks in each state. */
  states: Record<string, number>;
  /** Ids of the running tasks. */
  tasks: string[];
  /** Names of the nodes with running tasks. */
  nodes: string[];
  /** Seconds that swarm waits between tasks during an update. */
  delay: number;
  /** Seconds that swarm monitors a new task for failures. */
  monitor: number;
  /** One line for the user: `home_web 2/3 running, 1 starting on node4`. */
  line: string;
  /** Errors of tasks and of swarm, without duplicates. */
  errors: string[];
  /** The tasks of its current version, by slot. */
  slots: TasksBySlot;
  /** The task whose container, node or log may show why the service fails. */
  suspect?: ApiTask;
  /** What the container of `suspect` has shown, if it was read already. */
  knownCause?: Cause;
  /** A task that has no IP addresses yet. That is normal for a moment; if it lasts, a network may be full. */
  unaddressed?: ApiTask;
  failedPull?: FailedPull;
  /** What to do if it doesn't converge, where its tasks show that. */
  fix?: string;
  /** Why a task is still starting. */
  waitsFor?: string;
  /** True if swarm has old tasks to replace, and no new task is on its way. Default: false. */
  isUpdateIdle?: true;
  converged: boolean;
  /**
   * True if it will not converge by itself: a crash loop, a task that isn't restarted, or an update that was paused or
   * rolled back.
   */
  failed: boolean;
  /**
   * True if swarm will do nothing more until the service changes, because a task has ended for good or an update is
   * paused.
   */
  ended: boolean;
  /**
   * True if all failures have the same cause: the task started on a node before its network or its files were ready
   * there.
   */
  early: boolean;
  /** True if its tasks run, but don't listen or answer. */
  isServerFault?: true;
  /** True if it has failed without a crash: its time limit has passed, or its health check lacks a program. */
  isOverdue?: true;
}

export interface Convergence {
  services: ServiceConvergence[];
  converged: boolean;
  failed: boolean;
}

/** What a deployment knows about the state before it. */
export interface Deployed {
  /** Ids of older tasks, whose failures don't count. Default none. */
  before?: ReadonlySet<string>;
  /**
   * The version from which this deployment updated each service, by id. Results of earlier updates don't count.
   * Default: none.
   */
  touched?: ReadonlyMap<string, number>;
}

/** Determines how far services have converged. */
export function judgeConvergence(
  services: readonly ApiService[],
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
  deployed: Deployed = {},
): Convergence {
  const judged = services.map((service) => judgeService(service, tasks, nodes, deployed));
  return convergenceOf(judged.sort((one, other) => (one.name < other.name ? -1 : 1)));
}

export function convergenceOf(services: ServiceConvergence[]): Convergence {
  return {
    services,
    converged: services.every(({ converged }) => converged),
    failed: services.some(({ failed }) => failed),
  };
}

/** Determines how far one service has converged. @param tasks may include those of other services */
export function judgeService(
  service: ApiService,
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
  deployed: Deployed = {},
): ServiceConvergence {
  if (isScheduled(service.Spec)) return judge(withoutReplicas(service), [], nodes, {});
  const serviceTasks = tasks.filter((task) => task.ServiceID === service.ID);
  if (isStoppedForUpdate(service.Spec)) return judgeStopped(service, serviceTasks, nodes, deployed);
  return judge(service, serviceTasks, nodes, deployed);
}

/** A scheduled job is judged as a service with 0 replicas, as no deployment waits for its runs. */
function withoutReplicas(service: ApiService): ApiService {
  return { ...service, Spec: { ...service.Spec, Mode: { Replicated: { Replicas: 0 } } }, UpdateStatus: undefined };
}

/**
 * Judges a service that a release or a drain has stopped for a while (stop-for-update.ts). It is compared with its spec
 * from before the stop, and never counts as converged.
 */
function judgeStopped(
  service: ApiService,
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
  deployed: Deployed,
): ServiceConvergence {
  // Leaves out tasks without a node: their error about the stop's constraint would hide the real reason.
  const assigned = tasks.filter(({ NodeID }) => NodeID !== undefined);
  const judged = judge({ ...service, Spec: withoutUpdateStop(service.Spec) }, assigned, nodes, deployed);
  // After a failed update, swarm rolls back to the stopped spec. The failure is then the reason to show.
  if (judged.failed) return { ...judged, converged: false };
  const reason = 'stopped until its old tasks have ended; if the command that stopped it was interrupted, run it again';
  return { ...judged, converged: false, errors: [reason, ...judged.errors] };
}

function judge(
  service: ApiService,
  tasks: readonly ApiTask[],
  nodes: readonly ApiNode[],
  { before = new Set(), touched = new Map() }: Deployed,
): ServiceConvergence {
  const byId = new Map(nodes.map((node) => [node.ID, node]));
  // Only tasks on Ready nodes count, and tasks without a node. For a global service, the node also has to be active:
  // on a paused node, swarm leaves such a task as it is, whatever happens to the service.
  const nodeCounts = service.Spec.Mode.Global ? takesTasks : isReady;
  const isOnUsableNode = ({ NodeID }: ApiTask): boolean => {
    const node = byId.get(NodeID ?? '');
    return NodeID === undefined || (node !== undefined && nodeCounts(node));
  };

  // How far the service has come.
  const current = tasks.filter((task) => isCurrent(task, service));
  const wanted = current.filter(isWanted).filter(isOnUsableNode);
  const isUp = (task: ApiTask): boolean => isRunning(task) || isScheduledRestart(task, current);
  const done = isJob(service.Spec.Mode) ? current.filter(isComplete) : wanted.filter(isUp);
  const waiting = wanted.filter((task) => !done.includes(task));
  const oldCount = tasks.filter((task) => !current.includes(task) && isWanted(task) && isOnUsableNode(task)).length;
  const desired =
    service.Spec.Mode.GlobalJob && current.length > 0
      ? desiredOfGlobalJob(current, isOnUsableNode)
      : desiredOf(service, nodes);
  // Counts slots, not tasks: after a crash in a start-first update, the update and the restart policy both add a task.
  const running = service.Spec.Mode.Replicated ? groupBySlot(service, done, byId).size : done.length;
  const update = updateOf(service, touched.get(service.ID));
  const hasOnlyDesiredTasks = running === desired && oldCount === 0;
  const hasUpdateSucceeded = !update.inProgress && update.errors.length === 0;

  // Whether it has failed. Only the tasks that have started since the deployment began count for that.
  const started = tasks.filter(({ ID }) => !before.has(ID));
  const lostNode = touched.has(service.ID) ? lostNodeOf(update, started, byId) : undefined;
  const recent = started.filter(isOnUsableNode);
  const recentOfCurrentSpec = recent.filter((task) => current.includes(task));
  // After a rollback, the failed tasks aren't current any more, but their errors are the cause.
  const tried = update.isRolledBack ? recent : recentOfCurrentSpec;
  const failures = tried.filter(isFailed);
  const slots = groupBySlot(service, recentOfCurrentSpec, byId);
  // A replica on a node that is down still counts, because swarm replaces it.
  const alive = tasks.filter((task) => isWanted(task) && (isOnUsableNode(task) || !isGlobal(service.Spec.Mode)));
  const emptySlots = desired - groupBySlot(service, [...alive, ...done], byId).size;
  const ended = endedForGood(service, slots, emptySlots);
  const problems = [
    ...crashLoops(service, slots),
    ...ended,
    ...update.errors,
    ...(waiting.length > 0 ? unsatisfiable(service, nodes) : []),
  ];
  return {
    id: service.ID,
    name: service.Spec.Name,
    desired,
    running,
    states: countStates(waiting),
    tasks: done.filter(isRunning).map(({ ID }) => ID),
    nodes: [...new Set(done.flatMap((task) => nodeNameOf(task, byId) ?? []))].sort(),
    ...updateTimingOf(service),
    line: lineOf(service, { desired, running, waiting, old: oldCount, byId, updating: update.inProgress }),
    errors: [...new Set([problems, lostNode?.cause ?? [], taskErrors([...failures, ...waiting], byId)].flat())],
    slots,
    suspect: suspectAmong(service, tried, waiting),
    unaddressed: [...waiting, ...failures].find(lacksAddresses),
    failedPull: failedPullOf(failures),
    fix: meantToRunOnce(service, tried) ?? (failures.length === 0 ? lostNode?.fix : undefined),
    ...(update.inProgress && oldCount > 0 && waiting.length === 0 && { isUpdateIdle: true }),
    converged: hasOnlyDesiredTasks && hasUpdateSucceeded && portsApplied(service),
    failed: problems.length > 0,
    ended: ended.length > 0 || service.UpdateStatus?.State === 'paused',
    early: startedTooEarly(failures),
  };
}

function isRunning({ Status }: ApiTask): boolean {
  return Status.State === 'running';
}

/**
 * Returns on how many nodes a global job should complete. Swarm chooses the nodes when the job starts, so nodes that
 * were added later don't count, nor do nodes that were drained in the meantime.
 */
function desiredOfGlobalJob(run: readonly ApiTask[], isOnUsableNode: (task: ApiTask) => boolean): number {
  const last = [...Map.groupBy(run, ({ NodeID = '' }) => NodeID).values()].flatMap((tasks) => lastOf(tasks) ?? []);
  const counts = (task: ApiTask): boolean => {
    if (isComplete(task)) return true;
    return isOnUsableNode(task) && (isWanted(task) || isFailed(task));
  };
  return last.filter(counts).length;
}

/**
 * Returns the desired number of tasks. A global service runs on every node that is Ready, active and matches its
 * constraints.
 */
function desiredOf(service: ApiService, nodes: readonly ApiNode[]): number {
  const { Mode, TaskTemplate } = service.Spec;
  if (Mode.Replicated) return Mode.Replicated.Replicas ?? 1;
  if (Mode.ReplicatedJob) return Mode.ReplicatedJob.TotalCompletions ?? Mode.ReplicatedJob.MaxConcurrent ?? 1;
  const constraints = TaskTemplate.Placement?.Constraints ?? [];
  return nodes.filter((node) => takesTasks(node) && matchesConstraints(node, constraints)).length;
}

/** The long or short id of a container, an endpoint or a sandbox, which is another for each task. */
const DOCKER_ID = /[0-9a-f]{64}|[0-9a-f]{12}/g;

/** Returns the errors of the tasks, with their nodes. Of errors that only differ in ids, it keeps one. */
function taskErrors(tasks: readonly ApiTask[], byId: NodesById): string[] {
  const errors = tasks.flatMap((task) => {
    const { Err, Message, State } = task.Status;
    if (!Err && !isFailed(task)) return [];
    const where = nodeNameOf(task, byId);
    const reason = reasonOf(task) ?? Message ?? State;
    return [where === undefined ? reason : `${where}: ${reason}`];
  });
  return [...new Map(errors.map((error) => [error.replaceAll(DOCKER_ID, ''), error])).values()];
}

interface TaskCounts {
  desired: number;
  running: number;
  waiting: readonly ApiTask[];
  old: number;
  byId: NodesById;
  updating: boolean;
}

function lineOf(service: ApiService, { desired, running, waiting, old, byId, updating }: TaskCounts): string {
  const groups = Map.groupBy(waiting, (task) => {
    const node = nodeNameOf(task, byId);
    const reason = node === undefined && task.Status.Err ? ` (${task.Status.Err})` : '';
    return `${task.Status.State}${node === undefined ? reason : ` on ${node}`}`;
  });
  const phrases = [
    `${service.Spec.Name} ${running}/${desired} ${isJob(service.Spec.Mode) ? 'complete' : 'running'}`,
    ...[...groups].map(([state, inState]) => `${inState.length} ${state}`),
    ...(old > 0 ? [`${old} of the old version`] : []),
    ...(updating ? ['updating'] : []),
  ];
  return phrases.join(', ');
}

function countStates(tasks: readonly ApiTask[]): Record<string, number> {
  const groups = Map.groupBy(tasks, (task) => task.Status.State);
  return Object.fromEntries([...groups].map(([state, inState]) => [state, inState.length]));
}

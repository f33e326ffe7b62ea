/** Judges the services of a swarm, and compares them with the declared ones. */
import type { ApiService, ApiTask } from '../../../core/docker/types';
import {
  hasNodeLeft,
  reasonToWait,
  type StatefulService,
  statefulServices,
} from '../../../core/swarm/data/volumes/location';
import { volumeMounts } from '../../../core/swarm/data/volumes/local';
import { replicasBeforeStop } from '../../../core/swarm/data/volumes/marks';
import { compareNames, isReady } from '../../../core/swarm/nodes';
import { needsDownNode } from '../../../core/swarm/releases/outage';
import { isSameVersion } from '../../../core/swarm/releases/undo';
import { isScheduled } from '../../../core/swarm/schedules/marks';
import { matchesConstraints } from '../../../core/swarm/services/constraints';
import { isStoppedJob } from '../../../core/swarm/services/jobs';
import { isJob } from '../../../core/swarm/services/mode';
import { judgeService, type ServiceConvergence } from '../../../core/swarm/services/rollout/convergence';
import { crashLoops, recentCrashLoops } from '../../../core/swarm/services/rollout/failure-signs';
import { updateOf } from '../../../core/swarm/services/rollout/updates';
import { runningTasks } from '../../../core/swarm/services/running-tasks';
import {
  changedAt,
  hasContainer,
  isComplete,
  isFailed,
  isWanted,
  lastOf,
  reasonOf,
} from '../../../core/swarm/services/tasks';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { type Diagnosis, type FailingService } from '../../services/diagnose';
import { type DeclaredService } from '../declared';
import { handChanges } from '../hand-changes';
import { type NodeHealth } from '../nodes';
import { recentRestarts, type Restarts } from './restarts';

export interface ServiceHealth {
  name: string;
  /** Absent for a service that the environment doesn't declare. */
  stack?: string;
  /** For a job, the number of tasks that have completed. */
  running: number;
  desired: number;
  /** Number of replicas in the environment, if somebody has set another one in the swarm. */
  declared?: number;
  /** The settings that differ from its release, by their keys in a compose file. */
  changed?: string[];
  /**
   * Absent while swarm tries to keep the declared tasks running. `complete`: its work is done. `stopped`: it has fewer
   * replicas than declared. `unpublished`: it lacks a declared port. `drained`: all its nodes are drained or paused,
   * or a global service has no node for another reason. That fails no command, as a global service may be declared
   * without nodes.
   */
  state?: 'complete' | 'missing' | 'stopped' | 'unpublished' | 'drained';
  /** Names of the nodes that it runs on. */
  nodes: string[];
  /** One problem per line; empty if the service is as declared. */
  problems: string[];
  /** True if one of its problems is that swarm has paused its update. */
  isUpdatePaused?: true;
  /** The event that would solve its problems without a command: new tasks start, or a node that is down returns. */
  waitsFor?: 'tasks' | 'node';
  /** Names of the drained or paused nodes that it waits for. */
  drainedNodes?: string[];
  restarts?: Restarts;
  /** Id of a failed task, whose log may contain the cause. */
  failedTask?: string;
  /** Id of the node of its last failed task. */
  failedOn?: string;
  /** What was found out about its problems, or else about its last restart. */
  diagnosis?: Diagnosis;
  /** A volume that it waits for, whose node is down or has left the swarm. */
  missingVolume?: string;
  /** What has become of the node of that volume. */
  volumeNode?: 'down' | 'left';
  /** Ids of the nodes of that volume, while they are down. */
  volumeNodeIds?: string[];
}

/** A task that has existed for this long before it ended without an error counts as a server: see `wasStopped`. */
const SERVED_MS = 30_000;

const STOPPED_FIX = 'wait for its new task; the last one has ended without an error, as at a restart of Docker';

const PAUSED = 'its update is paused';

interface Surroundings {
  snapshot: SwarmSnapshot;
  nodes: readonly NodeHealth[];
  /** Milliseconds since 1970. */
  now: number;
}

/** Returns a row for each service of the swarm and each declared one, except for scheduled jobs that are as declared. */
export function judgeServices(declared: readonly DeclaredService[], surroundings: Surroundings): ServiceHealth[] {
  const { snapshot } = surroundings;
  const byName = new Map(declared.map((service) => [service.name, service]));
  const stateful = new Map(statefulServices(snapshot).map((one) => [one.service, one]));
  const tasks = Map.groupBy(snapshot.tasks, ({ ServiceID }) => ServiceID);
  const existing = snapshot.services.flatMap((service) => {
    const declaration = byName.get(service.Spec.Name);
    if (isScheduled(service.Spec)) return changedSchedule(service, declaration);
    const counted = tasks.get(service.ID)?.filter(({ ID }) => !declaration?.excusedTasks?.includes(ID)) ?? [];
    const health = judgeTasks(service, counted, stateful.get(service), surroundings);
    return declaration ? comparedWith(declaration, service, health) : health;
  });
  const present = new Set(snapshot.services.map(({ Spec }) => Spec.Name));
  const missing = declared.filter(({ name }) => !present.has(name)).map(missingService);
  return [...existing, ...missing].sort((one, other) => (one.name < other.name ? -1 : 1));
}

function missingService({ name, stack, replicas = 0 }: DeclaredService): ServiceHealth {
  return { name, stack, running: 0, desired: replicas, state: 'missing', nodes: [], problems: ['is not in the swarm'] };
}

/** Returns a row for a scheduled job only if it was stopped or changed by hand. jobs.ts judges its runs. */
function changedSchedule(service: ApiService, declared: DeclaredService | undefined): ServiceHealth[] {
  if (!declared) return [];
  const health = comparedWith(declared, service, {
    name: declared.name,
    running: 0,
    desired: 0,
    nodes: [],
    problems: [],
  });
  const isStopped = service.Spec.Mode.Replicated?.Replicas === 0 && declared.replicas !== 0;
  return isStopped || health.changed ? [health] : [];
}

function comparedWith(declared: DeclaredService, service: ApiService, health: ServiceHealth): ServiceHealth {
  const changes = handChanges(declared, service);
  return { ...health, stack: declared.stack, ...changes, problems: [...changes.problems, ...health.problems] };
}

/**
 * Judges a service by its tasks. The first case that applies decides:
 * 1. It is stopped for a move or restore, or is a job that a failed deployment has stopped.
 * 2. It has done its work, as a completed job has.
 * 3. It is a global service, and no node can run it.
 * 4. It has all its tasks. Then only a crash loop or a paused update is a problem.
 * 5. It lacks tasks, or its update doesn't get on. The cause may be its volume, a drained node, or a node that is down.
 */
function judgeTasks(
  service: ApiService,
  tasks: readonly ApiTask[],
  stateful: StatefulService | undefined,
  { snapshot, nodes, now }: Surroundings,
): ServiceHealth {
  const { Spec, UpdateStatus } = service;
  const paused = UpdateStatus?.State.endsWith('paused') ? [`${PAUSED}: ${UpdateStatus.Message ?? ''}`.trim()] : [];
  const judged = convergenceOf(service, paused.length > 0 ? asIfRestarted(service, tasks) : tasks, snapshot);
  const { name, running, desired, line, errors, suspect, slots, states } = judged;
  const restarts = recentRestarts(slots, now);
  const base = { name, running, desired, nodes: nodeNames(judged, nodes), ...(restarts && { restarts }) };
  if (replicasBeforeStop(Spec) !== undefined) return { ...base, problems: [stoppedForVolumes(service)] };
  if (isStoppedJob(Spec)) return { ...base, ...stoppedJobProblem(tasks) };
  if (hasDoneItsWork(service, judged, tasks)) return { ...base, state: 'complete', problems: [] };
  const withProblems = (problems: string[]): ServiceHealth => ({
    ...base,
    problems: [...problems, ...paused],
    ...(paused.length > 0 && { isUpdatePaused: true }),
  });
  const failing = (problems: string[]): ServiceHealth => ({
    ...withProblems(problems),
    ...(!judged.ended && { waitsFor: 'tasks' }),
    ...(hasContainer(suspect) && { failedTask: suspect?.ID }),
    ...(suspect?.NodeID && { failedOn: suspect.NodeID }),
  });
  if (Spec.Mode.Global && desired === 0 && runningTasks(tasks.filter(isWanted), snapshot.nodes).length === 0) {
    const health = withProblems([noNodeText(service)]);
    return inMaintenance(health, service, snapshot, nodes) ?? { ...health, state: 'drained' };
  }
  // With start-first, new tasks may keep failing, or find no node, beside an old one.
  const isStillFailing = paused.length > 0 && Object.keys(states).length > 0;
  const isUpdateUnplaced = updateOf(service).inProgress && states.pending !== undefined;
  if (running >= desired && !isStillFailing && !isUpdateUnplaced) {
    const loops = recentCrashLoops(slots, now);
    if (loops.length === 0) return withProblems([]);
    return failing([...loops, ...errors.filter((error) => !crashLoops(service, slots).includes(error))]);
  }
  const health = { ...failing([line.replace(`${name} `, ''), ...errors]), ...volumeProblem(judged, stateful) };
  const drained = inMaintenance(health, service, snapshot, nodes);
  return drained ?? (needsDownNode(Spec, snapshot.nodes) ? { ...health, waitsFor: 'node' } : health);
}

/** Names both a move and a restore, as the swarm doesn't record which of the two has stopped the service. */
function stoppedForVolumes({ Spec }: ApiService): string {
  const volumes = volumeMounts(Spec).map(({ volume }) => volume);
  return (
    `is stopped for a move or restore of ${volumes.join(', ') || 'its volumes'}; if that was interrupted, run it again, ` +
    'or start on a node’s copy as it is: `volumes move` with that node as --from and --to'
  );
}

function noNodeText({ Spec }: ApiService): string {
  const constraints = Spec.TaskTemplate.Placement?.Constraints ?? [];
  const matching = constraints.length > 0 ? ` with ${constraints.join(' and ')}` : '';
  return `no node can run it: there is no ready and active node${matching}`;
}

/**
 * For a paused update: gives the current spec to the running tasks of the same version, so that they count as running.
 * After a paused `restart`, the tasks that it hasn't replaced yet have an older spec, but serve the same version.
 */
function asIfRestarted({ Spec }: ApiService, tasks: readonly ApiTask[]): ApiTask[] {
  const servesSameVersion = (task: ApiTask): boolean =>
    task.Status.State === 'running' && isSameVersion({ ...Spec, TaskTemplate: task.Spec }, Spec);
  return tasks.map((task) => (servesSameVersion(task) ? { ...task, Spec: Spec.TaskTemplate } : task));
}

/** Ignores the tasks of a global job on nodes that have left the swarm. */
function convergenceOf(service: ApiService, tasks: readonly ApiTask[], { nodes }: SwarmSnapshot): ServiceConvergence {
  const isOnMember = ({ NodeID }: ApiTask): boolean => !NodeID || nodes.some(({ ID }) => ID === NodeID);
  const onMembers = tasks.filter(isOnMember);
  const counted = service.Spec.Mode.GlobalJob && onMembers.length > 0 ? onMembers : tasks;
  return judgeService(service, counted, nodes);
}

/** Shows nodes by their names in the environment, and leaves out those that have left the swarm. */
function nodeNames(judged: ServiceConvergence, nodes: readonly NodeHealth[]): string[] {
  const names = judged.nodes.flatMap((hostname) => {
    const named = nodes.filter((node) => (node.hostname ?? node.name) === hostname);
    // Machines from one image may all have the same host name.
    return named.length > 1 ? hostname : (named[0]?.name ?? []);
  });
  return names.sort(compareNames);
}

/** True for a job that has completed, and for a service that has ended successfully and isn't meant to be restarted. */
function hasDoneItsWork(
  { Spec }: ApiService,
  { running, desired }: ServiceConvergence,
  tasks: readonly ApiTask[],
): boolean {
  if (isJob(Spec.Mode)) return desired > 0 && running >= desired;
  const mayEnd = (Spec.TaskTemplate.RestartPolicy?.Condition ?? 'any') !== 'any';
  // A completed task counts even if its node has gone down since.
  const replicas = Map.groupBy(tasks, ({ Slot, NodeID }) => String(Slot ?? NodeID));
  const ended = [...replicas.values()].flatMap((history) => lastOf(history) ?? []).filter(isComplete).length;
  return mayEnd && running < desired && running + ended >= desired;
}

/**
 * Marks a service all of whose nodes the user has drained or paused. That is no problem if the file says so.
 * @returns undefined for any other service
 */
function inMaintenance(
  health: ServiceHealth,
  { Spec }: ApiService,
  snapshot: SwarmSnapshot,
  nodes: readonly NodeHealth[],
): ServiceHealth | undefined {
  const constraints = Spec.TaskTemplate.Placement?.Constraints ?? [];
  const ids = snapshot.nodes.filter((node) => matchesConstraints(node, constraints)).map(({ ID }) => ID);
  const fitting = nodes.filter(({ id = '' }) => ids.includes(id));
  const reasons = fitting.map(({ inactiveBy }) => inactiveBy);
  if (fitting.length === 0 || !reasons.every((by) => by === 'file' || by === 'hand')) return undefined;
  return {
    ...health,
    state: 'drained',
    problems: reasons.includes('hand') ? health.problems : [],
    waitsFor: undefined,
    drainedNodes: fitting.map(({ name }) => name),
  };
}

/** Returns the input for `diagnose`; undefined if the service's tasks aren't the problem, or the cause is known already. */
export function failingService(health: ServiceHealth, snapshot: SwarmSnapshot): FailingService | undefined {
  const { name, failedTask, restarts, problems, state } = health;
  if (state !== undefined || (problems.length === 0 && !restarts)) return undefined;
  const service = snapshot.services.find(({ Spec }) => Spec.Name === name);
  if (!service || replicasBeforeStop(service.Spec) !== undefined) return undefined;
  const startingAt = (id?: string): FailingService => {
    return { name, errors: [], suspect: snapshot.tasks.find(({ ID }) => ID === id) };
  };
  if (problems.length === 0) return startingAt(restarts?.task);
  if (isStoppedJob(service.Spec)) return startingAt(failedTask);
  const judged = judgeService(service, snapshot.tasks, snapshot.nodes);
  const stateful = statefulServices(snapshot).find((one) => one.service === service);
  if (!judged.suspect || volumeProblem(judged, stateful).problems) return undefined;
  return wasStopped(judged.suspect) && !judged.ended ? { ...judged, fix: STOPPED_FIX } : judged;
}

/**
 * True if a task has ended with status 0 after more than SERVED_MS, as a server does when Docker restarts. A program
 * that is meant to run once also ends with status 0, but much sooner.
 */
function wasStopped(task: ApiTask): boolean {
  return isComplete(task) && changedAt(task) - Date.parse(task.CreatedAt) > SERVED_MS;
}

/** Explains a job that a failed deployment has stopped: swarm only says that no node meets its constraints. */
function stoppedJobProblem(tasks: readonly ApiTask[]): Pick<ServiceHealth, 'problems' | 'failedTask'> {
  const last = lastOf(tasks.filter((task) => isFailed(task) || isComplete(task)));
  const failed = last && isFailed(last) ? last : undefined;
  const reason = failed && reasonOf(failed);
  return {
    problems: ['stopped after its deployment failed; the next deployment runs it again', ...(reason ? [reason] : [])],
    failedTask: hasContainer(failed) ? failed?.ID : undefined,
  };
}

/** Explains a service that waits for its data: swarm only says that no node meets its constraints. */
function volumeProblem({ running, desired }: ServiceConvergence, stateful?: StatefulService): Partial<ServiceHealth> {
  const reason = stateful && running < desired ? reasonToWait(stateful.service.Spec, stateful) : undefined;
  if (!stateful || reason === undefined) return {};
  const health = { problems: [reason], isUpdatePaused: undefined, failedTask: undefined };
  const [missingVolume] = stateful.volumes;
  if (stateful.nodes.some(isReady)) return health;
  if (hasNodeLeft(stateful)) return { ...health, missingVolume, volumeNode: 'left', waitsFor: undefined };
  return { ...health, missingVolume, volumeNode: 'down', volumeNodeIds: stateful.nodes.map(({ ID }) => ID) };
}

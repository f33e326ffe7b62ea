/**
 * Reads the state of swarm's tasks: whether they run, have ended or failed, why, and for which version of a service.
 */
import type { ApiNode, ApiService, ApiTask, TaskSpec } from '../../docker/types';
import { isReady, nameOf } from '../nodes';

/**
 * A task goes through these states in this order, then runs, and ends in one of the final states below.
 * Source: swarmkit design/task_model.md.
 */
export const EARLY_STATES: readonly string[] = [
  'new',
  'pending',
  'assigned',
  'accepted',
  'preparing',
  'ready',
  'starting',
];
const FAILED_STATES = ['failed', 'rejected'];
const ENDED_STATES = [...FAILED_STATES, 'complete', 'shutdown', 'remove', 'orphaned'];

/**
 * Returns true if the task should run, or run to completion, and hasn't ended. A task that is `ready` waits for its
 * restart delay.
 */
export function isWanted(task: ApiTask): boolean {
  return ['ready', 'running', 'complete'].includes(task.DesiredState) && !isEnded(task);
}

export function isEnded(task: ApiTask): boolean {
  return ENDED_STATES.includes(task.Status.State);
}

/** True if a task's process runs or has run. A task that waits for its restart delay has a container too. */
export function hasStarted(task: ApiTask): boolean {
  return hasContainer(task) && (isEnded(task) || ['starting', 'running'].includes(task.Status.State));
}

/** True if a task has got as far as its container, which has a log. */
export function hasContainer(task: ApiTask | undefined): boolean {
  return Boolean(task?.Status.ContainerStatus?.ContainerID);
}

/** True if the spec has a health check. The image may have one too. */
export function hasHealthCheck({ ContainerSpec }: TaskSpec): boolean {
  return (ContainerSpec?.Healthcheck?.Test ?? ['NONE'])[0] !== 'NONE';
}

/** Returns the entrypoint and the command that the spec sets, without those of the image. */
export function commandOf({ ContainerSpec }: TaskSpec): string[] {
  return [...(ContainerSpec?.Command ?? []), ...(ContainerSpec?.Args ?? [])];
}

/** Lists the short names by which other services reach a task's service. */
export function aliasesOf({ Networks = [] }: TaskSpec): string[] {
  return Networks.flatMap(({ Aliases = [] }) => Aliases);
}

/** True if a task has no addresses yet, or its node has none. Swarm only tells the leader's journal why. */
export function lacksAddresses({ Status }: ApiTask): boolean {
  return Status.State === 'new' || (Status.Err?.includes('missing network attachments') ?? false);
}

export function isComplete({ Status }: ApiTask): boolean {
  return Status.State === 'complete';
}

/** Returns the tasks that haven't ended. Leaves out those on unreachable nodes, which don't report any more. */
export function unfinished(tasks: readonly ApiTask[], nodes: readonly ApiNode[]): ApiTask[] {
  const ready = new Set(nodes.filter(isReady).map(({ ID }) => ID));
  return tasks.filter((task) => !isEnded(task) && ready.has(task.NodeID ?? ''));
}

/** Returns true if the task's process failed, or its node could not start it. */
export function isFailed(task: ApiTask): boolean {
  return FAILED_STATES.includes(task.Status.State);
}

/** Returns why the task ended or can't start, if swarm knows it. */
export function reasonOf({ Status: { Err, ContainerStatus } }: ApiTask): string | undefined {
  // Docker reports -1 where it has no exit code, also for running tasks.
  const code = ContainerStatus?.ExitCode ?? 0;
  return Err ?? (code > 0 ? `exit code ${code}` : undefined);
}

/** Returns when a task reached its state, in milliseconds since 1970 by the clock of its node. */
export function changedAt({ Status }: ApiTask): number {
  return Date.parse(Status.Timestamp);
}

/**
 * Returns the milliseconds from the creation of an ended task to its end. The leader sets `CreatedAt` and `UpdatedAt`,
 * so a node whose clock is behind doesn't shorten the result.
 */
export function lifeOf(task: ApiTask): number {
  return Math.max(changedAt(task), Date.parse(task.UpdatedAt)) - Date.parse(task.CreatedAt);
}

/** A node takes about this long to restart and report, so a task with a shorter life has ended by itself. */
const RESTART_MS = 60_000;

/**
 * True if a task has probably ended because its node went down, and not by a crash. After a power cut, Docker reports
 * the status 255 for the containers that ran, or doesn't find them. Programs end with that status too, such as PHP
 * after a fatal error, so the task also must have lived for RESTART_MS.
 */
export function endedWithItsNode(task: ApiTask): boolean {
  return /non-zero exit \(255\)|No such container/.test(task.Status.Err ?? '') && lifeOf(task) >= RESTART_MS;
}

/** Returns the newest task. */
export function lastOf(tasks: readonly ApiTask[]): ApiTask | undefined {
  return [...tasks].sort((one, other) => (one.CreatedAt < other.CreatedAt ? 1 : -1))[0];
}

/** Restart delays from this length, in nanoseconds, are a schedule, and not a pause after a failure. */
const SHORTEST_SCHEDULE_DELAY = 60e9;

/**
 * Returns true if a task waits for its scheduled restart: some services use a long restart delay to run a command at
 * regular intervals, for example daily. Such a service is healthy between two runs.
 * @param tasks of the service
 */
export function isScheduledRestart(task: ApiTask, tasks: readonly ApiTask[]): boolean {
  const { Condition = 'any', Delay = 0 } = task.Spec.RestartPolicy ?? {};
  // The tasks of a global service have a node instead of a slot.
  const isSameNodeIfGlobal = (other: ApiTask): boolean => task.Slot !== undefined || other.NodeID === task.NodeID;
  const isPredecessor = (other: ApiTask): boolean =>
    isEnded(other) && other.Slot === task.Slot && isSameNodeIfGlobal(other);
  const isPlanned = task.DesiredState === 'ready' && Condition === 'any' && Delay >= SHORTEST_SCHEDULE_DELAY;
  return isPlanned && lastOf(tasks.filter(isPredecessor))?.Status.State === 'complete';
}

export type NodesById = ReadonlyMap<string, ApiNode>;

/** Returns the name of a task's node; undefined if none is assigned. */
export function nodeNameOf({ NodeID }: ApiTask, nodes: NodesById): string | undefined {
  if (!NodeID) return undefined;
  const node = nodes.get(NodeID);
  return node === undefined ? 'a removed node' : nameOf(node);
}

/**
 * Returns true if the task has the service's current spec. Ignores the placement, because swarm keeps tasks if only
 * that changes (swarmkit orchestrator.IsTaskDirty), and the runtime, which only services name. Tasks of a job are
 * current if they belong to its last run.
 */
export function isCurrent(task: ApiTask, service: ApiService): boolean {
  if (service.JobStatus) return (task.JobIteration?.Index ?? 0) === (service.JobStatus.JobIteration.Index ?? 0);
  const ignored = { Placement: undefined, Runtime: undefined };
  return canonical({ ...task.Spec, ...ignored }) === canonical({ ...service.Spec.TaskTemplate, ...ignored });
}

/**
 * Returns the same text for equal values: sorts keys, and omits empty values, because the API may send or omit them.
 */
export function canonical(value: unknown): string {
  return JSON.stringify([normal(value)]);
}

function normal(value: unknown): unknown {
  if (Array.isArray(value)) return value.length === 0 ? undefined : value.map(normal);
  if (typeof value !== 'object' || value === null) return value ?? undefined;
  const entries = Object.entries(value)
    .map(([key, inner]): [string, unknown] => [key, normal(inner)])
    .filter(([, inner]) => inner !== undefined && inner !== '' && inner !== 0 && inner !== false)
    .sort(([one], [other]) => (one < other ? -1 : 1));
  return entries.length === 0 ? undefined : Object.fromEntries(entries);
}

/** Returns a task's address in the ingress network. */
export function meshAddressOf({ NetworksAttachments }: ApiTask): string | undefined {
  return NetworksAttachments?.find(({ Network }) => Network.Spec?.Ingress)?.Addresses?.[0]?.replace(/\/.*/, '');
}

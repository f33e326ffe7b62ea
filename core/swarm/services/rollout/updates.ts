/** The progress of a service's rolling update, as swarm reports it. */
import { type ApiService, type ApiTask, NANOSECONDS_PER_SECOND } from '../../../docker/types';
import type { Cause } from '../../cause';
import { isReady } from '../../nodes';
import { isEnded, nodeNameOf, type NodesById } from '../tasks';

/** Returns the pauses during an update, in seconds. Source of the default: swarmkit api/defaults/service.go. */
export function updateTimingOf({ Spec }: ApiService): { delay: number; monitor: number } {
  const { Delay = 0, Monitor = 5 * NANOSECONDS_PER_SECOND } = Spec.UpdateConfig ?? {};
  return { delay: Delay / NANOSECONDS_PER_SECOND, monitor: Monitor / NANOSECONDS_PER_SECOND };
}

export interface ServiceUpdateState {
  inProgress: boolean;
  /** Also true while the rollback is still running. */
  isRolledBack?: boolean;
  errors: string[];
}

/**
 * Returns the state of a rolling update. Swarm resets it with every new version of the service, so if this deployment
 * didn't change the service, errors are from an earlier update and don't count.
 * @param from version of the service before this deployment changed it; undefined if it didn't
 */
export function updateOf({ UpdateStatus, Version }: ApiService, from?: number): ServiceUpdateState {
  if (from === undefined)
    return { inProgress: /^(updating|rollback_started)$/.test(UpdateStatus?.State ?? ''), errors: [] };
  if (Version.Index <= from) return { inProgress: true, errors: [] };
  const state = UpdateStatus?.State ?? '';
  const message = UpdateStatus?.Message ?? '';
  if (state === 'paused') return { inProgress: false, errors: [message || 'update paused'] };
  if (state.startsWith('rollback')) {
    return { inProgress: false, isRolledBack: true, errors: [`rolled back: ${message || state}`] };
  }
  return { inProgress: state === 'updating', errors: [] };
}

/**
 * Returns the cause if an update hangs, or has failed, because the node of a new task went down or was drained.
 * Swarm waits for a new task on a node that is down, even after it has replaced that task. Once the node is back and
 * has stopped the task, the update counts as failed, with the task's id in its error (swarmkit updater.go, updateTask).
 * @param started the tasks that the update has created
 */
export function lostNodeOf(
  { inProgress, errors }: ServiceUpdateState,
  started: readonly ApiTask[],
  nodes: NodesById,
): Cause | undefined {
  const lost = started.find((task) => {
    const { State } = task.Status;
    if (State === 'shutdown') return errors.some((error) => error.includes(task.ID));
    const node = nodes.get(task.NodeID ?? '');
    const isNodeDown = node !== undefined && !isReady(node);
    const isStillStarting = State !== 'running' && !isEnded(task);
    return inProgress && isNodeDown && isStillStarting;
  });
  const name = lost && nodeNameOf(lost, nodes);
  if (name === undefined) return undefined;
  return {
    cause: `${name} was down or drained while a new task started there`,
    fix: `check ${name}, then run this again`,
  };
}

/**
 * Returns true if the service's ports are applied. Swarm does that before it changes the tasks; until then, old tasks
 * are running.
 */
export function portsApplied({ Spec, Endpoint }: ApiService): boolean {
  const wanted = Spec.EndpointSpec?.Ports ?? [];
  const applied = Endpoint?.Ports ?? [];
  return wanted.every(({ TargetPort, PublishedPort, Protocol }) =>
    applied.some(
      (port) =>
        port.TargetPort === TargetPort &&
        port.Protocol === Protocol &&
        (!PublishedPort || port.PublishedPort === PublishedPort),
    ),
  );
}

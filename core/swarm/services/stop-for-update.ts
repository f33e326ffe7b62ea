/**
 * Stops a service for its update: its old tasks stop, and no new task starts. ../releases/slow-stop.ts decides when
 * that is needed. A label records what the stop has changed, so that any later run can undo it.
 */
import type { ServiceSpec } from '../../docker/types';

const LABEL = 'pulumi-swarm.halted';

/** A constraint that no node meets. */
export const UPDATE_STOP_CONSTRAINT = 'node.id==halted';

interface UpdateStop {
  /** The replicas before the stop. Absent for a service that the constraint stops. */
  replicas?: number;
  /** Id of the node whose drain has stopped the service. Absent in a deployment or restart. */
  drainedNode?: string;
}

function updateStopOf(spec: ServiceSpec | undefined): UpdateStop | undefined {
  const text = spec?.Labels?.[LABEL];
  return text === undefined ? undefined : (JSON.parse(text) as UpdateStop);
}

export function isStoppedForUpdate(spec: ServiceSpec | undefined): boolean {
  return updateStopOf(spec) !== undefined;
}

export function isStoppedForDrain(spec: ServiceSpec, nodeId: string): boolean {
  return updateStopOf(spec)?.drainedNode === nodeId;
}

/**
 * True if the stop has scaled the service to 0, instead of adding the constraint. Such a service must not be updated
 * until its tasks have ended; see {@link stoppedForUpdate}.
 */
export function isScaledToZeroForUpdate(spec: ServiceSpec): boolean {
  return updateStopOf(spec)?.replicas !== undefined;
}

/** True if swarm starts no task of the service. */
export function startsNoTasks(spec: ServiceSpec): boolean {
  return isStoppedForUpdate(spec) || spec.Mode.Replicated?.Replicas === 0;
}

/**
 * Returns the spec with which swarm stops all tasks and starts none. A service without replicas stays as it is: an
 * update would make swarm forget the tasks that are still stopping (swarmkit replicated/services.go, deadSlots).
 *
 * A global service, or a single replica with stop-first, gets a constraint that no node meets. That is preferred, as
 * scaling deletes the old tasks with their logs. Any other service is scaled to 0: swarm applies a constraint to
 * replicas as a rolling update, which would get stuck at the first of several replicas, or in the order start-first.
 */
export function stoppedForUpdate(spec: ServiceSpec, drainedNode?: string): ServiceSpec {
  if (startsNoTasks(spec)) return spec;
  const { Mode, UpdateConfig, RollbackConfig } = spec;
  const replicas = Mode.Replicated?.Replicas ?? 1;
  const startsFirst = [UpdateConfig, RollbackConfig].some((config) => config?.Order === 'start-first');
  const labelled = (stop: UpdateStop): ServiceSpec => ({
    ...spec,
    Labels: { ...spec.Labels, [LABEL]: JSON.stringify(stop) },
  });
  if (Mode.Replicated && (replicas > 1 || startsFirst))
    return { ...labelled({ replicas, drainedNode }), Mode: { Replicated: { Replicas: 0 } } };
  return withConstraints(labelled({ drainedNode }), [...constraintsOf(spec), UPDATE_STOP_CONSTRAINT]);
}

/** Returns the spec that a service had before its stop. A spec that isn't stopped is returned unchanged. */
export function withoutUpdateStop(spec: ServiceSpec): ServiceSpec {
  const stop = updateStopOf(spec);
  if (!stop) return spec;
  const Labels = Object.fromEntries(Object.entries(spec.Labels ?? {}).filter(([key]) => key !== LABEL));
  if (stop.replicas !== undefined) return { ...spec, Labels, Mode: { Replicated: { Replicas: stop.replicas } } };
  const otherConstraints = constraintsOf(spec).filter((constraint) => constraint !== UPDATE_STOP_CONSTRAINT);
  return withConstraints({ ...spec, Labels }, otherConstraints);
}

function constraintsOf({ TaskTemplate }: ServiceSpec): string[] {
  return TaskTemplate.Placement?.Constraints ?? [];
}

function withConstraints(spec: ServiceSpec, Constraints: string[]): ServiceSpec {
  const { TaskTemplate } = spec;
  return { ...spec, TaskTemplate: { ...TaskTemplate, Placement: { ...TaskTemplate.Placement, Constraints } } };
}

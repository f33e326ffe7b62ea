/**
 * Halts a service: its old tasks stop, and no new task starts. slow-stop.ts decides when that is needed. A label
 * records what the halt has changed, so that any later run can undo it.
 */
import type { ServiceSpec } from '../../docker/types';

const LABEL = 'pulumi-swarm.halted';

/** A constraint that no node meets. */
export const HALTED = 'node.id==halted';

interface Halt {
  /** The replicas before the halt. Absent for a service that the constraint stops. */
  replicas?: number;
  /** Id of the node whose drain has halted the service. Absent in a deployment or restart. */
  drainedNode?: string;
}

function haltOf(spec: ServiceSpec | undefined): Halt | undefined {
  const text = spec?.Labels?.[LABEL];
  return text === undefined ? undefined : (JSON.parse(text) as Halt);
}

export function isHalted(spec: ServiceSpec | undefined): boolean {
  return haltOf(spec) !== undefined;
}

export function isHaltedForDrain(spec: ServiceSpec, nodeId: string): boolean {
  return haltOf(spec)?.drainedNode === nodeId;
}

/** True if the halt has scaled the service to 0. Until its tasks have ended, it must not be updated; see {@link halted}. */
export function isScaledByHalt(spec: ServiceSpec): boolean {
  return haltOf(spec)?.replicas !== undefined;
}

/** True if swarm starts no task of the service. */
export function startsNoTasks(spec: ServiceSpec): boolean {
  return isHalted(spec) || spec.Mode.Replicated?.Replicas === 0;
}

/**
 * Returns the spec with which swarm stops all tasks and starts none. A service without replicas stays as it is: an update
 * would make swarm forget the tasks that are still stopping (swarmkit replicated/services.go, deadSlots).
 *
 * The constraint is preferred, as scaling deletes the old tasks with their logs. But swarm applies a constraint to
 * replicas as a rolling update, which would get stuck at the first of several replicas, or in the order start-first.
 */
export function halted(spec: ServiceSpec, drainedNode?: string): ServiceSpec {
  if (startsNoTasks(spec)) return spec;
  const { Mode, UpdateConfig, RollbackConfig } = spec;
  const replicas = Mode.Replicated?.Replicas ?? 1;
  const startsFirst = [UpdateConfig, RollbackConfig].some((config) => config?.Order === 'start-first');
  const labelled = (halt: Halt): ServiceSpec => ({
    ...spec,
    Labels: { ...spec.Labels, [LABEL]: JSON.stringify(halt) },
  });
  if (Mode.Replicated && (replicas > 1 || startsFirst))
    return { ...labelled({ replicas, drainedNode }), Mode: { Replicated: { Replicas: 0 } } };
  return withConstraints(labelled({ drainedNode }), [...constraintsOf(spec), HALTED]);
}

/** Returns the spec that a service had before its halt. A spec that isn't halted is returned unchanged. */
export function unhalted(spec: ServiceSpec): ServiceSpec {
  const halt = haltOf(spec);
  if (!halt) return spec;
  const Labels = Object.fromEntries(Object.entries(spec.Labels ?? {}).filter(([key]) => key !== LABEL));
  if (halt.replicas !== undefined) return { ...spec, Labels, Mode: { Replicated: { Replicas: halt.replicas } } };
  const others = constraintsOf(spec).filter((constraint) => constraint !== HALTED);
  return withConstraints({ ...spec, Labels }, others);
}

function constraintsOf({ TaskTemplate }: ServiceSpec): string[] {
  return TaskTemplate.Placement?.Constraints ?? [];
}

function withConstraints(spec: ServiceSpec, Constraints: string[]): ServiceSpec {
  const { TaskTemplate } = spec;
  return { ...spec, TaskTemplate: { ...TaskTemplate, Placement: { ...TaskTemplate.Placement, Constraints } } };
}

/**
 * Reads and writes a service's "marks": the labels and constraints that keep it with its volumes. They are stored in
 * the swarm, so they also work while no command runs.
 *
 * A pin is a constraint for each volume, such as `node.labels.pulumi-swarm.pin.shop_db.shop_data==true`, and the nodes
 * with the data have that label. Unlike a host name, a label doesn't pass to a reinstalled machine. Swarm restarts no
 * task for a new constraint that its node meets (swarmkit orchestrator.IsTaskDirty).
 */
import type { ServiceSpec } from '../../../docker/types';
import { isMissingImageConstraint, withoutMissingImageConstraint } from '../../missing-images';
import { isRunConstraint } from '../../schedules/marks';
import { STOPPED_JOB } from '../../services/jobs';
import { UPDATE_STOP_CONSTRAINT } from '../../services/stop-for-update';
import { withoutKeptMounts } from './kept-mounts';
import { NODE_STORAGE_LABEL } from './local';
import { REPLICAS_BEFORE_STOP_LABEL } from './replicas';

const PIN_PREFIX = 'pulumi-swarm.pin.';
const LIVE_PREFIX = 'pulumi-swarm.volume.';

/** Returns the node label for a service's copy of a volume. Two services may have different copies under one name. */
export function pinLabel(service: string, volume: string): string {
  // Constraints allow no other characters; a name may be a template, such as data-{{.Task.Slot}}.
  return `${PIN_PREFIX}${service}.${volume.replace(/[^\w.-]/g, '_')}`;
}

/** Returns the node label for the live copy of a pinned volume. It outlasts the volume's services. */
export function liveLabel(volume: string): string {
  return `${LIVE_PREFIX}${volume}`;
}

/** True for a node label of a pin or of a live copy. */
export function isVolumeLabel(key: string): boolean {
  return key.startsWith(PIN_PREFIX) || key.startsWith(LIVE_PREFIX);
}

/** True for the node labels of this volume, whichever service they are for. Names of services have no dots. */
export function isLabelOfVolume(key: string, volume: string): boolean {
  const [service = ''] = key.slice(PIN_PREFIX.length).split('.');
  return key === liveLabel(volume) || key === pinLabel(service, volume);
}

/** True for a node label of a pin or of a live copy, if the name of its service or volume starts with the stack's. */
export function isLabelOfStack(key: string, stack: string): boolean {
  return [PIN_PREFIX, LIVE_PREFIX].some((prefix) => key.startsWith(`${prefix}${stack}_`));
}

/** Labels of services. */
const LABELS = {
  pinned: 'pulumi-swarm.pinned-to',
  held: 'pulumi-swarm.held-on',
  disposable: 'pulumi-swarm.disposable',
  limit: 'pulumi-swarm.max-replicas-before-hold',
  stopped: REPLICAS_BEFORE_STOP_LABEL,
  storage: NODE_STORAGE_LABEL,
};

export interface Pin {
  /** `pinned`: by a deployment. `held`: a service made by hand, only until it runs again after a drain or a stop. */
  kind: 'pinned' | 'held';
  /** Host names of its nodes, for the time after they have left the swarm with their labels. */
  hostnames: readonly string[];
}

/** Returns undefined for a service that swarm places freely. */
export function pinOf(spec: ServiceSpec): Pin | undefined {
  if (pinConstraints(spec).length === 0) return undefined;
  const kind = spec.Labels?.[LABELS.held] === undefined ? 'pinned' : 'held';
  return { kind, hostnames: listIn(spec, LABELS[kind]) };
}

/** True if somebody has removed the constraints of a pin, which leaves its label behind. */
export function hasLostPin(spec: ServiceSpec): boolean {
  return spec.Labels?.[LABELS.pinned] !== undefined && pinOf(spec) === undefined;
}

export function withPin(spec: ServiceSpec, { kind, hostnames }: Pin, volumes: readonly string[]): ServiceSpec {
  const pins = volumes.map((volume) => `node.labels.${pinLabel(spec.Name, volume)}==true`);
  const labelled = withLabel(withoutPin(spec), LABELS[kind], [...hostnames].sort().join());
  return withPlacement(labelled, { Constraints: [...otherConstraints(spec), ...pins] });
}

export function withoutPin(spec: ServiceSpec): ServiceSpec {
  const unlabelled = withLabel(withLabel(spec, LABELS.pinned, undefined), LABELS.held, undefined);
  return pinOf(spec) ? withPlacement(unlabelled, { Constraints: otherConstraints(spec) }) : unlabelled;
}

export function pinConstraints({ TaskTemplate }: ServiceSpec): string[] {
  return (TaskTemplate.Placement?.Constraints ?? []).filter(isPinConstraint);
}

/**
 * Returns the constraints that the user has declared. Leaves out those that this package adds: for a pin, a schedule or
 * a missing image, and to stop a failed job or a service before its update.
 */
export function ownConstraints(spec: ServiceSpec): string[] {
  return otherConstraints(spec).filter(
    (constraint) =>
      !isRunConstraint(constraint) &&
      !isMissingImageConstraint(constraint) &&
      ![STOPPED_JOB, UPDATE_STOP_CONSTRAINT].includes(constraint),
  );
}

/** Returns all constraints except those of the pin. */
function otherConstraints({ TaskTemplate }: ServiceSpec): string[] {
  return (TaskTemplate.Placement?.Constraints ?? []).filter((constraint) => !isPinConstraint(constraint));
}

function isPinConstraint(constraint: string): boolean {
  return constraint.startsWith(`node.labels.${PIN_PREFIX}`);
}

/** Returns the volumes that don't keep the service on a node. */
export function disposableOf(spec: ServiceSpec): string[] {
  return listIn(spec, LABELS.disposable);
}

export function withDisposable(spec: ServiceSpec, volumes: readonly string[]): ServiceSpec {
  return withLabel(spec, LABELS.disposable, volumes.join() || undefined);
}

export function withNodeStorage(spec: ServiceSpec, names: readonly string[]): ServiceSpec {
  return withLabel(spec, LABELS.storage, names.length > 0 ? JSON.stringify([...new Set(names)].sort()) : undefined);
}

/**
 * Limits the replicas per node, so that a drained replica waits for its node instead of starting on the copy of another
 * replica. A label keeps the declared limit.
 */
export function withReplicaLimit(spec: ServiceSpec, limit: number): ServiceSpec {
  if (hasReplicaLimit(spec)) return spec;
  const declared = String(spec.TaskTemplate.Placement?.MaxReplicas ?? 0);
  return withPlacement(withLabel(spec, LABELS.limit, declared), { MaxReplicas: limit });
}

export function hasReplicaLimit(spec: ServiceSpec): boolean {
  return spec.Labels?.[LABELS.limit] !== undefined;
}

export function withoutReplicaLimit(spec: ServiceSpec): ServiceSpec {
  if (!hasReplicaLimit(spec)) return spec;
  const declared = Number(spec.Labels?.[LABELS.limit]) || undefined;
  return withPlacement(withLabel(spec, LABELS.limit, undefined), { MaxReplicas: declared });
}

/** Returns the replicas that a service had before it was stopped for a move or restore; undefined if it wasn't. */
export function replicasBeforeStop(spec: ServiceSpec): number | undefined {
  const text = spec.Labels?.[LABELS.stopped];
  return text === undefined ? undefined : Number(text);
}

export function withReplicasBeforeStop(spec: ServiceSpec, replicas: number | undefined): ServiceSpec {
  return withLabel(spec, LABELS.stopped, replicas?.toString());
}

/** Returns the service as the compose file declares it. */
export function withoutMarks(spec: ServiceSpec): ServiceSpec {
  const unplaced = withoutReplicaLimit(withoutPin(withoutMissingImageConstraint(withoutKeptMounts(spec))));
  return withReplicasBeforeStop(withDisposable(withNodeStorage(unplaced, []), []), undefined);
}

/**
 * Returns `spec` with the marks, constraints and replica limit of `running`, so that the service stays on its nodes.
 * Only the constraints for the runs of a scheduled job are taken from `spec`.
 */
export function placedLike(running: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const marked = Object.values(LABELS).reduce((next, label) => withLabel(next, label, running.Labels?.[label]), spec);
  const forRuns = otherConstraints(spec).filter(isRunConstraint);
  return withPlacement(marked, {
    Constraints: [...ownConstraints(running), ...forRuns, ...pinConstraints(running)],
    MaxReplicas: running.TaskTemplate.Placement?.MaxReplicas,
  });
}

function listIn({ Labels }: ServiceSpec, label: string): string[] {
  return (Labels?.[label] ?? '').split(',').filter(Boolean);
}

function withLabel(spec: ServiceSpec, label: string, value: string | undefined): ServiceSpec {
  const { [label]: old, ...others } = spec.Labels ?? {};
  if (old === value) return spec;
  return { ...spec, Labels: value === undefined ? others : { ...others, [label]: value } };
}

export function withPlacement(spec: ServiceSpec, change: ServiceSpec['TaskTemplate']['Placement']): ServiceSpec {
  return { ...spec, TaskTemplate: { ...spec.TaskTemplate, Placement: { ...spec.TaskTemplate.Placement, ...change } } };
}

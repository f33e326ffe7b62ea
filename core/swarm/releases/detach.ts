/**
 * Detaches a service while its networks are replaced: it loses its tasks, networks and ports. A label records the
 * earlier settings, so that any later run can reattach the service. Unlike a removal, this keeps the image digest,
 * registry login and pins.
 */
import type { ServiceSpec } from '../../docker/types';
import { withPlacement } from '../data/volumes/marks';
import { isScheduled } from '../schedules/marks';

const LABEL = 'pulumi-swarm.before-pause';

/** A constraint that no node meets. */
const DETACHED = 'node.id==paused';

interface BeforeDetach {
  /** Absent for a service that the constraint stops. */
  replicas?: number;
  /** By name, as their ids change. */
  networks: ServiceSpec['TaskTemplate']['Networks'];
  endpoint: ServiceSpec['EndpointSpec'];
}

export function isDetached({ Labels }: ServiceSpec): boolean {
  return Labels?.[LABEL] !== undefined;
}

type NamesById = Readonly<Record<string, string>>;

/** Returns the spec without tasks, networks and ports. */
export function detached(spec: ServiceSpec, networkNames: NamesById): ServiceSpec {
  const stopped = paused(spec, networkNames);
  const { Networks: _networks, ...TaskTemplate } = stopped.TaskTemplate;
  return { ...stopped, TaskTemplate, EndpointSpec: { ...stopped.EndpointSpec, Ports: [] } };
}

/**
 * The first of the two updates that detach a service: returns the spec without tasks. If the same update also took the
 * ports, swarm would forget the tasks while their containers still run (seen with Docker 26), and nothing could wait
 * for their end.
 */
export function paused(spec: ServiceSpec, networkNames: NamesById): ServiceSpec {
  if (isDetached(spec)) return spec;
  const { Networks, Placement } = spec.TaskTemplate;
  // A replicated service is scaled to 0, as a constraint would stop its replicas one by one. Any other service gets a
  // constraint that no node meets. So does a scheduled job, as scaling would lose the logs of its runs.
  const replicas = isScheduled(spec) ? undefined : spec.Mode.Replicated?.Replicas;
  const before: BeforeDetach = {
    replicas,
    networks: Networks?.map((one) => ({ ...one, Target: networkNames[one.Target] ?? one.Target })),
    endpoint: spec.EndpointSpec,
  };
  const recorded: ServiceSpec = { ...spec, Labels: { ...spec.Labels, [LABEL]: JSON.stringify(before) } };
  if (replicas !== undefined) return { ...recorded, Mode: { Replicated: { Replicas: 0 } } };
  return withPlacement(recorded, { Constraints: [...(Placement?.Constraints ?? []), DETACHED] });
}

/** Returns the spec that a service had before it was detached. Any other spec is returned unchanged. */
export function reattached(spec: ServiceSpec): ServiceSpec {
  const { [LABEL]: text, ...Labels } = spec.Labels ?? {};
  if (text === undefined) return spec;
  const { replicas, networks, endpoint } = JSON.parse(text) as BeforeDetach;
  const TaskTemplate = { ...spec.TaskTemplate, Networks: networks };
  const attached: ServiceSpec = { ...spec, Labels, TaskTemplate, EndpointSpec: endpoint };
  if (replicas !== undefined) return { ...attached, Mode: { Replicated: { Replicas: replicas } } };
  return withPlacement(attached, {
    Constraints: TaskTemplate.Placement?.Constraints?.filter((one) => one !== DETACHED),
  });
}

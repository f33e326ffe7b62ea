/**
 * Works out the specs and node labels that pin a running service outside of a deployment's own plan. Most such pins are
 * holds: during a drain of node2, a service with a volume there has to wait for node2, or swarm would start it on
 * another node with an empty volume. operations/data/temporary-pins.ts applies them.
 */
import type { ApiNode, ServiceSpec } from '../../../docker/types';
import { nameOf } from '../../nodes';
import { isScaledToZeroForUpdate } from '../../services/stop-for-update';
import type { SwarmSnapshot } from '../../snapshot';
import { replicasOf } from './choose-nodes';
import type { LabelledNodes } from './labels';
import { dataVolumes, mayBeRescheduled, type StatefulService, statefulServices } from './location';
import { pinLabel, pinOf, withoutReplicaLimit, withPin, withReplicaLimit } from './marks';

/** Returns the services that swarm would start on other nodes, away from their data, unless they are pinned. */
export function servicesNeedingPins(snapshot: SwarmSnapshot): StatefulService[] {
  // A service that is scaled to 0 for its update starts no task, and must not be updated while its old tasks stop.
  return statefulServices(snapshot).filter(
    ({ service, nodes }) =>
      mayBeRescheduled(service.Spec) && !isScaledToZeroForUpdate(service.Spec) && nodes.length > 0,
  );
}

/**
 * Returns the spec with a hold on `nodes`; a pin of a deployment keeps its kind. With several nodes, the replicas per
 * node are limited too, so that a drained replica waits for its node instead of starting on another replica's copy.
 */
export function withTemporaryPin(
  spec: ServiceSpec,
  volumes: readonly string[],
  nodes: readonly ApiNode[],
): ServiceSpec {
  const pinned = withPin(spec, { kind: pinOf(spec)?.kind ?? 'held', hostnames: nodes.map(nameOf) }, volumes);
  if (nodes.length === 1) return withoutReplicaLimit(pinned);
  return withReplicaLimit(pinned, Math.ceil(replicasOf(spec) / nodes.length));
}

/** Returns the node labels that the pins of these services refer to: one for each service and volume. */
export function pinLabelsOf(services: readonly StatefulService[]): LabelledNodes {
  return new Map(
    services.flatMap(({ service, volumes, nodes }) =>
      volumes.map((volume) => [pinLabel(service.Spec.Name, volume), nodes] as const),
    ),
  );
}

/** A change of a running service, with the labels that its nodes need first. */
export interface Pinning {
  labels: LabelledNodes;
  change: (spec: ServiceSpec) => ServiceSpec;
}

/** Extends a change of a service's mounts, so that the same update also pins the service to `nodes` for good. */
export function planPinning(
  { service, nodes }: Omit<StatefulService, 'volumes'>,
  change: (spec: ServiceSpec) => ServiceSpec,
  { services }: SwarmSnapshot,
): Pinning {
  const changed = change(service.Spec);
  const volumes = dataVolumes(changed, [changed, ...services.map(({ Spec }) => Spec)]);
  return {
    labels: pinLabelsOf([{ service, volumes, nodes }]),
    change: (spec) => withPin(change(spec), { kind: 'pinned', hostnames: nodes.map(nameOf) }, volumes),
  };
}

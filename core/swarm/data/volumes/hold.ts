/** Decides how services stay with their volumes for a while, even if no deployment has pinned them (operations/data/temporary-pins.ts). */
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
  return statefulServices(snapshot).filter(
    ({ service, nodes }) =>
      mayBeRescheduled(service.Spec) && !isScaledToZeroForUpdate(service.Spec) && nodes.length > 0,
  );
}

export function withTemporaryPin(
  spec: ServiceSpec,
  volumes: readonly string[],
  nodes: readonly ApiNode[],
): ServiceSpec {
  const pinned = withPin(spec, { kind: pinOf(spec)?.kind ?? 'held', hostnames: nodes.map(nameOf) }, volumes);
  if (nodes.length === 1) return withoutReplicaLimit(pinned);
  return withReplicaLimit(pinned, Math.ceil(replicasOf(spec) / nodes.length));
}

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

/** Extends a change of where a service has its data, so that the same update pins the service to `nodes`. */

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

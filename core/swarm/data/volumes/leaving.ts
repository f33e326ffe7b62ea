/** Finds the volumes whose only copy would leave the swarm with its node. */
import type { ServiceSpec } from '../../../docker/types';
import { guestOf } from '../../guests';
import type { SwarmSnapshot } from '../../snapshot';
import { DEFAULT_KEY, policyOf, type VolumePolicies, volumesText } from './local';
import { nodesText, servicesWithDataOnlyOn, type StatefulService } from './location';

export interface LeavingNodes {
  nodeIds: readonly string[];
  /** Which volumes are disposable, from the new settings: the stacks are only deployed after the nodes. */
  policies?: VolumePolicies;
  /** True for a volume that is back when the machine joins again, as with a new address. Default: none is. */
  comesBack?: (volume: string) => boolean;
}

interface LeavingVolumes {
  /** The services that have their data only on these nodes. */
  affected: StatefulService[];
  /** The affected services that lose data for good. Each lists only the lost volumes, and only the leaving nodes. */
  losing: StatefulService[];
}

export function volumesLeaving(
  snapshot: SwarmSnapshot,
  { nodeIds, policies, comesBack = () => false }: LeavingNodes,
): LeavingVolumes {
  // The owner may call a guest's volume disposable by its name, but not by the default for its own volumes.
  const forGuests: VolumePolicies = { ...policies, [DEFAULT_KEY]: 'pinned' };
  const dataOf = ({ service, volumes }: StatefulService): string[] =>
    volumes.filter((volume) => policyOf(volume, guestOf(service.Spec) ? forGuests : policies) !== 'disposable');
  const affected = servicesWithDataOnlyOn(nodeIds, snapshot).filter((one) => dataOf(one).length > 0);
  const losing = affected
    .map((one) => ({
      ...one,
      nodes: one.nodes.filter(({ ID }) => nodeIds.includes(ID)),
      volumes: dataOf(one).filter((volume) => !comesBack(volume)),
    }))
    .filter(({ volumes }) => volumes.length > 0);
  return { affected, losing };
}

export function describeOnlyCopy({ service, volumes, nodes }: StatefulService): string {
  return `${nodesText(nodes)} has the only copy of the ${volumesText(volumes)}, which ${nameWithGuest(service.Spec)} uses`;
}

/** Returns `shop_db`, or `shop_db of the guest shop/production`. */
export function nameWithGuest(spec: ServiceSpec): string {
  const guest = guestOf(spec);
  return guest === undefined ? spec.Name : `${spec.Name} of the guest ${guest}`;
}

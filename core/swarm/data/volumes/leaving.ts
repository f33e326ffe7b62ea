/** Finds the volumes whose only copy would be lost when nodes are removed from the swarm. */
import type { ServiceSpec } from '../../../docker/types';
import { guestOf } from '../../guests';
import type { SwarmSnapshot } from '../../snapshot';
import { DEFAULT_KEY, policyOf, type VolumePolicies, volumesText } from './local';
import { nodesText, servicesWithDataOnlyOn, type StatefulService } from './location';

export interface LeavingNodes {
  nodeIds: readonly string[];
  /** The policies in the new settings. The services' labels may be outdated, as stacks are deployed after the nodes. */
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
  // The policies are those of the environment that owns the swarm. Its default doesn't apply to the volumes of guests,
  // so such a volume is only disposable if a policy names it.
  const forGuests: VolumePolicies = { ...policies, [DEFAULT_KEY]: 'pinned' };
  const dataOf = ({ service, volumes }: StatefulService): string[] =>
    volumes.filter((volume) => policyOf(volume, guestOf(service.Spec) ? forGuests : policies) !== 'disposable');
  const affected = servicesWithDataOnlyOn(nodeIds, snapshot).filter((stateful) => dataOf(stateful).length > 0);
  const losing = affected
    .map((stateful) => ({
      ...stateful,
      nodes: stateful.nodes.filter(({ ID }) => nodeIds.includes(ID)),
      volumes: dataOf(stateful).filter((volume) => !comesBack(volume)),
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

/** Finds the volumes whose only copy would leave the swarm with its node. */
import type { ServiceSpec } from '../../../docker/types';
import { guestOf } from '../../guests';
import type { SwarmSnapshot } from '../../snapshot';
import { DEFAULT_KEY, policyOf, type VolumePolicies, volumesText } from './local';
import { nodesText, servicesWithDataOnlyOn, type StatefulService } from './location';

export interface LeavingNodes {
  nodeIds: readonly string[];
  /** Policies of this run, which its stacks only get later. */
  policies?: VolumePolicies;
  /** True for a volume that comes back with the machine. Default: none does. */
  returns?: (volume: string) => boolean;
}

interface LeavingVolumes {
  /** The services that have their data only on these nodes. */
  affected: StatefulService[];
  /** The affected services with only the volumes that don't come back, and their leaving nodes. */
  losing: StatefulService[];
}

export function volumesLeaving(
  snapshot: SwarmSnapshot,
  { nodeIds, policies, returns = () => false }: LeavingNodes,
): LeavingVolumes {
  // The owner may give up a guest's volume by its name, but the owner's default says nothing about it.
  const forGuests: VolumePolicies = { ...policies, [DEFAULT_KEY]: 'pinned' };
  const dataOf = ({ service, volumes }: StatefulService): string[] =>
    volumes.filter((volume) => policyOf(volume, guestOf(service.Spec) ? forGuests : policies) !== 'disposable');
  const affected = servicesWithDataOnlyOn(nodeIds, snapshot).filter((one) => dataOf(one).length > 0);
  const losing = affected
    .map((one) => ({
      ...one,
      nodes: one.nodes.filter(({ ID }) => nodeIds.includes(ID)),
      volumes: dataOf(one).filter((volume) => !returns(volume)),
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

/** Finds the volumes whose only copy would leave the swarm with its node. */
import type { SwarmSnapshot } from '../../snapshot';
import { policyOf, type VolumePolicies, volumesText } from './local';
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
  const matters = (volume: string): boolean => policyOf(volume, policies) !== 'disposable';
  const affected = servicesWithDataOnlyOn(nodeIds, snapshot).filter(({ volumes }) => volumes.some(matters));
  const losing = affected
    .map((one) => ({
      ...one,
      nodes: one.nodes.filter(({ ID }) => nodeIds.includes(ID)),
      volumes: one.volumes.filter((volume) => matters(volume) && !returns(volume)),
    }))
    .filter(({ volumes }) => volumes.length > 0);
  return { affected, losing };
}

export function describeOnlyCopy({ service, volumes, nodes }: StatefulService): string {
  return `${nodesText(nodes)} has the only copy of the ${volumesText(volumes)}, which ${service.Spec.Name} uses`;
}

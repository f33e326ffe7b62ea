import type { NodeEntry } from '../schema';
import type { SwarmSettings } from '../swarm-settings';

/** Returns a node's availability: its own setting, else `drain` for managers if `drainManagers` is set. */
export function availabilityOf(
  { membership, nodes }: Pick<SwarmSettings, 'membership' | 'nodes'>,
  { availability, role }: Pick<NodeEntry, 'availability' | 'role'>,
): NonNullable<NodeEntry['availability']> {
  if (availability !== undefined) return availability;
  if (role !== 'manager' || membership.drainManagers !== true) return 'active';
  return nodes.some((node) => node.role === 'worker') ? 'drain' : 'active';
}

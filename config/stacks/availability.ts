import type { EnvironmentFile, NodeEntry } from '../schema';

/** Returns a node's availability: its own setting, else `drain` for managers if `drainManagers` is set. */
export function availabilityOf(
  { membership, nodes }: Pick<EnvironmentFile, 'membership' | 'nodes'>,
  { availability, role }: NodeEntry,
): NonNullable<NodeEntry['availability']> {
  if (availability !== undefined) return availability;
  if (role !== 'manager' || membership.drainManagers !== true) return 'active';
  return nodes.some((node) => node.role === 'worker') ? 'drain' : 'active';
}

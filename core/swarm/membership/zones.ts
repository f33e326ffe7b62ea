/** Assigns nodes to availability zones, and checks whether the swarm survives the loss of a zone. */
import { compareNames } from '../nodes';
import { tolerates } from './quorum';

/** A manager, and the zone of its machine. */
export interface ManagerInZone {
  name: string;
  zone: string;
}

/** A suggestion to move a manager to another zone. */
export interface ZoneMove {
  name: string;
  from: string;
  to: string;
}

/**
 * Returns the default zone of a node: the number at the end of its host name, modulo the number of zones, so that node1
 * is in the first one. It only depends on the node's own name, so no node moves when others are added or removed.
 * @returns undefined for a name without a number
 */
export function zoneByName(name: string, zones: readonly string[]): string | undefined {
  // Only the part before the first dot counts: `node12.dc1.example` has the number 12.
  const number = /^[^.]*?(\d+)(\.|$)/.exec(name)?.[1];
  return number === undefined ? undefined : zones[(Number(number) + zones.length - 1) % zones.length];
}

/** Counts the managers in each zone, including zones without any. */
export function managersByZone(managers: readonly ManagerInZone[], zones: readonly string[]): Map<string, number> {
  const counts = new Map(zones.map((zone) => [zone, 0]));
  for (const { zone } of managers) counts.set(zone, (counts.get(zone) ?? 0) + 1);
  return counts;
}

/**
 * Returns the fewest moves after which the swarm keeps quorum if any zone is lost. Empty if it does so already, or if
 * that is impossible: with fewer than three managers or zones.
 */
export function movesForQuorum(managers: readonly ManagerInZone[], zones: readonly string[]): ZoneMove[] {
  const mostPerZone = tolerates(managers.length);
  if (mostPerZone * zones.length < managers.length) return [];
  const counts = managersByZone(managers, zones);
  const moves: ZoneMove[] = [];
  // Nodes with the highest numbers are likely to be the newest, and the easiest to replace.
  for (const { name, zone } of [...managers].sort(byNameDescending)) {
    const inZone = counts.get(zone) ?? 0;
    if (inZone <= mostPerZone) continue;
    const [emptiest = zone] = [...zones].sort((one, other) => (counts.get(one) ?? 0) - (counts.get(other) ?? 0));
    counts.set(zone, inZone - 1);
    counts.set(emptiest, (counts.get(emptiest) ?? 0) + 1);
    moves.push({ name, from: zone, to: emptiest });
  }
  return moves;
}

function byNameDescending(one: ManagerInZone, other: ManagerInZone): number {
  return compareNames(other.name, one.name);
}

/** Reads the entries of the managers' list of nodes (`docker node ls`), and matches them with declared nodes. */
import type { ApiNode } from '../docker/types';
import { canonicalAddress, hostOf } from '../ip-addresses';

/** Returns a node's advertise address. Prefers ManagerStatus.Addr, because Status.Addr of a manager can be 0.0.0.0. */
export function addressOf(node: ApiNode): string {
  return node.ManagerStatus ? hostOf(node.ManagerStatus.Addr) : canonicalAddress(node.Status.Addr);
}

/** Returns true if this is the node's advertise address, in any spelling. */
export function isAt(node: ApiNode, { address }: { address: string }): boolean {
  return addressOf(node) === canonicalAddress(address);
}

/** Returns true if the node is a manager. */
export function isManager(node: ApiNode): boolean {
  return node.ManagerStatus !== undefined;
}

/** Returns a node's host name; empty for a node that has never reported, because the API omits empty values. */
export function hostnameOf({ Description }: { Description: { Hostname?: string } }): string {
  return Description.Hostname ?? '';
}

/** Returns true for a node that has never reported: it is joining, or its join was interrupted. */
export function isNameless(node: ApiNode): boolean {
  return hostnameOf(node) === '';
}

/**
 * Returns true for the stale entry of an interrupted join: the swarm created an entry and a certificate, but the
 * machine never connected with it. It has joined again since then, or never will.
 */
export function isStaleJoin(node: ApiNode): boolean {
  return isNameless(node) && node.Status.State === 'down' && !isManager(node);
}

/** Returns true if the node has this host name. */
export function isNamed(node: ApiNode, { name }: { name: string }): boolean {
  return hostnameOf(node).toLowerCase() === name.toLowerCase();
}

/**
 * Finds the entry of a declared node by its address or its name, as the host name may have changed. Stale entries may
 * match too, so it prefers a Ready entry, and then an entry with the node's name.
 */
export function entryOf(node: { name: string; address: string }, entries: readonly ApiNode[]): ApiNode | undefined {
  const matching = [
    ...entries.filter((entry) => isAt(entry, node)),
    ...entries.filter((entry) => isNamed(entry, node)),
  ];
  return matching.find(isReady) ?? matching.find((entry) => isNamed(entry, node)) ?? matching[0];
}

/** Returns a node's host name, or its id if it has none. */
export function nameOf(node: ApiNode): string {
  return hostnameOf(node) || node.ID;
}

/** Returns true if swarm may schedule tasks on the node. */
export function takesTasks(node: ApiNode): boolean {
  return isReady(node) && node.Spec.Availability === 'active';
}

/** Returns true if the managers consider the node alive. */
export function isReady(node: ApiNode): boolean {
  return node.Status.State === 'ready';
}

/** Compares names so that node2 sorts before node10. */
export function compareNames(one: string, other: string): number {
  return one.localeCompare(other, 'en', { numeric: true });
}

/** Lists the changes and images that nodes have missed while they were down. */
import { commandLine } from '../../../core/command-line';
import { canonicalAddress } from '../../../core/ip-addresses';
import { grouped } from '../../../core/records';
import { type NodeEndpoint } from '../../../core/swarm/endpoints';
import { lacksImageOf, shortImage } from '../../../core/swarm/missing-images';
import { addressOf, compareNames, nameOf } from '../../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { imageOf } from '../../../core/swarm/specs';
import { type Finding } from '../findings';

/** A change that waits for a node. */
export interface PendingChange {
  node: string;
  /** Such as `the image shop-web:3f2a90c`. */
  lacks: string;
}

/**
 * Joins the pending changes in the state with the missed images that the nodes' labels show. Only those labels know the
 * images that a node has missed in a rollback.
 * @param stored the pending changes in the state
 */
export function pendingChanges(
  { nodes, services }: Pick<SwarmSnapshot, 'nodes' | 'services'>,
  machines: readonly Pick<NodeEndpoint, 'name' | 'address'>[],
  stored: readonly PendingChange[],
): PendingChange[] {
  const images = nodes.flatMap((node) => {
    const name = machines.find(({ address }) => canonicalAddress(address) === addressOf(node))?.name ?? nameOf(node);
    // Skips a node outside the environment, as no run brings an image to it.
    if (!machines.some((machine) => machine.name === name)) return [];
    const missed = services.filter(({ Spec }) => lacksImageOf(node, Spec));
    return missed.map(({ Spec }) => ({ node: name, lacks: describeImage(imageOf(Spec)) }));
  });
  const all = new Map([...images, ...stored].map((change) => [`${change.node} ${change.lacks}`, change]));
  return [...all.values()].sort((one, other) => compareNames(one.node, other.node));
}

export function describeImage(image: string): string {
  return `the image ${shortImage(image)}`;
}

export function pendingFindings(environment: string, changes: readonly PendingChange[]): Finding[] {
  return [...grouped(changes, ({ node }) => node)].map(([node, ofNode]) => ({
    severity: 'problem',
    code: 'change-pending',
    cause: `${node} was down, and lacks ${ofNode.map(({ lacks }) => lacks).join(', ')}`,
    fix: `once the node is back: ${commandLine('up', environment)}`,
  }));
}

/**
 * Corrects the results of test connections to ports and sites by the examination of the machines. A failed connection
 * can only guess at its cause, such as a firewall. If a node at one end has a known fault, that fault is the cause.
 */
import { page } from '../../../core/command-line';
import type { Cause } from '../../../core/swarm/cause';
import type { NodeHealth } from '../nodes';

/** A connection that was tried from a node. */
interface Attempt extends Partial<Cause> {
  node: string;
  /** Names of the nodes of the tasks that it hasn't reached. */
  taskNodes?: string[];
  state: string;
}

/**
 * If a node at either end is broken, drops an `unknown` attempt, and blames that node for a `broken` attempt. Otherwise
 * a `broken` attempt is blamed on gossip, if one end doesn't know the other. All other attempts stay as they are.
 */
export function explainedByNodes<One extends Attempt>(attempts: readonly One[], nodes: readonly NodeHealth[]): One[] {
  const byHostname = new Map(nodes.map((node) => [node.hostname ?? node.name, node]));
  return attempts.flatMap((attempt) => {
    if (attempt.state !== 'unknown' && attempt.state !== 'broken') return attempt;
    const ends = [...(attempt.taskNodes ?? []), attempt.node].flatMap((name) => byHostname.get(name) ?? []);
    const broken = ends.find(({ isBroken }) => isBroken);
    if (attempt.state === 'unknown') return broken ? [] : attempt;
    if (broken) return { ...attempt, cause: `${broken.name} has a problem`, fix: nodeFirst(broken.name) };
    return { ...attempt, ...lostGossip(ends) };
  });
}

/** Returns a fix that refers to the node's own finding. */
export function nodeFirst(name: string): string {
  return `see the fix for ${name}`;
}

/**
 * Returns a cause if one of these nodes doesn't know another by gossip. Nodes learn by gossip where the tasks are, so
 * an overlay network passes nothing between those two.
 */
function lostGossip(ends: readonly NodeHealth[]): Cause | undefined {
  for (const { name, unknownPeers = [] } of ends) {
    const stranger = ends.find((other) => unknownPeers.includes(other.name));
    if (!stranger) continue;
    return {
      cause: `${name} doesn’t know ${stranger.name} by gossip, although TCP port 7946 passes`,
      fix: `wait two minutes, as nodes find each other again; if it lasts, let UDP port 7946 pass, and see the known faults in ${page('docker.md')}`,
    };
  }
  return undefined;
}

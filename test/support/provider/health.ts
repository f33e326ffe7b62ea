/** Parts of the verdict on an environment, for tests that have no machines to ask. */
import { headline } from '../../../core/errors';
import { nameOf, addressOf } from '../../../core/swarm/nodes';
import { judgeSnapshot } from '../../../operations/health';
import { findingText } from '../../../operations/health/findings';
import { reachabilityFindings } from '../../../operations/health/network/ports';
import { type PortReach } from '../../../operations/health/network/reachability';
import { type Health, verdictOn } from '../../../operations/health/verdict';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';

type Declared = Partial<Parameters<typeof judgeSnapshot>[1] & Parameters<typeof verdictOn>[0]>;

/** By default, the environment `home` declares the nodes of the snapshot, and no services. */
export function healthOf(look: SwarmSnapshot, declared: Declared = {}, now = Date.now()): Health {
  const nodes = look.nodes.map((node) => ({ name: nameOf(node), address: addressOf(node), role: node.Spec.Role }));
  const all = { name: 'home', nodes, services: [], stacks: [], isOff: false, hasPendingRun: false, ...declared };
  return verdictOn(all, judgeSnapshot(look, all, now), [], now);
}

/** Returns the texts for ports that are broken or unknown. */
export function portProblems(results: readonly PortReach[]): string[] {
  const failed = results.filter(({ warning }) => warning === undefined);
  return reachabilityFindings(failed).map((finding) => findingText(finding).replace(/^warning: /, ''));
}

/** Returns the messages for unused ports. */
export function portWarnings(results: readonly PortReach[]): string[] {
  return reachabilityFindings(results.filter(({ warning }) => warning !== undefined)).map(headline);
}

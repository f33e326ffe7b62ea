/**
 * Parses placement constraints, and evaluates them as swarm's scheduler does: for a node of a running swarm
 * (`matchesConstraints`), and for a declared node, of which less is known (`mayMatch`).
 */
import { isIP } from 'node:net';
import type { ApiNode } from '../../docker/types';
import { isInNetwork, parseCidr } from '../../ip-addresses';
import { addressOf, hostnameOf } from '../nodes';

/** A placement constraint: `node.labels.zone == a`. */
export interface Constraint {
  key: string;
  equal: boolean;
  value: string;
}

/** The keys that swarm supports; any other key never matches a node. Source: swarmkit manager/constraint. */
const PLAIN_KEYS = ['node.id', 'node.hostname', 'node.ip', 'node.role', 'node.platform.os', 'node.platform.arch'];
const PREFIXES = ['node.labels.', 'engine.labels.'];

/** Parses a constraint as swarm does. Returns a problem if swarm would refuse it, or if it could never match. */
export function parseConstraint(text: string): Constraint | { problem: string } {
  const operator = text.includes('==') ? '==' : '!=';
  const position = text.indexOf(operator);
  if (position === -1) return { problem: 'a constraint must contain == or !=, such as node.role == worker' };
  const key = text.slice(0, position).trim();
  const value = text.slice(position + 2).trim();
  const lower = key.toLowerCase();
  const known =
    PLAIN_KEYS.includes(lower) || PREFIXES.some((prefix) => lower.startsWith(prefix) && lower.length > prefix.length);
  if (!known)
    return {
      problem: `${key === '' ? 'an empty key' : key} is not supported; use ${[...PLAIN_KEYS, 'node.labels.*', 'engine.labels.*'].join(', ')}`,
    };
  if (!/^[a-z_][a-z0-9\-_.]+$/i.test(key))
    return { problem: `${key} contains characters that swarm does not allow in a key` };
  if (!/^[a-z0-9:\-_\s.*()?+[\]\\^$|/]+$/i.test(value)) {
    return {
      problem:
        value === '' ? 'the value is missing' : `${value} contains characters that swarm does not allow in a value`,
    };
  }
  return { key, equal: operator === '==', value };
}

/** Returns true if a node matches all constraints. As in swarm, case matters for label keys, but not for values. */
export function matchesConstraints(node: ApiNode, constraints: readonly string[]): boolean {
  return constraints.every((text) => {
    const constraint = parseConstraint(text);
    return !('problem' in constraint) && matches(node, constraint);
  });
}

function matches(node: ApiNode, constraint: Constraint): boolean {
  if (constraint.key.toLowerCase() === 'node.ip')
    return inSubnet(addressOf(node), constraint.value) === constraint.equal;
  const actual = factOf(node, constraint.key) ?? '';
  return (actual.toLowerCase() === constraint.value.toLowerCase()) === constraint.equal;
}

function factOf(node: ApiNode, key: string): string | undefined {
  const lower = key.toLowerCase();
  if (lower.startsWith('node.labels.')) return node.Spec.Labels?.[key.slice('node.labels.'.length)];
  if (lower.startsWith('engine.labels.')) return engineLabelsOf(node)[key.slice('engine.labels.'.length)];
  const facts: Record<string, string | undefined> = {
    'node.id': node.ID,
    'node.hostname': hostnameOf(node),
    'node.role': node.Spec.Role,
    'node.platform.os': node.Description.Platform.OS,
    'node.platform.arch': node.Description.Platform.Architecture,
  };
  return facts[lower];
}

function engineLabelsOf(node: ApiNode): Record<string, string> {
  const engine: { EngineVersion: string; Labels?: Record<string, string> | null } = node.Description.Engine;
  return engine.Labels ?? {};
}

/** A declared node that may not exist yet. */
export interface KnownNode {
  name: string;
  role: string;
  labels: Readonly<Record<string, string>>;
  /** Keys of further labels, whose values are only known later. Default: none. */
  unknownLabels?: readonly string[];
  /** True if it may have other labels too. */
  hasOtherLabels: boolean;
  address?: string;
}

/** Returns false if a node certainly doesn't match a constraint. Unknown values count as a match. */
export function mayMatch(node: KnownNode, { key, equal, value }: Constraint): boolean {
  const lower = key.toLowerCase();
  if (lower === 'node.ip') return node.address === undefined || inSubnet(node.address, value) === equal;
  const [known] = valuesOf(node, key);
  const isLabel = lower.startsWith('node.labels.');
  if (isLabel && node.unknownLabels?.includes(key.slice('node.labels.'.length))) return true;
  // A label that isn't declared is certainly absent, unless the node keeps labels that were set by hand.
  const isCertainlyAbsent = isLabel && !node.hasOtherLabels;
  if (known === undefined && !isCertainlyAbsent) return true;
  return ((known ?? '').toLowerCase() === value.toLowerCase()) === equal;
}

/** Returns the known value of a constraint's key for a node, as a list with at most one entry. */
export function valuesOf({ name, role, labels, address }: KnownNode, key: string): string[] {
  const lower = key.toLowerCase();
  const label = key.slice('node.labels.'.length);
  if (lower.startsWith('node.labels.')) return Object.hasOwn(labels, label) ? [labels[label] ?? ''] : [];
  const facts: Record<string, string | undefined> = {
    'node.hostname': name,
    'node.role': role,
    'node.ip': address,
    'node.platform.os': 'linux',
  };
  const fact = facts[lower];
  return fact === undefined ? [] : [fact];
}

/** Returns the message for constraints that only match nodes that accept no tasks, each with the reason. */
export function idleNodesMessage(
  constraints: readonly string[],
  nodes: readonly { name: string; reason: string }[],
): string {
  const named = nodes.map(({ name, reason }) => `${name} (${reason})`);
  return `only nodes that accept no tasks match ${constraints.join(' and ')}: ${named.join(', ')}`;
}

/**
 * True if the address equals `value`, or lies in that network. Returns undefined if `value` is neither an address nor a
 * network. That equals neither true nor false, so no node matches with either operator, as in swarm.
 */
function inSubnet(address: string, value: string): boolean | undefined {
  const network = isIP(value) === 0 ? parseCidr(value) : { address: value, prefix: isIP(value) === 4 ? 32 : 128 };
  return network && isInNetwork(address, network);
}

/** Decides which rule an environment needs for the port of a ready-made stack. */
import { valueAt, type Keys } from '../../../config/file/edit';
import type { MergedSettings } from '../../../config/file/shared';
import { traitsOf } from '../../../config/machines/kinds';
import { hasPublicMachines } from '../../../config/ports';
import { Failure } from '../../../core/errors';
import { namesPort, type PortRule } from '../../../core/hosts/published-ports';
import { isRecord } from '../../../core/records';

/** A TCP port that a stack publishes, and who should reach the port. */
export interface StackPort {
  port: number;
  audience: 'members' | 'everybody';
}

export interface PortPlan {
  /** A rule to append to the list at `keys`. */
  addition?: { keys: Keys; rule: { port: number; from?: string[] } };
  /** Says who reaches the port afterwards. */
  note: string;
}

const FIREWALL = ['hosts', 'firewall'];
const POLICY = [...FIREWALL, 'publishedPorts'];

/**
 * Returns the rule to add, if the port needs one. Existing rules are never changed.
 * @throws Error if a rule opens the port to everybody, but only nodes should reach it
 */
export function planPort(merged: MergedSettings, { port, audience }: StackPort): PortPlan {
  const settings = merged.value;
  const list = traitsOf(valueAt(settings, ['machines', 'kind'])).portRules;
  const keys = list.split('.');
  const usesFirewall = list === 'hosts.firewall.allow';
  const sources = sourcesOf(valueAt(settings, keys), port);
  const isOpen = sources.some((source) => source.endsWith('/0'));
  const named = [...new Set(sources)].join(', ');

  if (audience === 'everybody') {
    const isClosed = !usesFirewall || valueAt(settings, POLICY) === 'closed' || requiresRules(settings);
    const note = `Port ${port} is open to everybody.`;
    if (isOpen) return { note };
    if (sources.length > 0) return { note: `Port ${port} is only open to ${named}, as ${list} says.` };
    return isClosed ? { addition: { keys, rule: { port } }, note } : { note };
  }

  if (usesFirewall && valueAt(settings, FIREWALL) === false) {
    throw new Failure({
      cause: `hosts.firewall in ${merged.fileOf(FIREWALL)} is false, which opens port ${port} to everybody, and this stack has no login`,
      fix: 'remove that line, then run this again',
    });
  }
  if (isOpen) {
    throw new Failure({
      cause: `${list} in ${merged.fileOf(keys)} opens port ${port} to everybody, and this stack has no login`,
      fix: 'take the port out of that rule, or limit the rule by `from`, then run this again',
    });
  }
  const others = [...new Set(sources)].filter((source) => source !== 'members');
  const note = `Port ${port} is only open to the nodes${others.length > 0 ? `, and by ${list} to ${others.join(', ')}` : ''}.`;
  // Security groups are closed without a rule, and a node always reaches its own ports.
  if (!usesFirewall || sources.includes('members')) return { note };
  return { addition: { keys, rule: { port, from: ['members'] } }, note };
}

/**
 * True if `up` refuses a port without a rule.
 * @param settings the value of `swarm:environment`, which may be invalid
 */
export function requiresRules(settings: unknown): boolean {
  if (valueAt(settings, FIREWALL) === false || valueAt(settings, POLICY) !== undefined) return false;
  const nodes = [valueAt(settings, ['nodes'])].flat().filter(isRecord);
  return hasPublicMachines({ machines: { kind: valueAt(settings, ['machines', 'kind']) }, nodes });
}

/** Lists where the rules let connections to a TCP port come from. */
function sourcesOf(rules: unknown, port: number): string[] {
  return (Array.isArray(rules) ? rules : [])
    .filter((rule) => valueAt(rule, ['protocol']) !== 'udp' && covers(valueAt(rule, ['port']), port))
    .flatMap((rule) => [valueAt(rule, ['from']) ?? '0.0.0.0/0'].flat().map(String));
}

/** @param ports of a rule: a number, a range such as `8000-8010`, or undefined for all */
function covers(ports: unknown, port: number): boolean {
  return ports === undefined || namesPort({ port: ports as PortRule['port'] }, { published: port, protocol: 'tcp' });
}

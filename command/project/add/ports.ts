/**
 * Decides whether `add` has to write a rule into the environment file for the port of a ready-made stack. WordPress's
 * port should be open to everybody. The registry has no login, so only the nodes should reach its port.
 */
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
  /** `members` are the nodes of the swarm, as in `from: [members]` of a rule. */
  audience: 'members' | 'everybody';
}

export interface PortPlan {
  /** A rule to append to the list at `keys`; undefined if the port needs none. */
  addition?: { keys: Keys; rule: { port: number; from?: string[] } };
  /** Says who reaches the port afterwards. */
  note: string;
}

const FIREWALL = ['hosts', 'firewall'];
const POLICY = [...FIREWALL, 'publishedPorts'];

/**
 * Returns the rule to add, if the port needs one. Existing rules are never changed.
 * @throws Error if only nodes should reach the port, but a rule opens it to everybody or the firewall is off
 */
export function planPort(merged: MergedSettings, { port, audience }: StackPort): PortPlan {
  const settings = merged.value;
  // The setting that has the rules: `hosts.firewall.allow`, or `machines.publish` for the security groups of AWS.
  const list = traitsOf(valueAt(settings, ['machines', 'kind'])).portRules;
  const keys = list.split('.');
  const usesFirewall = list === 'hosts.firewall.allow';
  const sources = sourcesOf(valueAt(settings, keys), port);
  const isOpenToAll = sources.some((source) => source.endsWith('/0'));
  const sourceList = [...new Set(sources)].join(', ');

  if (audience === 'everybody') {
    const isClosedWithoutRule = !usesFirewall || valueAt(settings, POLICY) === 'closed' || requiresRules(settings);
    const note = `Port ${port} is open to everybody.`;
    if (isOpenToAll) return { note };
    if (sources.length > 0) return { note: `Port ${port} is only open to ${sourceList}, as ${list} says.` };
    return isClosedWithoutRule ? { addition: { keys, rule: { port } }, note } : { note };
  }

  // From here on, only the nodes should reach the port.
  if (usesFirewall && valueAt(settings, FIREWALL) === false) {
    throw new Failure({
      cause: `hosts.firewall in ${merged.fileOf(FIREWALL)} is false, which opens port ${port} to everybody, and this stack has no login`,
      fix: 'remove that line, then run this again',
    });
  }
  if (isOpenToAll) {
    throw new Failure({
      cause: `${list} in ${merged.fileOf(keys)} opens port ${port} to everybody, and this stack has no login`,
      fix: 'take the port out of that rule, or limit the rule by `from`, then run this again',
    });
  }
  const otherSources = [...new Set(sources)].filter((source) => source !== 'members');
  const note = `Port ${port} is only open to the nodes${otherSources.length > 0 ? `, and by ${list} to ${otherSources.join(', ')}` : ''}.`;
  // Only the nodes' firewall needs a rule: security groups are closed without one, and a node always reaches its own
  // ports.
  if (!usesFirewall || sources.includes('members')) return { note };
  return { addition: { keys, rule: { port, from: ['members'] } }, note };
}

/**
 * True if `up` refuses a published port without a rule: the internet may reach the machines, and the file neither
 * turns the firewall off nor sets `publishedPorts`.
 * @param settings the value of `swarm:environment`, which may be invalid
 */
export function requiresRules(settings: unknown): boolean {
  if (valueAt(settings, FIREWALL) === false || valueAt(settings, POLICY) !== undefined) return false;
  const nodes = [valueAt(settings, ['nodes'])].flat().filter(isRecord);
  return hasPublicMachines({ machines: { kind: valueAt(settings, ['machines', 'kind']) }, nodes });
}

/** Lists the values of `from` in the rules for a TCP port. A rule without `from` counts as 0.0.0.0/0. */
function sourcesOf(rules: unknown, port: number): string[] {
  return (Array.isArray(rules) ? rules : [])
    .filter((rule) => valueAt(rule, ['protocol']) !== 'udp' && covers(valueAt(rule, ['port']), port))
    .flatMap((rule) => [valueAt(rule, ['from']) ?? '0.0.0.0/0'].flat().map(String));
}

/**
 * True if a rule applies to the port.
 * @param ports the rule's `port`: a number, a range such as `8000-8010`, or undefined for all
 */
function covers(ports: unknown, port: number): boolean {
  return ports === undefined || namesPort({ port: ports as PortRule['port'] }, { published: port, protocol: 'tcp' });
}

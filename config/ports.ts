/** Turns the firewall's settings and the ports in compose files into rules for published ports, and checks them. */
import { isDeferred } from '../components/deferred';
import type { OwnSettings } from '../components/hosts';
import { swarmPorts } from '../core/hosts/firewalls';
import { describeOpenRegistry } from '../core/hosts/open-registries';
import { mayBePublic } from '../core/hosts/public-hosts';
import {
  describeMissingRules,
  describePort,
  describePorts,
  hasOwnRule,
  isOpenToAll,
  namesPort,
  NO_RULES,
  portName,
  type PortRule,
  type PortRules,
  restrictsPorts,
  ruleFor,
  type ServicePort,
  sourcesOf,
} from '../core/hosts/published-ports';
import type { Problem } from '../core/problem';
import { grouped } from '../core/records';
import { DATA_PATH_PORT } from '../core/settings/cluster';
import type { FilteredPort } from '../core/settings/values';
import { hasStandIn } from '../core/stand-ins';
import { firewallOf } from './hosts';
import type { HttpsSettings } from './https';
import { type AwsPorts, awsPorts } from './machines/aws-ports';
import { traitsOf } from './machines/kinds';
import type { EnvironmentFile } from './schema';
import type { OutputSetting } from './stand-ins';

/** A port in a compose file of the environment. */
export interface DeclaredPort extends ServicePort {
  stack: string;
  /** Names of the nodes that may answer on it. Default: all. */
  nodes?: readonly string[];
  /** True if it leads to an image registry that asks for no login. */
  isOpenRegistry: boolean;
}

export interface DeclaredPorts {
  /** The combined effect of the hosts' rules and the security groups; undefined if all ports are open. */
  rules?: PortRules;
  /** Returns undefined for all nodes if no port has to be closed. */
  filterOf: (node: string) => OwnSettings['portFilter'];
  aws?: AwsPorts;
  /** Only the ports that the owner has opened in so many words: Docker's default would let a guest open any. */
  forGuests: PortRules;
  /** What the provider needs to check the ports that the environment doesn't declare, or has declared before. */
  preflight: { limitedPorts: number[]; portCheck?: { allow: PortRule[]; mayBePublic: boolean } };
  problems: Problem[];
  warnings: Problem[];
}

const FIREWALL = 'hosts.firewall';

/** @param sources the outputs for which the rules have stand-ins */
export function declarePorts(
  file: EnvironmentFile,
  ports: readonly DeclaredPort[],
  https: HttpsSettings | undefined,
  sources: readonly OutputSetting[] = [],
): DeclaredPorts {
  const firewall = firewallOf(file);
  const written: PortRules = { policy: firewall?.publishedPorts ?? NO_RULES.policy, allow: firewall?.allow ?? [] };
  const aws = file.machines.kind === 'aws' ? awsPorts(file.machines, written, ports, https, sources) : undefined;
  const limited = firewall && !aws ? unprotectedRegistries(ports, written) : [];
  const allow = [...written.allow, ...limited.map((port) => ({ port, from: ['members'] }))];
  const onHosts = aws?.onHosts ?? withSites({ ...written, allow }, https?.ports ?? []);
  const isUndecided = firewall && firewall.publishedPorts === undefined && !traitsOf(file.machines.kind).isCreated;
  const named = [...allow.map(withoutStandIns), ...(https?.ports ?? []).map((port) => ({ port }))];
  const portCheck = isUndecided ? { allow: named, mayBePublic: hasPublicMachines(file) } : undefined;
  const filtered = ports.filter((port) => sourcesOf(port, onHosts) !== 'anybody');
  const hasFilter = restrictsPorts(onHosts) || filtered.length > 0;
  const rules = aws?.together ?? (restrictsPorts(onHosts) ? onHosts : undefined);
  return {
    rules,
    filterOf: (node) => (hasFilter ? { rules: onHosts, ports: filteredOn(node, filtered) } : undefined),
    aws,
    forGuests: { policy: firewall?.publishedPorts ?? 'closed', allow: written.allow },
    preflight: { limitedPorts: limited, portCheck },
    problems: [
      ...(aws?.problems ?? []),
      ...sharedLoopbackProblems(ports),
      ...unfilterableProblems(filtered),
      ...(portCheck?.mayBePublic ? missingRuleProblems(ports, named) : []),
    ],
    warnings: [
      ...(aws?.warnings ?? []),
      ...(firewall?.policy === 'drop' && firewall.publishedPorts === undefined
        ? unnamedWarnings(ports, written, rules, https?.ports ?? [])
        : []),
      ...written.allow.flatMap((rule, index) => {
        const message = ruleWarning(rule, file, ports, written);
        return message === undefined ? [] : [{ path: `${FIREWALL}.allow[${index}]`, message }];
      }),
      ...registryWarnings(ports, rules, written),
    ],
  };
}

/** The preflight only asks which ports have a rule. Without the outputs, it can answer that in every preview. */
function withoutStandIns(rule: PortRule): PortRule {
  return rule.from ? { ...rule, from: rule.from.filter((source) => !hasStandIn(source)) } : rule;
}

/** True if the internet may reach an existing machine. So it may if its address is an output, as that of a cloud's server. */
export function hasPublicMachines({
  machines,
  nodes,
}: {
  machines: { kind: unknown };
  nodes: readonly { host?: unknown; address?: unknown }[];
}): boolean {
  const names = traitsOf(machines.kind).isCreated ? [] : nodes.flatMap(({ host, address }) => [host, address]);
  return names.some((name) => isDeferred(name) || (typeof name === 'string' && mayBePublic(name)));
}

/** Lists the TCP ports of registries without a login that no rule names, and that anybody would reach. */
export function unprotectedRegistries(
  ports: readonly Pick<DeclaredPort, keyof ServicePort | 'isOpenRegistry'>[],
  rules: PortRules,
): number[] {
  return ports
    .filter((port) => port.isOpenRegistry && port.protocol === 'tcp' && sourcesOf(port, rules) === 'anybody')
    .filter((port) => !rules.allow.some((rule) => namesPort(rule, port)))
    .flatMap(({ published }) => published ?? []);
}

function missingRuleProblems(ports: readonly DeclaredPort[], allow: readonly PortRule[]): Problem[] {
  return [...grouped(ports, ({ stack }) => stack)].flatMap(([stack, own]) =>
    describeMissingRules(own, allow).map((message) => ({ path: `stacks.${stack}`, message })),
  );
}

/** Opens the ports of the proxies, unless a rule has just that port: a site may be for one network only. */
function withSites(rules: PortRules, ports: readonly number[]): PortRules {
  const closed = ports.filter(
    (published) =>
      !hasOwnRule(published, 'tcp', rules) && sourcesOf({ published, protocol: 'tcp' }, rules) !== 'anybody',
  );
  return { ...rules, allow: [...rules.allow, ...closed.map((port) => ({ port }))] };
}

/**
 * Lists the ports to filter on a node. A port in host mode is skipped if its service can't run on the node, as another
 * program may use the port there.
 */
function filteredOn(node: string, ports: readonly DeclaredPort[]): FilteredPort[] {
  return ports.flatMap(({ published, protocol, mode, loopback, nodes }) =>
    published === undefined || protocol === 'sctp' || nodes?.includes(node) === false
      ? []
      : [{ published, protocol, mode, ...(loopback && { loopback }) }],
  );
}

/**
 * Reports a port that is published both on 127.0.0.1 and on all addresses. Rules match by number, so they can't tell
 * the two apart.
 */
function sharedLoopbackProblems(ports: readonly DeclaredPort[]): Problem[] {
  const onLoopback = new Map(ports.filter(({ loopback }) => loopback).map((port) => [portName(port), port]));
  return ports.flatMap((port) => {
    const other = port.loopback ? undefined : onLoopback.get(portName(port));
    // If both ports are in the routing mesh, another check reports the duplicate.
    if (!other || (other.mode === 'ingress' && port.mode === 'ingress')) return [];
    const message = `${describePort(port)} is also a port of ${other.service} on 127.0.0.1; choose another port`;
    return [{ path: `stacks.${port.stack}`, message }];
  });
}

function unfilterableProblems(filtered: readonly DeclaredPort[]): Problem[] {
  return filtered
    .filter(({ mode, published }) => mode === 'host' && published === undefined)
    .map(({ stack, service, target }) => ({
      path: `stacks.${stack}`,
      message: `${service} publishes ${target} in host mode at a port that Docker chooses, which can't be closed for IPv6; set \`published\``,
    }));
}

/** Warns of published ports that stay open to everybody, as users may expect `policy: drop` to close them. */
function unnamedWarnings(
  ports: readonly DeclaredPort[],
  { allow }: PortRules,
  rules: PortRules | undefined,
  ofSites: readonly number[],
): Problem[] {
  const isOfSite = ({ protocol, published = 0 }: DeclaredPort): boolean =>
    protocol === 'tcp' && ofSites.includes(published);
  const isMeant = (port: DeclaredPort): boolean => isOfSite(port) || allow.some((rule) => namesPort(rule, port));
  const open = ports.filter((port) => sourcesOf(port, rules) === 'anybody' && !isMeant(port));
  if (open.length === 0) return [];
  const message =
    `\`policy: drop\` doesn't close published ports, so anybody reaches ${describePorts(open).join(', ')}; set ` +
    '`publishedPorts: closed` to close the ports that no rule opens, or `publishedPorts: open` to keep them open';
  return [{ path: FIREWALL, message }];
}

/** Returns a warning if a rule probably opens more than its author intended, or has no effect. */
function ruleWarning(
  rule: PortRule,
  file: EnvironmentFile,
  ports: readonly DeclaredPort[],
  rules: PortRules,
): string | undefined {
  const ofSwarm = Object.entries(swarmPorts(file.cluster.dataPathPort ?? DATA_PATH_PORT))
    .flatMap(([protocol, numbers]) => numbers.map((published) => ({ published, protocol })))
    .filter((port) => isOpenToAll(port, { policy: 'closed', allow: [rule] }));
  if (ofSwarm.length > 0)
    return `opens the swarm's own ${ofSwarm.map(portName).join(', ')} to everybody; leave that out of the rule, or add \`from\``;
  const named = ports.filter((port) => namesPort(rule, port));
  const onLoopback = named.find(({ loopback, published }) => loopback && published === rule.port);
  if (onLoopback)
    return `doesn't open ${describePort(onLoopback)}, which is on 127.0.0.1; remove that address from the compose file, or this rule`;
  const [first] = named;
  if (first && rule.from && rules.allow.some((other) => !other.from && namesPort(other, first)))
    return `doesn't limit ${describePort(first)}, which another rule opens to everybody; remove one of them`;
  if (first || rule.port === undefined) return undefined;
  const meant = ports.find(
    (port) =>
      [port.published, port.target].includes(Number(rule.port)) &&
      !port.loopback &&
      !rules.allow.some((other) => namesPort(other, port)),
  );
  if (meant?.published !== undefined)
    return `names no published port; for ${describePort(meant)}, write ${ruleFor(meant, rule.from?.join(', '))}`;
  if (rule.from && firewallOf(file)?.policy !== 'drop')
    return "names no port of this file's stacks; to limit access to a program on the machine itself, also set `policy: drop`";
  return undefined;
}

/** Warns of a registry without a login that is open to everybody, although no rule has just its port. */
function registryWarnings(ports: readonly DeclaredPort[], rules: PortRules | undefined, written: PortRules): Problem[] {
  return ports
    .filter((port) => port.isOpenRegistry && isOpenToAll(port, rules))
    .filter(({ published }) => published !== undefined && !hasOwnRule(published, 'tcp', written))
    .map((port) => {
      const others = written.allow.some((rule) => namesPort(rule, port))
        ? ', in place of the rule that opens the port now'
        : '';
      return { path: `stacks.${port.stack}`, message: describeOpenRegistry(port) + others };
    });
}

/** Reports who may reach the published ports of a running swarm, and the problems of these ports. */
import { commandLine } from '../../../core/command-line';
import { type EngineRelease, isBefore, releaseOf } from '../../../core/engine/release';
import {
  describePorts,
  describeSources,
  type Exposure,
  inRanges,
  isOpenToAll,
  portName,
  runningPorts,
  type ServicePort,
  sourcesOf,
} from '../../../core/hosts/published-ports';
import { interimPorts } from '../../../core/https/interim';
import { grouped } from '../../../core/records';
import { NODE_IN_FIX } from '../../../core/swarm/causes/port';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import { align } from '../../../core/text/columns';
import { type Finding } from '../findings';
import { type NodeHealth } from '../nodes';
import { type PortReach } from './reachability';

/**
 * From this release of Docker, a program of the node also takes IPv6 connections for the routing mesh (moby pull
 * request 53118).
 */
const MESH_OVER_IPV6: EngineRelease = [29, 8];

/** A published port or a range of them, as `status --json` shows it. */
export interface PortStatus {
  /** `8080/tcp` or `8000-8010/udp`. */
  port: string;
  service: string;
  mode: ServicePort['mode'];
  /** In words: `anybody`, `no other machine`, `this computer, at 127.0.0.1:8080`, or addresses, networks and `members`. */
  reachedBy: string;
}

/**
 * Says who may reach each port, also those of services that the environment doesn't declare.
 * @param declared the stacks of the state. They have the same rules, except that a stack whose release has failed keeps
 * the old rules
 * @param localPorts the ports of 127.0.0.1 that lead to published TCP ports. Default: none
 */
export function portStatuses(
  snapshot: Pick<SwarmSnapshot, 'services' | 'nodes'>,
  declared: readonly Exposure[],
  localPorts: ReadonlyMap<number, number> = new Map(),
): PortStatus[] {
  const running = runningPorts(snapshot.services);
  const hasMeshOverIPv6 = snapshot.nodes.some(({ Description }) => {
    const { major = 0, minor = 0 } = releaseOf(Description.Engine.EngineVersion) ?? {};
    return !isBefore([major, minor], MESH_OVER_IPV6);
  });
  const commonRules = declared.find((stack) => stack.rules)?.rules;
  const rulesByPort = new Map(declared.flatMap(({ ports, rules }) => ports.map((port) => [portName(port), rules])));
  const declaredPorts = new Map(declared.flatMap(({ ports }) => ports).map((port) => [portName(port), port]));
  // The ports that a service still publishes although its stack no longer declares them.
  const interim = snapshot.services.flatMap(({ Spec }) => interimPorts(Spec));
  const reachedBy = (port: ServicePort): string => {
    const declaredPort = declaredPorts.get(portName(port));
    const rules = rulesByPort.get(portName(port)) ?? commonRules;
    // Such a port's old rule is still in force, but is unknown here: no stack in the state has that rule any more.
    if (!declaredPort && interim.some(({ PublishedPort }) => PublishedPort === port.published))
      return 'as before, until the proxies are deployed';
    const local = port.protocol === 'tcp' ? localPorts.get(port.published ?? 0) : undefined;
    if (local !== undefined && sourcesOf({ ...port, loopback: declaredPort?.loopback }, rules) === 'anybody')
      return `this computer, at 127.0.0.1:${local}`;
    const sources = describeSources({ ...port, loopback: declaredPort?.loopback }, rules);
    // Only declared ports have a rule for IPv6. A port in host mode needs one, and from Docker 29.8 any port.
    const lacksIPv6Rule = port.mode === 'host' ? declaredPort?.mode !== 'host' : hasMeshOverIPv6 && !declaredPort;
    const isOpenForIPv6 = lacksIPv6Rule && sourcesOf(port, rules) !== 'anybody';
    return isOpenForIPv6 ? `${sources}; over IPv6 maybe anybody` : sources;
  };
  return inRanges(running, (port) => `${port.service} ${port.mode} ${reachedBy(port)}`).map(({ first, numbers }) => ({
    port: `${numbers}/${first.protocol}`,
    service: first.service,
    mode: first.mode,
    reachedBy: reachedBy(first),
  }));
}

/** @param tried the results of connections to the ports. Default: none were made, so that the table has no such column */
export function portsText(ports: readonly PortStatus[], tried: readonly PortReach[] = []): string {
  const rows = ports.map((port) => [
    port.port,
    port.service,
    port.mode === 'host' ? 'nodes with a task' : 'all nodes',
    port.reachedBy,
    tried.length > 0 ? reachText(port, tried) : '',
  ]);
  return align([['PORT', 'SERVICE', 'PUBLISHED ON', 'OPEN TO', tried.length > 0 ? 'CONNECTS' : ''], ...rows]);
}

/** Returns one result for a range, or `5671 unused; 5672 ok` if those of its tried ports differ. */
function reachText({ port, service }: PortStatus, tried: readonly PortReach[]): string {
  const [numbers = '', protocol] = port.split('/');
  const [first = 0, last = first] = numbers.split('-').map(Number);
  const byPort = grouped(
    tried.filter((one) => one.service === service),
    (one) => one.port,
  );
  const known = new Map<number, string>();
  for (let number = first; number <= last; number++) {
    const text = resultOnNodes(byPort.get(`${number}/${protocol}`) ?? []);
    if (text !== 'unknown') known.set(number, text);
  }
  const [common = 'unknown', ...others] = new Set(known.values());
  if (others.length === 0) return common;
  return [...known].map(([number, text]) => `${number} ${text}`).join('; ');
}

function resultOf({ state, warning, isUnused }: PortReach): string {
  // An unused port is closed to other machines, and has never answered, so it needs no listener.
  if (isUnused) return 'unused';
  return state === 'broken' || warning !== undefined ? 'no' : state;
}

/** Returns `ok`, or the number of nodes with each result: `no on 1, ok on 2`. */
function resultOnNodes(tried: readonly PortReach[]): string {
  const results = tried.map(resultOf);
  const counts = [...grouped(results, String)].sort(([one], [other]) => (one < other ? -1 : 1));
  if (counts.length <= 1) return results[0] ?? 'unknown';
  return counts.map(([result, { length }]) => `${result} on ${length}`).join(', ');
}

/** A node whose firewall rules for published ports may not be in force, so that closed ports may be open. */
export interface FilterProblem {
  node: string;
  problem: string;
  /** True if the node couldn't be asked. */
  isUnknown?: true;
  /** True if the node isn't in the environment, so that no run can give it the rules. */
  isUndeclared?: true;
}

/** Names the limited ports that answer anybody on the nodes that were joined by hand, as those have no rules. */
export function undeclaredNodeProblems(
  nodes: readonly Pick<NodeHealth, 'name' | 'state' | 'isUndeclared'>[],
  { services }: Pick<SwarmSnapshot, 'services'>,
  declared: readonly Exposure[],
): FilterProblem[] {
  const rules = declared.find((stack) => stack.rules)?.rules;
  const limited = runningPorts(services).filter((port) => port.mode === 'ingress' && !isOpenToAll(port, rules));
  if (limited.length === 0) return [];
  const problem = `it isn’t in the environment, so it has no rules, and anybody reaches ${describePorts(limited).join(', ')} there`;
  return nodes
    .filter(({ isUndeclared, state }) => isUndeclared && state === 'ready')
    .map(({ name }) => ({ node: name, problem, isUndeclared: true }));
}

export function filterFindings(environment: string, problems: readonly FilterProblem[]): Finding[] {
  return problems.map(({ node, problem, isUnknown, isUndeclared }): Finding => {
    if (isUndeclared) {
      const fix = `add it to \`nodes\`, and run: ${commandLine('up', environment)}`;
      return { severity: 'warning', code: 'port-unfiltered', subject: node, cause: problem, fix };
    }
    return {
      severity: 'problem',
      code: isUnknown ? 'port-unknown' : 'port-unfiltered',
      subject: node,
      cause: `${isUnknown ? 'its rules for published ports are unknown' : 'closed ports may be open'}: ${problem}`,
      fix: isUnknown ? 'check that the machine runs, and try again' : commandLine('up', environment, '--refresh'),
    };
  });
}

/** Returns each cause once, with all ports and nodes that have it. Leaves out the ports that can never be tried. */
export function reachabilityFindings(results: readonly PortReach[]): Finding[] {
  const failed = results.filter(({ state, cause }) => state !== 'ok' && cause !== undefined);
  // A port has a warning if nothing listens there, but the service may work on another of its ports.
  const unused = results.filter(({ warning }) => warning !== undefined);
  const causes = [...grouped(failed, ({ cause, fix }) => `${cause} ${fix}`).values()].map((all): Finding => {
    const { state, cause, fix, node: first } = all[0];
    const whereAndWhy = `on ${[...new Set(all.map(({ node }) => node))].join(', ')}: ${cause}`;
    if (state === 'unknown')
      return {
        severity: 'warning',
        code: 'port-unknown',
        cause: `it is unknown whether ${listOf(all)} can be reached ${whereAndWhy}`,
      };
    return {
      severity: 'problem',
      code: 'port-unreachable',
      services: [...new Set(all.map(({ service }) => service))],
      cause: `${listOf(all)} can’t be reached ${whereAndWhy}`,
      fix: fix?.replace(NODE_IN_FIX, first),
    };
  });
  const warnings = [...grouped(unused, ({ service, warning }) => `${service} ${warning}`).values()].map(
    (all): Finding => ({
      severity: 'warning',
      code: 'port-unused',
      cause: `nothing answers at ${listOf(all)}: ${all[0].warning}`,
    }),
  );
  return [...causes, ...warnings];
}

/** Returns `port 80/tcp, 81/tcp of shop_web and 5000/tcp of registry_registry`. */
function listOf(results: readonly PortReach[]): string {
  const texts = [...grouped(results, ({ service }) => service)].map(
    ([service, all]) => `${[...new Set(all.map(({ port }) => port))].join(', ')} of ${service}`,
  );
  return `port ${texts.join(' and ')}`;
}

/** Says who may reach the ports that a running swarm publishes. */
import { align } from '../../core/columns';
import { commandLine } from '../../core/command-line';
import { isBefore, type Release, releaseOf } from '../../core/engine/release';
import { withFix } from '../../core/errors';
import {
  describeSources,
  type Exposure,
  inRanges,
  portName,
  runningPorts,
  type ServicePort,
  sourcesOf,
} from '../../core/hosts/published-ports';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';

/** From this release, a program of the node also takes IPv6 connections for the routing mesh (moby pull request 53118). */
const MESH_OVER_IPV6: Release = [29, 8];

/** A published port or a range of them, as `status --json` shows it. */
export interface PortStatus {
  /** `8080/tcp` or `8000-8010/udp`. */
  port: string;
  service: string;
  mode: ServicePort['mode'];
  /** In words: `anybody`, `no other machine`, or addresses, networks and `members`. */
  reachedBy: string;
}

/**
 * Says who may reach each port, also those of services that the environment doesn't declare.
 * @param declared the stacks of the environment, which all have the same rules or none
 */
export function portStatuses(
  look: Pick<SwarmSnapshot, 'services' | 'nodes'>,
  declared: readonly Exposure[],
): PortStatus[] {
  const running = runningPorts(look.services);
  const hasMeshOverIPv6 = look.nodes.some(({ Description }) => {
    const { major = 0, minor = 0 } = releaseOf(Description.Engine.EngineVersion) ?? {};
    return !isBefore([major, minor], MESH_OVER_IPV6);
  });
  const rules = declared.find((stack) => stack.rules)?.rules;
  const known = new Map(declared.flatMap(({ ports }) => ports).map((port) => [portName(port), port]));
  const reachedBy = (port: ServicePort): string => {
    const own = known.get(portName(port));
    const sources = describeSources({ ...port, loopback: own?.loopback }, rules);
    const lacksRule = port.mode === 'host' ? own?.mode !== 'host' : hasMeshOverIPv6 && !own;
    const isOpenForIPv6 = lacksRule && sourcesOf(port, rules) !== 'anybody';
    return isOpenForIPv6 ? `${sources}; over IPv6 maybe anybody` : sources;
  };
  return inRanges(running, (port) => `${port.service} ${port.mode} ${reachedBy(port)}`).map(({ first, numbers }) => ({
    port: `${numbers}/${first.protocol}`,
    service: first.service,
    mode: first.mode,
    reachedBy: reachedBy(first),
  }));
}

export function portsText(ports: readonly PortStatus[]): string {
  const rows = ports.map(({ port, service, mode, reachedBy }) => [
    port,
    service,
    mode === 'host' ? 'nodes with a task' : 'all nodes',
    reachedBy,
  ]);
  return align([['PORT', 'SERVICE', 'PUBLISHED ON', 'OPEN TO'], ...rows]);
}

/** A node on which closed ports may be open. */
export interface FilterProblem {
  node: string;
  problem: string;
}

export function filterProblemsText(environment: string, problems: readonly FilterProblem[]): string {
  const lines = problems.map(({ node, problem }) => `${node}: closed ports may be open: ${problem}`);
  return withFix(lines.join('\n'), commandLine('up', environment, '--refresh'));
}

/** Formats the health of a swarm for the user. */
import { align } from '../../columns';
import { commandLine } from '../../command-line';
import { lostVolumeFix } from '../volumes/advice';
import type { NodeHealth, ServiceHealth, SwarmHealth } from '.';

/** @param logs by name of a service, the last log lines of its failed task */
export function healthText(
  environment: string,
  health: SwarmHealth,
  logs: ReadonlyMap<string, string> = new Map(),
): string {
  const { nodes, services } = health;
  const sections = [
    `${environment}: ${health.isHealthy ? 'healthy' : 'unhealthy, see below'}; ${quorumText(health)}`,
    align([['NODE', 'ROLE', 'STATE', 'AVAILABILITY', 'ADDRESS', 'DOCKER'], ...nodes.map(nodeRow)]),
  ];
  if (services.length > 0) sections.push(align([['SERVICE', 'RUNNING', 'ON'], ...services.map(serviceRow)]));
  const problems = [
    ...nodes.filter(({ problem }) => problem !== undefined).map((node) => nodeProblem(node)),
    ...nodes.flatMap((node) => hostnameWarning(environment, node)),
    ...services
      .filter(({ problems: own }) => own.length > 0)
      .map((service) => serviceProblem(environment, service, logs)),
  ];
  return [...sections, ...problems].join('\n\n');
}

function quorumText({ managers: { total, reachable, spare } }: SwarmHealth): string {
  const margin = spare === 0 ? 'if one more fails, the swarm loses quorum' : `${spare} more can fail`;
  return `${reachable} of ${total} managers reachable, ${margin}`;
}

function nodeRow({ name, role, isLeader, state, availability, address, engine }: NodeHealth): string[] {
  return [name, isLeader ? 'leader' : role, state, availability, address, engine];
}

function serviceRow({ name, running, desired, nodes }: ServiceHealth): string[] {
  return [name, `${running}/${desired}`, nodes.join(' ')];
}

function nodeProblem({ name, role, problem = '' }: NodeHealth): string {
  const fix =
    role === 'manager'
      ? 'start the machine; if it is lost for good, remove it from the environment file and make another node a manager'
      : 'start the machine; its tasks run on other nodes in the meantime, unless they are pinned to it';
  return `${name}: ${problem}\n  fix: ${fix}`;
}

function hostnameWarning(environment: string, { name, hostname }: NodeHealth): string[] {
  if (hostname === undefined) return [];
  const fix = `set it again: ${commandLine('up', environment, '--refresh')}`;
  return [`warning: ${name} has the host name ${hostname}, which constraints on node.hostname go by\n  fix: ${fix}`];
}

function serviceProblem(
  environment: string,
  { name, problems, missingVolume }: ServiceHealth,
  logs: ReadonlyMap<string, string>,
): string {
  const log = logs.get(name)?.trimEnd().split('\n') ?? [];
  const lines = [...problems, ...(log.length > 0 ? ['last log lines:', ...log.map((line) => `  ${line}`)] : [])];
  if (missingVolume) lines.push(`fix: bring that node back, or ${lostVolumeFix(environment, missingVolume)}`);
  return `${name}: ${lines.join('\n  ')}`;
}

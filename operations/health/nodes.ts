/** Judges the nodes of a swarm, and compares them with the declared ones. */
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { type Usage, usageCells } from '../../core/hosts/usage';
import { canonicalAddress } from '../../core/ip-addresses';
import { type NodeStep } from '../../core/swarm/examination/evidence';
import { quorumOf } from '../../core/swarm/membership/quorum';
import { addressOf, compareNames, entryOf, isManager, isNamed, isReady, nameOf } from '../../core/swarm/nodes';
import { align } from '../../core/text/columns';
import { isDrainedByProvider } from '../update/drain';
import type { ExpectedNode } from './declared';
import type { Finding, FindingCode } from './findings';

/** The fix for a node that wasn't examined, as the environment has no login for it. */
const START_FIX = 'start the machine, or remove the node from the swarm';

type Declared = Omit<ExpectedNode, 'connection'>;

export interface NodeHealth {
  /** Absent if the swarm has no entry for the node. */
  id?: string;
  name: string;
  /** Its host name, if that is not its name in the environment. */
  hostname?: string;
  role: 'manager' | 'worker';
  isLeader: boolean;
  /** The state in Docker: ready, down, disconnected or unknown. `missing` if the swarm has no entry for it. */
  state: string;
  availability: string;
  /** Who has drained or paused it; absent for an active node. */
  inactiveBy?: 'file' | 'update' | 'hand';
  address: string;
  /** Version of Docker. */
  engine: string;
  /** True for an entry that stands for no node of the environment, such as that of an earlier machine. */
  isUndeclared?: true;
  /** True if its machine isn't in the swarm. */
  isMissing?: true;
  /** True for a manager that the other managers can't reach. */
  isUnreachable?: true;
  /** Undefined if the node is healthy. */
  problem?: string;
  fix?: string;
  /** Further faults, which may be effects of its problem. */
  details?: string[];
  /** The step that `repair` would take. */
  step?: NodeStep;
  /** True if a fault of its machine may keep tasks from running or being reached there. */
  isBroken?: true;
  /** Names of some nodes that it doesn't know by gossip. */
  unknownPeers?: string[];
  /** True if its machine answers. Absent if the machine wasn't examined. */
  isMachineThere?: boolean;
  /** Absent if the machine wasn't asked, or didn't answer. */
  usage?: Usage;
}

export interface Quorum {
  total: number;
  reachable: number;
  /** How many more managers can fail before the swarm loses quorum. */
  spare: number;
}

export function quorumAmong(nodes: readonly ApiNode[]): Quorum {
  const members = nodes.filter(isManager);
  const reachable = members.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === 'reachable').length;
  return { total: members.length, reachable, spare: Math.max(0, reachable - quorumOf(members.length)) };
}

/** Returns a row for each entry in the swarm's list of nodes, and for each declared node that has no entry there. */
export function judgeNodes(entries: readonly ApiNode[], declared: readonly Declared[]): NodeHealth[] {
  const entryByDeclared = new Map(declared.map((node) => [node, entryOf(node, entries)]));
  const declaredByEntry = new Map([...entryByDeclared].map(([node, entry]) => [entry, node]));
  return [
    ...entries.map((entry) => nodeHealth(entry, declaredByEntry.get(entry))),
    ...declared.filter((node) => !entryByDeclared.get(node)).map(missingNode),
  ].sort((one, other) => compareNames(one.name, other.name));
}

function nodeHealth(node: ApiNode, declared: Declared | undefined): NodeHealth {
  const { ID, ManagerStatus, Spec, Status, Description } = node;
  const problem = problemOf(node);
  // Swarm lists a node by its host name, which a boot may have reset. The row then gets the declared name. That is only
  // done for a ready node, as an entry that is down may be that of an earlier machine.
  const isRenamed = declared !== undefined && isReady(node) && !isNamed(node, declared);
  return {
    id: ID,
    name: isRenamed ? declared.name : nameOf(node),
    ...(isRenamed && { hostname: nameOf(node) }),
    role: isManager(node) ? 'manager' : 'worker',
    isLeader: ManagerStatus?.Leader ?? false,
    state: Status.State,
    availability: Spec.Availability,
    ...(Spec.Availability !== 'active' && { inactiveBy: whoDeactivated(node, declared) }),
    address: addressOf(node),
    engine: Description.Engine.EngineVersion,
    ...(!declared && { isUndeclared: true }),
    ...(isUnreachableManager(node) && { isUnreachable: true }),
    ...(problem !== undefined && { problem }),
  };
}

function whoDeactivated(node: ApiNode, declared: Declared | undefined): NodeHealth['inactiveBy'] {
  if (node.Spec.Availability === declared?.availability) return 'file';
  return isDrainedByProvider(node) ? 'update' : 'hand';
}

function problemOf(node: ApiNode): string | undefined {
  if (!isReady(node)) return [node.Status.State, node.Status.Message].filter(Boolean).join(': ');
  return isUnreachableManager(node) ? 'unreachable for the other managers' : undefined;
}

function isUnreachableManager(node: ApiNode): boolean {
  return isManager(node) && node.ManagerStatus?.Reachability !== 'reachable';
}

function missingNode({ name, role, address }: Declared): NodeHealth {
  return {
    name,
    role: role === 'manager' ? 'manager' : 'worker',
    isLeader: false,
    state: 'missing',
    availability: '-',
    address: canonicalAddress(address),
    engine: '-',
    isMissing: true,
    problem: 'is not in the swarm',
  };
}

export function nodeFindings(environment: string, nodes: readonly NodeHealth[]): Finding[] {
  const refresh = commandLine('up', environment, '--refresh');
  return nodes.flatMap((node) => {
    const { name, problem, details, step, hostname, inactiveBy } = node;
    const findings: Finding[] = [];
    if (problem !== undefined) {
      const fix = node.fix ?? (node.isMissing ? `let it join again: ${refresh}` : START_FIX);
      findings.push({ severity: 'problem', code: codeOf(node), subject: name, cause: problem, details, fix, step });
    }
    if (hostname !== undefined) {
      const cause = `${name} has the host name ${hostname}, so constraints on node.hostname no longer match ${name}`;
      findings.push({ severity: 'warning', code: 'hostname-changed', cause, fix: `restore the host name: ${refresh}` });
    }
    if (inactiveBy === 'hand' || inactiveBy === 'update') findings.push(maintenanceFinding(environment, node));
    return [...findings, ...unitFindings(environment, node)];
  });
}

function unitFindings(environment: string, { name, usage = {} }: NodeHealth): Finding[] {
  const warning = (cause: string, unit: string): Finding => ({
    severity: 'warning',
    code: 'unit-stopped',
    subject: name,
    cause,
    fix: commandLine('ssh', environment, name, '--', `systemctl enable --now ${unit}`),
  });
  return [
    ...(usage.isDockerDisabled ? [warning('Docker won’t start at the next boot', 'docker')] : []),
    ...(usage.stoppedTimers ?? []).map((timer) => warning(`${timer} is stopped, so it starts no jobs`, timer)),
  ];
}

function codeOf({ isMissing, isUndeclared, state, isUnreachable, usage, isMachineThere }: NodeHealth): FindingCode {
  if (isMissing) return 'node-missing';
  if (isUndeclared) return 'machine-problem';
  if (state !== 'ready' || isUnreachable) return 'node-down';
  const isExaminedWithoutUsage = isMachineThere !== undefined && !usage;
  return isExaminedWithoutUsage ? 'machine-unknown' : 'machine-problem';
}

function maintenanceFinding(
  environment: string,
  { name, hostname = name, availability, inactiveBy }: NodeHealth,
): Finding {
  const state = availability === 'drain' ? 'drained' : 'paused';
  const cause =
    inactiveBy === 'update'
      ? `${name} is ${state} for an update of its machine; if the update was interrupted, run it again`
      : `${name} was ${state} by hand; to activate the node: ${activateCommand(environment, hostname)}`;
  return { severity: 'intended', code: 'node-drained', cause };
}

export function activateCommand(environment: string, hostname: string): string {
  return commandLine('docker', environment, '--', `node update --availability active ${hostname}`);
}

export function quorumText({ total, reachable, spare }: Quorum): string {
  // A single manager is the user's choice, and there is no majority to lose.
  if (total === 1) return '1 manager';
  const margin = spare === 0 ? 'if one more fails, the swarm loses quorum' : `${spare} more can fail`;
  return `${reachable} of ${total} managers reachable, ${margin}`;
}

export function nodesTable(nodes: readonly NodeHealth[]): string {
  const rows = nodes.map(({ name, role, isLeader, state, availability, address, engine, usage }) => [
    ...[name, isLeader ? 'leader' : role, state, availability, address, engine],
    ...usageCells(usage),
  ]);
  return align([['NODE', 'ROLE', 'STATE', 'AVAILABILITY', 'ADDRESS', 'DOCKER', 'MEMORY', 'DISK', 'LOAD'], ...rows]);
}

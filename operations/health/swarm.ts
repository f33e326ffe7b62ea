/** Judges the nodes, quorum and services of a swarm, and formats the result. */
import { align } from '../../core/columns';
import { commandLine, subcommandLine } from '../../core/command-line';
import type { ApiNode, ApiService, ApiTask } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { type Usage, usageCells } from '../../core/hosts/usage';
import { canonicalAddress } from '../../core/ip-addresses';
import { addressOf, compareNames, isManager, isReady, nameOf } from '../../core/swarm/membership/nodes';
import { quorumOf } from '../../core/swarm/membership/quorum';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { judgeConvergence, type ServiceConvergence } from '../../core/swarm/services/convergence';
import { recentCrashLoops } from '../../core/swarm/services/failure-signs';
import { isStoppedJob } from '../../core/swarm/services/jobs';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { hasContainer, isFailed, lastOf, reasonOf } from '../../core/swarm/services/tasks';
import { lostVolumeFix } from '../../core/swarm/volumes/advice';
import { reasonToWait, type StatefulService, statefulServices } from '../../core/swarm/volumes/location';
import { replicasBeforeStop } from '../../core/swarm/volumes/marks';
import { type Diagnosis, diagnosisLines, type FailingService } from '../services/diagnose';

export interface NodeHealth {
  name: string;
  /** Its host name, if that is not its name in the environment. */
  hostname?: string;
  role: 'manager' | 'worker';
  isLeader: boolean;
  /** The state in Docker: ready, down, disconnected or unknown. */
  state: string;
  availability: string;
  address: string;
  /** Version of Docker. */
  engine: string;
  /** Undefined if the node is healthy. */
  problem?: string;
  /** Default: start the machine. */
  fix?: string;
  /** Something that isn't right, and doesn't make the swarm unhealthy. */
  warning?: string;
  /** Absent if the machine wasn't asked, or didn't answer. */
  usage?: Usage;
}

export interface ServiceHealth {
  name: string;
  running: number;
  desired: number;
  /** Names of the nodes that it runs on. */
  nodes: string[];
  /** One problem per line; empty if all replicas are running. */
  problems: string[];
  /** Id of a failed task, whose log may contain the cause. */
  failedTask?: string;
  /** What was found out about its problems. */
  diagnosis?: Diagnosis;
  /** A volume that it waits for, whose node is down or has left the swarm. */
  missingVolume?: string;
}

export interface SwarmHealth {
  /** True if every node is ready, every manager is reachable, and every service is fully replicated. */
  isHealthy: boolean;
  managers: {
    total: number;
    reachable: number;
    /** How many more managers can fail before the swarm loses quorum. */
    spare: number;
  };
  nodes: NodeHealth[];
  /** Without scheduled jobs. */
  services: ServiceHealth[];
}

const PAUSED = 'its update is paused';

const STOPPED = 'is stopped for a move or restore of its volumes; if that was interrupted, run it again';

/** @param now milliseconds since 1970 */
export function healthOf(look: SwarmSnapshot, now = Date.now()): SwarmHealth {
  const nodes = look.nodes.map(nodeHealth).sort((one, other) => compareNames(one.name, other.name));
  const members = look.nodes.filter(isManager);
  const reachable = members.filter(({ ManagerStatus }) => ManagerStatus?.Reachability === 'reachable').length;
  const updates = new Map(look.services.map(({ ID, UpdateStatus }) => [ID, UpdateStatus]));
  const judged = judgeConvergence(
    look.services.filter(({ Spec }) => !isScheduled(Spec)),
    look.tasks,
    look.nodes,
  );
  const stateful = new Map(statefulServices(look).map((one) => [one.service.ID, one]));
  const stopped = new Set(
    look.services.filter(({ Spec }) => replicasBeforeStop(Spec) !== undefined).map(({ ID }) => ID),
  );
  const jobs = new Set(look.services.filter(({ Spec }) => isStoppedJob(Spec)).map(({ ID }) => ID));
  const services = judged.services.map((service) => ({
    ...serviceHealth(service, updates.get(service.id), recentCrashLoops(service.places, now)),
    ...volumeProblem(service, stateful.get(service.id)),
    ...(stopped.has(service.id) && { problems: [STOPPED] }),
    ...(jobs.has(service.id) && stoppedJobProblem(service, look.tasks)),
  }));
  return {
    isHealthy:
      nodes.every(({ problem }) => problem === undefined) && services.every(({ problems }) => problems.length === 0),
    managers: { total: members.length, reachable, spare: Math.max(0, reachable - quorumOf(members.length)) },
    nodes,
    services,
  };
}

function nodeHealth(node: ApiNode): NodeHealth {
  const { ManagerStatus, Spec, Status, Description } = node;
  const problem = nodeProblem(node);
  return {
    name: nameOf(node),
    role: isManager(node) ? 'manager' : 'worker',
    isLeader: ManagerStatus?.Leader ?? false,
    state: Status.State,
    availability: Spec.Availability,
    address: addressOf(node),
    engine: Description.Engine.EngineVersion,
    ...(problem !== undefined && { problem }),
  };
}

function nodeProblem(node: ApiNode): string | undefined {
  if (!isReady(node)) return [node.Status.State, node.Status.Message].filter(Boolean).join(': ');
  if (isManager(node) && node.ManagerStatus?.Reachability !== 'reachable') return 'unreachable for the other managers';
  return undefined;
}

/** @param loops a line for each replica that only runs for a moment */
function serviceHealth(judged: ServiceConvergence, update: ApiService['UpdateStatus'], loops: string[]): ServiceHealth {
  const { name, running, desired, nodes, line, errors, suspect } = judged;
  const paused = update?.State.endsWith('paused') ? [`${PAUSED}: ${update.Message ?? ''}`.trim()] : [];
  const isShort = running < desired;
  const own = isShort ? [line.replace(`${name} `, '')] : loops;
  const taskErrors = isShort ? errors : errors.filter((error) => !/ failed \d+ times$/.test(error));
  return {
    name,
    running,
    desired,
    nodes,
    problems: [...own, ...(own.length > 0 ? taskErrors : []), ...paused],
    ...(own.length > 0 && hasContainer(suspect) && { failedTask: suspect?.ID }),
  };
}

/** Returns what a diagnosis begins with; undefined if the problem isn't one of its tasks, or has its own explanation. */
export function failingService({ name, failedTask }: ServiceHealth, look: SwarmSnapshot): FailingService | undefined {
  const service = look.services.find(({ Spec }) => Spec.Name === name);
  if (!service || replicasBeforeStop(service.Spec) !== undefined) return undefined;
  if (isStoppedJob(service.Spec)) return { name, errors: [], suspect: look.tasks.find(({ ID }) => ID === failedTask) };
  const [judged] = judgeConvergence([service], look.tasks, look.nodes).services;
  const stateful = statefulServices(look).find((one) => one.service === service);
  return judged?.suspect && !volumeProblem(judged, stateful).problems ? judged : undefined;
}

/** Explains a job that a failed deployment has stopped: swarm only says that no node meets its constraints. */
function stoppedJobProblem({ id }: ServiceConvergence, tasks: readonly ApiTask[]): Partial<ServiceHealth> {
  const last = lastOf(
    tasks.filter((task) => task.ServiceID === id && (isFailed(task) || task.Status.State === 'complete')),
  );
  const failed = last && isFailed(last) ? last : undefined;
  const reason = failed && reasonOf(failed);
  return {
    problems: ['stopped after its deployment failed; the next one runs it again', ...(reason ? [reason] : [])],
    failedTask: hasContainer(failed) ? failed?.ID : undefined,
  };
}

/** Explains a service that waits for its data: swarm only says that no node meets its constraints. */
function volumeProblem({ running, desired }: ServiceConvergence, stateful?: StatefulService): Partial<ServiceHealth> {
  const reason = stateful && running < desired ? reasonToWait(stateful.service.Spec, stateful) : undefined;
  if (!stateful || reason === undefined) return {};
  const isMissing = !stateful.nodes.some(isReady);
  return { problems: [reason], failedTask: undefined, ...(isMissing && { missingVolume: stateful.volumes[0] }) };
}

/** Shows nodes by their names in the environment. Swarm knows their host names, which a boot may have reset. */
export function withEnvironmentNames(
  health: SwarmHealth,
  machines: readonly { name: string; address: string }[],
): SwarmHealth {
  const nodes = health.nodes.map((node) => {
    // An entry that is down may be that of an earlier machine at the address.
    const machine = machines.find(
      ({ address }) => node.state === 'ready' && canonicalAddress(address) === node.address,
    );
    const isRenamed = machine !== undefined && machine.name.toLowerCase() !== node.name.toLowerCase();
    return isRenamed ? { ...node, name: machine.name, hostname: node.name } : node;
  });
  // Machines from one image may all have the same host name.
  const nameOf = (hostname: string): string => {
    const named = nodes.filter((node) => (node.hostname ?? node.name) === hostname);
    return named.length === 1 ? (named[0]?.name ?? hostname) : hostname;
  };
  return {
    ...health,
    nodes: nodes.sort((one, other) => compareNames(one.name, other.name)),
    services: health.services.map((service) => ({ ...service, nodes: service.nodes.map(nameOf) })),
  };
}

export function healthText(environment: string, health: SwarmHealth): string {
  const { nodes, services } = health;
  const sections = [
    `${environment}: ${health.isHealthy ? 'healthy' : 'unhealthy, see below'}; ${quorumText(health)}`,
    align([
      ['NODE', 'ROLE', 'STATE', 'AVAILABILITY', 'ADDRESS', 'DOCKER', 'MEMORY', 'DISK', 'LOAD'],
      ...nodes.map(nodeRow),
    ]),
  ];
  if (services.length > 0) sections.push(align([['SERVICE', 'RUNNING', 'ON'], ...services.map(serviceRow)]));
  const problems = [
    ...nodes.filter(({ problem }) => problem !== undefined).map(nodeProblemText),
    ...nodes.flatMap(({ name, warning }) => (warning === undefined ? [] : `warning: ${name}: ${warning}`)),
    ...nodes.flatMap((node) => hostnameWarning(environment, node)),
    ...services.filter(({ problems: own }) => own.length > 0).map((service) => serviceProblem(environment, service)),
  ];
  return [...sections, ...problems].join('\n\n');
}

function quorumText({ managers: { total, reachable, spare } }: SwarmHealth): string {
  const margin = spare === 0 ? 'if one more fails, the swarm loses quorum' : `${spare} more can fail`;
  return `${reachable} of ${total} managers reachable, ${margin}`;
}

function nodeRow({ name, role, isLeader, state, availability, address, engine, usage }: NodeHealth): string[] {
  return [name, isLeader ? 'leader' : role, state, availability, address, engine, ...usageCells(usage)];
}

function serviceRow({ name, running, desired, nodes }: ServiceHealth): string[] {
  return [name, `${running}/${desired}`, nodes.join(' ')];
}

function nodeProblemText({ name, role, problem = '', fix }: NodeHealth): string {
  const start =
    role === 'manager'
      ? 'start the machine; if it is lost for good, remove it from the environment file and make another node a manager'
      : 'start the machine; its tasks run on other nodes in the meantime, unless they are pinned to it';
  return withFix(`${name}: ${problem}`, fix ?? start);
}

function hostnameWarning(environment: string, { name, hostname }: NodeHealth): string[] {
  if (hostname === undefined) return [];
  const fix = `set it again: ${commandLine('up', environment, '--refresh')}`;
  return [withFix(`warning: ${name} has the host name ${hostname}, which constraints on node.hostname go by`, fix)];
}

function serviceProblem(environment: string, { name, problems, missingVolume, diagnosis }: ServiceHealth): string {
  const text = `${name}: ${[...problems, ...(diagnosis ? diagnosisLines(diagnosis) : [])].join('\n  ')}`;
  // All its tasks run again, so the cause of the pause is gone.
  const isOnlyPaused = problems.every((problem) => problem.startsWith(PAUSED));
  const own = isOnlyPaused ? `finish the update: ${subcommandLine('restart', environment, name)}` : diagnosis?.fix;
  const fix = missingVolume ? `bring that node back, or ${lostVolumeFix(environment, missingVolume)}` : own;
  return fix === undefined ? text : withFix(text, fix);
}

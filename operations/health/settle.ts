/**
 * Checks the health of an environment at the end of a command such as `up`. Tasks, ports and certificates take a while
 * to work after a change, so each kind of problem gets some time to go away before it is reported.
 */
import { type ApiTask } from '../../core/docker/types';
import { type CrashVerdict, describeTrial } from '../../core/swarm/services/rollout/crashes';
import { reasonOf } from '../../core/swarm/services/tasks';
import { answerSecondsOf, startSecondsOf } from '../access/limits';
import { type Observation, pollUntilDone } from '../access/wait';
import { diagnose, diagnosisLines } from '../services/diagnose';
import { type Deployments, examine, judgeSnapshot, readDeployments } from '.';
import type { AskMachines, HealthAccess } from './answers';
import { type DeclaredEnvironment } from './declared';
import { bySeverity, type Finding, isProblem, kindOf } from './findings';
import { type CertificateHealth } from './network/certificates';
import { serviceOf } from './network/routes';
import { readSnapshot } from './read';
import { type Health, type Observations } from './verdict';
import { CrashWatch } from './workloads/crash-watch';

/** Time for tasks to start that the run didn't wait for, as after a power cut, unless their stack sets its own. */
const RECOVERY_SECONDS = 120;

/**
 * Time for a server that already listens on another port to open the expected port, and for nodes to learn of a new
 * task.
 */
const CONNECTION_SECONDS = 30;

/** Time for proxies that have just started to get their certificates. */
const CERTIFICATE_SECONDS = 30;

/** Longest time to watch for repeated crashes. Three crashes in a row take less time. */
const CRASH_WATCH_SECONDS = 600;

/**
 * The part of an environment that a command is responsible for. Problems elsewhere are reported, but don't fail the
 * command.
 */
export interface HealthScope {
  /** Returns true for the name and stack of a declared service that has to work. */
  hasService: (name: string, stack: string) => boolean;
  /** `members`: each declared node has to be in the swarm, and may be down. `ready`: none may be down. Default: neither. */
  nodes?: 'members' | 'ready';
}

export interface WaitOptions {
  /** Seconds to wait for nodes that have to be ready. */
  nodeSeconds: number;
  /** Returns true for a certificate that is worth waiting for. Default: none is. */
  isBeingIssued?: (certificate: CertificateHealth) => boolean;
  /** Default: the machines are asked now. */
  ask?: AskMachines;
  /** Gets a line whenever the reason to wait changes. */
  status: (line: string) => void;
}

export interface Settled extends Pick<Deployments, 'histories'> {
  health: Health;
  /** The problems within the scope. */
  failures: Finding[];
}

/**
 * Polls until no problem is left that is still worth waiting for. All time limits count from the start of this call.
 * Each round first judges the managers' snapshot, and only asks the machines if the snapshot gives no reason to wait. A
 * service that crashes repeatedly ends the wait at once.
 * @throws NoManager
 */
export async function awaitHealth(
  declared: DeclaredEnvironment,
  access: HealthAccess,
  scope: HealthScope,
  { nodeSeconds, isBeingIssued, ask, status }: WaitOptions,
): Promise<Settled> {
  const deployments = await readDeployments(declared, access);
  const wanted = deployments.services.filter(({ name, stack }) => scope.hasService(name, stack));
  const stackOf = new Map(wanted.map(({ name, stack }) => [name, stack]));
  const watch = new CrashWatch((name) => stackOf.has(name));
  const begin = Date.now();
  const isWithin = (seconds: number): boolean => Date.now() - begin < seconds * 1000;
  // True if the service is in the scope, and its time isn't up: its stack's own limit, or else `seconds`.
  const mayWaitFor = (service: string, seconds: number, limitOf = answerSecondsOf): boolean => {
    const stack = declared.stacks.find(({ name }) => name === stackOf.get(service));
    return stack !== undefined && isWithin(limitOf(stack, seconds));
  };

  const reasonToWaitInSwarm = (
    { nodes, services }: Observations,
    crashes: Map<string, CrashVerdict>,
  ): string | undefined => {
    const service = services.find(({ name, waitsFor }) => {
      const mayRecover = waitsFor === 'tasks' || (waitsFor === 'node' && scope.nodes === 'ready');
      return mayRecover && mayWaitFor(name, RECOVERY_SECONDS, startSecondsOf);
    });
    if (service) return `${service.name}: ${service.problems.join('; ')}`;
    // After a crash, the service's new task is watched for a while, to see whether it crashes too.
    for (const { name, waitsFor } of services) {
      const verdict = crashes.get(name);
      if (!waitsFor && verdict?.kind === 'waiting' && isWithin(CRASH_WATCH_SECONDS))
        return describeTrial(name, verdict);
    }
    const node = nodes.find(({ problem, isUndeclared }) => problem !== undefined && !isUndeclared);
    if (!node || scope.nodes !== 'ready' || !isWithin(nodeSeconds)) return undefined;
    return `${node.name}: ${node.problem}`;
  };

  const reasonToWaitOnMachines = ({
    routes = [],
    reachability = [],
    certificates = [],
    siteErrors = [],
  }: Health): string | undefined => {
    const connections = [
      ...routes.map((route) => ({ ...route, service: serviceOf(route.target) })),
      ...reachability.map((port) => ({ ...port, target: `port ${port.port} of ${port.service}` })),
    ];
    const broken = connections.find(
      ({ state, service, mayBeStarting }) =>
        state === 'broken' && mayWaitFor(service, mayBeStarting ? RECOVERY_SECONDS : CONNECTION_SECONDS),
    );
    if (broken) return `${broken.target}: ${broken.cause ?? ''}`;
    const error = siteErrors.find(({ service }) => mayWaitFor(service, RECOVERY_SECONDS));
    if (error) return error.cause;
    const certificate = isBeingIssued && isWithin(CERTIFICATE_SECONDS) ? certificates.find(isBeingIssued) : undefined;
    return certificate && `the certificate of ${certificate.name}`;
  };

  const statuses = new Map<string, ApiTask['Status']>();
  const context = { signal: access.signal, status };
  return pollUntilDone({ step: 'the swarm', intervalMs: 1000 }, context, async (): Promise<Observation<Settled>> => {
    const snapshot = await readSnapshot(access, statuses);
    const crashes = watch.judge(snapshot, Date.now());
    // The services that keep crashing.
    const repeated = [...crashes].flatMap(([name, one]) => (one.kind === 'repeated' ? { name, ...one } : []));
    const swarm = judgeSnapshot(snapshot, { nodes: declared.nodes, services: deployments.services });
    const swarmReason = repeated.length > 0 ? undefined : reasonToWaitInSwarm(swarm, crashes);
    if (swarmReason !== undefined) return { pending: swarmReason };
    const examined = await examine(declared, deployments, snapshot, access, ask);
    const machineReason = repeated.length > 0 ? undefined : reasonToWaitOnMachines(examined);
    if (machineReason !== undefined) return { pending: machineReason };
    const crashFindings = await Promise.all(repeated.map((one) => crashFinding(one, access)));
    const health = withCrashes(examined, crashFindings);
    const failures = health.findings.filter((finding) => isInScope(finding, scope, (name) => stackOf.has(name)));
    return { done: { health, failures, histories: deployments.histories } };
  });
}

function isInScope(finding: Finding, { nodes }: HealthScope, hasService: (name: string) => boolean): boolean {
  if (!isProblem(finding)) return false;
  if (kindOf(finding) === 'membership') return nodes !== undefined;
  return kindOf(finding) === 'node' ? nodes === 'ready' : (finding.services?.some(hasService) ?? false);
}

async function crashFinding(
  { name, crash, count }: { name: string } & Extract<CrashVerdict, { kind: 'repeated' }>,
  access: HealthAccess,
): Promise<Finding> {
  const { cause, log, fix } = await diagnose({ name, errors: [], suspect: crash }, access);
  return {
    severity: 'problem',
    code: 'service-failing',
    services: [name],
    subject: name,
    cause: `has crashed ${count} times in a row: ${cause ?? reasonOf(crash) ?? 'unknown cause'}`,
    details: diagnosisLines({ log }),
    fix,
  };
}

/** Adds the findings about crashes, in place of the other service findings for the same services. */
function withCrashes(health: Health, crashes: readonly Finding[]): Health {
  if (crashes.length === 0) return health;
  const names = crashes.flatMap(({ services = [] }) => services);
  const isReplaced = (finding: Finding): boolean =>
    kindOf(finding) === 'service' && names.some((name) => finding.services?.includes(name));
  const findings = bySeverity([...crashes, ...health.findings.filter((finding) => !isReplaced(finding))]);
  return { ...health, isHealthy: false, findings };
}

/** Looks for the reason why a service fails: in its task's container, on its node, in the registry and in the swarm. */
import { commandLine } from '../../core/command-line';
import { ApiError } from '../../core/docker/engine-api';
import type { ApiContainer, ApiTask } from '../../core/docker/types';
import { freeSpaceText, isNearlyFull } from '../../core/hosts/usage';
import { explainPullFailure, isBuiltOnNodes, registryOf } from '../../core/registries';
import { quote } from '../../core/ssh/shell';
import { type Cause } from '../../core/swarm/cause';
import { fullNetwork } from '../../core/swarm/causes/addresses';
import { causeInContainer } from '../../core/swarm/causes/container';
import { fullDisk } from '../../core/swarm/causes/node';
import { fixForErrors, reportsFullDisk } from '../../core/swarm/causes/task';
import { isReady, nameOf } from '../../core/swarm/nodes';
import { type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { type FailedPull } from '../../core/swarm/services/rollout/failure-signs';
import { hasContainer, isEnded } from '../../core/swarm/services/tasks';
import { logExcerpt } from '../../core/text/log-excerpt';
import { printable } from '../../core/text/printable';
import { within } from '../../core/time-limit';
import { type ConnectedMachine, type RunOnManager } from '../access/access';
import type { Investigation } from '../access/on-node';
import { askRegistry } from '../access/registry-logins';
import { readSwarm } from '../access/services';
import { readUsage } from './usage';

export type FailingService = Pick<
  ServiceConvergence,
  'name' | 'errors' | 'suspect' | 'knownCause' | 'unaddressed' | 'failedPull' | 'fix' | 'isServerFault' | 'isOverdue'
>;

export interface Diagnosis {
  /** Absent if swarm's own errors name it, or it is unknown. */
  cause?: string;
  fix: string;
  /** The last lines of the task's log. */
  log: string[];
}

/** Enough to reach the error above a long stack trace. */
const LOG_LINES = 100;

/** Time limit for reading each piece of evidence, as the node may be unreachable. */
const READ_SECONDS = 15;

/**
 * Returns the cause and fix for a failing service, judging by its `suspect`: the task that may show why it fails.
 * Evidence that can't be read is left out, as the failure itself has to be reported in any case.
 */
export async function diagnose(service: FailingService, investigation: Investigation): Promise<Diagnosis> {
  const { name, errors, suspect, fix } = service;
  const reading = suspect && hasContainer(suspect) ? lastLogLines(suspect.ID, investigation) : Promise.resolve([]);
  const causeOf = async (): Promise<Cause | undefined> => {
    if (service.knownCause) return service.knownCause;
    // If a task runs and only doesn't answer, `errors` has the cause already.
    if (!suspect || service.isServerFault) return undefined;
    return findCause(service, suspect, reading, investigation);
  };
  const [found, log] = await Promise.all([causeOf(), reading]);
  if (found) return { ...found, log };
  const command = commandLine(log.length > 0 ? 'logs' : 'tasks', investigation.environment, name);
  const mayBeStarting = suspect && !isEnded(suspect) && errors.length === 0;
  let unknown = 'no further cause is known';
  if (mayBeStarting) unknown = 'it may still be starting';
  else if (log.length > 0) unknown = 'look for the cause in the log';
  return {
    fix:
      fix ??
      fixForErrors(errors, service.isOverdue ? suspect?.Status.State : undefined) ??
      `${unknown}; see: ${command}`,
    log,
  };
}

/** Returns the few lines of a task's log that an error quotes. */
export async function lastLogLines(
  task: string,
  access: Pick<Investigation, 'onManager' | 'signal'>,
): Promise<string[]> {
  return logExcerpt(await readLogTail(task, access));
}

/** Reads the log of one task, as that of its service also has tasks that were stopped. Empty if it can't be read. */
export async function readLogTail(task: string, access: Pick<Investigation, 'onManager' | 'signal'>): Promise<string> {
  const text = await attempt(access, (signal) =>
    access.onManager(({ api }) => api.taskLogs(task, { tail: LOG_LINES, signal })),
  );
  // The engine's complaint about a node that is down is no line of the task.
  return text?.replace(/^Error grabbing logs: .*$/gm, '') ?? '';
}

/** Reads a piece of evidence. Returns undefined if that fails, or takes more than READ_SECONDS. */
async function attempt<T>(
  { signal }: Pick<Investigation, 'signal'>,
  read: (signal: AbortSignal) => Promise<T>,
): Promise<T | undefined> {
  try {
    return await within({ signal, seconds: READ_SECONDS }, read);
  } catch {
    signal.throwIfAborted();
    return undefined;
  }
}

/** The node of a task. */
interface TaskNode {
  node: string;
  machine?: ConnectedMachine;
}

/** Checks in this order: a network without free addresses, a failed pull, a cause in the container, a full disk. */
async function findCause(
  { failedPull, unaddressed }: FailingService,
  task: ApiTask,
  log: Promise<string[]>,
  access: Investigation,
): Promise<Cause | undefined> {
  // `unaddressed` is a task that has got no IP addresses yet.
  const full =
    unaddressed && (await attempt(access, (signal) => findFullNetwork(unaddressed, access.onManager, signal)));
  if (full) return full;
  const taskNode = await nodeOfTask(task, access);
  const { node, machine } = taskNode;
  if (!hasContainer(task) && failedPull) return explainPull(failedPull, task, taskNode, access);
  const found = causeInContainer(task, node, await containerOf(task, access, taskNode));
  if (found || !machine) return found;
  // The disk is only blamed if the task's error or log says so, as it may have filled up after the task had ended.
  if (![task.Status.Err ?? '', ...(await log)].some(reportsFullDisk)) return undefined;
  const disk = (await attempt(access, (signal) => readUsage(machine.ssh, signal)))?.disk;
  return disk && isNearlyFull(disk) ? fullDisk(node, disk) : undefined;
}

/** Reads the container of a task on its node. @returns undefined if the container is gone or the node is unreachable */
export async function containerOf(
  task: ApiTask,
  access: Investigation,
  taskNode?: TaskNode,
): Promise<ApiContainer | undefined> {
  const id = task.Status.ContainerStatus?.ContainerID;
  const { machine } = taskNode ?? (await nodeOfTask(task, access));
  return id && machine ? attempt(access, (signal) => machine.api.container(id, { signal })) : undefined;
}

async function nodeOfTask({ NodeID: id }: ApiTask, access: Investigation): Promise<TaskNode> {
  const node = id
    ? await attempt(access, (signal) => access.onManager(({ api }) => api.node(id, { signal })))
    : undefined;
  if (!node) return { node: 'its node' };
  return {
    node: nameOf(node),
    machine: isReady(node) ? await attempt(access, () => access.machineOf(node)) : undefined,
  };
}

async function findFullNetwork(
  task: ApiTask,
  onManager: RunOnManager,
  signal: AbortSignal,
): Promise<Cause | undefined> {
  const [snapshot, networks] = await Promise.all([
    readSwarm(onManager, { signal }),
    onManager(({ api }) => api.networks({}, { signal })),
  ]);
  const service = snapshot.services.find(({ ID }) => ID === task.ServiceID);
  // The service may have been rolled back since.
  return service && fullNetwork({ ...service, Spec: { ...service.Spec, TaskTemplate: task.Spec } }, networks, snapshot);
}

/**
 * Explains a failed pull. Up to Docker 29.6, the task's error is only `No such image`. The real error then comes from
 * asking the registry, or else from Docker's journal on the node.
 */
async function explainPull(
  { image, error: reported }: FailedPull,
  task: ApiTask,
  { node, machine }: TaskNode,
  access: Investigation,
): Promise<Cause | undefined> {
  const hasLogin = access.logins[registryOf(image)] !== undefined;
  if (isBuiltOnNodes(image)) return explainPullFailure(image, reported, hasLogin);
  const lacksReason = reported.includes('No such image');
  const refusal = lacksReason ? await attempt(access, (signal) => refusalOf(image, access, signal)) : undefined;
  if (refusal !== undefined) return explainPullFailure(image, refusal, hasLogin);
  const [usage, logged] = await Promise.all([
    machine && attempt(access, (signal) => readUsage(machine.ssh, signal)),
    machine && lacksReason ? attempt(access, (signal) => loggedPullError(machine, task, signal)) : undefined,
  ]);
  const error = lacksReason ? logged : reported;
  const disk = usage?.disk;
  // Goes by the error, not by the free space: a pull that has filled the disk gives its space back.
  if (disk && reportsFullDisk(error ?? ''))
    return { ...fullDisk(node, disk), cause: `${node} has no room for ${image}: ${freeSpaceText(disk)}` };
  if (error === undefined) {
    const space = disk ? `, with ${freeSpaceText(disk)}` : '';
    return {
      cause: `${node} could not pull ${image} for an unknown reason${space}`,
      fix: `run \`docker pull ${image}\` there to see why`,
    };
  }
  const explained = explainPullFailure(image, error, hasLogin);
  // If the task's own error has the reason, the message already shows it, so the cause doesn't repeat it.
  return lacksReason ? explained : { ...explained, cause: `cannot pull ${image}` };
}

/** @returns undefined if the registry has the image */
async function refusalOf(image: string, access: Investigation, signal: AbortSignal): Promise<string | undefined> {
  return access.onManager(({ api }) =>
    askRegistry(api, image, access.logins, signal).then(
      () => undefined,
      (error: unknown) => (error instanceof ApiError ? error.parts.cause : undefined),
    ),
  );
}

/** Source of the message: moby, daemon/cluster/executor/container/controller.go, Prepare. */
async function loggedPullError(
  { ssh }: ConnectedMachine,
  task: ApiTask,
  signal: AbortSignal,
): Promise<string | undefined> {
  const command = `journalctl -u docker -o cat -n 2000 | grep -F ${quote(task.ID)} || true`;
  const journal = await ssh.run('reading the log of Docker', command, { signal });
  const error = /msg="pulling image failed" error="((?:[^"\\]|\\.)*)"/.exec(journal)?.[1];
  return error && printable(error.replace(/\\(["\\])/g, '$1'));
}

/** Returns the lines that follow a service's problems, without the fix. */
export function diagnosisLines({ cause, log }: Pick<Diagnosis, 'cause' | 'log'>): string[] {
  return [
    ...(cause === undefined ? [] : [cause]),
    ...(log.length > 0 ? ['last log lines:'] : []),
    ...log.map((line) => `  ${line}`),
  ];
}

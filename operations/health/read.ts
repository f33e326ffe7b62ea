/**
 * Reads from the swarm and the machines what the health checks of this folder judge: tasks, scheduled jobs, backups,
 * the causes of failing services, and the firewall rules for ports. For certificates, see network/read-certificates.ts.
 */
import { type ApiService, type ApiTask } from '../../core/docker/types';
import { firstLineOf } from '../../core/errors';
import { EARLIER_RULES_FILE } from '../../core/hosts/published-ports';
import { scriptCall } from '../../core/ssh/script';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { compareNames } from '../../core/swarm/nodes';
import { isScheduled, jobStateOf } from '../../core/swarm/schedules/marks';
import { isAnyJob } from '../../core/swarm/services/mode';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type ConnectedMachine, type SwarmAccess } from '../access/access';
import type { Investigation } from '../access/on-node';
import { readSwarm } from '../access/services';
import { STATE_SCRIPT } from '../backup/program';
import { runScheduler } from '../schedules/program';
import { diagnose, lastLogLines } from '../services/diagnose';
import { markUnhealthy } from '../services/unhealthy';
import { type BackupHealth, backupHealthOf, unknownBackup } from './backups';
import { type FilterProblem } from './network/ports';
import { type JobHealth, jobHealthOf } from './workloads/jobs';
import { isRecent } from './workloads/restarts';
import { failingService, type ServiceHealth } from './workloads/services';

/**
 * Reads the swarm, and finds out which tasks of its services were stopped as unhealthy.
 * @param cache the statuses that earlier calls have found, by task id; for callers that poll
 */
export async function readSnapshot(
  investigation: Investigation,
  cache?: Map<string, ApiTask['Status']>,
): Promise<SwarmSnapshot> {
  const snapshot = await readSwarm(investigation.onManager, investigation);
  const lasting = new Set(snapshot.services.filter(({ Spec }) => !isAnyJob(Spec)).map(({ ID }) => ID));
  const matters = (task: ApiTask): boolean => lasting.has(task.ServiceID) && isRecent(task, Date.now());
  const marked = await markUnhealthy(snapshot.tasks.filter(matters), investigation, cache);
  const byId = new Map(marked.map((task) => [task.ID, task]));
  return { ...snapshot, tasks: snapshot.tasks.map((task) => byId.get(task.ID) ?? task) };
}

export async function readJobHealth(snapshot: SwarmSnapshot, access: SwarmAccess): Promise<JobHealth[]> {
  const jobs = snapshot.services
    .filter(({ Spec }) => isScheduled(Spec))
    .sort((one, other) => compareNames(one.Spec.Name, other.Spec.Name));
  return Promise.all(
    jobs.map(async (job) => {
      const due = await access.onManager((manager) => dueOf(manager, job, access.signal));
      const health = jobHealthOf(job, snapshot.tasks, due, Date.now() / 1000);
      return health.failedTask === undefined
        ? health
        : { ...health, log: await lastLogLines(health.failedTask, access) };
    }),
  );
}

/** Returns the time of a job's next run. If no timer has stored that time yet, the scheduler program computes it. */
async function dueOf(
  { ssh }: ConnectedMachine,
  { Spec, UpdatedAt }: ApiService,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { due, times, timeZone, isSuspended } = jobStateOf(Spec);
  if (due !== undefined || isSuspended) return due;
  const deployed = Math.floor(Date.parse(UpdatedAt) / 1000);
  return runScheduler(ssh, 'finding the next time of a job', ['next', deployed, times, timeZone], signal).then(
    Number,
    () => undefined,
  );
}

const STATE_SECONDS = 20;

/** Asks a node about its last backup. The state is `unknown` if it doesn't answer. */
export async function readBackupHealth(node: MachineEndpoint, { logIn, signal }: SwarmAccess): Promise<BackupHealth> {
  try {
    const ssh = await logIn(node);
    const { command, stdin } = scriptCall({ shell: 'bash', text: STATE_SCRIPT });
    const options = { stdin, timeoutSeconds: STATE_SECONDS, signal };
    return backupHealthOf(node.name, await ssh.run('reading the result of its backup', command, options));
  } catch (error) {
    return unknownBackup(node.name, firstLineOf(error));
  }
}

/**
 * Looks for the causes of the services' problems and restarts.
 * @returns the services, each with a diagnosis if its tasks allow one
 */
export function withDiagnoses(
  services: readonly ServiceHealth[],
  snapshot: SwarmSnapshot,
  investigation: Investigation,
): Promise<ServiceHealth[]> {
  return Promise.all(
    services.map(async (service): Promise<ServiceHealth> => {
      const failing = failingService(service, snapshot);
      return failing ? { ...service, diagnosis: await diagnose(failing, investigation) } : service;
    }),
  );
}

/**
 * Asks a node whether its rules for published ports are in force.
 * After a change, a node also has its earlier rules until the run removes them. They are only a problem after that.
 * @param isReplacing returns true if a run still has to remove the earlier rules
 * @returns its problem, if it has one
 */
export async function readFilterProblems(
  node: MachineEndpoint,
  { logIn, signal }: SwarmAccess,
  isReplacing: () => boolean,
): Promise<FilterProblem[]> {
  const options = { step: 'checking its rules for published ports', timeoutSeconds: STATE_SECONDS, signal };
  try {
    const command = `sh /etc/pulumi-swarm/ports/load --check && { [ ! -e ${EARLIER_RULES_FILE} ] || echo earlier; }`;
    const { code, stdout } = await (await logIn(node)).exec(command, options);
    if (code !== 0) return [{ node: node.name, problem: 'their rules were changed or removed' }];
    const isLeftOver = stdout.trim() === 'earlier' && !isReplacing();
    return isLeftOver ? [{ node: node.name, problem: 'the node was down when old rules were removed' }] : [];
  } catch (error) {
    return [{ node: node.name, problem: firstLineOf(error), isUnknown: true }];
  }
}

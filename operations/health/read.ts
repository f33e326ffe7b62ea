/** Asks the machines for what the other files here judge. The certificates have read-certificates.ts. */
import { type ApiService } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { EARLIER_RULES_FILE } from '../../core/hosts/published-ports';
import { scriptCall } from '../../core/ssh/script';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { compareNames } from '../../core/swarm/membership/nodes';
import { isScheduled, jobStateOf } from '../../core/swarm/schedules/marks';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { type ConnectedMachine, type SwarmAccess } from '../access/access';
import { runScheduler } from '../schedules/program';
import { diagnose, type Investigation, lastLogLines } from '../services/diagnose';
import stateScript from './backup-state.sh';
import { type BackupHealth, backupHealthOf, unknownBackup } from './backups';
import { type JobHealth, jobHealthOf } from './jobs';
import { type FilterProblem } from './ports';
import { failingService, type ServiceHealth } from './swarm';

export function readJobHealth(
  manager: ConnectedMachine,
  look: SwarmSnapshot,
  signal: AbortSignal,
): Promise<JobHealth[]> {
  const jobs = look.services
    .filter(({ Spec }) => isScheduled(Spec))
    .sort((one, other) => compareNames(one.Spec.Name, other.Spec.Name));
  return Promise.all(
    jobs.map(async (job) => jobHealthOf(job, look.tasks, await dueOf(manager, job, signal), Date.now() / 1000)),
  );
}

/** Returns the next time of a job. Until a timer has stored it, asks the program that will. */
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
    const { command, stdin } = scriptCall({ shell: 'bash', text: stateScript });
    const options = { stdin, timeoutSeconds: STATE_SECONDS, signal };
    return backupHealthOf(node.name, await ssh.run('reading the result of its backup', command, options));
  } catch (error) {
    return unknownBackup(node.name, messageOf(error).split('\n')[0] ?? '');
  }
}

/** Looks for the causes of the services' problems. @returns the services, with a diagnosis where their tasks allow one */
export function withDiagnoses(
  services: readonly ServiceHealth[],
  look: SwarmSnapshot,
  investigation: Investigation,
): Promise<ServiceHealth[]> {
  return Promise.all(
    services.map(async (service): Promise<ServiceHealth> => {
      const failing = service.problems.length > 0 ? failingService(service, look) : undefined;
      return failing ? { ...service, diagnosis: await diagnose(failing, investigation) } : service;
    }),
  );
}

/** Returns the last log lines of the failed runs, by the names of their jobs. */
export async function jobLogs(jobs: readonly JobHealth[], access: SwarmAccess): Promise<Map<string, string[]>> {
  const logs = jobs.map(
    async ({ name, failedTask }) =>
      [name, failedTask === undefined ? [] : await lastLogLines(failedTask, access)] as const,
  );
  return new Map(await Promise.all(logs));
}

/**
 * Asks a node whether its rules for published ports are in force.
 * @param isReplacing returns true if a run still has to end the earlier rules
 * @returns its problem, if it has one
 */
export async function readFilterProblems(
  node: MachineEndpoint,
  { logIn, signal }: SwarmAccess,
  isReplacing: () => boolean = () => true,
): Promise<FilterProblem[]> {
  const options = { step: 'checking its rules for published ports', timeoutSeconds: STATE_SECONDS, signal };
  try {
    const command = `sh /etc/pulumi-swarm/ports/load --check && { [ ! -e ${EARLIER_RULES_FILE} ] || echo earlier; }`;
    const { code, stdout } = await (await logIn(node)).exec(command, options);
    if (code !== 0) return [{ node: node.name, problem: 'their rules were changed or removed' }];
    const isLeftOver = stdout.trim() === 'earlier' && !isReplacing();
    return isLeftOver ? [{ node: node.name, problem: 'the node was down when old rules were removed' }] : [];
  } catch (error) {
    return [{ node: node.name, problem: messageOf(error).split('\n')[0] ?? '' }];
  }
}

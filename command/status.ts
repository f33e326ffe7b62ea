/** Shows nodes, quorum, services, ports, schedules and backups of a running swarm, with reasons for problems. */
import { setTimeout as sleep } from 'node:timers/promises';
import type { Command } from 'commander';
import { messageOf } from '../core/errors';
import type { Exposure } from '../core/hosts/published-ports';
import { type CertificateHealth, certificatesText } from '../core/https/certificate-health';
import { ConnectionPool } from '../core/ssh/pool';
import { healthOf } from '../core/swarm/health';
import { withEnvironmentNames } from '../core/swarm/health/names';
import { healthText } from '../core/swarm/health/text';
import { portStatuses, portsText, runningPorts } from '../core/swarm/ports';
import { jobHealthText } from '../core/swarm/schedules/health';
import { type BackupHealth, backupHealthText } from '../operations/backup/health';
import { readJobHealth } from '../operations/jobs';
import type { ConnectedMachine, RunOnManager } from '../provider/shared/access';
import { readSwarm } from '../provider/shared/services';
import { backupNodesAmong, readBackupHealth } from './backup-nodes';
import { environmentCommand, targetOf } from './environment';
import { httpsAmong, readCertificates } from './https/certificates';
import { nodesOf, resourcesOf, type Target as Node } from './nodes';
import { exposuresOf, stacksAmong } from './stacks';
import { interruption, withSwarm } from './swarm';

/** Lines of a failed task's log: enough for the reason, few enough to keep the table visible. */
const LOG_LINES = 5;
/** Timeout for the log, as its node may be unreachable. */
const LOG_SECONDS = 10;

const WATCH_MILLISECONDS = 2000;
const CLEAR_SCREEN = '\x1b[2J\x1b[H';

export function addStatus(program: Command): void {
  environmentCommand(
    program,
    'status',
    'show nodes, quorum, services, ports, schedules and backups, with the reasons for problems',
  )
    .option('--json', 'print the status as JSON')
    .option('--watch', 'refresh every two seconds')
    .action(async (name: string | undefined, { json, watch }: { json?: true; watch?: true }) => {
      const target = targetOf(name);
      const signal = interruption();
      const resources = resourcesOf(target);
      const nodes = nodesOf(target, resources);
      const exposures = exposuresOf(stacksAmong(resources));
      const pool = new ConnectionPool();
      const readBackups = (): Promise<BackupHealth[]> =>
        Promise.all(backupNodesAmong(resources).map((node) => readBackupHealth(pool, node, signal)));
      const work = async (onManager: RunOnManager): Promise<void> => {
        const certificates = (): Promise<CertificateHealth[]> =>
          readCertificates(httpsAmong(resources), { pool, onManager, signal });
        const show = (): Promise<boolean> =>
          showStatus(
            { ...target, nodes, exposures },
            onManager,
            readBackups(),
            certificates(),
            json ? 'json' : 'text',
            signal,
          );
        if (watch) await repeat(show, signal);
        else if (!(await show())) process.exitCode = 1;
      };
      await withSwarm(target, signal, work, nodes).finally(() => pool.close());
    });
}

async function repeat(show: () => Promise<unknown>, signal: AbortSignal): Promise<void> {
  while (!signal.aborted) {
    process.stdout.write(CLEAR_SCREEN);
    await show().catch((error: unknown) => {
      console.log(messageOf(error));
    });
    await sleep(WATCH_MILLISECONDS, undefined, { signal }).catch(() => undefined);
  }
}

/** Prints the state of the swarm. @returns true if it is healthy */
async function showStatus(
  { environment, nodes, exposures }: { environment: string; nodes: readonly Node[]; exposures: readonly Exposure[] },
  onManager: RunOnManager,
  pendingBackups: Promise<BackupHealth[]>,
  pendingCertificates: Promise<CertificateHealth[]>,
  format: 'text' | 'json',
  signal: AbortSignal,
): Promise<boolean> {
  const { swarm, jobs, ports, logs } = await onManager(async (manager) => {
    const look = await readSwarm((work) => work(manager));
    const seen = {
      swarm: withEnvironmentNames(healthOf(look), nodes),
      ports: portStatuses(runningPorts(look.services), exposures),
      jobs: await readJobHealth(manager, look, signal),
    };
    const all = [...seen.swarm.services, ...seen.jobs];
    return { ...seen, logs: format === 'text' ? await failureLogs(manager, all) : undefined };
  });
  const backups = await pendingBackups;
  const certificates = await pendingCertificates;
  const isHealthy =
    swarm.isHealthy &&
    [...jobs, ...backups].every(({ problems }) => problems.length === 0) &&
    certificates.every(({ state }) => state === 'valid');
  const health = {
    ...swarm,
    isHealthy,
    ...(ports.length > 0 && { ports }),
    ...(jobs.length > 0 && { jobs }),
    ...(backups.length > 0 && { backups }),
    ...(certificates.length > 0 && { certificates }),
  };
  console.log(logs ? healthText(environment, health, logs) : JSON.stringify(health, undefined, 2));
  if (logs && ports.length > 0) console.log(`\n${portsText(ports)}`);
  if (logs && jobs.length > 0) console.log(`\n${jobHealthText(environment, jobs, logs)}`);
  if (logs && backups.length > 0) console.log(`\n${backupHealthText(environment, backups)}`);
  if (logs && certificates.length > 0) console.log(`\n${certificatesText(certificates)}`);
  return isHealthy;
}

async function failureLogs(
  { api }: ConnectedMachine,
  services: readonly { name: string; failedTask?: string }[],
): Promise<Map<string, string>> {
  const failed = services.flatMap(({ name, failedTask }) => (failedTask === undefined ? [] : [{ name, failedTask }]));
  const logs = failed.map(async ({ name, failedTask }): Promise<[string, string]> => {
    const log = api.taskLogs(failedTask, { tail: LOG_LINES, timeoutSeconds: LOG_SECONDS });
    return [name, await log.catch((error: unknown) => `its log can't be read: ${messageOf(error)}`)];
  });
  return new Map(await Promise.all(logs));
}

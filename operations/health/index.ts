/** Everything that `status` checks. Each file beside this one judges one part and formats it. */
import { type Exposure, runningPorts } from '../../core/hosts/published-ports';
import { type NodeEndpoint, type MachineEndpoint } from '../../core/swarm/endpoints';
import { type SwarmAccess } from '../access/access';
import { readSwarm } from '../access/services';
import { type BackupHealth, backupHealthText } from './backups';
import { type CertificateHealth, certificatesText } from './certificates';
import { type JobHealth, jobHealthText } from './jobs';
import { type PortStatus, portStatuses, portsText, type FilterProblem, filterProblemsText } from './ports';
import { readJobHealth, readBackupHealth, failureLogs, readFilterProblems } from './read';
import { type DeployedHttps, readCertificates } from './read-certificates';
import { type SwarmHealth, withEnvironmentNames, healthOf, healthText } from './swarm';

/** What an environment declares, and a swarm doesn't know. */
export interface DeclaredParts {
  nodes: readonly NodeEndpoint[];
  exposures: readonly Exposure[];
  /** The nodes that make backups. */
  backupNodes: readonly MachineEndpoint[];
  /** The nodes that have rules for published ports. */
  filteringNodes: readonly MachineEndpoint[];
  https?: DeployedHttps;
}

/** As `status --json` prints it. Parts that an environment doesn't have are left out. */
export interface Health extends SwarmHealth {
  ports?: PortStatus[];
  filterProblems?: FilterProblem[];
  jobs?: JobHealth[];
  backups?: BackupHealth[];
  certificates?: CertificateHealth[];
}

/** @throws NoManager; what other machines don't answer is unknown, and so not healthy */
export async function readHealth(declared: DeclaredParts, access: SwarmAccess): Promise<Health> {
  const [{ snapshot, jobs }, backups, certificates] = await Promise.all([
    access.onManager(async (manager) => {
      const seen = await readSwarm((work) => work(manager));
      return { snapshot: seen, jobs: await readJobHealth(manager, seen, access.signal) };
    }),
    Promise.all(declared.backupNodes.map((node) => readBackupHealth(node, access))),
    readCertificates(declared.https, access),
  ]);
  const swarm = withEnvironmentNames(healthOf(snapshot), declared.nodes);
  const ports = portStatuses(runningPorts(snapshot.services), declared.exposures);
  // A node that is down is reported as that, and a login there would only wait for its timeout.
  const isDown = (name: string): boolean => swarm.nodes.some((node) => node.name === name && node.state !== 'ready');
  const asked = declared.filteringNodes.filter(({ name }) => !isDown(name));
  const filterProblems = (await Promise.all(asked.map((node) => readFilterProblems(node, access)))).flat();
  return {
    ...swarm,
    isHealthy:
      swarm.isHealthy &&
      filterProblems.length === 0 &&
      [...jobs, ...backups].every(({ problems }) => problems.length === 0) &&
      certificates.every(({ state }) => state === 'valid'),
    ...(ports.length > 0 && { ports }),
    ...(filterProblems.length > 0 && { filterProblems }),
    ...(jobs.length > 0 && { jobs }),
    ...(backups.length > 0 && { backups }),
    ...(certificates.length > 0 && { certificates }),
  };
}

/** Returns the tables of `status`, with the last log lines of failed tasks. */
export async function describeHealth(environment: string, health: Health, { onManager }: SwarmAccess): Promise<string> {
  const { services, ports, filterProblems, jobs, backups, certificates } = health;
  const logs = await onManager((manager) => failureLogs(manager, [...services, ...(jobs ?? [])]));
  const sections = [
    healthText(environment, health, logs),
    ports && portsText(ports),
    filterProblems && filterProblemsText(environment, filterProblems),
    jobs && jobHealthText(environment, jobs, logs),
    backups && backupHealthText(environment, backups),
    certificates && certificatesText(certificates),
  ];
  return sections.filter(Boolean).join('\n\n');
}

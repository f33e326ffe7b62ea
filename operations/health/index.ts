/** Everything that `status` checks. Each file beside this one judges one part and formats it. */
import { STACK_LABEL } from '../../core/compose/objects';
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
import { type ReleaseNotice, releaseNotices, releaseNoticesText } from './releases';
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
  /** Names of the stacks whose last deployment has failed. Default: none. */
  failedStacks?: readonly string[];
}

/** As `status --json` prints it. Parts that an environment doesn't have are left out. */
export interface Health extends SwarmHealth {
  releases?: ReleaseNotice[];
  ports?: PortStatus[];
  filterProblems?: FilterProblem[];
  jobs?: JobHealth[];
  backups?: BackupHealth[];
  certificates?: CertificateHealth[];
}

/** @throws NoManager; what other machines don't answer is unknown, and so not healthy */
export async function readHealth(declared: DeclaredParts, access: SwarmAccess): Promise<Health> {
  const [{ snapshot, jobs }, configs, backups, certificates] = await Promise.all([
    access.onManager(async (manager) => {
      const seen = await readSwarm((work) => work(manager));
      return { snapshot: seen, jobs: await readJobHealth(manager, seen, access.signal) };
    }),
    access.onManager(({ api }) => api.configs({ label: [STACK_LABEL] })),
    Promise.all(declared.backupNodes.map((node) => readBackupHealth(node, access))),
    readCertificates(declared.https, access),
  ]);
  const swarm = withEnvironmentNames(healthOf(snapshot), declared.nodes);
  const releases = releaseNotices(configs, declared.failedStacks ?? []);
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
    ...(releases.length > 0 && { releases }),
    ...(ports.length > 0 && { ports }),
    ...(filterProblems.length > 0 && { filterProblems }),
    ...(jobs.length > 0 && { jobs }),
    ...(backups.length > 0 && { backups }),
    ...(certificates.length > 0 && { certificates }),
  };
}

/** Returns the tables of `status`, with the last log lines of failed tasks. */
export async function describeHealth(environment: string, health: Health, { onManager }: SwarmAccess): Promise<string> {
  const { services, releases, ports, filterProblems, jobs, backups, certificates } = health;
  const logs = await onManager((manager) => failureLogs(manager, [...services, ...(jobs ?? [])]));
  const sections = [
    healthText(environment, health, logs),
    releases && releaseNoticesText(environment, releases),
    ports && portsText(ports),
    filterProblems && filterProblemsText(environment, filterProblems),
    jobs && jobHealthText(environment, jobs, logs),
    backups && backupHealthText(environment, backups),
    certificates && certificatesText(certificates),
  ];
  return sections.filter(Boolean).join('\n\n');
}

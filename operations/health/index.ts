/** Everything that `status` checks. Each file beside this one judges one part and formats it. */
import { STACK_LABEL } from '../../core/compose/objects';
import { type Exposure } from '../../core/hosts/published-ports';
import { type NodeEndpoint, type MachineEndpoint } from '../../core/swarm/endpoints';
import { type SwarmSnapshot } from '../../core/swarm/services/replicas';
import { type SwarmAccess } from '../access/access';
import { readSwarm } from '../access/services';
import { type Investigation } from '../services/diagnose';
import { type BackupHealth, backupHealthText } from './backups';
import { type CertificateHealth, certificatesText } from './certificates';
import { type JobHealth, jobHealthText } from './jobs';
import { withMachines } from './machines';
import { type PendingChange, pendingChanges, pendingText } from './pending';
import { type PortStatus, portStatuses, portsText, type FilterProblem, filterProblemsText } from './ports';
import { readJobHealth, readBackupHealth, jobLogs, readFilterProblems, withDiagnoses } from './read';
import { type DeployedHttps, readCertificates } from './read-certificates';
import { type ReleaseNotice, releaseNotices, releaseNoticesText } from './releases';
import { readRoutes, type RouteHealth, routeProblems } from './routes';
import { type SwarmHealth, withEnvironmentNames, healthOf, healthText } from './swarm';

/** What an environment declares, and a swarm doesn't know. */
export interface DeclaredParts {
  nodes: readonly NodeEndpoint[];
  exposures: readonly Exposure[];
  /** The nodes that make backups. */
  backupNodes: readonly MachineEndpoint[];
  /** The nodes that have rules for published ports. */
  filteringNodes: readonly MachineEndpoint[];
  /** Returns true if old port filters are still to be deleted, as after a failed release. Default: unknown. */
  isReplacingFilters?: () => boolean;
  https?: DeployedHttps;
  /** Names of the stacks whose last deployment has failed. Default: none. */
  failedStacks?: readonly string[];
  /** The changes that wait for nodes. Default: none. */
  pending?: readonly PendingChange[];
}

/** As `status --json` prints it. Parts that an environment doesn't have are left out. */
export interface Health extends SwarmHealth {
  releases?: ReleaseNotice[];
  pending?: PendingChange[];
  ports?: PortStatus[];
  filterProblems?: FilterProblem[];
  jobs?: JobHealth[];
  backups?: BackupHealth[];
  certificates?: CertificateHealth[];
  routes?: RouteHealth[];
}

/** @throws NoManager; what other machines don't answer is unknown, and so not healthy */
export async function readHealth(declared: DeclaredParts, access: SwarmAccess & Investigation): Promise<Health> {
  const reading = readSwarm(access.onManager);
  const [swarm, jobs, routes, configs, backups, certificates] = await Promise.all([
    reading.then((look) => readSwarmHealth(look, declared.nodes, access)),
    reading.then((look) => access.onManager((manager) => readJobHealth(manager, look, access.signal))),
    reading.then((look) => readRoutes(look, access)),
    access.onManager(({ api }) => api.configs({ label: [STACK_LABEL] })),
    Promise.all(declared.backupNodes.map((node) => readBackupHealth(node, access))),
    readCertificates(declared.https, access),
  ]);
  const releases = releaseNotices(configs, declared.failedStacks ?? []);
  const ports = portStatuses(await reading, declared.exposures);
  const pending = pendingChanges(await reading, declared.nodes, declared.pending ?? []);
  // A node that is down is reported as that, and a login there would only wait for its timeout.
  const isDown = (name: string): boolean => swarm.nodes.some((node) => node.name === name && node.state !== 'ready');
  const asked = declared.filteringNodes.filter(({ name }) => !isDown(name));
  const filterProblems = (
    await Promise.all(asked.map((node) => readFilterProblems(node, access, declared.isReplacingFilters)))
  ).flat();
  return {
    ...swarm,
    isHealthy:
      swarm.isHealthy &&
      pending.length === 0 &&
      filterProblems.length === 0 &&
      [...jobs, ...backups].every(({ problems }) => problems.length === 0) &&
      routes.every(({ state }) => state !== 'broken') &&
      certificates.every(({ state }) => state === 'valid'),
    ...(releases.length > 0 && { releases }),
    ...(pending.length > 0 && { pending }),
    ...(ports.length > 0 && { ports }),
    ...(filterProblems.length > 0 && { filterProblems }),
    ...(jobs.length > 0 && { jobs }),
    ...(backups.length > 0 && { backups }),
    ...(certificates.length > 0 && { certificates }),
    ...(routes.length > 0 && { routes }),
  };
}

async function readSwarmHealth(
  look: SwarmSnapshot,
  machines: readonly NodeEndpoint[],
  access: SwarmAccess & Investigation,
): Promise<SwarmHealth> {
  const swarm = withEnvironmentNames(healthOf(look), machines);
  const [nodes, services] = await Promise.all([
    withMachines(swarm.nodes, machines, access),
    withDiagnoses(swarm.services, look, access),
  ]);
  return { ...swarm, nodes, services, isHealthy: swarm.isHealthy && nodes.every(({ problem }) => !problem) };
}

/** Returns the tables of `status`, with the problems. */
export async function describeHealth(environment: string, health: Health, access: SwarmAccess): Promise<string> {
  const { releases, pending, ports, filterProblems, jobs, backups, certificates, routes = [] } = health;
  const rolledBack = (releases ?? []).filter(({ state }) => state === 'rolled back').map(({ stack }) => stack);
  const sections = [
    healthText(environment, health),
    releases && releaseNoticesText(environment, releases),
    pending && pendingText(environment, pending, rolledBack),
    ports && portsText(ports),
    filterProblems && filterProblemsText(environment, filterProblems),
    jobs && jobHealthText(environment, jobs, await jobLogs(jobs, access)),
    backups && backupHealthText(environment, backups),
    certificates && certificatesText(certificates),
    ...routeProblems(routes, 'broken'),
    ...routeProblems(routes, 'unknown').map((problem) => `warning: ${problem}`),
  ];
  return sections.filter(Boolean).join('\n\n');
}

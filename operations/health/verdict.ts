/**
 * Turns the results of all health checks (index.ts runs them) into the verdict on an environment: a list of findings,
 * and whether it is healthy. `status` and the commands that check their own work all use this verdict.
 */
import { commandLine } from '../../core/command-line';
import type { UnfinishedDeployment } from '../../core/swarm/releases/unfinished';
import { backupFindings, type BackupHealth } from './backups';
import { findingsOfGuest, type ListedGuest } from './guests';
import { certificateFindings, type CertificateHealth } from './network/certificates';
import type { CurrentRelease } from './current-releases';
import type { DeclaredEnvironment, RunningChange } from './declared';
import { deploymentFindings, type ReleaseNotice } from './deployments';
import { bySeverity, type Finding, isProblem } from './findings';
import { explainedByNodes } from './network/explained';
import { type SiteError, siteErrorFinding } from './network/site-errors';
import { withSplit } from './network/split-encryption';
import { findingsDuring } from './running-change';
import { imageFindings, type MissingImage } from './workloads/images';
import { jobFindings, type JobHealth } from './workloads/jobs';
import { nodeFindings, type NodeHealth, type Quorum } from './nodes';
import { pausedFindings, type PausedTask } from './workloads/paused';
import { type PendingChange, pendingFindings } from './workloads/pending';
import { filterFindings, type FilterProblem, type PortStatus, reachabilityFindings } from './network/ports';
import type { PortReach } from './network/reachability';
import { deadEndFindings, routeFindings, type RouteHealth } from './network/routes';
import { serviceFindings } from './workloads/service-findings';
import type { ServiceHealth } from './workloads/services';

/** The results of the checks. An optional list is absent if it would be empty, as `backups` without backups. */
export interface Observations {
  managers: Quorum;
  nodes: NodeHealth[];
  /** Without scheduled jobs. */
  services: ServiceHealth[];
  currentReleases?: CurrentRelease[];
  releases?: ReleaseNotice[];
  unfinished?: UnfinishedDeployment;
  running?: RunningChange;
  pending?: PendingChange[];
  missingImages?: MissingImage[];
  paused?: PausedTask[];
  ports?: PortStatus[];
  reachability?: PortReach[];
  filterProblems?: FilterProblem[];
  jobs?: JobHealth[];
  backups?: BackupHealth[];
  certificates?: CertificateHealth[];
  routes?: RouteHealth[];
  siteErrors?: SiteError[];
  guests?: ListedGuest[];
}

/** As `status --json` prints it, with `findingJson` for the findings. */
export interface Health extends Observations {
  /** True if no finding is a problem. */
  isHealthy: boolean;
  /** The problems first. */
  findings: Finding[];
}

/**
 * The second parameter's `splits` are findings about versions of Docker that can't share encrypted networks.
 * @param more findings that the caller has made itself, such as advice
 * @param now milliseconds since 1970
 */
export function verdictOn(
  declared: Pick<
    DeclaredEnvironment,
    'name' | 'guestOf' | 'stacks' | 'isOff' | 'hasPendingRun' | 'hasUnrecordedFailure'
  >,
  { splits = [], ...observed }: Observations & { splits?: readonly Finding[] },
  more: readonly Finding[] = [],
  now = Date.now(),
): Health {
  const { name, guestOf } = declared;
  const { nodes, services, releases = [], unfinished, pending = [], missingImages = [], reachability = [] } = observed;
  const { paused = [], filterProblems = [], jobs = [], backups = [], certificates = [], routes = [] } = observed;
  const rolledBack = releases.filter(({ state }) => state === 'rolled back').map(({ stack }) => stack);
  // Port rules, backups and certificates get no finding on a node that is down, nor on a broken node if they are only
  // unknown. The node's own finding explains those.
  const down = new Set(nodes.filter(({ state }) => state !== 'ready').map((node) => node.name));
  const broken = new Set(nodes.filter(({ isBroken }) => isBroken).map((node) => node.name));
  const needsFinding = ({ node, state, isUnknown }: { node: string; state?: string; isUnknown?: true }): boolean =>
    !down.has(node) && !(broken.has(node) && (state === 'unknown' || isUnknown));
  const drained = nodes.filter(({ inactiveBy }) => inactiveBy === 'file').map((node) => node.name);
  // A run that is known to be running gets a finding of its own, from `findingsDuring`.
  const hasPendingRun = declared.hasPendingRun && !observed.running;
  const all = [
    ...nodeFindings(name, nodes),
    ...deploymentFindings({ ...declared, hasPendingRun }, releases, unfinished),
    ...serviceFindings(declared, services, now, nodes),
    ...pausedFindings(name, paused, backups),
    ...pendingFindings(name, pending),
    ...imageFindings(name, missingImages),
    ...reachabilityFindings(explainedByNodes(reachability, nodes)),
    ...filterFindings(name, filterProblems.filter(needsFinding)),
    ...routeFindings(explainedByNodes(routes, nodes)),
    ...(observed.siteErrors ?? []).map(siteErrorFinding),
    ...deadEndFindings(
      name,
      routes,
      services.map((service) => service.name),
    ),
    ...certificateFindings(certificates.filter(needsFinding), drained),
    ...jobFindings(name, jobs),
    ...backupFindings(name, backups.filter(needsFinding)),
    ...more,
  ];
  const merged = findingsDuring(observed.running, withSplit(all, splits));
  const forReader = guestOf === undefined ? merged : findingsOfGuest(merged, guestOf, services);
  const findings = bySeverity(forReader).map((finding) =>
    withRollbackCaution(finding, commandLine('up', name), rolledBack),
  );
  return { isHealthy: !findings.some(isProblem), ...observed, findings };
}

/**
 * Adds a caution to each fix that runs `up`, as `up` would deploy the releases again that the user has rolled back.
 * @param rolledBack names of stacks
 */
function withRollbackCaution(finding: Finding, up: string, rolledBack: readonly string[]): Finding {
  if (rolledBack.length === 0 || !finding.fix?.includes(up)) return finding;
  const first = `revert or fix the files of ${rolledBack.join(', ')}, as up ends a rollback`;
  return { ...finding, fix: `${first}; then, ${finding.fix}` };
}

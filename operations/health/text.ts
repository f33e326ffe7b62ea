/** Formats the health of an environment as `status` prints it. */
import { backupsTable } from './backups';
import { guestsTable } from './guests';
import { certificatesTable } from './network/certificates';
import { releasesTable } from './current-releases';
import { findingText } from './findings';
import { jobsTable } from './workloads/jobs';
import { nodesTable, quorumText } from './nodes';
import { portsText } from './network/ports';
import { servicesTable } from './workloads/service-findings';
import { type Health } from './verdict';

/** Returns the tables, and below them the findings. @param moreTables default: none */
export function healthText(environment: string, health: Health, moreTables: readonly string[] = []): string {
  const { isHealthy, managers, nodes, services, ports, reachability, jobs, backups, certificates, findings } = health;
  // While a running change has touched services, they aren't judged yet, so the heading doesn't say "healthy".
  const stateWithoutProblems = health.running?.services.length ? 'being changed, see below' : 'healthy';
  const sections = [
    `${environment}: ${isHealthy ? stateWithoutProblems : 'unhealthy, see below'}; ${quorumText(managers)}`,
    nodesTable(nodes),
    health.currentReleases && releasesTable(health.currentReleases),
    services.length > 0 && servicesTable(services),
    ports && portsText(ports, reachability),
    jobs && jobsTable(jobs),
    backups && backupsTable(backups),
    certificates && certificatesTable(certificates),
    health.guests && guestsTable(health.guests),
    ...moreTables,
    ...findings.filter(({ severity }) => severity !== 'advice').map(findingText),
    // The advice comes last, with no blank lines between its findings.
    findings
      .filter(({ severity }) => severity === 'advice')
      .map(findingText)
      .join('\n'),
  ];
  return sections.filter(Boolean).join('\n\n');
}

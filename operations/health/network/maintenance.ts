/** Reports the sites whose proxies answer with a page for maintenance. */
import { labelsAmong, servedNames } from '../../../core/https/route-labels';
import type { SwarmSnapshot } from '../../../core/swarm/snapshot';
import type { Finding } from '../findings';

export function maintenanceFindings({ services }: Pick<SwarmSnapshot, 'services'>): Finding[] {
  const names = servedNames(labelsAmong(services)).flatMap(({ name, inMaintenance }) => (inMaintenance ? name : []));
  if (names.length === 0) return [];
  const cause = 'in maintenance; visitors get status 503 until you remove `maintenance` from the site';
  return [{ severity: 'intended', code: 'site-in-maintenance', subject: names.sort().join(', '), cause }];
}

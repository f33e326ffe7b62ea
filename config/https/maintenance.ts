/**
 * Orders stacks for sites with the key `maintenance`. The maintenance page has to be up before the site's stack is
 * released, as that release may stop the site's service.
 */
import type { EnvironmentFile } from '../schema';
import { dependencyGraph, findCycle, withDependency } from '../stacks/dependencies';
import { type SiteSettings } from './site-settings';

/**
 * Makes each stack behind a site in maintenance wait for the generated stack with the routes, which has the page. A
 * stack is skipped if that would close a cycle, as when the routes wait for it because of another site.
 * @param environment must have all other dependencies already
 */
export function withMaintenanceFirst<Environment extends Pick<EnvironmentFile, 'stacks' | 'images'>>(
  environment: Environment,
  https: Pick<SiteSettings, 'stack' | 'stacksInMaintenance'> | undefined,
): Environment {
  if (!https) return environment;
  let ordered = environment;
  for (const stack of https.stacksInMaintenance) {
    const next = withDependency(ordered, stack, https.stack);
    if (!findCycle(dependencyGraph(next))) ordered = next;
  }
  return ordered;
}

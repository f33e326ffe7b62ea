/** Lets the page of a site in maintenance appear before its stack is released, which may stop the site's service. */
import type { EnvironmentFile } from '../schema';
import { dependencyGraph, findCycle, withDependency } from '../stacks/dependencies';
import { type SiteSettings } from './site-settings';

/**
 * Deploys these stacks after the proxies, except for a stack that the proxies wait for because of another site.
 * @param environment with all other dependencies
 */
export function withMaintenanceFirst<Environment extends Pick<EnvironmentFile, 'stacks' | 'images'>>(
  environment: Environment,
  https: Pick<SiteSettings, 'stack' | 'stacksInMaintenance'> | undefined,
): Environment {
  if (!https) return environment;
  let complete = environment;
  for (const stack of https.stacksInMaintenance) {
    const next = withDependency(complete, stack, https.stack);
    if (!findCycle(dependencyGraph(next))) complete = next;
  }
  return complete;
}

/** Lets the page of a site in maintenance appear before its stack is released, which may stop the site's service. */
import { HTTPS_STACK } from '../../core/https/sites';
import type { EnvironmentFile } from '../schema';
import { dependencyGraph, findCycle, withDependency } from '../stacks/dependencies';

/**
 * Deploys these stacks after the proxies, except for a stack that the proxies wait for because of another site.
 * @param environment with all other dependencies
 */
export function withMaintenanceFirst<Environment extends Pick<EnvironmentFile, 'stacks' | 'images'>>(
  environment: Environment,
  stacksInMaintenance: readonly string[] = [],
): Environment {
  let complete = environment;
  for (const stack of stacksInMaintenance) {
    const next = withDependency(complete, stack, HTTPS_STACK);
    if (!findCycle(dependencyGraph(next))) complete = next;
  }
  return complete;
}

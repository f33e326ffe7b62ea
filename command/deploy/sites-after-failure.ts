/** Decides whether the HTTPS proxies can be updated although a stack has failed. */
import { isChanged, type Planned } from '../project/pulumi/steps';
import { select } from './only/select';
import { stacksOf } from './only/parts';
import { isProxies } from './only/shared';

/**
 * Returns the URNs to exclude from a run that only brings the sites of released stacks up to date; undefined if no such site
 * changes, or if the site of a stack that isn't released would change too.
 * @param resources of a whole run after the failure, with those that change nothing
 */
export function exclusionsForSites(resources: readonly Planned[]): string[] | undefined {
  const stacks = resources.filter(({ kind }) => kind === 'stack');
  const released = stacks.filter((stack) => !isChanged(stack)).flatMap(stacksOf);
  try {
    const { excluded } = select(released, resources);
    return resources.some((one) => isProxies(one) && excluded.includes(one.urn)) ? undefined : excluded;
  } catch {
    // Whatever `--only` would refuse has to wait for a successful run.
    return undefined;
  }
}

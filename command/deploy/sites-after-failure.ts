/** Decides whether the HTTPS proxies can be updated although a stack has failed. */
import { hasCode } from '../../core/errors';
import { isChanged, type Planned } from '../project/pulumi/steps';
import { select } from './only/select';
import { stacksOf } from './only/parts';
import { isProxies, keepsAllUrls, ownersOfSiteChanges } from './only/shared';

/**
 * Returns the URNs to exclude from a run that only brings the sites of released stacks up to date; undefined if no such site
 * changes, or if the site of a stack that isn't released would change too.
 * @param resources of a whole run after the failure, with those that change nothing
 */
export function exclusionsForSites(resources: readonly Planned[]): string[] | undefined {
  const stacks = resources.filter(({ kind }) => kind === 'stack');
  const released = stacks.filter((stack) => !isChanged(stack)).flatMap(stacksOf);
  const waiting = stacks.filter(isProxies).filter(isChanged);
  const following = waiting.filter((proxies) => onlyFollowRenames(proxies, stacks, released));
  try {
    const { excluded } = select([...released, ...following.flatMap(stacksOf)], resources);
    return waiting.some(({ urn }) => excluded.includes(urn)) ? undefined : excluded;
  } catch (error) {
    if (hasCode(error, 'inseparable')) return undefined;
    throw error;
  }
}

/** True if the proxies only change for released stacks, and for stacks that have left their sites to those. */
function onlyFollowRenames(proxies: Planned, stacks: readonly Planned[], released: readonly string[]): boolean {
  if (!keepsAllUrls(proxies)) return false;
  const left = stacks.filter(({ action }) => action === 'delete').flatMap(stacksOf);
  const others = [...ownersOfSiteChanges(proxies, stacks)].filter((owner) => !released.includes(owner));
  return others.length > 0 && others.every((owner) => left.includes(owner));
}

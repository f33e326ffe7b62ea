/**
 * Decides whether `up` can update the HTTPS proxies although a stack has failed. If `shop` was released and `blog` has
 * failed, a new site of `shop` should still go live. passes.ts then runs Pulumi once more, as `--only shop` would.
 */
import { hasCode } from '../../core/errors';
import { isChanged, type Planned } from '../project/pulumi/steps';
import { select } from './only/select';
import { stacksOf } from './only/resources';
import { isProxies, keepsAllUrls, ownersOfSiteChanges } from './only/shared';

/**
 * Returns the URNs to exclude from a run that only updates the sites of released stacks. Returns undefined if no such
 * site changes, or if the site of a stack that isn't released would change too.
 * @param resources of a whole run after the failure, with those that change nothing
 */
export function exclusionsForSites(resources: readonly Planned[]): string[] | undefined {
  const stacks = resources.filter(({ kind }) => kind === 'stack');
  // A stack with nothing left to change counts as released.
  const released = stacks.filter((stack) => !isChanged(stack)).flatMap(stacksOf);
  const changingProxies = stacks.filter(isProxies).filter(isChanged);
  const followingRenames = changingProxies.filter((proxies) => onlyFollowRenames(proxies, stacks, released));
  try {
    const { excluded } = select([...released, ...followingRenames.flatMap(stacksOf)], resources);
    return changingProxies.some(({ urn }) => excluded.includes(urn)) ? undefined : excluded;
  } catch (error) {
    if (hasCode(error, 'inseparable')) return undefined;
    throw error;
  }
}

/**
 * True if sites move from a removed stack to a released one, as when a stack is renamed: the proxies keep serving every
 * URL, and besides released stacks, their changes only concern stacks that are being removed.
 */
function onlyFollowRenames(proxies: Planned, stacks: readonly Planned[], released: readonly string[]): boolean {
  if (!keepsAllUrls(proxies)) return false;
  const removed = stacks.filter(({ action }) => action === 'delete').flatMap(stacksOf);
  const unreleased = [...ownersOfSiteChanges(proxies, stacks)].filter((owner) => !released.includes(owner));
  return unreleased.length > 0 && unreleased.every((owner) => removed.includes(owner));
}

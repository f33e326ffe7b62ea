/** Decides whether the HTTPS proxies can be updated although a stack has failed. */
import { HTTPS_STACK } from '../../core/https/sites';
import { nameOf, typeOf } from '../../core/state/urn';
import { select } from './only/select';
import { isChanged, plannedIn, stacksOf } from './only/steps';
import type { PreviewStep } from './removals';

export function isStack(urn: string): boolean {
  return typeOf(urn) === 'swarm:index:Stack';
}

export function isProxiesStep({ urn }: PreviewStep): boolean {
  return isStack(urn) && nameOf(urn) === HTTPS_STACK;
}

/**
 * Returns the URNs to exclude from a run that only brings the sites of released stacks up to date; undefined if no such site
 * changes, or if the site of a stack that isn't released would change too.
 * @param steps of a whole run after the failure, with those that change nothing
 */
export function exclusionsForSites(steps: readonly PreviewStep[]): string[] | undefined {
  const stacks = plannedIn(steps).filter(({ kind }) => kind === 'Stack');
  const released = stacks.filter((stack) => !isChanged(stack)).flatMap(stacksOf);
  try {
    const { excluded } = select(released, steps);
    return steps.some((step) => isProxiesStep(step) && excluded.includes(step.urn)) ? undefined : excluded;
  } catch {
    // Whatever `--only` would refuse has to wait for a successful run.
    return undefined;
  }
}

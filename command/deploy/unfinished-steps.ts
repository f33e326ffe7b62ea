/**
 * Updates the swarm's record of unfinished steps after each `up`. The record lists the resources that a run has failed
 * on or left out, so that `status` knows of a failed `up` in every checkout.
 */
import { type UnfinishedStep, type UnfinishedDeployment, withSteps } from '../../core/swarm/releases/unfinished';
import { type SwarmAccess } from '../../operations/access/access';
import { changeUnfinishedDeployment } from '../../operations/release/unfinished';
import { isSelectionOption, isTargetOption } from '../project/pulumi/selection';
import { type Outcome } from './passes';

/** True if the run may have skipped a resource: it has targets and none is this URN, or it excludes this URN. */
function isLeftOut(urn: string, options: readonly string[]): boolean {
  if (options.some(isTargetOption)) return !options.some((option) => option.endsWith(urn));
  return options.some((option) => option.endsWith(urn));
}

/**
 * Returns the record after a run; undefined if nothing is unfinished. A failed run adds its unfinished steps. An
 * earlier step stays in the record if the run hasn't tried it again: it was left out, or the run didn't get that far.
 * @param options of the run, for Pulumi
 * @param failure absent if the run has succeeded
 * @param changed URNs of the resources that a failed run has tried again, so that their earlier errors are outdated
 */
export function recordAfter(
  stored: UnfinishedDeployment | undefined,
  options: readonly string[],
  failure?: Pick<Outcome, 'unfinishedSteps' | 'hasFinishedOtherSteps'>,
  changed: ReadonlySet<string> = new Set(),
): UnfinishedDeployment | undefined {
  const { unfinishedSteps = [], hasFinishedOtherSteps = true } = failure ?? {};
  const isStillUnfinished = (urn: string): boolean =>
    !hasFinishedOtherSteps || isLeftOut(urn, options) || unfinishedSteps.some((step) => step.urn === urn);
  const isKept = ({ urn }: UnfinishedStep): boolean => !changed.has(urn) && isStillUnfinished(urn);
  const kept = stored?.steps.filter(isKept) ?? [];
  if (failure) return withSteps(stored && { ...stored, steps: kept }, unfinishedSteps);
  const isLimited = options.some(isSelectionOption);
  // After a successful run for some resources, the record stays as it is unless the run has finished one of its steps.
  if (isLimited && kept.length === stored?.steps.length) return stored;
  return stored && kept.length > 0 ? { ...stored, steps: kept } : undefined;
}

export function recordSuccess(access: SwarmAccess, options: readonly string[]): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => recordAfter(stored, options));
}

/** True if a failed run has to be recorded. A run that was refused before any change has left nothing half done. */
export function hasLeftWork({ unfinishedSteps, isInterrupted, hasBegun }: Outcome): boolean {
  return unfinishedSteps.length > 0 || (isInterrupted && hasBegun);
}

export function recordFailure(
  access: SwarmAccess,
  options: readonly string[],
  outcome: Outcome,
  changed: ReadonlySet<string>,
): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => recordAfter(stored, options, outcome, changed));
}

/** Keeps the swarm's record of what deployments have left unfinished, by which `status` knows of a failed `up`. */
import { type UnfinishedStep, type UnfinishedDeployment, withSteps } from '../../core/swarm/releases/unfinished';
import { type SwarmAccess } from '../../operations/access/access';
import { changeUnfinishedDeployment } from '../../operations/release/unfinished';
import { isSelectionOption, isTargetOption } from '../project/pulumi/selection';
import { type Outcome } from './passes';

/** Returns true if the options for Pulumi may have kept a run from a resource. */
function isLeftOut(urn: string, options: readonly string[]): boolean {
  if (options.some(isTargetOption)) return !options.some((option) => option.endsWith(urn));
  return options.some((option) => option.endsWith(urn));
}

/**
 * Returns the record after a run.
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
  const isUndone = (urn: string): boolean =>
    !hasFinishedOtherSteps || isLeftOut(urn, options) || unfinishedSteps.some((step) => step.urn === urn);
  const isKept = ({ urn }: UnfinishedStep): boolean => !changed.has(urn) && isUndone(urn);
  const kept = stored?.steps.filter(isKept) ?? [];
  if (failure) return withSteps(stored && { ...stored, steps: kept }, unfinishedSteps);
  const isLimited = options.some(isSelectionOption);
  if (isLimited && kept.length === stored?.steps.length) return stored;
  return stored && kept.length > 0 ? { ...stored, steps: kept } : undefined;
}

export function recordSuccess(access: SwarmAccess, options: readonly string[]): Promise<void> {
  return changeUnfinishedDeployment(access, (stored) => recordAfter(stored, options));
}

/** False if the run was refused before it began a change: its edits were never deployed. */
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

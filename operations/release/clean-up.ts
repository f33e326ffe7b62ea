/** What the clean-up after a release and that after a guest have in common. */
import { ApiError } from '../../core/docker/engine-api';
import { type ApiNode } from '../../core/docker/types';
import { isMissingImageLabel, missingImageLabel } from '../../core/swarm/missing-images';
import { type RunOnManager } from '../access/access';
import { type StepContext } from '../context';
import { labelNodes } from '../data/labels';

/** Removes the labels that say that a node lacks an image, except for those of the `needed` images. */
export function removeOutdatedImageLabels(
  onManager: RunOnManager,
  nodes: readonly ApiNode[],
  needed: readonly string[],
  context: StepContext,
): Promise<void> {
  const current = new Set(needed.map(missingImageLabel));
  const labels = nodes.flatMap(({ Spec }) => Object.keys(Spec.Labels ?? {}));
  const outdated = labels.filter((label) => isMissingImageLabel(label) && !current.has(label));
  return labelNodes(onManager, new Map(outdated.map((label) => [label, []])), context);
}

/** Swarm and other stacks remove and start containers at the same time. */
export function ignoreGoneOrInUse(error: unknown): void {
  if (!(error instanceof ApiError && [404, 409].includes(error.status))) throw error;
}

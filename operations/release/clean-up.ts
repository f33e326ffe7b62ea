/**
 * Helpers for removing old images and containers. Both the clean-up after a stack's release and the removal of a
 * guest's leftovers use them.
 */
import { ApiError } from '../../core/docker/engine-api';
import { type ApiNode } from '../../core/docker/types';
import { isMissingImageLabel, missingImageLabel } from '../../core/swarm/missing-images';
import { type RunOnManager } from '../access/access';
import { type StepContext } from '../context';
import { labelNodes } from '../data/labels';

/**
 * A node that has missed a built image has a label for it, which keeps that image's tasks away. Removes these labels
 * from all nodes, except the labels of the `needed` images.
 */
export function removeOutdatedImageLabels(
  onManager: RunOnManager,
  nodes: readonly ApiNode[],
  needed: readonly string[],
  context: StepContext,
): Promise<void> {
  const current = new Set(needed.map(missingImageLabel));
  const labels = nodes.flatMap(({ Spec }) => Object.keys(Spec.Labels ?? {}));
  const outdated = labels.filter((label) => isMissingImageLabel(label) && !current.has(label));
  // Each outdated label gets an empty list of nodes that should have it.
  return labelNodes(onManager, new Map(outdated.map((label) => [label, []])), context);
}

/**
 * Ignores the error for an object that is gone (404) or in use (409). Both are expected during a clean-up, as swarm and
 * other stacks remove and start containers at the same time.
 */
export function ignoreGoneOrInUse(error: unknown): void {
  if (!(error instanceof ApiError && [404, 409].includes(error.status))) throw error;
}

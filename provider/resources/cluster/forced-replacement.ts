/**
 * Applies the Cluster's setting `protect` to a replacement that the user forces, as with `pulumi up --replace`.
 *
 * Pulumi doesn't call the Cluster's `diff` then, so the provider has to infer the replacement from the order of calls:
 * Pulumi checks the Cluster, and then compares its nodes with an unknown `clusterId`. `checkedClusters` has the
 * clusters that were checked, but not compared or created since.
 */
import { StepError } from '../../../core/errors';
import { nameOf } from '../../../core/state/urn';
import { type RunParts } from '../../run/run';
import { CONSEQUENCE } from './fixed-settings';

/**
 * Refuses the replacement of a protected swarm, or else records it, so that the nodes leave without a check for quorum.
 * Called by the `diff` of a node whose new `clusterId` is unknown. That comes before the first deletion, also in a
 * preview.
 * @param clusterId the node's swarm so far
 * @throws StepError if the swarm is about to be replaced, and is protected
 */
export function checkForcedReplacement({ membership }: RunParts<'membership'>, clusterId: string): void {
  // Pulumi takes one resource at a time, so the cluster that it replaces is the last that it has checked.
  const last = [...membership.checkedClusters].at(-1);
  if (!last || membership.isBeingReplaced(clusterId)) return;
  const [urn, { isProtected }] = last;
  if (isProtected) {
    throw new StepError({
      subject: nameOf(urn),
      step: 'replacing the swarm',
      cause: `the swarm is protected, as ${CONSEQUENCE}`,
      fix: 'run it without `--replace` for the Cluster, or allow that with `protect: false` under `cluster`',
    });
  }
  membership.markAsReplaced(clusterId);
}

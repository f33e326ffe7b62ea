/** Applies `protect` to replacements that Pulumi doesn't ask the provider about, such as `--replace` of the Cluster. */
import { StepError } from '../../../core/errors';
import { nameOf } from '../../../core/state/urn';
import { type RunParts } from '../../run/run';
import { CONSEQUENCE } from './fixed-settings';

/**
 * Called when Pulumi compares a node whose swarm it doesn't know. It does so before the first deletion, also in a preview.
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

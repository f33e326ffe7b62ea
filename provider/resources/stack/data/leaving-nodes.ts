/**
 * Keeps tasks with newly built images off the nodes that were removed from the environment file. Such a node gets no more
 * images, but accepts tasks until the end of the run, as Pulumi deletes last. A node that was joined by hand gets
 * no images either, and so the same label.
 */
import { type ServiceSpec } from '../../../../core/docker/types';
import { addressOf, hostnameOf, isStaleJoin } from '../../../../core/swarm/nodes';
import { imageOf } from '../../../../core/swarm/specs';
import { type RunOnManager } from '../../../../operations/access/access';
import { type StackView } from '../../../../operations/access/services';
import { markImageMissing } from '../../../../operations/images/labels';
import { type OperationContext } from '../../../protocol/resource';
import { type RunParts } from '../../../run/run';

/**
 * Labels the leaving nodes as lacking the new images.
 * @returns the ids of the leaving nodes; none if the stack has no built image
 */
export async function labelLeavingNodes(
  specs: readonly ServiceSpec[],
  { nodes, tasks }: StackView,
  run: RunParts<'environment' | 'images'>,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<string[]> {
  const declared = new Set(run.environment.declaration?.machines.map(({ name }) => name.toLowerCase()));
  const running = tasks
    .filter(({ Status }) => Status.State === 'running')
    .map(({ Spec }) => imageOf({ TaskTemplate: Spec }));
  const images = new Set(specs.map(imageOf).filter((image) => run.images.declaredSoFar.includes(image)));
  // A program without Preflight doesn't say which machines it has.
  if (declared.size === 0 || images.size === 0) return [];
  const leaving = nodes.filter(
    (node) =>
      !isStaleJoin(node) &&
      !declared.has((run.environment.machineAt(addressOf(node)) ?? hostnameOf(node)).toLowerCase()),
  );
  for (const image of running) images.delete(image);
  for (const node of leaving) for (const image of images) await markImageMissing(onManager, node, image, context);
  return leaving.map(({ ID }) => ID);
}

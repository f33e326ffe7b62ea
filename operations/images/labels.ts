/**
 * Writes the node labels that say which built images a node lacks. The services of such an image have a constraint
 * against that label, so their tasks avoid the node (core/swarm/missing-images.ts).
 */
import { type ApiNode } from '../../core/docker/types';
import { missingImageLabel } from '../../core/swarm/missing-images';
import { type RunOnManager } from '../access/access';
import { changeNode } from '../access/nodes';
import { type StepContext } from '../context';

type Context = Pick<StepContext, 'signal' | 'status'>;

export function markImageMissing(
  onManager: RunOnManager,
  node: ApiNode,
  image: string,
  context: Context,
): Promise<void> {
  return changeNode(onManager, node.ID, context, (spec) => {
    return { ...spec, Labels: { ...spec.Labels, [missingImageLabel(image)]: 'true' } };
  });
}

/** Does nothing if the node isn't marked as lacking the image. */
export async function markImagePresent(
  onManager: RunOnManager,
  node: ApiNode,
  image: string,
  context: Context,
): Promise<void> {
  const label = missingImageLabel(image);
  if (node.Spec.Labels?.[label] === undefined) return;
  await changeNode(onManager, node.ID, context, (spec) => {
    return { ...spec, Labels: Object.fromEntries(Object.entries(spec.Labels ?? {}).filter(([key]) => key !== label)) };
  });
}

/**
 * Copies the swarm's built images to a node that is about to take tasks. This covers all services, also those that the
 * calling program doesn't declare, such as a guest's. No registry has these images, so the node couldn't pull them.
 */
import { grouped } from '../../core/records';
import { isBuiltOnNodes } from '../../core/registries';
import { nameWithGuest } from '../../core/swarm/data/volumes/leaving';
import { avoidingMissingImage, shortImage, withImageMissing } from '../../core/swarm/missing-images';
import { nameOf } from '../../core/swarm/nodes';
import { isJob } from '../../core/swarm/services/mode';
import { imageOf } from '../../core/swarm/specs';
import { changeService } from '../access/services';
import { type StepContext } from '../context';
import { type DataAccess } from '../data/reader';
import { markImageMissing, markImagePresent } from '../images/labels';
import { copyToNode } from '../release/images';

/**
 * Copies each image from another node. If the node can't get an image, a label on the node and a constraint on the
 * image's services keep their tasks off it.
 */
export async function copyBuiltImagesTo(nodeId: string, access: DataAccess, context: StepContext): Promise<void> {
  const { onManager } = access;
  const { signal } = context;
  const all = await onManager(({ api }) => api.services({}, { signal }));
  // Leaves out jobs without a schedule, which only run in a release.
  const services = all.filter(({ Spec }) => isBuiltOnNodes(imageOf(Spec)) && !isJob(Spec.Mode));
  if (services.length === 0) return;
  const nodes = await onManager(({ api }) => api.nodes({}, { signal }));
  const node = nodes.find(({ ID }) => ID === nodeId);
  if (!node) return;
  for (const [image, users] of grouped(services, ({ Spec }) => imageOf(Spec))) {
    const imageOnNode = await copyToNode(image, node, nodes, access, context);
    if (imageOnNode === 'present') await markImagePresent(onManager, node, image, context);
    if (imageOnNode !== 'absent') continue;
    await markImageMissing(onManager, node, image, context);
    // The new constraint restarts nothing: swarm replaces no task whose node satisfies it.
    const labelled = withImageMissing(nodes, image, [nodeId]);
    for (const { ID } of users)
      await changeService(onManager, ID, context, (spec) => avoidingMissingImage(spec, labelled));
    context.warn(
      `${nameOf(node)} could not get the image ${shortImage(image)} from another node: the tasks of ` +
        `${users.map(({ Spec }) => nameWithGuest(Spec)).join(', ')} are kept off it until their next \`up\``,
    );
  }
}

/** Prepares a node for the tasks of all services, also of those that its own program doesn't declare. */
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

/** Gives a node that is about to become active the built images, and keeps the tasks of those that it can't get off it. */
export async function stockNode(nodeId: string, access: DataAccess, context: StepContext): Promise<void> {
  const { onManager } = access;
  const { signal } = context;
  const all = await onManager(({ api }) => api.services({}, { signal }));
  // A job without a schedule only runs in a release.
  const services = all.filter(({ Spec }) => isBuiltOnNodes(imageOf(Spec)) && !isJob(Spec.Mode));
  if (services.length === 0) return;
  const nodes = await onManager(({ api }) => api.nodes({}, { signal }));
  const node = nodes.find(({ ID }) => ID === nodeId);
  if (!node) return;
  for (const [image, users] of grouped(services, ({ Spec }) => imageOf(Spec))) {
    const holding = await copyToNode(image, node, nodes, access, context);
    if (holding === 'present') await markImagePresent(onManager, node, image, context);
    if (holding !== 'absent') continue;
    await markImageMissing(onManager, node, image, context);
    // Swarm replaces no task for a constraint that its node satisfies.
    const labelled = withImageMissing(nodes, image, [nodeId]);
    for (const { ID } of users)
      await changeService(onManager, ID, context, (spec) => avoidingMissingImage(spec, labelled));
    context.warn(
      `${nameOf(node)} could not get the image ${shortImage(image)} from another node: the tasks of ` +
        `${users.map(({ Spec }) => nameWithGuest(Spec)).join(', ')} are kept off it until their next \`up\``,
    );
  }
}

/** Copies built images to the nodes that have lost them, as after `docker system prune`, before tasks start there. */
import { type ApiNode, type ServiceSpec } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { grouped } from '../../core/records';
import { isBuiltOnNodes } from '../../core/registries';
import { isReady } from '../../core/swarm/membership/nodes';
import { missingImageLabel, shortImage } from '../../core/swarm/missing-images';
import { imageOf } from '../../core/swarm/releases/undo';
import { within } from '../../core/time-limit';
import { type ConnectedMachine } from '../access/access';
import { withDefaultLimits } from '../access/limits';
import { ignoreNotFound } from '../access/services';
import { type StepContext } from '../context';
import { type Investigation } from '../services/diagnose';
import { Original } from './transfer/copy';

/** A node that the swarm reaches, but this computer doesn't, mustn't block a release. */
const ANSWER_SECONDS = 10;

/**
 * Only warns of a copy that fails: the tasks may not need that node, and report a missing image themselves.
 * @returns the images that none of the Ready nodes has
 */
export async function restockImages(
  specs: readonly ServiceSpec[],
  nodes: readonly ApiNode[],
  machineOf: Investigation['machineOf'],
  context: StepContext,
): Promise<string[]> {
  const images = [...new Set(specs.map(imageOf).filter(isBuiltOnNodes))];
  const platforms = [
    ...grouped(nodes.filter(isReady), ({ Description }) => Description.Platform.Architecture).values(),
  ];
  const lost = new Set(images);
  const restock = async (image: string, alike: readonly ApiNode[]): Promise<void> => {
    const asked = alike.filter((node) => !hasMissed(node, image));
    const stocks = (await Promise.all(asked.map((node) => ask(() => machineOf(node), image, context)))).flat();
    const holder = stocks.find(({ hasImage }) => hasImage);
    if (holder || stocks.length < asked.length) lost.delete(image);
    if (!holder) return;
    const original = new Original(holder.ssh, image, withDefaultLimits(undefined).installSeconds);
    const copies = stocks
      .filter(({ hasImage }) => !hasImage)
      .map(async ({ name, ssh }) => {
        context.info(`${name} lacks the image ${shortImage(image)}`);
        await original.copyTo(ssh, context).catch((error: unknown) => {
          context.warn(messageOf(error));
        });
      });
    await Promise.all(copies).finally(() => original.close());
  };
  await Promise.all(images.flatMap((image) => platforms.map((alike) => restock(image, alike))));
  context.signal.throwIfAborted();
  return [...lost];
}

/** True if the node was down when the image was built. A label keeps the image's tasks off it. */
function hasMissed({ Spec }: ApiNode, image: string): boolean {
  return Spec.Labels?.[missingImageLabel(image)] !== undefined;
}

/** Returns nothing if the machine doesn't answer. */
function ask(
  connect: () => Promise<ConnectedMachine | undefined>,
  image: string,
  context: StepContext,
): Promise<(ConnectedMachine & { hasImage: boolean })[]> {
  return within({ signal: context.signal, seconds: ANSWER_SECONDS }, async (signal) => {
    const machine = await connect();
    const found = await machine?.api.image(image, { signal }).catch(ignoreNotFound);
    return machine ? [{ ...machine, hasImage: found !== undefined }] : [];
  }).catch(() => []);
}

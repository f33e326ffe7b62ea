/**
 * Brings the images of services to their nodes before tasks stop or start, and finds the services that can't get
 * theirs. An image that is built on the nodes is copied from a node that has it, or built again. An image from a
 * registry is pulled. A node's "stock" says whether it has an image.
 *
 * `starts` are the services that are about to start tasks, and can't do so without their images. `spare` are further
 * services, whose built images are only copied if possible.
 */
import { commandLine } from '../../core/command-line';
import { originOf } from '../../core/docker/build/promoted-name';
import type { ApiNode } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { explainPullFailure, isBuiltOnNodes, registryOf } from '../../core/registries';
import type { Cause } from '../../core/swarm/cause';
import { nodesText } from '../../core/swarm/data/volumes/location';
import { lacksImage, shortImage } from '../../core/swarm/missing-images';
import { isReady, nameOf } from '../../core/swarm/nodes';
import {
  blockingNodes,
  type ImageNeeds,
  type ImagePresence,
  isPulledEarly,
  judgeFailedPull,
  mayHaveMissed,
  nodesToPullOn,
} from '../../core/swarm/releases/images';
import type { Obstacle } from '../../core/swarm/releases/starts';
import { isJob } from '../../core/swarm/services/mode';
import { imageOf } from '../../core/swarm/specs';
import { onNode } from '../access/on-node';
import type { Logins } from '../access/registry-logins';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import { markImageMissing, markImagePresent } from '../images/labels';
import { stockOf } from '../images/stock';
import { type ImageSupply, type MachineStock, pullImage, restock } from '../images/supply';

interface ImageSources {
  logins: Logins;
  /** Default: no image is built. */
  supply?: ImageSupply;
}

/**
 * Time for a node to say whether it has an image. A node that the swarm reaches, but this computer doesn't, must not
 * block a release.
 */
const ANSWER_SECONDS = 10;

interface NodeStock extends MachineStock {
  node: ApiNode;
}

/** @returns the services that can't get their images */
export async function provideImages(
  needs: ImageNeeds,
  { logins, supply }: ImageSources,
  access: DataAccess,
  context: StepContext,
): Promise<Obstacle[]> {
  const { starts, spare = [] } = needs;
  const images = new Set([...starts.map(({ spec }) => imageOf(spec)), ...spare.map(imageOf).filter(isBuiltOnNodes)]);
  const provisions = [...images].map((image) => {
    const needsOfImage = { ...needs, starts: starts.filter(({ spec }) => imageOf(spec) === image) };
    if (isBuiltOnNodes(image)) return provideBuilt(image, needsOfImage, supply, access, context);
    return pullEarly(image, needsOfImage, logins, access, context);
  });
  const obstacles = (await Promise.all(provisions)).flat();
  context.signal.throwIfAborted();
  return obstacles;
}

/**
 * Brings a built image to the nodes that lack it.
 * @returns the services that can't start without it
 */
async function provideBuilt(
  image: string,
  needs: ImageNeeds,
  supply: ImageSupply | undefined,
  access: DataAccess,
  context: StepContext,
): Promise<Obstacle[]> {
  const { starts, spare = [], swarm, mayLack } = needs;
  // A node that was down when the image was built has a label, which keeps the image's tasks off it. Such a node is
  // usually left out. But with `mayLack`, as in a rollback, all nodes are asked, and the labels are corrected.
  const setsLabels = mayLack !== undefined && starts.length > 0;
  const mayGetTasks = (node: ApiNode): boolean => setsLabels || !lacksImage(node, image);
  const stocks = await stocksOf(image, swarm.nodes.filter(mayGetTasks), access, context);
  // The image is only built again if a service needs it. A job that has run needs no image until it changes.
  const isNeeded = starts.length > 0 || spare.some((spec) => imageOf(spec) === image && !isJob(spec.Mode));
  await restock(image, stocks, isNeeded ? supply : undefined, context);

  const presence = presenceIn(stocks);
  const obstacles: Obstacle[] = [];
  for (const { spec, nodes, stopsOn } of starts) {
    const lacking = blockingNodes({ nodes: nodes.filter(mayGetTasks), stopsOn }, presence);
    if (lacking.length === 0) continue;
    const isLost = !stocks.some(({ hasImage }) => hasImage);
    const cause = isLost
      ? describeLost(image, needs, access.environment)
      : describeMissing(image, lacking, access.environment);
    obstacles.push({ service: spec.Name, ...cause });
  }
  if (setsLabels && obstacles.length === 0) await updateLabels(image, presence, needs, access, context);
  return obstacles;
}

/**
 * Copies a built image to a node, from another node of the same platform.
 * @returns whether the node has the image afterwards
 */
export async function copyToNode(
  image: string,
  target: ApiNode,
  nodes: readonly ApiNode[],
  access: DataAccess,
  context: StepContext,
): Promise<'present' | 'absent' | 'unreachable'> {
  const [targetStock] = await stocksOf(image, [target], access, context);
  if (!targetStock) return 'unreachable';
  if (targetStock.hasImage) return 'present';
  const holders = (await stocksOf(image, nodes, access, context)).filter(({ hasImage }) => hasImage);
  await restock(image, [...holders, targetStock], undefined, context);
  return presenceIn([targetStock]).get(target.ID) ?? 'absent';
}

function describeLost(image: string, { mayLack }: ImageNeeds, environment: string): Cause {
  const origin = originOf(image);
  const [again, doesAgain] =
    origin === undefined ? ['build it', 'builds it'] : [`take it from ${origin}`, `takes it from ${origin}`];
  const isRollback = mayLack !== undefined;
  const fix = isRollback
    ? `choose another release, or check out its commit and run up, which ${doesAgain} again`
    : `${again} again first: ${commandLine('up', environment, '--refresh')}`;
  return { cause: `no node has the built image ${shortImage(image)}`, fix };
}

function describeMissing(image: string, lacking: readonly ApiNode[], environment: string): Cause {
  return {
    cause: `the built image ${shortImage(image)} is missing on ${nodesText(lacking)}`,
    fix: `copy it again first: ${commandLine('up', environment, '--refresh')}`,
  };
}

/**
 * Corrects the labels that keep a built image's tasks off a node. A node that has the image loses its label, and a node
 * that doesn't answer gets one if it may have missed the image.
 */
async function updateLabels(
  image: string,
  presence: ImagePresence,
  needs: ImageNeeds,
  { onManager }: DataAccess,
  context: StepContext,
): Promise<void> {
  for (const node of needs.swarm.nodes) {
    const imageOnNode = presence.get(node.ID) ?? 'unreachable';
    if (imageOnNode === 'present') await markImagePresent(onManager, node, image, context);
    if (imageOnNode === 'unreachable' && mayHaveMissed(node, image, needs)) {
      await markImageMissing(onManager, node, image, context);
      context.warn(`${nameOf(node)} doesn’t answer, and lacks ${shortImage(image)}: its tasks are kept off that node`);
    }
  }
}

/**
 * Pulls an image before the release instead of leaving that to swarm: for a service whose old task stops first, which
 * would be down during the pull, and for a tag without a digest, which may not exist.
 * @returns the services that a failed pull blocks
 */
async function pullEarly(
  image: string,
  { starts, swarm }: ImageNeeds,
  logins: Logins,
  access: DataAccess,
  context: StepContext,
): Promise<Obstacle[]> {
  const earlyStarts = starts.filter(isPulledEarly);
  const stocks = await stocksOf(image, [...new Set(earlyStarts.flatMap(({ nodes }) => nodes))], access, context);
  const targets = earlyStarts.flatMap((start) => nodesToPullOn(start, swarm, presenceIn(stocks)));
  const errors: string[] = [];
  const pulls = stocks
    .filter(({ node, hasImage }) => !hasImage && targets.includes(node))
    .map(async (stock) => {
      try {
        await pullImage(stock.machine, image, logins, context);
        stock.hasImage = true;
      } catch (error) {
        errors.push(`${stock.machine.name}: ${error instanceof StepError ? error.parts.cause : messageOf(error)}`);
      }
    });
  await Promise.all(pulls);
  const error = errors.at(-1);
  if (error === undefined) return [];

  const obstacles: Obstacle[] = [];
  for (const start of earlyStarts) {
    const service = start.spec.Name;
    const outcome = judgeFailedPull(start, { targets, presence: presenceIn(stocks), error }, swarm);
    if (outcome === 'refused')
      obstacles.push({ service, image, ...explainPullFailure(image, error, registryOf(image) in logins) });
    if (outcome === 'slower')
      context.warn(`${service} may be away for longer, as not all of its nodes can pull its image: ${error}`);
  }
  return obstacles;
}

function presenceIn(stocks: readonly NodeStock[]): ImagePresence {
  return new Map(stocks.map(({ node, hasImage }) => [node.ID, hasImage ? 'present' : 'absent']));
}

/** Asks the Ready nodes whether they have an image. Leaves out the nodes that don't answer. */
async function stocksOf(
  image: string,
  nodes: readonly ApiNode[],
  { machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<NodeStock[]> {
  const ask = (node: ApiNode): Promise<NodeStock> =>
    onNode(
      node,
      { machineOf, signal },
      async (machine, limit) => ({ node, machine, ...(await stockOf(machine.ssh, image, limit)) }),
      ANSWER_SECONDS,
    );
  const answers = await Promise.allSettled(nodes.filter(isReady).map(ask));
  return answers.filter((answer) => answer.status === 'fulfilled').map(({ value }) => value);
}

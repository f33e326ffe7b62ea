/** Brings images to the nodes before tasks stop or start: copies built ones, as after `docker system prune`, and pulls others. */
import { commandLine } from '../../core/command-line';
import type { ApiNode, ServiceSpec } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { grouped } from '../../core/records';
import { explainPullFailure, isBuiltOnNodes, registryOf } from '../../core/registries';
import { loadIn, rankNodes } from '../../core/swarm/data/volumes/choose-nodes';
import { nodesText } from '../../core/swarm/data/volumes/location';
import { lacksImage, shortImage } from '../../core/swarm/missing-images';
import { isReady, isStaleJoin, nameOf } from '../../core/swarm/nodes';
import type { Start } from '../../core/swarm/releases/starts';
import type { Obstacle } from '../../core/swarm/releases/starts';
import { isJob } from '../../core/swarm/services/mode';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf } from '../../core/swarm/specs';
import type { ConnectedMachine } from '../access/access';
import { withDefaultLimits } from '../access/limits';
import { onNode } from '../access/on-node';
import type { Logins } from '../access/registry-logins';
import type { StepContext } from '../context';
import { pullImage } from '../data/images';
import type { DataAccess } from '../data/reader';
import { markImageMissing, markImagePresent } from './labels';
import type { Stock } from './plan';
import { stockOf } from './stock';
import { Original } from './transfer/copy';

export interface ImageNeeds {
  starts: readonly Start[];
  /** Further services whose built images are copied if possible. Default: none. */
  spare?: readonly ServiceSpec[];
  /** Any of its Ready nodes may be the source of a copy. */
  swarm: SwarmSnapshot;
  logins: Logins;
  /**
   * For the images of an earlier release, which no resource looks after: returns true if a node that doesn't answer may
   * lack an image. A label then keeps the image's tasks off it. Default: no label is changed.
   */
  mayLack?: (node: ApiNode, image: string) => boolean;
  /** Builds an image again for a machine, if its sources are known. Default: none are. */
  rebuild?: (machine: string, image: string) => Promise<void>;
}

/** A node that the swarm reaches, but this computer doesn't, mustn't block a release. */
const ANSWER_SECONDS = 10;

/** In a large swarm, only the least busy nodes are likely to get a task. */
const MOST_FURTHER_NODES = 8;

/** How registries deny that they have an image. Docker Hub answers an unknown name by refusing the login. */
const NOT_IN_REGISTRY = /(manifest|name) unknown|not found|does not exist|denied|unauthorized|no basic auth/i;

/** A node that has answered. */
interface NodeStock extends Stock {
  node: ApiNode;
  machine: ConnectedMachine;
}

/** @returns the services that can't get their images */
export async function provideImages(needs: ImageNeeds, access: DataAccess, context: StepContext): Promise<Obstacle[]> {
  const { starts, spare = [] } = needs;
  const images = new Set([...starts.map(({ spec }) => imageOf(spec)), ...spare.map(imageOf).filter(isBuiltOnNodes)]);
  const found = [...images].map((image) => {
    const own = { ...needs, starts: starts.filter(({ spec }) => imageOf(spec) === image) };
    return (isBuiltOnNodes(image) ? copyBuilt : pullEarly)(image, own, access, context);
  });
  const obstacles = (await Promise.all(found)).flat();
  context.signal.throwIfAborted();
  return obstacles;
}

async function copyBuilt(
  image: string,
  { starts, spare = [], swarm, mayLack, rebuild }: ImageNeeds,
  access: DataAccess,
  context: StepContext,
): Promise<Obstacle[]> {
  // A label keeps the image's tasks off a node that was down when the image was built.
  const setsLabels = mayLack !== undefined && starts.length > 0;
  const stocks = await stocksOf(
    image,
    swarm.nodes.filter((node) => setsLabels || !lacksImage(node, image)),
    access,
    context,
  );
  // A job that has run needs no image until it changes.
  const isNeeded = starts.length > 0 || spare.some((spec) => imageOf(spec) === image && !isJob(spec.Mode));
  const platforms = [...grouped(stocks, ({ platform }) => platform).values()];
  await Promise.all(
    platforms.map((alike) =>
      rebuild && isNeeded && !alike.some(({ hasImage }) => hasImage)
        ? rebuildFor(alike, image, rebuild, context)
        : copyAmong(alike, image, context),
    ),
  );
  const isLost = !stocks.some(({ hasImage }) => hasImage);
  const fix =
    isLost && mayLack
      ? 'choose another release, or check out its commit and run up, which builds it again'
      : `${isLost ? 'build' : 'copy'} it again first: ${commandLine('up', access.environment, '--refresh')}`;
  const obstacles = starts.flatMap((start): Obstacle[] => {
    const lacking = blockingNodes(
      { ...start, nodes: start.nodes.filter((node) => setsLabels || !lacksImage(node, image)) },
      stocks,
    );
    const cause = isLost
      ? `no node has the built image ${shortImage(image)}`
      : `the built image ${shortImage(image)} is missing on ${nodesText(lacking)}`;
    return lacking.length > 0 ? [{ service: start.spec.Name, cause, fix }] : [];
  });
  if (!setsLabels || obstacles.length > 0) return obstacles;
  for (const node of swarm.nodes.filter((one) => !isStaleJoin(one))) {
    const stock = stocks.find((one) => one.node.ID === node.ID);
    if (stock?.hasImage) await markImagePresent(access.onManager, node, image, context);
    if (stock ?? !(lacksImage(node, image) || mayLack(node, image))) continue;
    await markImageMissing(access.onManager, node, image, context);
    context.warn(`${nameOf(node)} doesn’t answer, and lacks ${shortImage(image)}: its tasks are kept off that node`);
  }
  return [];
}

/** Updates `stocks`. Only warns of a build that fails, as no task may be about to start. */
async function rebuildFor(
  stocks: readonly NodeStock[],
  image: string,
  rebuild: NonNullable<ImageNeeds['rebuild']>,
  context: StepContext,
): Promise<void> {
  const results = await Promise.allSettled(
    stocks.map(async (stock) => {
      await rebuild(stock.machine.name, image);
      stock.hasImage = (await stockOf(stock.machine.ssh, image, context.signal)).hasImage;
    }),
  );
  const failure = results.find((result) => result.status === 'rejected');
  if (failure) context.warn(messageOf(failure.reason));
}

/** Updates `stocks`. Only warns of a copy that fails, as the tasks may not need that node. */
async function copyAmong(stocks: readonly NodeStock[], image: string, context: StepContext): Promise<void> {
  const holder = stocks.find(({ hasImage }) => hasImage);
  if (!holder) return;
  const original = new Original(holder.machine.ssh, image, withDefaultLimits(holder.machine.limits).installSeconds);
  const copies = stocks
    .filter(({ hasImage }) => !hasImage)
    .map(async (stock) => {
      context.info(`${stock.machine.name} lacks the image ${shortImage(image)}`);
      try {
        await original.copyTo(stock.machine.ssh, context);
        stock.hasImage = true;
      } catch (error) {
        context.warn(messageOf(error));
      }
    });
  await Promise.all(copies).finally(() => original.close());
}

/**
 * Pulls for the services that stop first. For others, only makes sure that a tag without a digest exists: the manager's
 * look-up has failed, but a mirror may have the image, or a node on which it was built by hand.
 */
async function pullEarly(
  image: string,
  { starts, swarm, logins }: ImageNeeds,
  access: DataAccess,
  context: StepContext,
): Promise<Obstacle[]> {
  const due = starts.filter(({ stopsOn }) => stopsOn.length > 0 || !image.includes('@'));
  const stocks = await stocksOf(image, [...new Set(due.flatMap(({ nodes }) => nodes))], access, context);
  const isAnywhere = stocks.some(({ hasImage }) => hasImage);
  const targets = due.flatMap(({ spec, nodes, stopsOn }) => {
    const ranked = rankNodes(nodes, spec, loadIn(swarm), [(node) => stopsOn.includes(node)]);
    if (stopsOn.length > 0) return ranked.slice(0, stopsOn.length + MOST_FURTHER_NODES);
    return isAnywhere ? [] : ranked.slice(0, 1);
  });
  let failure = '';
  const pulls = stocks
    .filter(({ node, hasImage }) => !hasImage && targets.includes(node))
    .map(async (stock) => {
      try {
        await pullImage(stock.machine, image, logins, context);
        stock.hasImage = true;
      } catch (error) {
        failure = `${stock.machine.name}: ${error instanceof StepError ? error.parts.cause : messageOf(error)}`;
      }
    });
  await Promise.all(pulls);
  if (failure === '') return [];
  return due.flatMap((start): Obstacle[] => {
    const { spec, stopsOn } = start;
    const obstacle = { service: spec.Name, image, ...explainPullFailure(image, failure, registryOf(image) in logins) };
    const isBlocked = blockingNodes(start, stocks).length > 0;
    // A registry that doesn't answer may be a service of the same run, and be there in time.
    if (stopsOn.length === 0) return isBlocked && NOT_IN_REGISTRY.test(failure) ? [obstacle] : [];
    const lacking = stocks.filter(
      ({ node, hasImage }) => !hasImage && targets.includes(node) && start.nodes.includes(node),
    );
    if (lacking.length === 0) return [];
    if (isBlocked || image !== imageOf(serviceNamed(spec.Name, swarm)?.Spec ?? spec)) return [obstacle];
    // A registry that is away must not block a restart or a drain: in the end, swarm finds a node that has the image.
    context.warn(`${spec.Name} may be away for longer, as not all of its nodes can pull its image: ${failure}`);
    return [];
  });
}

/** Returns the nodes that lack an image, if the service has no others, or would stop its task on one of them. */
function blockingNodes({ nodes, stopsOn }: Start, stocks: readonly NodeStock[]): ApiNode[] {
  const lacking = nodes.filter(({ ID }) => stocks.some(({ node, hasImage }) => node.ID === ID && !hasImage));
  return lacking.length === nodes.length || lacking.some((node) => stopsOn.includes(node)) ? lacking : [];
}

async function stocksOf(
  image: string,
  nodes: readonly ApiNode[],
  { machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<NodeStock[]> {
  const answers = nodes
    .filter(isReady)
    .map((node) =>
      onNode(
        node,
        { machineOf, signal },
        async (machine, limit) => [{ node, machine, ...(await stockOf(machine.ssh, image, limit)) }],
        ANSWER_SECONDS,
      ).catch(() => []),
    );
  return (await Promise.all(answers)).flat();
}

/**
 * Reads the image that a service is about to get, so that the data guard (./guard.ts) knows its `VOLUME`s and its user
 * before the change. An engine can't ask a registry for these, so the image has to be pulled.
 */
import { hasDigest } from '../../core/compose/image';
import { type ApiNode, type ServiceSpec } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { explainPullFailure, isBuiltOnNodes, registryOf } from '../../core/registries';
import { type Cause } from '../../core/swarm/cause';
import { dataOf, homesOf, type Inventory, workloadOf } from '../../core/swarm/data/inventory';
import { imageWithFixedDigest } from '../../core/swarm/data/risks';
import { loadIn, rankNodes } from '../../core/swarm/data/volumes/choose-nodes';
import { ownConstraints } from '../../core/swarm/data/volumes/marks';
import { folderMounts } from '../../core/swarm/data/volumes/owners';
import { isReady } from '../../core/swarm/nodes';
import { matchesConstraints } from '../../core/swarm/services/constraints';
import { isAnyJob } from '../../core/swarm/services/mode';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf } from '../../core/swarm/specs';
import type { Logins } from '../access/registry-logins';
import { type StepContext } from '../context';
import { pullImage } from '../images/supply';
import { type NodeReader } from './reader';

/**
 * Adds the image of `spec` to `reader.images`. If the nodes that are likely to run the service lack it, pulls it on one
 * of them.
 * @returns why the pull has failed, but only for a service that has data and changes its image
 */
export async function readNextImage(
  spec: ServiceSpec,
  inventory: Inventory,
  { reader, swarm, logins }: { reader: NodeReader; swarm: SwarmSnapshot; logins: Logins },
  context: StepContext,
): Promise<Cause | undefined> {
  const image = imageOf(spec);
  if (image === '' || reader.images.has(image)) return undefined;
  // For a job, the image only decides who owns its folders.
  if (isAnyJob(spec) && folderMounts(spec).length === 0) return undefined;
  const running = serviceNamed(spec.Name, inventory);
  const homes = running ? homesOf(running, inventory).filter(isReady) : [];
  if (isBuiltOnNodes(image)) {
    await reader.readImage(image, [...homes, ...inventory.nodes]);
    return undefined;
  }
  const hasData = dataOf(spec.Name, inventory).length > 0;
  const runningImage = running ? imageOf(running.Spec) : '';

  const nodes = homes.length > 0 ? homes : likelyNodes(spec, swarm);
  // An image without a digest is looked for on all these nodes, as it may have been built by hand on any of them.
  const searched = hasDigest(image) ? nodes.slice(0, 2) : nodes;
  // The first node that lacks the image pulls it.
  const [node] = await reader.readImage(image, searched);
  if (!node || reader.images.has(image)) return undefined;
  try {
    await pullImage(await reader.connect(node), image, logins, context);
  } catch (error) {
    context.signal.throwIfAborted();
    if (!hasData || runningImage === image) return undefined;
    const message = error instanceof StepError ? error.parts.cause : messageOf(error);
    return explainPullFailure(image, message, registryOf(image) in logins);
  }
  await reader.readImage(image, [node]);
  return undefined;
}

/**
 * Finds a digest for each service with data whose image has only a tag, as the tag couldn't be looked up in its
 * registry. The digest comes from a node that has pulled the tag.
 * @returns the image with its digest, by tag
 */
export async function findPulledDigests(
  specs: readonly ServiceSpec[],
  inventory: Inventory,
  { reader, logins }: { reader: NodeReader; logins: Logins },
  context: StepContext,
): Promise<Map<string, string>> {
  const imagesByTag = new Map<string, string>();
  for (const spec of specs) {
    const tag = imageOf(spec);
    const image = imageWithFixedDigest(workloadOf(spec, inventory));
    const node = reader.imageNodes.get(tag);
    if (image === undefined || !node || imagesByTag.has(tag)) continue;
    try {
      // The pull proves that the registry has this digest. With containerd's image store, an image that was built by
      // hand has a digest too, which no other node can pull.
      await pullImage(await reader.connect(node), image, logins, context);
    } catch {
      // The service keeps its tag, and the findings at the end of the run name it.
      context.signal.throwIfAborted();
      continue;
    }
    await reader.readImage(image, [node]);
    imagesByTag.set(tag, image);
  }
  return imagesByTag;
}

function likelyNodes(spec: ServiceSpec, snapshot: SwarmSnapshot): ApiNode[] {
  const fits = (node: ApiNode): boolean => matchesConstraints(node, ownConstraints(spec));
  return rankNodes(snapshot.nodes.filter(isReady), spec, loadIn(snapshot), [fits]);
}

/** Reads the image that a service is about to get. A registry tells an engine no `VOLUME`, so the image has to be pulled. */
import { type ApiNode, type ServiceSpec } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { explainPullFailure, isBuiltOnNodes, registryOf } from '../../core/registries';
import { type Cause } from '../../core/swarm/cause';
import { dataOf, homesOf, type Inventory, mountedData, workloadOf } from '../../core/swarm/data/inventory';
import { imageToHold } from '../../core/swarm/data/risks';
import { loadIn, rankNodes, replicasOf } from '../../core/swarm/data/volumes/choose-nodes';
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
 * Pulls on the node that is likely to run the service. For several replicas without data, the image is only read after
 * their tasks have started, as no `VOLUME` of theirs is kept.
 * @returns why the pull has failed, if the service has data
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
  const before = running ? imageOf(running.Spec) : '';
  const hasMounts = mountedData({ spec }, inventory.record.policies).length > 0;
  if (!hasData && !hasMounts && replicasOf(spec) > 1) return undefined;

  const nodes = homes.length > 0 ? homes : likelyNodes(spec, swarm);
  // An image without a digest may have been built by hand, on any node.
  const [node] = await reader.readImage(image, image.includes('@') ? nodes.slice(0, 2) : nodes);
  if (!node || reader.images.has(image)) return undefined;
  try {
    await pullImage(await reader.connect(node), image, logins, context);
  } catch (error) {
    context.signal.throwIfAborted();
    if (!hasData || before === image) return undefined;
    const message = error instanceof StepError ? error.parts.cause : messageOf(error);
    return explainPullFailure(image, message, registryOf(image) in logins);
  }
  await reader.readImage(image, [node]);
  return undefined;
}

/**
 * Finds digests for the services with data whose tags couldn't be looked up, on the nodes that have pulled these tags.
 * @returns the image with its digest, by tag
 */
export async function findPulledDigests(
  specs: readonly ServiceSpec[],
  inventory: Inventory,
  { reader, logins }: { reader: NodeReader; logins: Logins },
  context: StepContext,
): Promise<Map<string, string>> {
  const found = new Map<string, string>();
  for (const spec of specs) {
    const tag = imageOf(spec);
    const image = imageToHold(workloadOf(spec, inventory));
    const node = reader.imageNodes.get(tag);
    if (image === undefined || !node || found.has(tag)) continue;
    try {
      // With containerd's image store, an image that was built by hand has a digest too, which no other node can pull.
      await pullImage(await reader.connect(node), image, logins, context);
    } catch {
      // The findings at the end of the run name the service.
      context.signal.throwIfAborted();
      continue;
    }
    await reader.readImage(image, [node]);
    found.set(tag, image);
  }
  return found;
}

function likelyNodes(spec: ServiceSpec, snapshot: SwarmSnapshot): ApiNode[] {
  const fits = (node: ApiNode): boolean => matchesConstraints(node, ownConstraints(spec));
  return rankNodes(snapshot.nodes.filter(isReady), spec, loadIn(snapshot), [fits]);
}

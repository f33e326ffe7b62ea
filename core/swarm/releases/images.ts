/**
 * Decides which nodes need an image before tasks stop or start, and what it means if they can't get it.
 * A `Start` has the `nodes` that may get a service's new tasks, and in `stopsOn` those whose old tasks stop first.
 * `stopsOn` is empty for a new service, and in the order start-first.
 */
import { hasDigest } from '../../compose/image';
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { isBuiltOnNodes } from '../../registries';
import { loadIn, rankNodes } from '../data/volumes/choose-nodes';
import { withNodeLabels } from '../data/volumes/labels';
import { lacksImage, missingImageLabel } from '../missing-images';
import { isReady, isStaleJoin } from '../nodes';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { imageOf } from '../specs';
import type { Start } from './starts';

/** The images that a release wants on the nodes before it changes a service. */
export interface ImageNeeds {
  starts: readonly Start[];
  /** Further services whose built images are copied if possible. Default: none. */
  spare?: readonly ServiceSpec[];
  /** An image may be copied from any of its Ready nodes. */
  swarm: SwarmSnapshot;
  /**
   * Only for a rollback, as no Pulumi resource tracks the images of an earlier release: by image, the ids of the nodes
   * that may lack it. If such a node doesn't answer, a label keeps the image's tasks off it. Default: no label is
   * changed.
   */
  mayLack?: ReadonlyMap<string, readonly string[]>;
}

/** Whether a node has an image, by the id of the node. Nodes that didn't answer are missing. */
export type ImagePresence = ReadonlyMap<string, 'present' | 'absent'>;

/**
 * How many nodes pull an image, besides the nodes whose tasks stop. In a large swarm, only the least busy nodes are
 * likely to get a task.
 */
const MAX_FURTHER_NODES = 8;

/** How registries deny that they have an image. Docker Hub answers an unknown name by refusing the login. */
const NOT_IN_REGISTRY = /(manifest|name) unknown|not found|does not exist|denied|unauthorized|no basic auth/i;

/** True if a node that doesn't answer has to be labelled as lacking a built image. */
export function mayHaveMissed(node: ApiNode, image: string, { mayLack }: ImageNeeds): boolean {
  // The entry of an interrupted join never gets a task.
  if (isStaleJoin(node)) return false;
  return lacksImage(node, image) || mayLack?.get(image)?.includes(node.ID) === true;
}

/**
 * Returns the nodes with the labels that they have once all Ready nodes have got the built images of these services.
 */
export function nodesAfterCopies(specs: readonly ServiceSpec[], needs: ImageNeeds): readonly ApiNode[] {
  const { swarm, mayLack } = needs;
  if (!mayLack) return swarm.nodes;
  const down = swarm.nodes.filter((node) => !isReady(node));
  const images = specs.map(imageOf).filter(isBuiltOnNodes);
  const labels = images.map(
    (image) => [missingImageLabel(image), down.filter((node) => mayHaveMissed(node, image, needs))] as const,
  );
  return withNodeLabels(swarm.nodes, new Map(labels));
}

/**
 * True if an image is pulled before the release changes any service. That is done in two cases:
 * - The service stops its old tasks first, so it would be down during the pull.
 * - The image has no digest, because the manager's look-up of its tag has failed. A mirror may still have the image, or
 *   a node on which it was built by hand.
 */
export function isPulledEarly({ spec, stopsOn }: Start): boolean {
  return stopsOn.length > 0 || !hasDigest(imageOf(spec));
}

/**
 * Lists the nodes that should have a service's image. For a service that doesn't stop first, any one node is enough.
 */
export function nodesToPullOn(
  { spec, nodes, stopsOn }: Start,
  swarm: SwarmSnapshot,
  presence: ImagePresence,
): ApiNode[] {
  const ranked = rankNodes(nodes, spec, loadIn(swarm), [(node) => stopsOn.includes(node)]);
  if (stopsOn.length > 0) return ranked.slice(0, stopsOn.length + MAX_FURTHER_NODES);
  return [...presence.values()].includes('present') ? [] : ranked.slice(0, 1);
}

/** A pull that has failed on at least one node. */
export interface PullOutcome {
  /** The nodes that should have the image. */
  targets: readonly ApiNode[];
  /** After the pulls. */
  presence: ImagePresence;
  error: string;
}

/**
 * Decides what a failed pull means for a release. For example, `db` stops first, and its only node can't pull the new
 * image: the release is refused, so the old task keeps running.
 * @returns `slower` if the service may be away for longer, until swarm finds a node that has its image
 */
export function judgeFailedPull(
  start: Start,
  { targets, presence, error }: PullOutcome,
  swarm: SwarmSnapshot,
): 'harmless' | 'slower' | 'refused' {
  const { spec, nodes, stopsOn } = start;
  const isBlocked = blockingNodes(start, presence).length > 0;
  if (stopsOn.length === 0) {
    // No task stops, so only an image that the registry denies is refused. A registry that doesn't answer may be a
    // service of the same run, and start in time.
    return isBlocked && NOT_IN_REGISTRY.test(error) ? 'refused' : 'harmless';
  }
  const hasTargetWithoutImage = nodes.some((node) => targets.includes(node) && presence.get(node.ID) === 'absent');
  if (!hasTargetWithoutImage) return 'harmless';
  if (isBlocked) return 'refused';
  // Some nodes lack the image. That is only refused for a new image: an unreachable registry must not block a restart
  // or a drain.
  const running = serviceNamed(spec.Name, swarm);
  return running && imageOf(running.Spec) !== imageOf(spec) ? 'refused' : 'slower';
}

/**
 * Returns the nodes that lack a service's image, if that blocks its start: all its nodes lack the image, or one of them
 * does on which a task stops first. Otherwise returns none.
 */
export function blockingNodes(
  { nodes, stopsOn }: Pick<Start, 'nodes' | 'stopsOn'>,
  presence: ImagePresence,
): ApiNode[] {
  const lacking = nodes.filter(({ ID }) => presence.get(ID) === 'absent');
  if (lacking.length === nodes.length) return lacking;
  return lacking.some((node) => stopsOn.includes(node)) ? lacking : [];
}

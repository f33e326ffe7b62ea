/** Decides which images and containers of a node no release needs any more. */
import { hasDigest, repositoryOf } from '../../compose/image';
import { STACK_LABEL } from '../../compose/objects';
import type { ApiListedContainer, ApiListedImage, ApiService, ApiSwarmFile } from '../../docker/types';
import { grouped } from '../../records';
import { isBuiltOnNodes } from '../../registries';
import { SERVICE_LABEL } from '../data/unnamed';
import { imageOf } from '../specs';
import { releaseIn } from './history';

/** Ended containers that stay on a node for each replica, for their logs. */
const KEPT_CONTAINERS = 2;

const TASK_LABEL = 'com.docker.swarm.task.name';

export interface ImageUse {
  /** The stack that has been deployed or removed. */
  stack: string;
  /** The images that the stack has used before. */
  former: readonly string[];
  /** Images of all services of the swarm, and of all kept releases. */
  needed: readonly string[];
  /** The newest version of each image that is built on the nodes. */
  built: readonly string[];
  /** Names of the scheduled jobs. Their containers have the logs of their last runs. */
  scheduled: readonly string[];
}

/** Lists the images of all services, and of the kept releases among `configs`. */
export function neededImages(services: readonly ApiService[], configs: readonly ApiSwarmFile[]): string[] {
  const specs = [...services.map(({ Spec }) => Spec), ...configs.flatMap((one) => releaseIn(one)?.services ?? [])];
  // Keeps previous images for `docker service rollback` only if they were built on the nodes: other images can be
  // pulled.
  const previous = services.map(({ Spec, PreviousSpec }) => imageOf(PreviousSpec ?? Spec)).filter(isBuiltOnNodes);
  return [...new Set([...specs.map(imageOf), ...previous])];
}

export interface NodeContents {
  images: readonly ApiListedImage[];
  containers: readonly ApiListedContainer[];
}

/**
 * Lists the containers and images to remove from a node. Only images that can be pulled or built again are removed:
 * images that the stack pulled by digest, and older versions of built images. An image stays if it has any other name,
 * or if a remaining container uses it.
 * @returns ids of containers, and the names of the images to remove after them
 */
export function unusedOn(
  { images, containers }: NodeContents,
  use: ImageUse,
): { containers: string[]; images: string[] } {
  const ended = containers.filter((one) => isExitedTask(one) && one.Labels?.[STACK_LABEL] === use.stack);
  const unused = unusedImages({ images, containers }, ended, use);
  const unusedIds = new Set(unused.map(({ id }) => id));
  const ofUnusedImages = containers.filter(({ ImageID }) => unusedIds.has(ImageID));
  const toRemove = new Set([...ofUnusedImages, ...surplusContainers(ended, use)]);
  return { containers: [...toRemove].map(({ Id }) => Id), images: unused.flatMap(({ names }) => names) };
}

interface UnusedImage {
  /** Empty if the image only loses these names, and stays under another one. */
  id: string;
  names: string[];
}

/** @param ended the containers of the stack's ended tasks */
function unusedImages(
  { images, containers }: NodeContents,
  ended: readonly ApiListedContainer[],
  use: ImageUse,
): UnusedImage[] {
  const former = [...use.former, ...ended.map(({ Image }) => Image)];
  const pulled = new Set(former.filter((image) => hasDigest(image)).flatMap(namesOf));
  const needed = new Set([...use.needed, ...use.built].flatMap(namesOf));
  const repositories = new Set(use.built.filter(isBuiltOnNodes).map(repositoryOf));
  const isOldBuild = (name: string): boolean =>
    isBuiltOnNodes(name) && (repositories.has(repositoryOf(name)) || use.former.includes(name));

  const unused: UnusedImage[] = [];
  for (const image of images) {
    const digests = image.RepoDigests?.filter(isName) ?? [];
    const tags = image.RepoTags?.filter((tag) => isName(tag) && !hasDigest(tag)) ?? [];
    const users = containers.filter(({ ImageID }) => ImageID === image.Id);

    // Builds with the same result share an image, so each tag is judged by itself.
    const oldBuilds = tags.filter((tag) => isOldBuild(tag) && !needed.has(tag));
    if (oldBuilds.length > 0) {
      if (oldBuilds.length < tags.length) unused.push({ id: '', names: oldBuilds });
      else if (users.every(isExitedTask)) unused.push({ id: image.Id, names: oldBuilds });
      continue;
    }

    const wasPulledByStack = digests.some((digest) => pulled.has(digest)) && tags.every((tag) => pulled.has(tag));
    // A tag may point to a newer image by now, so a service with a digest needs only the image with that digest.
    const isNeeded = digests.some((digest) => needed.has(digest)) || tags.some((tag) => use.needed.includes(tag));
    const isUsedOnlyByEndedTasks = users.every((container) => ended.includes(container));
    if (!wasPulledByStack || isNeeded || !isUsedOnlyByEndedTasks) continue;
    unused.push({ id: image.Id, names: [...tags, ...digests.filter((digest) => pulled.has(digest))] });
  }
  return unused;
}

/** Lists the ended containers of each replica, except for the newest ones. Scheduled jobs keep all of theirs. */
function surplusContainers(ended: readonly ApiListedContainer[], { scheduled }: ImageUse): ApiListedContainer[] {
  const unscheduled = ended.filter(({ Labels }) => !scheduled.includes(Labels?.[SERVICE_LABEL] ?? ''));
  // A task is named <service>.<slot or node>.<id>.
  const replicas = grouped(unscheduled, ({ Labels }) => Labels?.[TASK_LABEL]?.replace(/\.[^.]*$/, '') ?? '');
  return [...replicas.values()].flatMap((all) =>
    all.toSorted((one, other) => other.Created - one.Created).slice(KEPT_CONTAINERS),
  );
}

function isExitedTask({ State, Labels }: ApiListedContainer): boolean {
  return ['exited', 'dead'].includes(State) && Labels?.[TASK_LABEL] !== undefined;
}

/** Returns the names by which an engine may know an image: `web:1@sha256:…` as `web:1` and as `web@sha256:…`. */
function namesOf(image: string): string[] {
  const [tagged = '', digest] = image.split('@');
  return digest === undefined ? [tagged] : [tagged, `${repositoryOf(image)}@${digest}`];
}

function isName(name: string): boolean {
  return !name.startsWith('<none>');
}

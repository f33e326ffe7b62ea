/** Finds the digests of images, so that all nodes run the same version. */
import {
  hasDigest,
  hasName,
  normalImage,
  platformsOf,
  type ResolvedImage,
  withDigest,
} from '../../../core/compose/image';
import { type EngineApi } from '../../../core/docker/engine-api';
import type { ApiService, ServiceSpec, TaskSpec } from '../../../core/docker/types';
import { isConnectionFailure, messageOf, StepError } from '../../../core/errors';
import { DOCKER_HUB, explainPullFailure, isBuiltOnNodes, registryOf } from '../../../core/registries';
import { type RestoredBackup } from '../../../core/swarm/data/restore/restored';
import { type DataImage, lastImageOn } from '../../../core/swarm/releases/data-images';
import { nameInStack } from '../../../core/swarm/specs';
import { type ConnectedMachine } from '../../../operations/access/access';
import { askRegistry, type Logins } from '../../../operations/access/registry-logins';
import { readDataImages } from '../../../operations/release/data-images';
import { type OperationContext } from '../../protocol/resource';
import { restoredImages } from './data/restored-images';
import { type Deployment } from './deployment';
import { deployedImage, keptImages, storageIn } from './tags';

/** The image of a service, with its digest if it is known, and the platforms that it supports. */
export type ServiceImage = { image: string } & Pick<ResolvedImage, 'platforms'>;

interface ImagesToFind extends Pick<Deployment, 'name' | 'model' | 'deployed' | 'tagsToLookUp' | 'isPull'> {
  /** The stack's services as they run. */
  services: readonly ApiService[];
  logins: Logins;
  /** Empty unless the run is a restore. */
  restored: readonly RestoredBackup[];
}

/** The answer of a registry; neither field for an image that is built on the nodes. */
interface LookUp {
  resolved?: ResolvedImage;
  /** The error of the registry, or of the connection to it. */
  failure?: string;
}

/**
 * Returns the images for all services, by their names in the compose file. A tag is looked up when it is new to the
 * stack. After that, the tag's services keep their image, even if the tag points to a newer image.
 * @throws StepError if a look-up for `pull` fails
 */
export async function findImages(
  { api }: ConnectedMachine,
  { name, model, deployed, tagsToLookUp: dueTags = [], isPull, services, logins, restored }: ImagesToFind,
  context: OperationContext,
): Promise<Map<string, ServiceImage>> {
  const running = new Map(services.map(({ Spec }) => [nameInStack(name, Spec), imageOf(Spec.TaskTemplate)]));
  // The image that a service has had so far; undefined for a new service.
  const ownImage = (service: string): string | undefined =>
    deployedImage(deployed, service) ?? running.get(service)?.image;
  const inherited = await inheritedImages(
    api,
    { name, model },
    (service) => ownImage(service) === undefined,
    context.signal,
  );
  if (!isPull) {
    for (const service of inherited.keys())
      context.info(
        `${name}_${service} gets the image that has last written its data; to get a newer one, change \`pull\``,
      );
  }
  const lookUps = new Map<string, Promise<LookUp>>();
  // The failed look-ups for `pull`, by tag. Those in `failedTags` fail the deployment; the others are only warnings.
  const failedTags = new Map<string, string>();
  const handMadeTags = new Map<string, string>();
  const lookUp = (image: string): Promise<LookUp> => {
    const answer = lookUps.get(image) ?? resolveImage(api, image, logins, context);
    lookUps.set(image, answer);
    return answer;
  };
  const whyMissing = async (image: string): Promise<string | undefined> => {
    const { failure } = await lookUp(image);
    if (!failure) return failure;
    // The manager may have an image that its registry no longer has.
    return api.image(image, { signal: context.signal }).then(
      () => undefined,
      () => failure,
    );
  };
  const newServices = Object.keys(model.services).filter((service) => ownImage(service) === undefined);
  const ofBackups = await restoredImages({ name, model }, newServices, restored, whyMissing, context);
  // Even `pull` doesn't replace the image that wrote a restored backup.
  const tagsToLookUp = dueTags.filter((tag) => ![...ofBackups.values()].some((image) => hasName(image, tag)));
  // Unless its tag is looked up, a service keeps its own image, else that of its backup, else that of its data.
  const kept = keptImages(model, (service) => ownImage(service) ?? ofBackups.get(service) ?? inherited.get(service));
  const choices = Object.entries(model.services).map(async ([service, { image }]): Promise<[string, ServiceImage]> => {
    const tag = normalImage(image);
    const keptImage = kept.get(service);
    const runningImage = [...running.values()].find((one) => one.image === keptImage);
    const isLookedUpAgain = tagsToLookUp.includes(tag);
    if (runningImage && !isLookedUpAgain) return [service, runningImage];

    // For a kept image that no service runs, the registry is only asked for its platforms.
    const chosen = keptImage === undefined || isLookedUpAgain ? tag : keptImage;
    const { resolved, failure } = await lookUp(chosen);
    if (resolved) return [service, { image: withDigest(chosen, resolved.digest), platforms: resolved.platforms }];
    if (failure !== undefined) {
      context.status(`looking up ${chosen} failed: ${failure}`);
      const failures = mayBeHandMade(keptImage ?? tag, failure) ? handMadeTags : failedTags;
      if (isPull && !hasDigest(tag)) failures.set(tag, failure);
    }
    // Without an answer of a registry, a service keeps its image, and a new one gets the bare tag.
    if (keptImage === undefined) return [service, { image: tag, platforms: [] }];
    return [service, runningImage ?? { image: keptImage, platforms: running.get(service)?.platforms ?? [] }];
  });
  const images = new Map(await Promise.all(choices));
  if (failedTags.size > 0) throw pullError(name, failedTags, logins);
  for (const [tag, failure] of handMadeTags)
    context.warn(
      `\`pull\` skips ${tag}, which was never found in a registry and may exist only on the nodes: ${failure}`,
    );
  return images;
}

/**
 * Returns, for each new service on existing data, the image that last wrote the data under the same tag. For example,
 * `db` with `postgres:latest` is renamed to `database` and keeps its volume. It gets the digest that `db` ran, as today's
 * `latest` might not read the files.
 */
async function inheritedImages(
  api: EngineApi,
  { name, model }: Pick<Deployment, 'name' | 'model'>,
  isNew: (service: string) => boolean,
  signal: AbortSignal,
): Promise<Map<string, string>> {
  const inherited = new Map<string, string>();
  let dataImages: DataImage[] | undefined;
  for (const [service, declared] of Object.entries(model.services)) {
    const storage = storageIn(name, model, declared);
    if (storage.length === 0 || !isNew(service)) continue;
    dataImages ??= await readDataImages(api, signal);
    const image = lastImageOn(storage, normalImage(declared.image), dataImages);
    if (image !== undefined) inherited.set(service, image);
  }
  return inherited;
}

/**
 * True if an image may have been built or loaded on the nodes by hand, so that `pull` has nothing to look up. Any failure
 * counts for Docker Hub, the default registry: it answers an unknown name by refusing the login, and a swarm without
 * internet access can't reach it.
 * @param image with its digest, if it has ever had one
 */
function mayBeHandMade(image: string, failure: string): boolean {
  return !hasDigest(image) && (registryOf(image) === DOCKER_HUB || /(manifest|name) unknown|not found/i.test(failure));
}

/** @param failures the error for each tag */
function pullError(stack: string, failures: ReadonlyMap<string, string>, logins: Logins): StepError {
  const causes = [...failures.keys()]
    .sort()
    .map((tag) => explainPullFailure(tag, failures.get(tag) ?? '', registryOf(tag) in logins));
  const fixes = [...new Set(causes.map(({ fix }) => fix))];
  return new StepError({
    subject: `stack ${stack}`,
    step: 'looking up its tags for `pull`',
    outcome: 'no service was changed',
    cause: causes.map(({ cause }) => cause).join('; '),
    fix: `${fixes.join('; ')}; then run \`up\` again. To deploy without newer images, remove \`pull\``,
  });
}

function imageOf(task: TaskSpec): ServiceImage {
  const platforms = (task.Placement?.Platforms ?? []) as ResolvedImage['platforms'];
  return { image: task.ContainerSpec?.Image ?? '', platforms };
}

async function resolveImage(api: EngineApi, image: string, logins: Logins, context: OperationContext): Promise<LookUp> {
  if (isBuiltOnNodes(image)) return {};
  try {
    const { Descriptor, Platforms } = await askRegistry(api, image, logins, context.signal);
    return { resolved: { digest: Descriptor.digest, platforms: platformsOf(Platforms ?? []) } };
  } catch (error) {
    context.signal.throwIfAborted();
    // If the manager has failed, another one takes over.
    if (isConnectionFailure(error) && error.code !== 'time-limit') throw error;
    return { failure: (error instanceof StepError ? error.parts.cause : messageOf(error)).split('\n')[0] ?? '' };
  }
}

/** Returns the spec of a service with its image. */
export function withImage(spec: ServiceSpec, serviceImage: ServiceImage | undefined): ServiceSpec {
  const { ContainerSpec, Placement } = spec.TaskTemplate;
  if (!ContainerSpec || !serviceImage) return spec;
  const Platforms = serviceImage.platforms.length > 0 ? { Platforms: serviceImage.platforms } : {};
  const task = { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Image: serviceImage.image } };
  return { ...spec, TaskTemplate: { ...task, Placement: { ...Placement, ...Platforms } } };
}

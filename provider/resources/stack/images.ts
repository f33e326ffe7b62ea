/** Finds the digests of images, so that all nodes run the same version. */
import { hasName, normalImage, platformsOf, type ResolvedImage, withDigest } from '../../../core/compose/image';
import { type EngineApi } from '../../../core/docker/engine-api';
import { type ServiceSpec, type TaskSpec } from '../../../core/docker/types';
import { isConnectionFailure, messageOf } from '../../../core/errors';
import { isBuiltOnNodes } from '../../../core/registries';
import { type ConnectedMachine } from '../../../operations/access/access';
import { askRegistry, type Logins } from '../../../operations/access/registry-logins';
import { stackFilter } from '../../../operations/access/services';
import { nameInStack } from '../../../operations/stacks/view';
import { type OperationContext } from '../../protocol/resource';
import { type Deployment } from './deployment';

/** The image of a service, with its digest if it is known, and the platforms that it supports. */
export type ServiceImage = { image: string } & Pick<ResolvedImage, 'platforms'>;

interface ImagesToFind extends Pick<Deployment, 'name' | 'model' | 'deployed' | 'looksUpTags'> {
  logins: Logins;
}

/**
 * Returns the images for all services, by their names in the compose file. A tag is looked up when a service gets a new
 * image. While the name and tag stay the same, the service keeps its image, even if the tag points to a newer one.
 */
export async function findImages(
  { api }: ConnectedMachine,
  { name, model, deployed, looksUpTags, logins }: ImagesToFind,
  context: OperationContext,
): Promise<Map<string, ServiceImage>> {
  const services = await api.services(stackFilter(name), { signal: context.signal });
  const tasks = new Map(services.map(({ Spec }) => [nameInStack(name, Spec), Spec.TaskTemplate]));
  const asked = new Map<string, Promise<ResolvedImage | undefined>>();
  const ask = (image: string): Promise<ResolvedImage | undefined> => {
    const answer = asked.get(image) ?? resolveImage(api, image, logins, context);
    asked.set(image, answer);
    return answer;
  };
  const found = Object.entries(model.services).map(async ([service, { image }]): Promise<[string, ServiceImage]> => {
    const running = imageOf(tasks.get(service));
    const before = (deployed[service]?.image as string | undefined) ?? running.image;
    const wanted = normalImage(image);
    const isKept = !looksUpTags && hasName(before, wanted);
    if (isKept && before === running.image) return [service, running];
    const chosen = isKept ? before : wanted;
    const resolved = await ask(chosen);
    if (resolved) return [service, { image: withDigest(chosen, resolved.digest), platforms: resolved.platforms }];
    if (isKept) return [service, { ...running, image: before }];
    return [service, hasName(running.image, wanted) ? running : { image: wanted, platforms: [] }];
  });
  return new Map(await Promise.all(found));
}

function imageOf(task: TaskSpec | undefined): ServiceImage {
  const platforms = (task?.Placement?.Platforms ?? []) as ResolvedImage['platforms'];
  return { image: task?.ContainerSpec?.Image ?? '', platforms };
}

/** Looks up the digest of an image; undefined if no registry has it. */
async function resolveImage(
  api: EngineApi,
  image: string,
  logins: Logins,
  context: OperationContext,
): Promise<ResolvedImage | undefined> {
  if (isBuiltOnNodes(image)) return undefined;
  try {
    const { Descriptor, Platforms } = await askRegistry(api, image, logins, context.signal);
    return { digest: Descriptor.digest, platforms: platformsOf(Platforms ?? []) };
  } catch (error) {
    context.signal.throwIfAborted();
    // A failed manager is an error; an unreachable registry is not.
    if (isConnectionFailure(error) && error.kind !== 'time-limit') throw error;
    context.status(`deploying ${image} without its digest: ${messageOf(error).split('\n')[0] ?? ''}`);
    return undefined;
  }
}

/** Returns the spec of a service with its image. */
export function withImage(spec: ServiceSpec, found: ServiceImage | undefined): ServiceSpec {
  const { ContainerSpec, Placement } = spec.TaskTemplate;
  if (!ContainerSpec || !found) return spec;
  const Platforms = found.platforms.length > 0 ? { Platforms: found.platforms } : {};
  const task = { ...spec.TaskTemplate, ContainerSpec: { ...ContainerSpec, Image: found.image } };
  return { ...spec, TaskTemplate: { ...task, Placement: { ...Placement, ...Platforms } } };
}

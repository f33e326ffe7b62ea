/** Finds the digests of images, so that all nodes run the same version. */
import { normalImage, platformsOf, type ResolvedImage, withDigest } from '../../../core/compose/image';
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
import { deployedImage, keptImages } from './tags';

/** The image of a service, with its digest if it is known, and the platforms that it supports. */
export type ServiceImage = { image: string } & Pick<ResolvedImage, 'platforms'>;

interface ImagesToFind extends Pick<Deployment, 'name' | 'model' | 'deployed' | 'tagsToLookUp'> {
  logins: Logins;
}

/**
 * Returns the images for all services, by their names in the compose file. A tag is looked up when it is new to the stack.
 * After that, its services keep their image, even if the tag points to a newer one.
 */
export async function findImages(
  { api }: ConnectedMachine,
  { name, model, deployed, tagsToLookUp = [], logins }: ImagesToFind,
  context: OperationContext,
): Promise<Map<string, ServiceImage>> {
  const services = await api.services(stackFilter(name), { signal: context.signal });
  const running = new Map(services.map(({ Spec }) => [nameInStack(name, Spec), imageOf(Spec.TaskTemplate)]));
  const kept = keptImages(model, (service) => deployedImage(deployed, service) ?? running.get(service)?.image);
  const asked = new Map<string, Promise<ResolvedImage | undefined>>();
  const ask = (image: string): Promise<ResolvedImage | undefined> => {
    const answer = asked.get(image) ?? resolveImage(api, image, logins, context);
    asked.set(image, answer);
    return answer;
  };
  const found = Object.entries(model.services).map(async ([service, { image }]): Promise<[string, ServiceImage]> => {
    const tag = normalImage(image);
    const before = kept.get(service);
    const known = [...running.values()].find((one) => one.image === before);
    const chosen = before === undefined || tagsToLookUp.includes(tag) ? tag : before;
    if (known && !tagsToLookUp.includes(tag)) return [service, known];
    const resolved = await ask(chosen);
    if (resolved) return [service, { image: withDigest(chosen, resolved.digest), platforms: resolved.platforms }];
    if (before === undefined) return [service, { image: tag, platforms: [] }];
    return [service, known ?? { image: before, platforms: running.get(service)?.platforms ?? [] }];
  });
  return new Map(await Promise.all(found));
}

function imageOf(task: TaskSpec): ServiceImage {
  const platforms = (task.Placement?.Platforms ?? []) as ResolvedImage['platforms'];
  return { image: task.ContainerSpec?.Image ?? '', platforms };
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

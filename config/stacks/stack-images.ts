/**
 * Looks up the entries of `images`, the images that an environment builds, for the stacks that run them. A stack names
 * an entry as the `image` of one of its `services`, or as the value of a variable under its own `images`.
 */
import { isDeferred, knownOverrides, knownTexts } from '../../components/deferred';
import type { ServiceOverride } from '../../core/compose/merge/overrides';
import { dockerfilePath } from '../../core/docker/build/build-context';
import { basesOf } from '../../core/docker/build/dockerfile-images';
import { readText } from '../../core/read-text';
import { mapValues } from '../../core/records';
import { NO_REGISTRY } from '../../core/registries';
import type { EnvironmentFile } from '../schema';
import type { StackEntry } from '../schema/stack';

type Images = EnvironmentFile['images'];

/** Returns the repository of an entry of `images`; any other name is returned as it is. */
export function repositoryOf(name: string, images: Images): string {
  return Object.hasOwn(images, name) ? (images[name]?.repository ?? `${NO_REGISTRY}/${name}`) : name;
}

/**
 * Lists the base images of an entry of `images`; none if its Dockerfile can't be read.
 * @param target see {@link basesOf}
 */
export function basesOfImage(
  { context, dockerfile, args }: Pick<Images[string], 'context' | 'dockerfile' | 'args'>,
  target?: string,
): string[] {
  const read = readText(dockerfilePath(context, dockerfile));
  return 'text' in read ? basesOf(read.text, args, target) : [];
}

/** Returns the names of built images, by the service that runs them. */
export function imagesByService({ services }: StackEntry, images: Images): Record<string, string> {
  const built = Object.entries(services).flatMap(([service, { image }]): [string, string][] =>
    typeof image === 'string' && Object.hasOwn(images, image) ? [[service, image]] : [],
  );
  return Object.fromEntries(built);
}

/** Lists the entries of `images` that a stack runs. */
export function imagesOfStack(entry: StackEntry, images: Images): string[] {
  return [...Object.values(entry.images), ...Object.values(imagesByService(entry, images))];
}

/**
 * Returns the variables and overrides of a stack as they are before its images are built: a built image has its
 * repository, but no tag yet. `unknown` has the names of the values that are outputs.
 */
export function knownBeforeBuild(
  entry: StackEntry,
  images: Images,
): { variables: Record<string, string>; overrides: Record<string, ServiceOverride>; unknown: string[] } {
  const built = Object.entries(entry.images).map(
    ([variable, image]) => [variable, repositoryOf(image, images)] as const,
  );
  const { overrides, unknown } = knownOverrides(
    mapValues(entry.services, ({ image, ...override }) => ({
      ...override,
      image: typeof image === 'string' ? repositoryOf(image, images) : image,
    })),
  );
  return {
    variables: { ...knownTexts(entry.variables), ...Object.fromEntries(built) },
    overrides,
    unknown: [...Object.keys(entry.variables).filter((name) => isDeferred(entry.variables[name])), ...unknown],
  };
}

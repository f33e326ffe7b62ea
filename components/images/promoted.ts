/**
 * Promotion: with `build.from`, an environment builds no image, but takes the one that another environment, its origin,
 * has released from the same sources. So production runs exactly what staging has tested. This file computes the tag
 * that the origin has given the image, and declares the resource that looks for it there.
 */
import type * as pulumi from '@pulumi/pulumi';
import { buildOptionsOf } from '../../core/docker/build/image-source';
import { promotedName } from '../../core/docker/build/promoted-name';
import { mapValues } from '../../core/records';
import { isBuiltOnNodes, registriesOf } from '../../core/registries';
import { ALWAYS_DELETABLE, type ComponentOptions, resourceName } from '../options';
import { type Limits, PromotedImage, type RegistryLoginArgs } from '../resources';
import { tagOf } from './image';
import { basesFirst, type ImageOnNodes, type ImageOrigin, type NodeImageSource } from './on-nodes';

export interface Promotion {
  resource: PromotedImage;
  /** What services run. */
  reference: string | pulumi.Output<string>;
  /** Undefined if the nodes pull the image from a registry. */
  onNodes?: ImageOnNodes;
}

interface Surroundings {
  /** The architectures of the nodes, such as `amd64`. */
  architectures: pulumi.Input<string[]>;
  /** Names of the images that stacks run. No other is promoted: no release has tested it, and no service needs it. */
  used: readonly string[];
  registries: Record<string, RegistryLoginArgs>;
  limits?: Limits;
}

/**
 * Checks that the origin of each source with `from` has released its image.
 * @returns the promotions, by name of the source
 * @throws RunError if a context can't be read
 */
export function promoteImages(
  sources: readonly NodeImageSource[],
  { architectures, used, registries, limits }: Surroundings,
  options: ComponentOptions,
): Map<string, Promotion> {
  const promotions = new Map<string, Promotion>();
  // The name of each image in its origin, also of an unused one: an image's tag depends on the names of its bases.
  const originalNames = new Map<string, string>();
  for (const source of basesFirst(sources)) {
    const { name, repository, context, from } = source;
    if (!from) continue;
    const original = asInOrigin(source, from, originalNames);
    const tag = tagOf(name, original);
    originalNames.set(name, `${from.repository}:${tag}`);
    if (!used.includes(name)) continue;
    const image = promotedName(`${repository}:${tag}`, from.environment);
    const built = buildOptionsOf(original, Object.keys(original.platforms ?? {}));
    const resource = new PromotedImage(
      resourceName(name, options),
      {
        image,
        from: from.environment,
        options: built,
        architectures,
        registries: registriesOf([image], registries),
      },
      { parent: options.parent, provider: options.provider, ...ALWAYS_DELETABLE },
    );
    if (!isBuiltOnNodes(image)) {
      // The output is undefined in a run that excludes a new image together with its stacks.
      promotions.set(name, { resource, reference: resource.reference.apply((known?: string) => known ?? image) });
      continue;
    }
    // An image that was built for a single platform goes only to the nodes of that platform.
    const platform = built.platforms?.length === 1 ? built.platforms[0] : undefined;
    const inputs = { image, from: from.environment, context, platform, limits };
    promotions.set(name, { resource, reference: image, onNodes: { name, builtOn: [], after: [resource], inputs } });
  }
  return promotions;
}

/**
 * Returns the settings from which the origin has computed the tag. The builders' platforms only count for an image that
 * the origin pushes to a registry.
 */
function asInOrigin(
  source: NodeImageSource,
  from: ImageOrigin,
  originalNames: ReadonlyMap<string, string>,
): Parameters<typeof tagOf>[1] {
  const bases = source.builtOn && mapValues(source.builtOn, (base) => originalNames.get(base) ?? base);
  return { ...source, bases, platforms: isBuiltOnNodes(from.repository) ? undefined : source.platforms };
}

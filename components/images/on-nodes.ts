/**
 * Declares the images that need no registry, as one `NodeImage` resource for each image and host. The provider builds
 * an image on one node of each architecture, and copies it to the others.
 */
import type * as pulumi from '@pulumi/pulumi';
import { mapValues } from '../../core/records';
import { replacedWith } from '../machines';
import { ALWAYS_DELETABLE, type ComponentOptions, resourceName } from '../options';
import { type Limits, type ManagerEndpoint, NodeImage, type NodeImageArgs, type RegistryLoginArgs } from '../resources';
import { type ImageHost } from './builder';
import { type ImageArgs, tagOf } from './image';

/** Settings that only images without a registry have. */
export interface OnNodesSettings {
  /** Contents of build secrets, by id. Default: none. */
  secrets?: Record<string, pulumi.Input<string>>;
  /** The only platform to build for. Default: those of all nodes. */
  platform?: string;
  /** True to pull base images that the builder has already. Default: false. */
  pull?: boolean;
  /** Limit of a builder's cache. Default: 5. */
  cacheGigabytes?: number;
}

/** Where an image is promoted from. */
export interface ImageOrigin {
  /** Name of the environment. */
  environment: string;
  /** The image's repository in that environment. */
  repository: string;
}

/** An image as the environment declares it. */
export interface NodeImageSource extends OnNodesSettings, Omit<ImageArgs, 'platforms' | 'tag' | 'login' | 'builtOn'> {
  name: string;
  /** Its bases among the declared images: the name in the Dockerfile, and the declared name. Default: none. */
  builtOn?: Readonly<Record<string, string>>;
  /** Names of the nodes that build, by platform. Default: a manager, if the platform has one. */
  platforms?: Readonly<Record<string, string>>;
  /** The environment to take the image from (`build.from`). Default: this environment builds it. */
  from?: ImageOrigin;
}

/** An image that every host gets. */
export interface ImageOnNodes {
  name: string;
  /** Names of the images that a host needs first. */
  builtOn: readonly string[];
  /** What has to exist before any host gets the image, such as the engines of its builders. */
  after: readonly pulumi.Resource[];
  inputs: Omit<NodeImageArgs, 'name' | 'connection'>;
}

export interface BuiltOnNodes {
  /** Repository and tag, by name of the image. Without a digest, which only a registry gives. */
  references: ReadonlyMap<string, string>;
  /** The resources that bring the images to each host. */
  builds: ReadonlyMap<ImageHost, readonly NodeImage[]>;
}

interface Surroundings {
  /** Logins for base images, by host. */
  registries?: Record<string, RegistryLoginArgs>;
  /** The managers, which build unless an image names other nodes. */
  managers?: readonly Pick<ManagerEndpoint, 'name'>[];
  /** Images of another environment, which the hosts get as well. Default: none. */
  promoted?: readonly ImageOnNodes[];
  limits?: Limits;
}

/**
 * Brings images to all hosts, once Docker runs there and on the builders.
 * @param optionsOn returns the options of a host's images
 * @throws RunError if a context can't be read
 */
export function buildOnNodes<Host extends ImageHost>(
  hosts: readonly Host[],
  sources: readonly NodeImageSource[],
  { registries = {}, managers = [], promoted = [], limits }: Surroundings,
  optionsOn: (host: Host) => Pick<ComponentOptions, 'parent' | 'provider' | 'namePrefix'>,
): BuiltOnNodes {
  const references = new Map<string, string>();
  const images = basesFirst(sources).map(({ name, repository, platforms = {}, builtOn, ...source }): ImageOnNodes => {
    const { context, dockerfile, args, secrets, target, network, extraHosts, platform, pull, rebuild } = source;
    const bases = builtOn && mapValues(builtOn, (base) => references.get(base) ?? base);
    const settings = {
      context,
      dockerfile,
      args,
      secrets,
      target,
      network,
      extraHosts,
      platform,
      pull,
      rebuild,
      bases,
    };
    const image = `${repository}:${tagOf(name, settings)}`;
    references.set(name, image);
    const builders = [...Object.values(platforms), ...managers.map((manager) => manager.name)];
    return {
      name,
      builtOn: Object.values(builtOn ?? {}),
      after: hosts.filter(({ machine }) => builders.includes(machine.name)).map(({ engine }) => engine),
      inputs: {
        ...settings,
        image,
        ...(Object.keys(platforms).length > 0 && { builders: platforms }),
        ...(Object.keys(registries).length > 0 && { registries }),
        cacheGigabytes: source.cacheGigabytes,
        limits,
      },
    };
  });
  const bringTo = (host: Host): NodeImage[] => {
    const { name, connection, madeBy } = host.machine;
    const { namePrefix, ...given } = optionsOn(host);
    const options = { ...given, deletedWith: madeBy, ...replacedWith(host.machine), ...ALWAYS_DELETABLE };
    const resources = new Map<string, NodeImage>();
    for (const image of [...images, ...promoted]) {
      const dependsOn = [host.engine, ...image.after, ...image.builtOn.flatMap((base) => resources.get(base) ?? [])];
      const inputs = { ...image.inputs, name, connection };
      resources.set(
        image.name,
        new NodeImage(resourceName(`${name}/${image.name}`, { namePrefix }), inputs, { ...options, dependsOn }),
      );
    }
    return [...resources.values()];
  };
  return { references, builds: new Map(hosts.map((host) => [host, bringTo(host)])) };
}

/** Sorts the images so that each comes after the images that it is built on. */
export function basesFirst(sources: readonly NodeImageSource[]): NodeImageSource[] {
  const ordered = new Set<NodeImageSource>();
  const add = (source: NodeImageSource): void => {
    if (ordered.has(source)) return;
    const bases = Object.values(source.builtOn ?? {});
    sources.filter(({ name }) => bases.includes(name)).forEach(add);
    ordered.add(source);
  };
  sources.forEach(add);
  return [...ordered];
}

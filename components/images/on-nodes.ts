/** Images without a registry: one node of each architecture builds them, and the others get a copy. */
import type * as pulumi from '@pulumi/pulumi';
import type { Host } from '../hosts';
import { replacedWith } from '../machines';
import { type Limits, type ManagerEndpoint, NodeImage, type RegistryLoginArgs } from '../resources';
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

interface Source extends OnNodesSettings, Omit<ImageArgs, 'platforms' | 'tag' | 'login'> {
  name: string;
  /** Names of the nodes that build, by platform. Default: a manager, if the platform has one. */
  platforms?: Readonly<Record<string, string>>;
}

export interface BuiltOnNodes {
  /** Repository and tag, by name of the image. Without a digest, which only a registry gives. */
  references: ReadonlyMap<string, string>;
  builds: ReadonlyMap<Host, readonly NodeImage[]>;
}

interface Surroundings {
  /** Logins for base images, by host. */
  registries?: Record<string, RegistryLoginArgs>;
  /** The managers, which build unless an image names other nodes. */
  managers?: readonly Pick<ManagerEndpoint, 'name'>[];
}

/**
 * Brings images to all hosts, once Docker runs there and on the builders.
 * @throws RunError if a context can't be read
 */
export function buildOnNodes(
  hosts: readonly Host[],
  sources: readonly Source[],
  limits?: Limits,
  { registries = {}, managers = [] }: Surroundings = {},
): BuiltOnNodes {
  const images = sources.map(({ name, repository, platforms = {}, ...source }) => {
    const { context, dockerfile, args, secrets, target, network, extraHosts, platform, pull, rebuild } = source;
    const settings = { context, dockerfile, args, secrets, target, network, extraHosts, platform, pull, rebuild };
    const builders = [...Object.values(platforms), ...managers.map((manager) => manager.name)];
    return {
      name,
      engines: hosts.filter(({ machine }) => builders.includes(machine.name)).map(({ engine }) => engine),
      build: {
        ...settings,
        image: `${repository}:${tagOf(name, settings)}`,
        ...(Object.keys(platforms).length > 0 && { builders: platforms }),
        ...(Object.keys(registries).length > 0 && { registries }),
        cacheGigabytes: source.cacheGigabytes,
        limits,
      },
    };
  });
  const bringTo = (host: Host): NodeImage[] => {
    const { name, connection, madeBy } = host.machine;
    const options = { parent: host, deletedWith: madeBy, ...replacedWith(host.machine) };
    return images.map(
      (image) =>
        new NodeImage(
          `${host.resourceName}/${image.name}`,
          { ...image.build, name, connection },
          { ...options, dependsOn: [host.engine, ...image.engines] },
        ),
    );
  };
  return {
    references: new Map(images.map(({ name, build }) => [name, build.image])),
    builds: new Map(hosts.map((host) => [host, bringTo(host)])),
  };
}

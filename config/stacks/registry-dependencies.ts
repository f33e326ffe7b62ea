/**
 * Finds registries that are stacks of the environment, and makes the users of their images wait for them. For example,
 * a stack with the image `127.0.0.1:5000/shop` is deployed after the stack that publishes port 5000.
 */
import { registryOf } from '../../core/registries';
import type { EnvironmentFile } from '../schema';
import { type SwarmSettings } from '../swarm-settings';
import { portsOf, type ParsedStack } from './checks';

type Entries = Record<string, { dependsOn: string[] }>;

/** An image that comes from, or goes to, a registry which is a stack of the environment. */
export interface RegistryDependency {
  /** `stack shop` if the stack runs the image, `image shop` if the image is pushed there. */
  of: string;
  image: string;
  /** Name of the stack that is its registry. */
  registry: string;
}

/**
 * Finds images whose registry is at the address of a node or at a loopback address. The registry is then the stack that
 * publishes the port, as every node answers on it.
 */
export function findRegistryDependencies(
  { nodes, images }: Pick<SwarmSettings, 'nodes'> & Pick<EnvironmentFile, 'images'>,
  stacks: readonly ParsedStack[],
): RegistryDependency[] {
  const hosts = new Set(nodes.flatMap(({ name, address, host }) => [name, address, host]));
  const stacksByPort = new Map(
    stacks.flatMap(({ name, model }) =>
      portsOf(model).map(({ published, protocol }) => [`${published}/${protocol}`, name]),
    ),
  );
  const dependenciesOf = (of: string, image: string): RegistryDependency[] => {
    const [, host = '', port = '443'] = /^(.+?)(?::(\d+))?$/.exec(registryOf(image)) ?? [];
    const registry = isLoopbackRegistry(host) || hosts.has(host) ? stacksByPort.get(`${port}/tcp`) : undefined;
    return registry === undefined ? [] : [{ of, image, registry }];
  };
  return [
    ...stacks.flatMap(({ name, model }) =>
      Object.values(model.services).flatMap(({ image }) => dependenciesOf(`stack ${name}`, image)),
    ),
    ...Object.entries(images).flatMap(([name, { repository }]) =>
      repository === undefined ? [] : dependenciesOf(`image ${name}`, repository),
    ),
  ];
}

/** @param registry a host, with or without a port */
export function isLoopbackRegistry(registry: string): boolean {
  return /^(127\.|(localhost|\[::1\])(:|$))/.test(registry);
}

/** Adds dependencies on these registries to the stacks and images that use them. */
export function withRegistryDependencies<Environment extends { stacks: Entries; images: Entries }>(
  environment: Environment,
  registryDependencies: readonly RegistryDependency[],
): Environment {
  const withDependencies = (kind: string, entries: Entries): Entries =>
    Object.fromEntries(
      Object.entries(entries).map(([name, entry]) => {
        const registries = registryDependencies
          .filter(({ of }) => of === `${kind} ${name}`)
          .map(({ registry }) => registry);
        return [name, { ...entry, dependsOn: [...new Set([...entry.dependsOn, ...registries])] }];
      }),
    );
  return {
    ...environment,
    stacks: withDependencies('stack', environment.stacks),
    images: withDependencies('image', environment.images),
  };
}

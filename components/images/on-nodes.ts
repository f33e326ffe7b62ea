/** Images without a registry: every node builds its own copy, for its own architecture. */
import type { Host } from '../hosts';
import { replacedWith } from '../machines';
import { type Limits, NodeImage } from '../resources';
import { type ImageArgs, tagOf } from './image';

type Source = Pick<ImageArgs, 'context' | 'dockerfile' | 'args' | 'repository'> & { name: string };

export interface BuiltOnNodes {
  /** Repository and tag, by name of the image. Without a digest, which differs from node to node. */
  references: ReadonlyMap<string, string>;
  builds: ReadonlyMap<Host, readonly NodeImage[]>;
}

/**
 * Builds images on all hosts, once Docker runs there.
 * @throws RunError if a context can't be read
 */
export function buildOnNodes(hosts: readonly Host[], sources: readonly Source[], limits?: Limits): BuiltOnNodes {
  const images = sources.map(({ name, repository, context, dockerfile, args }) => {
    const tag = tagOf(name, { repository, context, dockerfile, args, platforms: {} });
    return { name, build: { image: `${repository}:${tag}`, context, dockerfile, args, limits } };
  });
  const buildOn = (host: Host): NodeImage[] => {
    const { name, connection, madeBy } = host.machine;
    const options = { parent: host, deletedWith: madeBy, ...replacedWith(host.machine), dependsOn: host.engine };
    return images.map(
      (image) => new NodeImage(`${host.resourceName}/${image.name}`, { ...image.build, name, connection }, options),
    );
  };
  return {
    references: new Map(images.map(({ name, build }) => [name, build.image])),
    builds: new Map(hosts.map((host) => [host, buildOn(host)])),
  };
}

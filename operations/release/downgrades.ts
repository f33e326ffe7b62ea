/**
 * Finds the services for which going back to an earlier spec would be a downgrade of the program that wrote their data,
 * as from `postgres:18` to `postgres:17`. The older program may not read the files. The rule is in
 * core/swarm/releases/downgrades.ts; this file reads the images for it from the nodes.
 */
import type { ApiImage } from '../../core/docker/machine-types';
import type { ServiceSpec } from '../../core/docker/types';
import { nodesWithDataOf } from '../../core/swarm/data/volumes/location';
import { isReady } from '../../core/swarm/nodes';
import { changesImageOnData, hasSameBase } from '../../core/swarm/releases/downgrades';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf } from '../../core/swarm/specs';
import { type NodeAccess, onNode } from '../access/on-node';

/**
 * Returns the names of the services with data to which an earlier spec of the same name would give another base image.
 * An image that no node has counts as having another base.
 * @param specs as the services are now
 * @param cache the images that were read before, by their references; this function adds to it
 */
export async function findDowngrades(
  specs: readonly ServiceSpec[],
  earlier: readonly ServiceSpec[],
  swarm: SwarmSnapshot,
  access: NodeAccess,
  cache = new Map<string, ApiImage>(),
): Promise<string[]> {
  const checks = earlier.map(async (old) => {
    const now = specs.find(({ Name }) => Name === old.Name);
    if (!now || !changesImageOnData(now, old)) return [];
    const service = serviceNamed(now.Name, swarm);
    // Any node that has an image can describe it. The nodes with the service's data are asked first.
    const nodes = [...new Set([...(service ? nodesWithDataOf(service, swarm) : []), ...swarm.nodes])].filter(isReady);
    const read = async (image: string): Promise<ApiImage | undefined> => {
      for (const node of nodes) {
        if (cache.has(image)) break;
        const facts = await onNode(node, access, ({ api }, signal) => api.image(image, { signal })).catch(
          () => undefined,
        );
        if (facts) cache.set(image, facts);
      }
      return cache.get(image);
    };
    const images = await Promise.all([read(imageOf(now)), read(imageOf(old))]);
    return hasSameBase(now, ...images) ? [] : [now.Name];
  });
  return [...new Set((await Promise.all(checks)).flat())];
}

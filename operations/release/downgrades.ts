/** Reads the images that the rule for going back compares (core/swarm/releases/downgrades.ts). */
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
 * @param specs as the services are now
 * @param known the images that were read before, by their references; is extended
 */
export async function findDowngrades(
  specs: readonly ServiceSpec[],
  earlier: readonly ServiceSpec[],
  swarm: SwarmSnapshot,
  access: NodeAccess,
  known = new Map<string, ApiImage>(),
): Promise<string[]> {
  const found = earlier.map(async (old) => {
    const now = specs.find(({ Name }) => Name === old.Name);
    if (!now || !changesImageOnData(now, old)) return [];
    const service = serviceNamed(now.Name, swarm);
    const nodes = [...new Set([...(service ? nodesWithDataOf(service, swarm) : []), ...swarm.nodes])].filter(isReady);
    const read = async (image: string): Promise<ApiImage | undefined> => {
      for (const node of nodes) {
        if (known.has(image)) break;
        const facts = await onNode(node, access, ({ api }, signal) => api.image(image, { signal })).catch(
          () => undefined,
        );
        if (facts) known.set(image, facts);
      }
      return known.get(image);
    };
    const images = await Promise.all([read(imageOf(now)), read(imageOf(old))]);
    return hasSameBase(now, ...images) ? [] : [now.Name];
  });
  return [...new Set((await Promise.all(found)).flat())];
}

/** Reads the images that the rule for going back compares (core/swarm/releases/downgrades.ts). */
import type { ApiImage } from '../../core/docker/machine-types';
import type { ServiceSpec } from '../../core/docker/types';
import { serviceNamed } from '../../core/swarm/data/inventory';
import { isReady } from '../../core/swarm/membership/nodes';
import { changesImageOnData, hasSameBase } from '../../core/swarm/releases/downgrades';
import { imageOf } from '../../core/swarm/releases/undo';
import type { SwarmSnapshot } from '../../core/swarm/services/replicas';
import { nodesWithDataOf } from '../../core/swarm/volumes/location';
import { onNode } from '../health/network/routes';
import type { Investigation } from '../services/diagnose';

/** Returns the names of the services with data to which their `earlier` specs would give an older base image. */
export async function findDowngrades(
  earlier: readonly ServiceSpec[],
  swarm: SwarmSnapshot,
  access: Pick<Investigation, 'machineOf' | 'signal'>,
): Promise<string[]> {
  const found = earlier.map(async (spec) => {
    const service = serviceNamed(spec.Name, swarm);
    if (!service || !changesImageOnData(service.Spec, spec)) return [];
    const nodes = [...new Set([...nodesWithDataOf(service, swarm), ...swarm.nodes])].filter(isReady);
    const read = async (image: string): Promise<ApiImage | undefined> => {
      for (const node of nodes) {
        const facts = await onNode(node, access, ({ api }, signal) => api.image(image, { signal })).catch(
          () => undefined,
        );
        if (facts) return facts;
      }
      return undefined;
    };
    const images = await Promise.all([read(imageOf(service.Spec)), read(imageOf(spec))]);
    return hasSameBase(service.Spec, ...images) ? [] : [spec.Name];
  });
  return (await Promise.all(found)).flat();
}

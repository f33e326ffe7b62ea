/**
 * Sets the owner of the volumes that replace a compose file's mounted folders, such as `./data`. Under docker compose,
 * such a folder is the user's own. A new volume belongs to root, or to the owner of the image's folder, so a service
 * with `user: 1000` couldn't write to it (core/swarm/data/volumes/owners.ts).
 */
import type { ApiNode, ServiceSpec } from '../../core/docker/types';
import { contentOf, placeIn } from '../../core/swarm/data/places';
import { withoutKeptMounts } from '../../core/swarm/data/volumes/kept-mounts';
import { ownConstraints } from '../../core/swarm/data/volumes/marks';
import { folderMounts, ownerOf, userOf } from '../../core/swarm/data/volumes/owners';
import { takesTasks } from '../../core/swarm/nodes';
import { matchesConstraints } from '../../core/swarm/services/constraints';
import { imageOf } from '../../core/swarm/specs';
import type { Logins } from '../access/registry-logins';
import type { StepContext } from '../context';
import { runOnFiles } from './files';
import type { NodeReader } from './reader';
import { withIdleContainer } from './secure';

interface Surroundings {
  reader: NodeReader;
  logins: Logins;
  /** All services of the stack. */
  specs: readonly ServiceSpec[];
  /**
   * Names of the volumes that have got their owner already: in an earlier run, as the specs of the running services
   * show, or in this one. {@link giveVolumesToUser} adds to it.
   */
  given: Set<string>;
}

/**
 * Before a service starts, creates these volumes on the candidates that may run it, with the service's user as their
 * owner. A volume with files stays as it is.
 */
export async function giveVolumesToUser(
  spec: ServiceSpec,
  candidates: readonly ApiNode[],
  { reader, logins, specs, given }: Surroundings,
  context: StepContext,
): Promise<void> {
  const image = imageOf(spec);
  const user = userOf({ spec, image: reader.images.get(image) });
  const workloads = specs.map((one) => ({ spec: one, image: reader.images.get(imageOf(one)) }));
  const nodes = candidates.filter((node) => takesTasks(node) && matchesConstraints(node, ownConstraints(spec)));
  for (const mount of folderMounts(withoutKeptMounts(spec))) {
    const place = placeIn(mount);
    // A volume with a driver or options of its own, as for NFS, is left alone.
    if (!place || mount.VolumeOptions?.DriverConfig) continue;
    // Of the services that share a volume, only one that runs as its rightful owner sets it.
    if (ownerOf(place.source, workloads) !== user) continue;
    await reader.readDisks(nodes, [place]);
    const contentOn = ({ ID }: ApiNode): string => contentOf(place, reader.disks.get(ID));
    for (const node of nodesNeedingOwner(nodes, contentOn, given.has(place.source))) {
      const machine = await reader.connect(node);
      const owner = await withIdleContainer(machine, { image, mount, logins }, mount.Target, context, (folder, id) =>
        runOnFiles(machine.ssh, 'give', [folder, id, user], context.signal),
      );
      // No owner is printed if the volume is the user's already, or if the image doesn't know the user.
      if (!owner) break;
      given.add(place.source);
      context.info(`the volume ${place.source} on ${machine.name} belongs to ${owner}, the user of ${spec.Name}`);
    }
  }
}

/** @param contentOn what the volume has on a node, such as `missing`, `empty` or `files` */
function nodesNeedingOwner(
  nodes: readonly ApiNode[],
  contentOn: (node: ApiNode) => string,
  wasGiven: boolean,
): ApiNode[] {
  // The volume has its owner wherever it exists, so only a node without it needs one, such as a new node.
  if (wasGiven) return nodes.filter((node) => contentOn(node) === 'missing');
  // The service will start on the node that has its files, and needs no new volume elsewhere.
  if (nodes.some((node) => contentOn(node) === 'files')) return [];
  return nodes.filter((node) => ['missing', 'empty'].includes(contentOn(node)));
}

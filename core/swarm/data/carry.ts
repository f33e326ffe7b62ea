/** Plans how a service that has files in unnamed volumes gets mounts for them, before its tasks are replaced. */
import type { ApiMount, ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { isStoppedForUpdate } from '../services/stop-for-update';
import { ownVolume, placeOfMount, unnamedPaths } from './image-volumes';
import {
  homesOf,
  type Inventory,
  isDisposable,
  nodesOf,
  rescuePlace,
  unnamedData,
  unnamedOf,
  workloadOf,
} from './inventory';
import { canTakeFiles, contentOf, isTemplate, mayHaveFiles, type Place } from './places';
import { keptMounts } from './volumes/kept-mounts';
import { mountsIn } from './volumes/local';

/** Files that move from an unnamed volume to a mount, on one node. */
export interface Carry {
  node: ApiNode;
  /** Name of the unnamed volume. */
  source: string;
  mount: ApiMount;
  place: Place;
}

/**
 * @param kept the running service with the mounts that would keep its data
 * @param next the service after the change; undefined if it is removed
 */
export function planCarries(
  service: ApiService,
  kept: ServiceSpec,
  next: ServiceSpec | undefined,
  inventory: Inventory,
): Carry[] {
  const { Spec } = service;
  const data = unnamedData(service, inventory);
  return unnamedPaths(workloadOf(Spec, inventory)).flatMap((path) => {
    const known = data.filter((entry) => entry.path === path);
    const origins =
      known.length > 0
        ? known.flatMap((entry) => nodesOf(entry, inventory).map((node) => ({ node, source: entry.source })))
        : writtenAt(path, service, inventory);
    if (origins.some(({ node }) => !inventory.disks.has(node.ID))) return [];
    const declared = next && destinationIn(next, mountsIn(next), path);
    // A place with files of its own was chosen for those files, unless they come from an interrupted run.
    const isFree = ({ place }: Pick<Carry, 'place'>): boolean =>
      !isTemplate(place) &&
      origins.every(({ node }) => canTakeFiles(place, inventory.disks.get(node.ID))) &&
      !isDisposable(place, inventory.record.policies) &&
      (place.source === ownVolume(Spec, path) ||
        isStoppedForUpdate(Spec) ||
        ![...inventory.disks.values()].some((disk) => mayHaveFiles(place, disk)));
    const destination = declared && isFree(declared) ? declared : destinationIn(kept, keptMounts(kept), path);
    return destination ? origins.map((origin) => ({ ...origin, ...destination })) : [];
  });
}

function destinationIn(
  spec: ServiceSpec,
  mounts: readonly ApiMount[],
  path: string,
): Pick<Carry, 'mount' | 'place'> | undefined {
  const mount = mounts.find(({ Target, ReadOnly }) => Target === path && !ReadOnly);
  const place = mount && placeOfMount(spec, mount);
  return place && { mount, place };
}

/** Lists the nodes on which a service has written files to an unnamed volume, including files that were rescued. */
export function writtenAt(path: string, service: ApiService, inventory: Inventory): Pick<Carry, 'node' | 'source'>[] {
  return homesOf(service, inventory).flatMap((node) => {
    const disk = inventory.disks.get(node.ID);
    const written = unnamedOf(service, node, inventory).find(
      (one) => one.path === path && contentOf(one, disk) === 'files',
    );
    if (written) return [{ node, source: written.source }];
    const isRescued = contentOf(rescuePlace(service.Spec, path), disk) === 'files';
    return isRescued ? [{ node, source: '' }] : [];
  });
}

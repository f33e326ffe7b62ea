/** Finds the volumes and folders whose set-up was cut short, and says how to go on. */
import { posix } from 'node:path';
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { subcommandLine } from '../../command-line';
import { quote } from '../../ssh/shell';
import { nameOf } from '../membership/nodes';
import { removeCommand } from '../volumes/advice';
import { placeText } from './describe';
import { type Inventory, mountedData, workloadOf } from './inventory';
import { isWithin } from './paths';
import {
  copiesOf,
  type Disk,
  halfSetUpMarkers,
  isOutOfReach,
  isWithinPlace,
  type Marker,
  nameOfPlace,
  type Place,
  shareOf,
  storageOf,
} from './places';

export interface HalfSetUp {
  place: Place;
  node: ApiNode;
  markers: Marker[];
  /** Names the storage of a volume that only a container can mount. Absent for others. */
  remote?: string;
}

export function halfSetUpOn(node: ApiNode, place: Place, disk: Disk | undefined): HalfSetUp {
  const markers = halfSetUpMarkers(place, disk);
  if (!disk || !isOutOfReach(place, disk)) return { place, node, markers };
  const [copy] = copiesOf(place.source, disk);
  if (!copy && place.share !== undefined) return { place, node, markers, remote: `the folder ${storageOf(place)}` };
  const { type, device } = copy?.Options ?? {};
  // The options of other storage may have a password.
  const remote =
    device && type?.startsWith('nfs')
      ? `the NFS folder ${posix.join(device.replace(/^:/, ''), place.subpath ?? '')}`
      : placeText(place);
  return { place, node, markers, remote };
}

/** Lists what these services mount for writing, and the folders in there that their images name, each once. */
export function writtenPlaces(specs: readonly ServiceSpec[], inventory: Inventory): Place[] {
  const mounted = specs.flatMap((spec) => mountedData(workloadOf(spec, inventory), inventory.record.policies));
  return [...new Map(mounted.map((place) => [nameOfPlace(place), place])).values()];
}

/** True if these services keep files in one of the places. A mount of the folder above doesn't count. */
export function writesWithin(specs: readonly ServiceSpec[], places: readonly Place[], inventory: Inventory): boolean {
  const storage = (place: Place): string => {
    // An external volume has no declaration.
    const [copy] = [...inventory.disks.values()].flatMap((disk) => copiesOf(place.source, disk));
    return storageOf(copy ? { ...place, share: shareOf(copy) } : place);
  };
  return writtenPlaces(specs, inventory).some((written) =>
    places.some((place) => isWithinPlace(written, place) || isWithin(storage(written), storage(place))),
  );
}

/** Lists the places of these services that an earlier deployment has marked. */
export function findHalfSetUp(specs: readonly ServiceSpec[], inventory: Inventory): HalfSetUp[] {
  return writtenPlaces(specs, inventory).flatMap((place) =>
    inventory.nodes.flatMap((node) => {
      const disk = inventory.disks.get(node.ID);
      const candidate = halfSetUpOn(node, place, disk);
      const markers = candidate.markers.filter(({ path }) => disk?.paths.get(path)?.content === 'other');
      return markers.length > 0 ? { ...candidate, markers } : [];
    }),
  );
}

/** Follows the `fixes` of {@link describeHalfSetUp}. */
export const HALF_SET_UP_FIX = 'do one of these, then deploy again';

export function describeHalfSetUp(
  found: readonly HalfSetUp[],
  environment: string,
): { cause: string; fixes: string[] } {
  const places = found.map(({ place, node }) => `${placeText(place)} on ${nameOf(node)}`).join(' and ');
  return {
    cause: `${places} may be half set up, as the first task there has ended early: a database would start without its users or tables`,
    fixes: found.flatMap((one) => fixesFor(one, environment)),
  };
}

/** True for a line of the `fixes` of {@link describeHalfSetUp}. */
export function isHalfSetUpFix(line: string): boolean {
  return /^ *to (repeat the set-up|use the files as they are),/.test(line);
}

function fixesFor(found: HalfSetUp, environment: string): string[] {
  const unmark = subcommandLine(
    'ssh',
    environment,
    nameOf(found.node),
    '--',
    'rm',
    ...found.markers.map(({ path }) => quote(path)),
  );
  return [
    found.remote
      ? `to repeat the set-up, if ${found.remote} was empty before: delete the files in it, and only then run: ${unmark}`
      : `to repeat the set-up, first: ${describeRemoval(found, environment)}`,
    `to use the files as they are, ${found.remote ? 'delete nothing, and run' : 'first'}: ${unmark}`,
  ];
}

function describeRemoval(
  { place: { kind, source, device, subpath }, node, markers }: HalfSetUp,
  environment: string,
): string {
  if (kind === 'volume' && device === undefined && subpath === undefined)
    return removeCommand(environment, source, nameOf(node));
  return `empty the folder ${markers.map(({ path }) => posix.dirname(path)).join(' and ')} on ${nameOf(node)}`;
}

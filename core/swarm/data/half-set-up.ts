/** Finds the volumes and folders whose set-up was cut short, and says how to go on. */
import { posix } from 'node:path';
import { commandLine } from '../../command-line';
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { quote } from '../../ssh/shell';
import { nameOf } from '../nodes';
import { placeText } from './describe';
import { type Inventory, mountedData, workloadOf } from './inventory';
import { halfSetUpMarkers, isOutOfReach, type Marker, nameOfPlace, type Place } from './places';
import { removeCommand } from './volumes/advice';

export interface HalfSetUp {
  place: Place;
  node: ApiNode;
  markers: Marker[];
  /** True for a volume that only a container can mount. Default: false. */
  isRemote?: boolean;
}

/** Lists what these services mount for writing, and the folders in there that their images name, each once. */
export function writtenPlaces(specs: readonly ServiceSpec[], inventory: Inventory): Place[] {
  const mounted = specs.flatMap((spec) => mountedData(workloadOf(spec, inventory), inventory.record.policies));
  return [...new Map(mounted.map((place) => [nameOfPlace(place), place])).values()];
}

/** Lists the places of these services that an earlier deployment has marked. */
export function findHalfSetUp(specs: readonly ServiceSpec[], inventory: Inventory): HalfSetUp[] {
  return writtenPlaces(specs, inventory).flatMap((place) =>
    inventory.nodes.flatMap((node) => {
      const disk = inventory.disks.get(node.ID);
      const markers = halfSetUpMarkers(place, disk).filter(({ path }) => disk?.paths.get(path)?.content === 'other');
      return disk && markers.length > 0 ? { place, node, markers, isRemote: isOutOfReach(place, disk) } : [];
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

function fixesFor(found: HalfSetUp, environment: string): string[] {
  const unmark = commandLine(
    'ssh',
    environment,
    nameOf(found.node),
    '--',
    'rm',
    ...found.markers.map(({ path }) => quote(path)),
  );
  return [
    found.isRemote
      ? `to repeat the set-up, if ${placeText(found.place)} was empty before: delete the files in it, and only then run: ${unmark}`
      : `to repeat the set-up, first: ${describeRemoval(found, environment)}`,
    `to use the files as they are, ${found.isRemote ? 'delete nothing, and run' : 'first'}: ${unmark}`,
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

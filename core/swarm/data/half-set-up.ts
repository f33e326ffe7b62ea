/**
 * Finds the volumes and folders in which a database's set-up was cut short, and says how to go on. A database only
 * creates its users and tables in an empty folder, so its next task would start without them. The deployment that sees
 * the first task end early leaves a marker file there, and later releases are refused while that file exists.
 */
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
  /** The files on the node that say that the place is half set up. */
  markers: Marker[];
  /** True for a volume that only a container can mount. Default: false. */
  isRemote?: boolean;
}

/** Lists what these services mount for writing, and the folders in there that their images name, each once. */
export function writtenPlaces(specs: readonly ServiceSpec[], inventory: Inventory): Place[] {
  const mounted = specs.flatMap((spec) => mountedData(workloadOf(spec, inventory), inventory.record.policies));
  return [...new Map(mounted.map((place) => [nameOfPlace(place), place])).values()];
}

/** Lists the places of these services that an earlier deployment has marked as half set up, once for each node. */
export function findHalfSetUp(specs: readonly ServiceSpec[], inventory: Inventory): HalfSetUp[] {
  const halfSetUps: HalfSetUp[] = [];
  for (const place of writtenPlaces(specs, inventory)) {
    for (const node of inventory.nodes) {
      const disk = inventory.disks.get(node.ID);
      if (!disk) continue;
      // The content `other` means that the path exists, and is no folder.
      const markers = halfSetUpMarkers(place, disk).filter(({ path }) => disk.paths.get(path)?.content === 'other');
      if (markers.length > 0) halfSetUps.push({ place, node, markers, isRemote: isOutOfReach(place, disk) });
    }
  }
  return halfSetUps;
}

/** The last line of a refusal. It is printed below the `fixes` of {@link describeHalfSetUp}. */
export const HALF_SET_UP_FIX = 'do one of these, then deploy again';

export function describeHalfSetUp(
  halfSetUps: readonly HalfSetUp[],
  environment: string,
): { cause: string; fixes: string[] } {
  const places = halfSetUps.map(({ place, node }) => `${placeText(place)} on ${nameOf(node)}`).join(' and ');
  return {
    cause: `${places} may be half set up, as the first task there has ended early: a database would start without its users or tables`,
    fixes: halfSetUps.flatMap((halfSetUp) => fixesFor(halfSetUp, environment)),
  };
}

/** Returns the user's two choices: to delete the files and repeat the set-up, or to remove only the markers. */
function fixesFor(halfSetUp: HalfSetUp, environment: string): string[] {
  const { place, node, markers, isRemote } = halfSetUp;
  const unmark = commandLine('ssh', environment, nameOf(node), '--', 'rm', ...markers.map(({ path }) => quote(path)));
  return [
    isRemote
      ? `to repeat the set-up, if ${placeText(place)} was empty before: delete the files in it, and only then run: ${unmark}`
      : `to repeat the set-up, first: ${describeRemoval(halfSetUp, environment)}`,
    `to use the files as they are, ${isRemote ? 'delete nothing, and run' : 'first'}: ${unmark}`,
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

/** Finds the volumes and folders whose set-up was cut short, and says how to go on. */
import type { ApiNode, ServiceSpec } from '../../docker/types';
import { subcommandLine } from '../../command-line';
import { quote } from '../../ssh/shell';
import { nameOf } from '../membership/nodes';
import { removeCommand } from '../volumes/advice';
import { placeText } from './describe';
import { type Inventory, mountedData } from './inventory';
import { halfSetUpMarkers, type Place } from './places';

export interface HalfSetUp {
  place: Place;
  node: ApiNode;
  /** Paths on the node. */
  markers: string[];
}

/** Lists the volumes and folders that these services write to, each once and as a whole. */
export function wholePlaces(specs: readonly ServiceSpec[], { record }: Inventory): Place[] {
  const mounted = specs.flatMap((spec) => mountedData({ spec }, record.policies));
  return [...new Map(mounted.map((place) => [place.source, { ...place, subpath: undefined }])).values()];
}

/** Lists the places of these services that an earlier deployment has marked. */
export function findHalfSetUp(specs: readonly ServiceSpec[], inventory: Inventory): HalfSetUp[] {
  return wholePlaces(specs, inventory).flatMap((place) =>
    inventory.nodes.flatMap((node) => {
      const disk = inventory.disks.get(node.ID);
      const markers = halfSetUpMarkers(place, disk).filter((path) => disk?.paths.get(path)?.content === 'other');
      return markers.length > 0 ? { place, node, markers } : [];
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
  const fixes = found.flatMap(({ place: { kind, source, device }, node, markers }) => {
    const name = nameOf(node);
    const removal =
      kind === 'volume' && device === undefined
        ? removeCommand(environment, source, name)
        : `empty the folder ${device ?? source} on ${name}`;
    return [
      `to repeat the set-up, first: ${removal}`,
      `to use the files as they are, first: ${subcommandLine('ssh', environment, name, '--', 'rm', ...markers.map(quote))}`,
    ];
  });
  return {
    cause: `${places} may be half set up, as the first task there has ended early: a database would start without its users or tables`,
    fixes,
  };
}

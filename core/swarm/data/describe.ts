/** The causes and fixes in messages about a service's data. */
import { page } from '../../command-line';
import { dataVolumeKey } from '../../compose/mounted';
import type { ApiNode } from '../../docker/types';
import type { Cause } from '../cause';
import { nameOf } from '../nodes';
import { type Inventory, nodesOf } from './inventory';
import type { LeftData, Loss } from './judge';
import { type MissingData } from './missing';
import { markerOn, nameOfPlace, type Place } from './places';
import type { DataEntry } from './record';
import { moveCommand, namingLine, restoreCommand, sourceLine, useCopyCommand } from './volumes/advice';
import { nodesText } from './volumes/location';

/** Returns a text such as `the volume shop_data` or `the folder /srv/data`. */
export function placeText(place: Place): string {
  const { kind, source, subpath } = place;
  if (kind === 'unnamed') return source === '' ? 'an unnamed volume' : `the unnamed volume ${source.slice(0, 12)}`;
  if (kind === 'folder') return `the folder ${nameOfPlace(place)}`;
  return `${subpath === undefined ? '' : `the folder ${subpath} of `}the volume ${source}`;
}

/**
 * Returns a hint for the end of a message: how to do without a volume that a release has added for an image's `VOLUME`.
 * Returns an empty text for any other volume.
 */
export function optOutHint(
  { service, path, source }: Pick<DataEntry, 'service' | 'path' | 'source'>,
  stack: string,
): string {
  const key = `${service.slice(stack.length + 1)}:${path}`;
  return source === `${stack}_${dataVolumeKey(key)}`
    ? `; to start each task without these files, set ${sourceLine(stack, key)}`
    : '';
}

/**
 * Says why a service would start without its data, and how to keep the data.
 * @param keys the key of each volume in the compose file, by its name on the swarm
 */
export function describeLoss(
  loss: Loss,
  inventory: Inventory,
  environment: string,
  keys: ReadonlyMap<string, string>,
): Cause {
  if (isMissing(loss)) {
    const { cause, fix } = describeMissing(loss, inventory, environment);
    return {
      cause: `${loss.entry.service} would start without its data: ${cause}`,
      fix: loss.entry.kind === 'unnamed' ? fix : `${fix}, then run this again`,
    };
  }
  const { cause, fix } = describeLeft(loss, inventory, keys);
  const unread = loss.nodes.filter(({ ID }) => !inventory.disks.has(ID));
  const doubt = unread.length > 0 ? `; the volumes on ${nodesText(unread)} could not be checked` : '';
  return { cause: cause + doubt, fix: `to keep the data, ${fix}` };
}

function isMissing(loss: Loss): loss is MissingData {
  return loss.reason === 'missing' || loss.reason === 'replaced' || loss.reason === 'empty';
}

/** Describes recorded data that isn't on the disk where the service looks for it. */
export function describeMissing(
  { entry, reason, node }: MissingData,
  inventory: Inventory,
  environment: string,
): Cause {
  const { kind, source, device, path } = entry;
  const place = placeText({ ...entry, subpath: undefined });
  const recordedNodes = entry.nodes.map(({ name }) => name);
  const [home] = nodesOf(entry, inventory).filter((other) => other !== node);
  // The data may be intact on its only recorded node, while the service runs on another node.
  if (node && home && recordedNodes.length === 1 && mayStillHave(home, entry, inventory)) {
    const cause = `its files are in ${place} on ${nameOf(home)}, but swarm has moved the service to ${nameOf(node)}`;
    // A move from a node to itself copies nothing, and makes that node's copy the live one.
    return { cause, fix: `take it back to its data: ${moveCommand(environment, source, nameOf(home), nameOf(home))}` };
  }
  const state = { missing: 'is gone', replaced: 'was removed and created again', empty: 'is empty' }[reason];
  const name = node ? nameOf(node) : recordedNodes.join(', ');
  const cause = `${place}${name && ` on ${name}`} ${state}`;
  if (kind === 'unnamed')
    return {
      cause: `swarm has deleted ${place}, which had the files of ${path}`,
      fix: 'load a dump after the start, if you have one',
    };
  // A volume that is bound to a folder is empty, or looks new without a marker, while that folder's disk isn't mounted.
  const mayLackItsDisk = device !== undefined && (reason === 'empty' || !entry.isMarked);
  // `name` may be a list of nodes, or a node that has left. The command then has a placeholder for the node.
  const target = inventory.nodes.some((one) => nameOf(one) === name) ? name : undefined;
  const restore = `restore its backup if it has one: ${restoreCommand(environment, source, target)}`;
  if (kind === 'folder' || mayLackItsDisk) return { cause, fix: `mount its disk again, or ${restore}` };
  const copy =
    inventory.nodes.length > 1
      ? `use an old copy, if \`volumes\` lists one (${useCopyCommand(environment, source)}), or `
      : '';
  return { cause, fix: `${copy}${restore}` };
}

/** Describes data that is left behind: it stays on its disk, but the service's next task would look elsewhere. */
function describeLeft(loss: LeftData, { record }: Inventory, keys: ReadonlyMap<string, string>): Cause {
  const { entry, reason, nodes, place: newPlace, path: newPath } = loss;
  const { service, path: oldPath } = entry;
  const oldPlace = `${placeText(entry)} on ${nodesText(nodes)}`;
  if (reason === 'unreadable')
    return {
      cause: `${service} has the data of ${oldPath} in ${oldPlace}`,
      fix: 'run this again when that node answers',
    };
  if (reason === 'image') {
    return {
      cause: `${service} would look for its data in ${newPath ?? ''} and start empty, while its data is at ${oldPath}, in ${oldPlace}`,
      fix: `stay with ${entry.image.replace(/@.*/, '')} and its settings, or migrate the data (${page('volumes.md#change-a-mount-or-an-image')})`,
    };
  }
  // Another volume of the compose file is mounted at the same path.
  const newKey = newPlace && keys.get(newPlace.source);
  if (newKey && entry.kind === 'volume' && newPlace.source !== entry.source) {
    const hasDevice = (entry.device ?? entry.isRemote) !== undefined;
    return {
      cause: `${service} would start on an empty volume, ${newPlace.source}, while its data is in ${entry.source}`,
      fix: namingLine({ volume: entry.source, hasDevice }, { stack: record.stack, key: newKey }),
    };
  }
  return {
    cause: `${service} would start without its data at ${oldPath}, which is in ${oldPlace}`,
    fix: newPlace
      ? `leave its mounts as they were${copyAdvice(entry, newPlace, keys)}`
      : 'leave its mounts and replicas as they were',
  };
}

/**
 * Returns the end of a fix, which suggests copying the files to the new place. It is empty if the new place is a volume
 * that the compose file doesn't declare.
 */
function copyAdvice({ source }: DataEntry, newPlace: Place, keys: ReadonlyMap<string, string>): string {
  if (newPlace.kind !== 'folder' && !keys.has(newPlace.source)) return '';
  const leavesSubfolder = newPlace.source === source && newPlace.subpath === undefined;
  const action = leavesSubfolder ? 'move the files to the top of' : 'copy the files to';
  return `, or first ${action} ${placeText(newPlace)} (${page('volumes.md#change-a-mount-or-an-image')})`;
}

/** True if the node's volume has the marker of the recorded data, or if the node couldn't be read. */
function mayStillHave(node: ApiNode, entry: DataEntry, { disks }: Inventory): boolean {
  const disk = disks.get(node.ID);
  return disk === undefined || markerOn(entry, disk) === 'present';
}

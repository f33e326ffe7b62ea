/** Finds the storage that is on a node's own disk, although a service's spec doesn't show that. */
import type { ApiVolume, ServiceSpec } from '../../docker/types';
import { serviceNamed } from '../snapshot';
import { homesOf, type Inventory, mountedData, recordedFor } from './inventory';
import { isOfSystem } from './paths';
import { boundFolder, copiesOf, type Disks, isTemplate, type Place } from './places';
import { replicasOf } from './volumes/choose-nodes';
import { withoutKeptMounts } from './volumes/kept-mounts';
import { isLocal, nodeStorageOf } from './volumes/local';
import { mayBeRescheduled } from './volumes/location';

/** File systems that several machines mount, as `stat --file-system` names them. GlusterFS and sshfs are `fuse`. */
const SHARED = /^(nfs|cifs|smb|fuse|ceph|gfs|ocfs|lustre|gpfs|fhgfs|v9fs|vboxsf|prl_fs|vmhgfs|afs|k-afs|autofs)/;

/**
 * Lists the folders that keep a service on its node, and the volumes that are local although they are declared with a
 * driver or a device.
 */
export function findNodeStorage(spec: ServiceSpec, inventory: Inventory): string[] {
  const { record, disks } = inventory;
  const running = serviceNamed(spec.Name, inventory);
  const before = running ? nodeStorageOf(running.Spec) : [];
  const homes = running ? homesOf(running, inventory) : [];
  const isSpread =
    replicasOf(spec) > 1 &&
    (homes.length > 1 || recordedFor(spec.Name, inventory).some(({ nodes }) => nodes.length > 1));
  const storageOf = (entry: Place & { path: string }): string | undefined => {
    const { kind, source, device, isRemote } = entry;
    const copies = (homes.length > 0 ? homes : inventory.nodes).flatMap(({ ID }) => copiesOf(source, disks.get(ID)));
    const isUnread = homes.some(({ ID }) => !disks.has(ID));
    const wasLocal = kind === 'volume' && isUnread && before.includes(source);
    if (wasLocal || copies.some(isLocal)) {
      // The compose file has given the volume a device, but the copy that exists keeps its own settings.
      const isDeclaredElsewhere = Boolean(device ?? isRemote);
      return isDeclaredElsewhere ? source : undefined;
    }
    const folder = folderBehind(entry, copies[0]);
    if (folder === undefined || isOfSystem(folder) || isTemplate(entry) || !mayBeRescheduled(spec)) return undefined;
    // The server of an NFS share has the folder on its own disk, so one node that mounts it decides.
    if ([...disks.values()].some(({ paths }) => SHARED.test(paths.get(folder)?.fileSystem ?? ''))) return undefined;
    if (before.includes(folder)) return folder;
    if (isSpread || nodesWithFolder(folder, disks).length === 0) return undefined;
    return folder;
  };
  const found = mountedData({ spec: withoutKeptMounts(spec) }, record.policies).map(storageOf);
  return [...new Set(found.filter((storage) => storage !== undefined))].sort();
}

/** Returns the folder of the node that a mount leads to; undefined for a plain volume. */
function folderBehind({ kind, source, device }: Place, copy: ApiVolume | undefined): string | undefined {
  if (kind === 'folder') return source;
  return copy ? boundFolder(copy) : device;
}

/** Returns the ids of the nodes that have files in a folder; if none has, of the nodes that have the folder. */
export function nodesWithFolder(folder: string, disks: Disks): string[] {
  const having = (content: string): string[] =>
    [...disks].filter(([, { paths }]) => paths.get(folder)?.content === content).map(([id]) => id);
  return [having('files'), having('empty')].find(({ length }) => length > 0) ?? [];
}

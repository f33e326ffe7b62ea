/** Finds the storage that is on a node's own disk, although a service's spec doesn't show that. */
import type { ApiNode, ApiVolume, ServiceSpec } from '../../docker/types';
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
 * driver or a device. For example, a service with `/srv/uploads:/uploads` gets `/srv/uploads`, unless that folder is on NFS.
 */
export function findNodeStorage(spec: ServiceSpec, inventory: Inventory): string[] {
  const running = serviceNamed(spec.Name, inventory);
  const service = {
    spec,
    homes: running ? homesOf(running, inventory) : [],
    foundBefore: running ? nodeStorageOf(running.Spec) : [],
  };
  const found = mountedData({ spec: withoutKeptMounts(spec) }, inventory.record.policies)
    .map((place) => nodeStorageAt(place, service, inventory))
    .filter((storage) => storage !== undefined);
  return [...new Set(found)].sort();
}

interface MountingService {
  spec: ServiceSpec;
  homes: readonly ApiNode[];
  /** The result of {@link findNodeStorage} in its last deployment. */
  foundBefore: readonly string[];
}

/** Returns the volume's name or the folder's path if a place is such storage; else undefined. */
function nodeStorageAt(place: Place, service: MountingService, inventory: Inventory): string | undefined {
  const { kind, source, device, isRemote } = place;
  const { homes, foundBefore } = service;
  const { disks } = inventory;
  const copies = (homes.length > 0 ? homes : inventory.nodes).flatMap(({ ID }) => copiesOf(source, disks.get(ID)));
  const hasUnreachableHome = homes.some(({ ID }) => !disks.has(ID));
  const wasLocal = kind === 'volume' && hasUnreachableHome && foundBefore.includes(source);
  if (wasLocal || copies.some(isLocal)) {
    // The compose file has given the volume a device, but the copy that exists keeps its own settings.
    const isDeclaredElsewhere = Boolean(device ?? isRemote);
    return isDeclaredElsewhere ? source : undefined;
  }
  const folder = folderBehind(place, copies[0]);
  if (folder === undefined || isTemplate(place)) return undefined;
  return staysWithFolder(service, folder, inventory) ? folder : undefined;
}

/** True if a service has to stay on the node that has a folder. */
function staysWithFolder({ spec, homes, foundBefore }: MountingService, folder: string, inventory: Inventory): boolean {
  const { disks } = inventory;
  if (isOfSystem(folder) || !mayBeRescheduled(spec)) return false;
  // The server of an NFS share has the folder on its own disk, so one node that mounts it decides.
  if ([...disks.values()].some(({ paths }) => SHARED.test(paths.get(folder)?.fileSystem ?? ''))) return false;
  if (foundBefore.includes(folder)) return true;
  // Replicas that run on several nodes already use a folder on each.
  const hasUsedSeveralNodes =
    homes.length > 1 || recordedFor(spec.Name, inventory).some(({ nodes }) => nodes.length > 1);
  if (replicasOf(spec) > 1 && hasUsedSeveralNodes) return false;
  return nodesWithFolder(folder, disks).length > 0;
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
  const withFiles = having('files');
  return withFiles.length > 0 ? withFiles : having('empty');
}

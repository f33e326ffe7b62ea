/**
 * Finds a service's "node storage": data on one node's own disk that its spec doesn't show as such. A bind mount may be
 * a local folder or a network share, and an existing volume may be local although the compose file declares it as NFS.
 * A release lists this storage in a label of the service, and pins the service to it as to a local volume.
 */
import type { ApiNode, ApiVolume, ServiceSpec } from '../../docker/types';
import { serviceNamed } from '../snapshot';
import { homesOf, type Inventory, mountedData, recordedFor } from './inventory';
import { isOfSystem } from './paths';
import { boundFolder, copiesOf, type Disks, isTemplate, type PathState, type Place } from './places';
import { replicasOf } from './volumes/choose-nodes';
import { withoutKeptMounts } from './volumes/kept-mounts';
import { isLocal, nodeStorageOf } from './volumes/local';
import { mayBeRescheduled } from './volumes/location';

/** File systems that several machines mount, as `stat --file-system` names them. GlusterFS and sshfs are `fuse`. */
const SHARED = /^(nfs|cifs|smb|fuse|ceph|gfs|ocfs|lustre|gpfs|fhgfs|v9fs|vboxsf|prl_fs|vmhgfs|afs|k-afs|autofs)/;

export function isNetworkShare(state: PathState | undefined): boolean {
  return SHARED.test(state?.fileSystem ?? '');
}

/**
 * Lists the folders that keep a service on its node, and the volumes that are local although they are declared with a
 * driver or a device. For example, a service with `/srv/uploads:/uploads` gets `/srv/uploads`, unless that folder is on
 * NFS.
 */
export function findNodeStorage(spec: ServiceSpec, inventory: Inventory): string[] {
  const running = serviceNamed(spec.Name, inventory);
  const service = {
    spec,
    homes: running ? homesOf(running, inventory) : [],
    foundBefore: running ? nodeStorageOf(running.Spec) : [],
  };
  const names = mountedData({ spec: withoutKeptMounts(spec) }, inventory.record.policies)
    .map((place) => nodeStorageAt(place, service, inventory))
    .filter((storage) => storage !== undefined);
  return [...new Set(names)].sort();
}

interface MountingService {
  spec: ServiceSpec;
  homes: readonly ApiNode[];
  /** The result of {@link findNodeStorage} in its last deployment. */
  foundBefore: readonly string[];
}

/** Returns the volume's name or the folder's path if a place is node storage; else undefined. */
function nodeStorageAt(place: Place, service: MountingService, inventory: Inventory): string | undefined {
  const { kind, source, device, isRemote } = place;
  const { homes, foundBefore } = service;
  const { disks } = inventory;
  const copies = (homes.length > 0 ? homes : inventory.nodes).flatMap(({ ID }) => copiesOf(source, disks.get(ID)));
  const hasUnreachableHome = homes.some(({ ID }) => !disks.has(ID));
  const wasLocal = kind === 'volume' && hasUnreachableHome && foundBefore.includes(source);
  if (wasLocal || copies.some(isLocal)) {
    // A local volume is only listed if the compose file declares it with a device or a driver. Docker ignores those
    // settings for a copy that exists already.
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
  // The folder is shared if any node has it on a network file system. The share's server has it on its own disk.
  if ([...disks.values()].some(({ paths }) => isNetworkShare(paths.get(folder)))) return false;
  // A folder that was found once keeps the service on its node, even while that node can't be read.
  if (foundBefore.includes(folder)) return true;
  // Replicas that have run on several nodes aren't tied to one of them, as each node has a folder of its own.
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

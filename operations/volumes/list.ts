/** Lists the volumes of all nodes. */
import { type ApiNode, type ApiVolume } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { isWithin } from '../../core/swarm/data/paths';
import { boundFolder } from '../../core/swarm/data/places';
import { isUnnamed } from '../../core/swarm/data/unnamed';
import { isFolder, isLocal, mounts } from '../../core/swarm/data/volumes/local';
import { liveNodes, nodesWithDataOf, statefulServices } from '../../core/swarm/data/volumes/location';
import { disposableOf, pinOf } from '../../core/swarm/data/volumes/marks';
import { compareNames } from '../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { backupFor, liveBackupsOf } from '../backup/live-copies';
import { restorationsOf } from '../backup/snapshots';
import { formatTime, type Snapshot } from '../backup/volume';
import { keptFolders, sizesOf } from '../data/files';
import { type NodeVolumes, type VolumeSwarm } from './swarm';

/** A volume on one node, or a folder that pins a service. */
interface VolumeCopy {
  volume: string;
  node: string;
  /** Null if it is unknown, or the volume isn't local. */
  bytes: number | null;
  /** The services that use this copy. */
  services: string[];
  /** Time of the last backup, `never` or `unknown`. For a copy in use, that is the backup that a restore takes. */
  lastBackup: string;
  /** The node that made the last backup, if that is another one, as after a move. */
  lastBackupFrom?: string;
  /** `old copy`: another copy is the live one. `lost`: its node has left the swarm. */
  state: 'pinned' | 'not pinned' | 'disposable' | 'not local' | 'old copy' | 'unused' | 'lost';
}

/** The files of a volume that a restore or move has replaced. */
interface KeptCopy extends Pick<VolumeCopy, 'volume' | 'node' | 'bytes'> {
  path: string;
}

export interface VolumeList {
  copies: VolumeCopy[];
  kept: KeptCopy[];
  /** What could not be found out. */
  problems: string[];
}

type LastBackup = Pick<VolumeCopy, 'lastBackup' | 'lastBackupFrom'>;
/** A copy whose last backup hasn't been looked up yet. */
type ListedCopy = Omit<VolumeCopy, keyof LastBackup>;

/** @param only a volume's name. Default: all volumes */
export async function listVolumes(
  swarm: VolumeSwarm,
  readBackups: () => Promise<Snapshot[]>,
  only?: string,
): Promise<VolumeList> {
  const isListed = (volume: string): boolean => volume === (only ?? volume) && !isUnnamed(volume);
  const snapshot = await swarm.snapshot();
  const found = await swarm.volumesOn(snapshot.nodes);
  const problems = found.flatMap(({ node, failure }) =>
    failure === undefined
      ? []
      : [`${swarm.nameOf(node)}: its volumes are unknown, except for those in use: ${failure}`],
  );
  const [snapshots, copies, kept] = await Promise.all([
    readBackups().catch((error: unknown) => void problems.push(messageOf(error))),
    Promise.all(found.map((volumes) => copiesOn(swarm, volumes, snapshot, isListed))),
    Promise.all(found.map((volumes) => keptOn(swarm, volumes, isListed))),
  ]);
  const all = [...copies.flat(), ...lostCopies(snapshot)].filter(({ volume }) => isListed(volume)).sort(byName);
  return {
    copies: all.map((copy) => ({ ...copy, ...lastBackupOf(copy, all, snapshots) })),
    kept: kept.flat().sort(byName),
    problems,
  };
}

function byName<Copy extends Pick<VolumeCopy, 'volume' | 'node'>>(one: Copy, other: Copy): number {
  return compareNames(one.volume, other.volume) || compareNames(one.node, other.node);
}

async function keptOn(
  swarm: VolumeSwarm,
  { node, failure }: NodeVolumes,
  isListed: (volume: string) => boolean,
): Promise<KeptCopy[]> {
  if (failure !== undefined) return [];
  const { signal } = swarm.context;
  const machine = await swarm.connect(node);
  const folders = (await keptFolders(machine, signal)).filter(({ volume }) => isListed(volume));
  if (folders.length === 0) return [];
  const sizes = await sizesOf(
    machine.ssh,
    folders.map(({ path }) => path),
    signal,
  );
  return folders.map((folder, index) => ({ ...folder, node: swarm.nameOf(node), bytes: sizes[index] ?? null }));
}

async function copiesOn(
  swarm: VolumeSwarm,
  { node, volumes, failure }: NodeVolumes,
  snapshot: SwarmSnapshot,
  isListed: (volume: string) => boolean,
): Promise<ListedCopy[]> {
  const describe = (volume: string, bytes: number | null = null): ListedCopy => ({
    volume,
    node: swarm.nameOf(node),
    bytes,
    ...usageOf(volume, node, snapshot),
  });
  const inUse = [
    ...new Set(
      statefulServices(snapshot).flatMap((stateful) => (stateful.nodes.includes(node) ? stateful.volumes : [])),
    ),
  ];
  if (failure !== undefined) return inUse.map((volume) => describe(volume));
  const named = volumes.filter(({ Name }) => isListed(Name));
  // A volume has its files on the node if it is local, or is bound to a folder that a service uses there. Folders in
  // use that no volume is bound to get rows of their own.
  const isOnNode = (copy: ApiVolume): boolean => isLocal(copy) || inUse.includes(boundFolder(copy) ?? '');
  const folders = inUse.filter(
    (name) => isFolder(name) && isListed(name) && !volumes.some((copy) => boundFolder(copy) === name),
  );
  const local = [
    ...named.filter(isOnNode).map((copy) => ({ name: copy.Name, path: boundFolder(copy) ?? copy.Mountpoint })),
    ...folders.map((path) => ({ name: path, path })),
  ];
  const { ssh } = await swarm.connect(node);
  const sizes = await sizesOf(
    ssh,
    local.map(({ path }) => path),
    swarm.context.signal,
  );
  return [
    ...local.map(({ name }, index) => describe(name, sizes[index])),
    ...named.filter((one) => !isOnNode(one)).map(({ Name }): ListedCopy => ({ ...describe(Name), state: 'not local' })),
  ];
}

function usageOf(volume: string, node: ApiNode, snapshot: SwarmSnapshot): Pick<VolumeCopy, 'services' | 'state'> {
  const users = snapshot.services
    .filter((service) => mounts(service.Spec, volume) && nodesWithDataOf(service, snapshot).includes(node))
    .map(({ Spec }) => Spec);
  const services = users.map(({ Name }) => Name).sort();
  if (users.length === 0) {
    const live = liveNodes(volume, snapshot);
    return { services, state: live.length === 0 || live.includes(node) ? 'unused' : 'old copy' };
  }
  if (users.some((spec) => disposableOf(spec).includes(volume))) return { services, state: 'disposable' };
  return { services, state: users.every((spec) => pinOf(spec)?.kind === 'pinned') ? 'pinned' : 'not pinned' };
}

/** Lists the volumes of services that are pinned to nodes which have left the swarm. */
function lostCopies(snapshot: SwarmSnapshot): ListedCopy[] {
  return statefulServices(snapshot).flatMap(({ service: { Spec }, volumes, nodes }) => {
    const hostnames = nodes.length === 0 ? (pinOf(Spec)?.hostnames ?? []) : [];
    return hostnames.flatMap((node) =>
      volumes.map((volume): ListedCopy => ({ volume, node, bytes: null, services: [Spec.Name], state: 'lost' })),
    );
  });
}

/**
 * For a copy that services use, prefers the backup that a restore would take, which another node may have made before a
 * move. For any other copy, prefers the last backup of the copy's own node.
 */
function lastBackupOf(
  copy: ListedCopy,
  all: readonly ListedCopy[],
  snapshots: readonly Snapshot[] | undefined,
): LastBackup {
  if (!snapshots) return { lastBackup: 'unknown' };
  const { volume, node, services, state } = copy;
  const ofNode = restorationsOf(node, snapshots).find(({ kind, name }) =>
    kind === 'volume' ? name === volume : isWithin(volume, name),
  );
  // An old copy can't count the backups of the live copy, which have other data.
  const live = state === 'old copy' ? [] : liveBackupsOf(snapshots, volume);
  const restored = backupFor(node, live);
  const preferred = services.length > 0 ? [restored, ofNode] : [ofNode, restored];
  const last = preferred.find((backup) => backup !== undefined);
  if (last)
    return { lastBackup: formatTime(last.time), ...(last.machine !== node && { lastBackupFrom: last.machine }) };
  // This copy has no backup if all backed-up copies are still in use on their nodes. Otherwise it is unknown, as one of
  // those may have moved here.
  const isInUseOn = (machine: string): boolean =>
    all.some((other) => other.volume === volume && other.node === machine && other.services.length > 0);
  return { lastBackup: live.every(({ machine }) => isInUseOn(machine)) ? 'never' : 'unknown' };
}

/** Returns `2026-12-20T03:00:04Z from node2`, with the node only if it is another one. */
export function lastBackupText({ lastBackup, lastBackupFrom }: LastBackup): string {
  return lastBackupFrom === undefined ? lastBackup : `${lastBackup} from ${lastBackupFrom}`;
}

/**
 * Restores one volume or folder from a backup on a running swarm. If its services have to move to another node for that,
 * their other volumes and folders are restored there too. ./handover.ts stops and starts the services.
 */
import { hasDigest } from '../../core/compose/image';
import { page } from '../../core/command-line';
import { type ApiNode } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { suggestsDatabase } from '../../core/swarm/data/paths';
import { contentOf } from '../../core/swarm/data/places';
import { policyLine, removeCommand, restoreCommand } from '../../core/swarm/data/volumes/advice';
import { type Handover, planHandover, refusal, usersOf } from '../../core/swarm/data/volumes/handover';
import { isLocal, volumeMounts, mounts } from '../../core/swarm/data/volumes/local';
import { liveNodes, nodesText } from '../../core/swarm/data/volumes/location';
import { isReady } from '../../core/swarm/nodes';
import { passwordsChangedSince } from '../../core/swarm/releases/passwords';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf, stackOf } from '../../core/swarm/specs';
import { nearest } from '../../core/text/suggest';
import { backupFor, emptinessWarning, recreationWarning } from '../backup/live-copies';
import { formatAge, tagValues, writersOf } from '../backup/snapshots';
import { fetchVolume, formatTime, liveBackupsOf, placeVolume, type Restoration, type Snapshot } from '../backup/volume';
import { NodeReader } from '../data/reader';
import { readHistory } from '../release/history';
import { assertNoOtherUser, prepareUsers, secureUsers, startUsers, stopUsers, switchCopies } from './handover';
import { type VolumeSwarm } from './swarm';

export interface VolumeRestore {
  volume: string;
  /** Later backups don't count. Default: all do. */
  before?: Date;
  /** Name of the node to restore on. Default: the one with the live copy. */
  node?: string;
  /** Name of the node whose backup is taken. Default: the one whose copy was live. */
  from?: string;
}

/**
 * Downloads the backup while the services still run, and stops them only to put it in place.
 * @returns the names of the databases whose passwords have changed since their backup
 */
export async function restoreVolume(
  swarm: VolumeSwarm,
  snapshots: readonly Snapshot[],
  request: VolumeRestore,
): Promise<string[]> {
  const { context } = swarm;
  const { signal } = context;
  // Refuses a mistyped name before it asks for a node.
  backupsOf(snapshots, request);
  const { target, handover: planned } = await plan(swarm, await swarm.snapshot(), request);
  const node = swarm.nameOf(target);
  const folders = await foldersToRestore(swarm, snapshots, request, planned, target);
  const backups = [...folders, ...planned.volumes].map((volume) =>
    chooseBackup(snapshots, { ...request, node }, volume),
  );
  const withOldPasswords = (await Promise.all(backups.map((backup) => warnOfPasswords(swarm, backup, planned)))).flat();
  const { ssh } = await swarm.connect(target);
  const id = new Date().toISOString();
  for (const backup of backups) {
    context.info(`downloading the backup of ${backup.name} that ${backup.machine} made at ${formatTime(backup.time)}`);
    for (const warning of warningsOn(backup, snapshots, planned)) context.warn(`warning: ${warning}`);
    await fetchVolume(ssh, id, backup, signal);
  }
  await secureUsers(swarm, planned);
  // Plans again, as the download may have taken hours.
  const snapshot = await swarm.snapshot();
  const { handover } = await plan(swarm, snapshot, { ...request, node });
  if (handover.volumes.some((volume) => !planned.volumes.includes(volume))) {
    throw refusal(request.volume, 'its services have changed during the download', 'run it again');
  }
  const services = handover.stopping.map(({ Spec }) => Spec.Name);
  for (const { name } of backups) await assertNoOtherUser(swarm, target, { volume: name, services });
  // `source` is the folder of a volume that is bound to one.
  const relocation = await prepareUsers(swarm, handover, snapshot, [
    ...folders,
    ...backups.map(({ source }) => source),
  ]);
  await stopUsers(swarm, handover, snapshot);
  for (const backup of backups) {
    const kept = await placeVolume(ssh, id, backup, signal).catch((error: unknown) => {
      context.warn('its services stay stopped, as its files may be incomplete: run this command again');
      throw error;
    });
    const age = formatAge((Date.now() - backup.time.getTime()) / 1000);
    context.info(`${backup.name} on ${node} has the data of ${formatTime(backup.time)} (${age})`);
    if (!kept) continue;
    context.info(`the previous content is kept in ${kept}`);
    if (backup.kind === 'folder') continue;
    context.info(
      `to delete the previous content: ${removeCommand(swarm.environment, backup.name, node, { kept: true })}`,
    );
  }
  await switchCopies(swarm, handover, target);
  await startUsers(swarm, handover, relocation);
  return withOldPasswords;
}

/**
 * Returns the folders that are restored, parents first: the requested one, and those of the moving services that have a
 * backup and no node any more. The user has to copy any other folder.
 * @throws StepError if a service would come to the target without the files of a folder that it writes to
 */
async function foldersToRestore(
  swarm: VolumeSwarm,
  snapshots: readonly Snapshot[],
  { volume, before }: VolumeRestore,
  { folders = [] }: Handover,
  target: ApiNode,
): Promise<string[]> {
  const { environment, agreements } = swarm;
  const reader = new NodeReader(swarm.machineOf, swarm.context.signal);
  const snapshot = await swarm.snapshot();
  const isLost = (folder: string): boolean => !liveNodes(folder, snapshot).some(isReady);
  const saved = folders.filter(
    (folder) => folder === volume || (isLost(folder) && liveBackupsOf(snapshots, folder, before).length > 0),
  );
  for (const source of folders.filter((folder) => !saved.includes(folder) && !agreements.allowsStartWithout(folder))) {
    const place = { kind: 'folder', source } as const;
    await reader.readDisks([target], [place]);
    if (contentOf(place, reader.disks.get(target.ID)) === 'files') continue;
    const node = swarm.nameOf(target);
    const command = agreements.commandWith('SWARM_ALLOW_EMPTY_VOLUMES', restoreCommand(environment, volume, node), [
      source,
    ]);
    throw refusal(
      volume,
      `its service also writes to the folder ${source}, which has no files on ${node}`,
      `copy that folder first; or create it, and start without its files: ${command}`,
    );
  }
  return saved.sort();
}

/**
 * Warns of each database whose passwords have changed since the backup, as the restore brings the old ones back.
 * @returns the names of these services
 */
async function warnOfPasswords(
  { onManager, context }: VolumeSwarm,
  { name, time }: Restoration,
  { stopping }: Handover,
): Promise<string[]> {
  const names: string[] = [];
  for (const { Spec } of stopping.filter((service) => mounts(service.Spec, name) && suggestsDatabase(service.Spec))) {
    const { releases } = await onManager((manager) => readHistory(manager, stackOf(Spec) ?? '', context));
    const changed = passwordsChangedSince(time, Spec, releases);
    if (changed.length === 0) continue;
    const cause = `warning: ${Spec.Name} gets the passwords of its backup again, but ${changed.join(', ')} changed since, so its clients may be locked out`;
    context.warn(
      withFix(
        cause,
        `after the restore, set the new password in the database again: ${page('backups.md#after-a-restore')}`,
      ),
    );
    names.push(Spec.Name);
  }
  return names;
}

/**
 * Warns if the volume was created again or emptied before the backup, and if a service runs another image than the one that wrote
 * the backup. A restore doesn't change images; only a release does.
 */
function warningsOn(backup: Restoration, snapshots: readonly Snapshot[], { stopping }: Handover): string[] {
  const writers = writersOf(backup, snapshots);
  const images = stopping.flatMap(({ Spec }) => {
    const former = writers[Spec.Name];
    if (!former || !hasDigest(former) || former === imageOf(Spec)) return [];
    return `${Spec.Name} runs another image than the one that wrote this backup; if it can't read the data, release it with \`image: ${former}\``;
  });
  return [recreationWarning(backup, snapshots) ?? emptinessWarning(backup, snapshots) ?? [], images].flat();
}

/** Chooses the node to restore on, and the services that stop or move. @throws StepError if there is no such node */
async function plan(
  swarm: VolumeSwarm,
  snapshot: SwarmSnapshot,
  { volume, node }: VolumeRestore,
): Promise<{ target: ApiNode; handover: Handover }> {
  const named = node === undefined ? undefined : swarm.nodeNamed(node, snapshot);
  const live = liveNodes(volume, snapshot);
  const copies = (await swarm.volumesOn(snapshot.nodes)).flatMap(({ node: at, volumes }) =>
    volumes.filter(({ Name }) => Name === volume).map((copy) => ({ ...copy, at })),
  );
  const stopping = usersOf([volume], snapshot);
  const declared = stopping.flatMap(({ Spec }) => volumeMounts(Spec)).filter((mount) => mount.volume === volume);
  if (!copies.every(isLocal) || !declared.every((mount) => mount.isLocal)) {
    // A volume with a driver or a device is restored through a node that already has it. On any other node, it would
    // get its options from the backup, which may be that of a local volume.
    const mounting = copies.filter((copy) => !isLocal(copy)).map(({ at }) => at);
    // Nodes that use the volume are preferred, as its device may be a separate folder on each node.
    const inUse = mounting.filter((one) => live.includes(one));
    const candidates = inUse.length > 0 ? inUse : mounting;
    const target = candidates.find((candidate) => named === undefined || candidate === named);
    if (!target) {
      const cause = `it is not local, and ${node === undefined ? 'no node mounts' : `${node} does not mount`} it`;
      throw refusal(volume, cause, 'restore it through a node on which its service runs');
    }
    return { target, handover: { volumes: [volume], stopping, moving: [], live: new Map() } };
  }
  const target = named ?? onlyLiveNode(volume, live);
  // A restore on a node without a live copy replaces the only live copy. Of several live copies, it replaces only those
  // on nodes that are down. Example: replicas use node1 and node2, and node2 is down. A restore on node3 moves node2's
  // replica there, and leaves node1's data alone.
  const isReplaced = (other: ApiNode): boolean => {
    if (live.includes(target) || !live.includes(other)) return false;
    return live.length === 1 || !isReady(other);
  };
  const handover = planHandover(snapshot, volume, target, isReplaced);
  if (stopping.length > 0 && !live.includes(target) && handover.moving.length === 0) {
    throw refusal(volume, `its services run on ${nodesText(live)}`, 'restore the volume on one of these nodes');
  }
  // Refuses to replace another volume of a moving service by its backup while that volume's node still works.
  const intact = handover.volumes.find(
    (other) => other !== volume && liveNodes(other, snapshot).filter(isReplaced).some(isReady),
  );
  if (intact) {
    throw refusal(
      volume,
      `its service also needs ${intact}, which is on another node`,
      'move the volume first, then restore it',
    );
  }
  return { target, handover };
}

const NAME_A_NODE = 'name the node to restore it on (--node)';

function onlyLiveNode(volume: string, live: readonly ApiNode[]): ApiNode {
  const [only, ...others] = live;
  if (!only) throw refusal(volume, 'no node of the swarm has its live copy', NAME_A_NODE);
  if (others.length > 0) throw refusal(volume, `it is in use on ${nodesText(live)}`, NAME_A_NODE);
  if (!isReady(only)) throw refusal(volume, `its node ${nodesText(live)} is ${only.Status.State}`, NAME_A_NODE);
  return only;
}

/** @throws StepError if there are none */
function backupsOf(snapshots: readonly Snapshot[], request: VolumeRestore, volume = request.volume): Restoration[] {
  const { before, from } = request;
  const backups = liveBackupsOf(
    snapshots.filter(({ hostname }) => hostname === (from ?? hostname)),
    volume,
    before,
  );
  if (backups.length > 0) return backups;
  const none = `has no backup${from ? ` from ${from}` : ''}${before ? ` until ${formatTime(before)}` : ''}`;
  if (volume !== request.volume) {
    const fix = `to let ${volume} start empty, set ${policyLine(volume, 'disposable')}, and run up`;
    throw refusal(request.volume, `its service also needs ${volume}, which ${none}`, fix);
  }
  const meant = nearest(volume, [...new Set(snapshots.flatMap((snapshot) => tagValues(snapshot, 'volume')))]);
  const hint = meant === undefined || meant === volume ? '' : `; the nearest name is ${meant}`;
  throw refusal(volume, `it ${none}${hint}`, 'list the backups (backup --list)');
}

function chooseBackup(snapshots: readonly Snapshot[], request: VolumeRestore, volume: string): Restoration {
  const backups = backupsOf(snapshots, request, volume);
  const chosen = backupFor(request.node, backups);
  if (chosen) return chosen;
  const cause = `${backups.map(({ machine }) => machine).join(', ')} have each backed up a copy that may be the right one`;
  throw refusal(volume, cause, 'name the node whose backup you want (--from)');
}

/** Removes an unused volume, or the previous contents that restores and moves have kept. */
import { type ApiNode } from '../../core/docker/types';
import { halfSetUpMarkers } from '../../core/swarm/data/places';
import { refusal } from '../../core/swarm/data/volumes/handover';
import { isLocal } from '../../core/swarm/data/volumes/local';
import { isLabelOfVolume } from '../../core/swarm/data/volumes/marks';
import { assertSettled, assertUnused, isEndedTask } from '../../core/swarm/data/volumes/removal';
import { nearest } from '../../core/text/suggest';
import { changeNode } from '../access/nodes';
import { inspectPaths, keptFolders, runOnFiles } from '../data/files';
import { endHandovers } from '../release/data-images';
import { type NodeVolumes, type VolumeSwarm } from './swarm';

export interface RemovalRequest {
  volume: string;
  /** Name of a node. Default: all that have it. */
  node?: string;
  /** True to remove only what restores and moves have kept. */
  kept?: boolean;
  /** The services that mount it according to the state. */
  declared: readonly string[];
}

/** The objects to remove on one node. */
export interface Removal {
  /** Name of the node. */
  node: string;
  /** False if only kept folders are removed. */
  includesVolume: boolean;
  folders: string[];
  /** Ids of the containers of ended tasks, which would keep Docker from removing the volume. */
  containers: string[];
}

/** Changes nothing. @throws StepError if there is nothing to remove, or it is in use */
export async function planRemoval(swarm: VolumeSwarm, request: RemovalRequest): Promise<Removal[]> {
  const { volume, kept = false } = request;
  const snapshot = await swarm.snapshot();
  const named = request.node === undefined ? undefined : swarm.nodeNamed(request.node, snapshot);
  const found = await swarm.volumesOn(snapshot.nodes);
  const chosen = found.filter(({ node }) => named === undefined || node === named);
  const unknown = chosen.find(({ failure }) => failure !== undefined);
  if (unknown) {
    const cause = `${swarm.nameOf(unknown.node)} can't be read: ${unknown.failure ?? ''}`;
    throw refusal(volume, cause, 'bring the node back, or name another node');
  }
  const copies = found.filter((one) => has(one, volume)).map(({ node }) => node);
  const holders = chosen.filter((one) => has(one, volume));
  // Kept files can't be removed while a move or restore is unfinished, as they may be the only complete ones.
  if (kept) assertSettled(volume, snapshot);
  else if (holders.length > 0) {
    // A volume that the state declares can't be removed, unless all its copies are marked as half set up: a database's
    // first start has failed there, and its service is waiting for this removal.
    const marks = await Promise.all(holders.map((one) => isHalfSetUp(swarm, one, volume)));
    assertUnused({ volume, copies, named, declared: marks.every(Boolean) ? [] : request.declared }, snapshot);
  }
  const planned = (kept ? chosen : holders).map((one) => planOn(swarm, one, request));
  const removals = (await Promise.all(planned)).filter((one) => one.includesVolume || one.folders.length > 0);
  if (removals.length > 0) return removals.sort((one, other) => one.node.localeCompare(other.node));
  const names = found.flatMap(({ volumes }) => volumes.map(({ Name }) => Name));
  const meant = names.includes(volume) ? undefined : nearest(volume, names);
  const nobodyHas = request.node === undefined ? 'no node has a' : `${request.node} has no`;
  const cause = `${nobodyHas} ${kept ? 'kept ' : ''}copy of it`;
  throw refusal(volume, cause, meant ? `the nearest name is ${meant}` : 'the command `volumes` lists all copies');
}

function has({ volumes }: NodeVolumes, volume: string): boolean {
  return volumes.some(({ Name }) => Name === volume);
}

async function isHalfSetUp(swarm: VolumeSwarm, { node, volumes }: NodeVolumes, source: string): Promise<boolean> {
  const markers = halfSetUpMarkers({ kind: 'volume', source }, { volumes, containers: [], paths: new Map() });
  const { ssh } = await swarm.connect(node);
  const states = await inspectPaths(ssh, new Map(markers.map(({ path }) => [path, ''])), swarm.context.signal);
  // The content `other` means that the path exists and is no folder, so the mark is there.
  return [...states.values()].some(({ content }) => content === 'other');
}

async function planOn(
  swarm: VolumeSwarm,
  { node, volumes }: NodeVolumes,
  { volume, kept }: RemovalRequest,
): Promise<Removal> {
  const { signal } = swarm.context;
  const machine = await swarm.connect(node);
  const folders = (await keptFolders(machine, signal)).filter((one) => one.volume === volume).map(({ path }) => path);
  if (kept) return { node: machine.name, includesVolume: false, folders, containers: [] };
  if (volumes.some((one) => one.Name === volume && !isLocal(one))) {
    const cause = 'it is not a local volume: it has a driver or a device, so other nodes may use its data';
    throw refusal(volume, cause, `run \`docker volume rm\` on ${machine.name}`);
  }
  const containers = await machine.api.allContainers({ volume: [volume] }, { signal });
  const users = containers.filter((one) => !isEndedTask(one)).map(({ Names: [name = ''] }) => name.slice(1));
  if (users.length > 0) {
    throw refusal(
      volume,
      `it is used by the container ${users.join(', ')} on ${machine.name}`,
      'remove the container first',
    );
  }
  return { node: machine.name, includesVolume: true, folders, containers: containers.map(({ Id }) => Id) };
}

export async function removeCopies(swarm: VolumeSwarm, volume: string, removals: readonly Removal[]): Promise<void> {
  const { context } = swarm;
  const { signal } = context;
  const snapshot = await swarm.snapshot();
  for (const { node: name, includesVolume, folders, containers } of removals) {
    const node = swarm.nodeNamed(name, snapshot);
    const { api, ssh } = await swarm.connect(node);
    for (const folder of folders) {
      await runOnFiles(ssh, 'discard', [folder], signal);
      context.info(`removed ${folder} on ${name}`);
    }
    if (!includesVolume) continue;
    // Remove the labels first: once the volume is gone, a repeated command would find nothing to do.
    await removeLabels(swarm, node, volume);
    for (const id of containers) await api.containerRemove(id, { signal });
    await api.volumeRemove(volume, { signal, timeoutSeconds: Infinity });
    context.info(`removed on ${name}`);
  }
  if (!removals.some(({ includesVolume }) => includesVolume)) return;
  // The swarm has a record of the images that have written the volume. It is removed with the last copy, and stays
  // while any node has a copy, or can't be read.
  const found = await swarm.volumesOn(snapshot.nodes);
  if (found.some((one) => has(one, volume) || one.failure !== undefined)) return;
  await swarm.onManager(({ api }) => endHandovers(api, [`volume ${volume}`], signal));
}

async function removeLabels({ onManager, context }: VolumeSwarm, node: ApiNode, volume: string): Promise<void> {
  if (!Object.keys(node.Spec.Labels ?? {}).some((key) => isLabelOfVolume(key, volume))) return;
  await changeNode(onManager, node.ID, context, (spec) => {
    const others = Object.entries(spec.Labels ?? {}).filter(([key]) => !isLabelOfVolume(key, volume));
    return { ...spec, Labels: Object.fromEntries(others) };
  });
}

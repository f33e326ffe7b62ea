/**
 * Moves a local volume to another node, with its services and their other volumes. The files are copied while the
 * services run. Then the services stop, the changes are sent, and the services start on the new copy (./handover.ts).
 * The old copy stays on its node.
 */
import { type ApiNode, type ApiVolume } from '../../core/docker/types';
import { messageOf, StepError } from '../../core/errors';
import { contentOf } from '../../core/swarm/data/places';
import { folderMove, removeCommand } from '../../core/swarm/data/volumes/advice';
import { type Handover, planHandover, refusal, sourceOf, usersOf } from '../../core/swarm/data/volumes/handover';
import { isFolder, isLocal } from '../../core/swarm/data/volumes/local';
import { liveNodes } from '../../core/swarm/data/volumes/location';
import { replicasBeforeStop } from '../../core/swarm/data/volumes/marks';
import { nameOf } from '../../core/swarm/nodes';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { sizeText } from '../../core/text/sizes';
import { nearest } from '../../core/text/suggest';
import { type ConnectedMachine } from '../access/access';
import { finishCopy, type Folder, startCopy } from '../data/copy';
import { runOnFiles, sizesOf } from '../data/files';
import { NodeReader } from '../data/reader';
import { type Relocation } from '../update/relocation';
import { prepareUsers, secureUsers, startUsers, stopUsers, switchCopies } from './handover';
import { type NodeVolumes, type VolumeSwarm } from './swarm';

export interface Move {
  volume: string;
  /** Name of a node. */
  to: string;
  /** Name of the node whose copy is taken. Default: the one with the live copy. If it equals `to`, nothing is copied. */
  from?: string;
}

interface MovePlan {
  snapshot: SwarmSnapshot;
  source: ApiNode;
  target: ApiNode;
  originals: readonly ApiVolume[];
  handover: Handover;
  relocation: Relocation;
}

/** @throws StepError; if the copying fails, the services run on the old copy */
export async function moveVolume(swarm: VolumeSwarm, move: Move): Promise<void> {
  let plan = await prepareMove(swarm, move);
  warnOfOldCopy(swarm, plan.source, liveNodes(move.volume, plan.snapshot));
  if (plan.source === plan.target) {
    swarm.context.info(`is on ${move.to}`);
    if (plan.handover.moving.length > 0) await stopUsers(swarm, plan.handover, plan.snapshot);
  } else {
    plan = await copyAndStop(swarm, move, plan);
  }
  await switchCopies(swarm, plan.handover, plan.target);
  await startUsers(swarm, plan.handover, plan.relocation);
}

/** Refuses the move, or brings the services' images to the target. Stops no service. */
async function prepareMove(swarm: VolumeSwarm, { volume, to, from }: Move): Promise<MovePlan> {
  if (isFolder(volume)) throw refusal(volume, 'it is a folder of a node', folderMove(volume));
  const snapshot = await swarm.snapshot();
  const target = swarm.nodeNamed(to, snapshot);
  const found = await swarm.volumesOn(snapshot.nodes);
  const copies = nodesWithCopy(volume, found, snapshot);
  const source = from === undefined ? sourceOf(snapshot, volume, copies) : swarm.nodeNamed(from, snapshot);
  // Example: replicas use copies on node1 and node2, and node3 has an old copy. A move from node1 to node4 moves only
  // node1's replica. A move from node3 to node4 makes that old copy the only live one, for both replicas.
  const movesLiveCopy = source !== target && liveNodes(volume, snapshot).includes(source);
  const handover = planHandover(snapshot, volume, target, (node) => !movesLiveCopy || node === source);
  const originals = handover.volumes.map((name) => copyOn(swarm, source, name, found));
  await assertFoldersCopied(swarm, volume, handover, [source, target]);
  const inUse = handover.volumes.find((name) => movesLiveCopy && liveNodes(name, snapshot).includes(target));
  if (inUse) throw refusal(inUse, `${to} has another copy that is in use`, 'choose another node');
  const relocation = await prepareUsers(swarm, handover, snapshot);
  // Securing may give the services further volumes, so the move is planned again.
  if (await secureUsers(swarm, handover)) return prepareMove(swarm, { volume, to, from });
  return { snapshot, source, target, originals, handover, relocation };
}

function warnOfOldCopy(swarm: VolumeSwarm, source: ApiNode, live: readonly ApiNode[]): void {
  if (live.length === 0 || live.includes(source)) return;
  const names = live.map((node) => swarm.nameOf(node)).join(', ');
  swarm.context.warn(
    `switching to the old copy on ${swarm.nameOf(source)}, which lacks what was written on ${names}; those files are kept`,
  );
}

/**
 * A move copies no mounted folders. So each folder that the services write to must have files on the target, or be in
 * the same state as on the source, such as empty on both.
 */
async function assertFoldersCopied(
  { machineOf, context }: VolumeSwarm,
  volume: string,
  { folders = [] }: Handover,
  [from, to]: [ApiNode, ApiNode],
): Promise<void> {
  const reader = new NodeReader(machineOf, context.signal);
  for (const source of folders) {
    const place = { kind: 'folder', source } as const;
    await reader.readDisks([from, to], [place]);
    const [old, next] = [from, to].map(({ ID }) => contentOf(place, reader.disks.get(ID)));
    if (next === 'files' || next === old) continue;
    const cause = `its service also writes to the folder ${source}, which is ${next ?? ''} on ${nameOf(to)}`;
    throw refusal(volume, cause, `copy that folder from ${nameOf(from)} first`);
  }
}

/** @throws StepError if there is no such volume, or it isn't local */
function nodesWithCopy(volume: string, found: readonly NodeVolumes[], snapshot: SwarmSnapshot): ApiNode[] {
  const all = found.flatMap(({ node, volumes }) => volumes.map((copy) => ({ ...copy, node })));
  const copies = all.filter(({ Name }) => Name === volume);
  if (copies.length + usersOf([volume], snapshot).length + liveNodes(volume, snapshot).length === 0) {
    const meant = nearest(
      volume,
      all.map(({ Name }) => Name),
    );
    throw refusal(volume, 'no node has it', meant ? `the nearest name is ${meant}` : 'deploy its stack first');
  }
  if (!copies.every(isLocal)) {
    throw refusal(
      volume,
      'it is not a local volume: it has a driver or a device',
      'move its service with a placement constraint',
    );
  }
  return copies.map(({ node }) => node);
}

function copyOn(swarm: VolumeSwarm, source: ApiNode, volume: string, found: readonly NodeVolumes[]): ApiVolume {
  const { volumes = [], failure } = found.find(({ node }) => node === source) ?? {};
  const name = swarm.nameOf(source);
  if (failure) throw refusal(volume, `${name} can't be read: ${failure}`, 'bring the node back, or restore the volume');
  const copy = volumes.filter(isLocal).find(({ Name }) => Name === volume);
  if (!copy) throw refusal(volume, `${name} has no local copy of it`, 'the command `volumes` lists all copies');
  return copy;
}

interface Transfer {
  sender: ConnectedMachine;
  receiver: ConnectedMachine;
  originals: readonly ApiVolume[];
  /** The receiver's folder for unfinished copies. No container mounts it, and no backup reads it. */
  stage: string;
}

/**
 * Copies the volumes while their services run, stops the services, and sends the rest.
 * @returns the plan by which the services were stopped
 */
async function copyAndStop(swarm: VolumeSwarm, move: Move, first: MovePlan): Promise<MovePlan> {
  const { context } = swarm;
  const { signal } = context;
  const { originals } = first;
  const [sender, receiver] = await Promise.all([swarm.connect(first.source), swarm.connect(first.target)]);
  // Beside the volumes, so that putting a copy in place is a rename.
  const stage = `${(await receiver.api.info({ signal })).DockerRootDir}/moving`;
  const transfer = { sender, receiver, originals, stage };
  const bytes = await assertRoom(transfer, signal);
  let plan = first;
  // An earlier move that was killed may have left the services stopped.
  let areStopped = first.handover.stopping.some(({ Spec }) => replicasBeforeStop(Spec) !== undefined);
  try {
    const names = first.handover.volumes.join(', ');
    context.info(`copying ${names} from ${sender.name} to ${receiver.name}, ${sizeText(bytes)}`);
    for (const original of originals) await startCopy(...foldersOf(original, transfer), context);
    // Plans again: the copy may have taken hours, in which swarm has replaced tasks, or a node has lost an image.
    plan = await prepareMove(swarm, move);
    assertSameOriginals(first, plan);
    areStopped = true;
    await stopUsers(swarm, plan.handover, plan.snapshot);
    context.info('sending what has changed meanwhile');
    for (const original of originals) {
      await Promise.all([sender, receiver].map((machine) => assertUnused(machine, original.Name, signal)));
      await finishCopy(...foldersOf(original, transfer), context);
    }
  } catch (error) {
    await undo(swarm.uninterrupted(), transfer, areStopped ? plan : undefined);
    throw error;
  }
  await placeCopies(swarm, transfer);
  return plan;
}

function foldersOf({ Name, Mountpoint }: ApiVolume, { sender, receiver, stage }: Transfer): [Folder, Folder] {
  return [
    { ssh: sender.ssh, path: Mountpoint },
    { ssh: receiver.ssh, path: `${stage}/${Name}` },
  ];
}

function assertSameOriginals(first: MovePlan, next: MovePlan): void {
  const [before, now] = [first, next].map(
    ({ handover, source }) => `${handover.volumes.toSorted().join(', ')} on ${nameOf(source)}`,
  );
  if (before === now) return;
  const cause = `its services have changed during the copy: they now use ${now} instead of ${before}`;
  throw refusal(
    first.handover.volumes.join(', '),
    cause,
    'check the copies with `volumes`, then run this command again',
  );
}

async function placeCopies(swarm: VolumeSwarm, { sender, receiver, originals, stage }: Transfer): Promise<void> {
  const { context } = swarm;
  const { signal } = context;
  for (const original of originals) {
    const { Name, Mountpoint } = await receiver.api.volumeCreate(original, { signal });
    const kept = await runOnFiles(receiver.ssh, 'place', [`${stage}/${Name}`, Mountpoint], signal);
    if (kept) context.info(`the previous content of ${Name} on ${receiver.name} is kept in ${kept}`);
  }
  await runOnFiles(receiver.ssh, 'discard', [stage], signal);
  context.info(`copied and compared; the old copy stays on ${sender.name}`);
  for (const { Name } of originals)
    context.info(`to delete it: ${removeCommand(swarm.environment, Name, sender.name)}`);
}

/** @returns the bytes to copy */
async function assertRoom({ sender, receiver, originals, stage }: Transfer, signal: AbortSignal): Promise<number> {
  const sizes = await sizesOf(
    sender.ssh,
    originals.map(({ Mountpoint }) => Mountpoint),
    signal,
  );
  const bytes = sizes.reduce((sum: number, size) => sum + (size ?? NaN), 0);
  const names = originals.map(({ Name }) => Name).join(', ');
  if (Number.isNaN(bytes)) throw refusal(names, `its files on ${sender.name} can't be read`, 'restore the volume');
  const free = Number(await runOnFiles(receiver.ssh, 'prepare', [stage], signal));
  if (bytes < free) return bytes;
  const cause = `it has ${sizeText(bytes)}, but ${receiver.name} has only ${sizeText(free)} free`;
  throw refusal(names, cause, 'make room there, or choose another node');
}

/** Refuses if a container still uses the volume. The move stops neither jobs nor containers started by hand. */
async function assertUnused({ name, api }: ConnectedMachine, volume: string, signal: AbortSignal): Promise<void> {
  const containers = await api.containerNames({ volume: [volume] }, { signal });
  if (containers.length === 0) return;
  const cause = `it is in use by the container ${containers.join(', ')}`;
  throw new StepError({
    subject: name,
    step: `copying ${volume}`,
    cause,
    fix: 'stop the container, then run this command again',
  });
}

/**
 * After a failed copy, starts the services on their old nodes, and deletes the unfinished copy.
 * Reports its own failures as warnings, so that the user sees the first error last.
 * @param stopped the plan by which services were stopped, if any were
 */
async function undo(swarm: VolumeSwarm, { receiver, stage }: Transfer, stopped: MovePlan | undefined): Promise<void> {
  const { context } = swarm;
  context.info(
    `was not moved: ${stopped ? 'starting its services on their previous nodes' : 'no service was stopped'}`,
  );
  const results = await Promise.allSettled([
    stopped && startUsers(swarm, stopped.handover, stopped.relocation),
    runOnFiles(receiver.ssh, 'discard', [stage], context.signal),
  ]);
  for (const result of results) if (result.status === 'rejected') context.warn(messageOf(result.reason));
}

/** Empties a volume that is in use, and starts its services afresh. */
import { nodesToEmpty } from '../../core/swarm/data/volumes/emptying';
import { type Handover, refusal, usersOf } from '../../core/swarm/data/volumes/handover';
import { isLocal } from '../../core/swarm/data/volumes/local';
import { runOnFiles } from '../data/files';
import { NodeReader } from '../data/reader';
import { readRecords, storeRecord } from '../data/record';
import { createSubfolders } from '../data/secure';
import { assertNoOtherUser, prepareUsers, secureUsers, startUsers, stopUsers } from './handover';
import type { VolumeSwarm } from './swarm';

export interface Emptying {
  volume: string;
  /** Names of the services that are stopped and started. */
  services: string[];
  /** The copies to empty: the name of the node, and the volume's folder. No folder if the node has lost the volume. */
  copies: { node: string; folder?: string }[];
}

/** Changes nothing. @throws StepError if the volume can't be emptied */
export async function planEmptying(swarm: VolumeSwarm, volume: string): Promise<Emptying> {
  const snapshot = await swarm.snapshot();
  const found = await swarm.volumesOn(snapshot.nodes);
  const holders = found.filter(({ volumes }) => volumes.some(({ Name }) => Name === volume)).map(({ node }) => node);
  const nodes = nodesToEmpty(volume, holders, snapshot);
  const services = usersOf([volume], snapshot)
    .map(({ Spec }) => Spec.Name)
    .sort();
  const copies: Emptying['copies'] = [];
  for (const { node, volumes, failure } of found.filter((one) => nodes.includes(one.node))) {
    const name = swarm.nameOf(node);
    if (failure !== undefined) throw refusal(volume, `${name} can't be read: ${failure}`, 'bring the node back');
    const copy = volumes.find(({ Name }) => Name === volume);
    if (copy && !isLocal(copy))
      throw refusal(
        volume,
        'it has a driver or a device, so its files are elsewhere',
        'stop its services, and delete the files there',
      );
    await assertNoOtherUser(swarm, node, { volume, services });
    copies.push({ node: name, folder: copy?.Mountpoint });
  }
  return { volume, services, copies: copies.sort((one, other) => one.node.localeCompare(other.node)) };
}

/**
 * Stops the volume's services, deletes its files, and starts the services again. The volume itself stays, with its
 * pins. Docker fills it from the image again, as it does with a new one.
 */
export async function emptyVolume(swarm: VolumeSwarm, { volume, copies }: Emptying): Promise<void> {
  const { context } = swarm;
  await secureUsers(swarm, { stopping: usersOf([volume], await swarm.snapshot()) });
  const snapshot = await swarm.snapshot();
  const handover: Handover = { volumes: [volume], stopping: usersOf([volume], snapshot), moving: [], live: new Map() };
  const relocation = await prepareUsers(swarm, handover, snapshot);
  await stopUsers(swarm, handover, snapshot);
  await forgetData(swarm, volume);
  for (const { node: name, folder } of copies) {
    const node = swarm.nodeNamed(name, snapshot);
    try {
      if (folder !== undefined) await runOnFiles((await swarm.connect(node)).ssh, 'empty', [folder], context.signal);
      for (const { Spec } of handover.stopping)
        await createSubfolders(Spec, [node], new NodeReader(swarm.machineOf, context.signal), {}, context);
    } catch (error) {
      context.warn('its services stay stopped, as some files may be left: run this command again');
      throw error;
    }
    context.info(`emptied on ${name}`);
  }
  await startUsers(swarm, handover, relocation, { step: 'starting on the empty volume' });
}

/** Takes the volume out of the records of data, so that the data guard doesn't report its files as lost. */
async function forgetData({ onManager, context: { signal } }: VolumeSwarm, volume: string): Promise<void> {
  for (const [stack, record] of await readRecords(onManager, signal)) {
    const entries = record.entries.filter(({ source }) => source !== volume);
    if (entries.length < record.entries.length) await storeRecord(stack, { ...record, entries }, onManager, signal);
  }
}

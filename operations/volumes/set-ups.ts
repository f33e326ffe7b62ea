/** Keeps the record of unfinished set-ups true when a volume is moved or restored. */
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { remoteMarker } from '../../core/swarm/data/places';
import { stackOf } from '../../core/swarm/services/refusals';
import { type Handover, refusal } from '../../core/swarm/volumes/handover';
import { isLocal } from '../../core/swarm/volumes/local';
import { lookAtSetUps, type OpenSetUp, type SetUpWatch } from '../services/set-up';
import { runOnFiles } from './files';
import type { VolumeSwarm } from './swarm';

/** @throws StepError if the files on `source` may be half set up: no record would say so of their copy */
export async function assertSetUp(swarm: VolumeSwarm, handover: Handover, source: ApiNode): Promise<void> {
  const open = (await watchesOf(swarm, handover))
    .flatMap((watch) => unfinishedOn(handover, watch))
    .find(({ node }) => node.ID === source.ID);
  if (!open) return;
  const fix = `run this first: ${commandLine('up', swarm.environment, '--refresh')}`;
  throw refusal(handover.volumes.join(', '), `${open.service} hasn’t finished setting up its data`, fix);
}

/** Ends the set-ups whose files a backup has replaced on `target`. */
export async function forgetSetUps(swarm: VolumeSwarm, handover: Handover, target: ApiNode): Promise<void> {
  for (const watch of await watchesOf(swarm, handover))
    await watch.forget(unfinishedOn(handover, watch).map(({ service }) => service));
  await removeRemoteMarkers(swarm, handover, target);
}

/** The marks of other volumes were among the replaced files. */
async function removeRemoteMarkers(swarm: VolumeSwarm, handover: Handover, target: ApiNode): Promise<void> {
  for (const { node, volumes } of await swarm.volumesOn((await swarm.snapshot()).nodes)) {
    const remote = volumes.filter((copy) => handover.volumes.includes(copy.Name) && !isLocal(copy));
    // Another device may be a disk of each node.
    for (const { Name: source } of remote.filter(
      ({ Options }) => node.ID === target.ID || /^(nfs|cifs)/.test(Options?.type ?? ''),
    )) {
      const { ssh } = await swarm.connect(node);
      await runOnFiles(ssh, 'unmark_remote', [remoteMarker({ kind: 'volume', source }).path], swarm.context.signal);
    }
  }
}

async function watchesOf(swarm: VolumeSwarm, { stopping }: Handover): Promise<SetUpWatch[]> {
  const snapshot = await swarm.snapshot();
  const stacks = new Set(stopping.flatMap(({ Spec }) => stackOf(Spec) ?? []));
  return Promise.all([...stacks].map((stack) => lookAtSetUps(stack, snapshot, swarm, swarm.context)));
}

function unfinishedOn({ volumes }: Handover, { unfinished }: SetUpWatch): OpenSetUp[] {
  return unfinished.filter(({ places }) => places.some(({ source }) => volumes.includes(source)));
}

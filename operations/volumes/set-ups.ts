/** Keeps the record of unfinished set-ups true when a volume is moved or restored. */
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { firstLineOf } from '../../core/errors';
import { remoteMarker, shareOf } from '../../core/swarm/data/places';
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

/** Ends the set-ups whose files a backup has replaced. */
export async function forgetSetUps(swarm: VolumeSwarm, handover: Handover): Promise<void> {
  for (const watch of await watchesOf(swarm, handover))
    await watch.forget(unfinishedOn(handover, watch).map(({ service }) => service));
}

/**
 * Removes the marks of a remote volume that was restored through `target`; those of other volumes were among the replaced
 * files. Only warns of a failure, as the data is back, and a mark's refusal says how to remove it.
 */
export async function unmarkRemote(
  swarm: VolumeSwarm,
  source: string,
  target: ApiNode,
  nodes: readonly ApiNode[],
): Promise<void> {
  const { context } = swarm;
  const [own] = await swarm.volumesOn([target]);
  const copy = own?.volumes.find(({ Name }) => Name === source);
  if (!copy || isLocal(copy)) return;
  const share = shareOf(copy);
  const { path } = remoteMarker({ kind: 'volume', source, share });
  // Another device may be a disk of each node.
  for (const { node, volumes } of await swarm.volumesOn(share === undefined ? [target] : nodes)) {
    if (!volumes.some((volume) => shareOf(volume) === share)) continue;
    try {
      await runOnFiles((await swarm.connect(node)).ssh, 'unmark_remote', [path], context.signal);
    } catch (error) {
      context.signal.throwIfAborted();
      context.warn(firstLineOf(error));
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

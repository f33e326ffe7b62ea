/** Keeps the record of unfinished set-ups true when a volume is moved or restored. */
import { commandLine } from '../../core/command-line';
import type { ApiNode } from '../../core/docker/types';
import { stackOf } from '../../core/swarm/services/refusals';
import { type Handover, refusal } from '../../core/swarm/volumes/handover';
import { lookAtSetUps, type OpenSetUp, type SetUpWatch } from '../services/set-up';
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

async function watchesOf(swarm: VolumeSwarm, { stopping }: Handover): Promise<SetUpWatch[]> {
  const snapshot = await swarm.snapshot();
  const stacks = new Set(stopping.flatMap(({ Spec }) => stackOf(Spec) ?? []));
  return Promise.all([...stacks].map((stack) => lookAtSetUps(stack, snapshot, swarm, swarm.context)));
}

function unfinishedOn({ volumes }: Handover, { unfinished }: SetUpWatch): OpenSetUp[] {
  return unfinished.filter(({ places }) => places.some(({ source }) => volumes.includes(source)));
}

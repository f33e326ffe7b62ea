/**
 * Protects the "set-up" of a database: the first start, in which it creates its users and tables on an empty volume
 * (set-up-watch.ts). A release waits for a running set-up instead of interrupting it. If a set-up was cut short, its
 * files are marked, so that no later release starts on them.
 */
import { firstLineOf } from '../../core/errors';
import { placeText } from '../../core/swarm/data/describe';
import { describeHalfSetUp, writtenPlaces } from '../../core/swarm/data/half-set-up';
import type { Inventory } from '../../core/swarm/data/inventory';
import { halfSetUpMarkers, isWithinPlace } from '../../core/swarm/data/places';
import { nameOf } from '../../core/swarm/nodes';
import { serviceNamed } from '../../core/swarm/snapshot';
import { startSecondsOf } from '../access/limits';
import { type Observation, waitUntil } from '../access/wait';
import type { StepContext } from '../context';
import { runOnFiles } from '../data/files';
import { type DataAccess, NodeReader } from '../data/reader';
import { readStack } from '../services/view';
import { type Aftermath } from './failures';
import { showLastLog } from './last-log';
import type { PlannedRelease } from './observe';
import { removeService } from './services';
import { type CutShort, SetUpWatch } from './set-up-watch';

/** Takes up the set-ups of an earlier run, and waits for those whose tasks the release would replace. */
export async function resumeSetUps(
  stack: string,
  { request: { specs, limits }, seen: { swarm, touched, history }, guard }: PlannedRelease,
  access: DataAccess,
  context: StepContext,
): Promise<SetUpWatch> {
  const watch = new SetUpWatch(stack, access, context);
  await watch.resume(history, swarm, [...(guard?.inventory.disks.values() ?? [])]);
  for (const name of watch.underWay.filter((one) => touched.has(one) && specs.some(({ Name }) => Name === one))) {
    const fix = `run this again to wait longer; to give the set-up up, on a manager: docker service rm ${name}`;
    const wait = { machine: `stack ${stack}`, step: `the set-up of ${name}`, fix, intervalMs: 2000 };
    await waitUntil(
      { ...wait, limitSeconds: startSecondsOf(limits) },
      context,
      async (): Promise<Observation<true>> => {
        await watch.refresh();
        return watch.underWay.includes(name) ? { pending: 'not listening yet' } : { done: true };
      },
    );
  }
  return watch;
}

/**
 * Called when a release is undone. Removes the services whose set-up was cut short, so that nothing is stored in a
 * half-made database, and marks their files. Adds lines for the release's error to the aftermath.
 */
export async function discardHalfSetUp(
  watch: SetUpWatch,
  inventory: Inventory,
  { facts, advice }: Aftermath,
  access: DataAccess,
  context: StepContext,
): Promise<void> {
  // Updates the swarm's record of set-ups. If that fails, a finished set-up stays in it, which only costs the next run
  // a warning.
  await watch.refresh().catch(() => undefined);
  for (const setUp of watch.cutShort) {
    try {
      const service = serviceNamed(setUp.service, await readStack(watch.stack, access.onManager, context));
      // The service is only removed if it still writes to the half-made files. Undoing the release may have taken it
      // back to another volume or folder.
      const written = writtenPlaces(service ? [service.Spec] : [], inventory);
      if (service && written.some((one) => setUp.places.some((place) => isWithinPlace(one, place)))) {
        await showLastLog(setUp.service, setUp.task, access.onManager, context);
        await access.onManager((manager) => removeService(manager, service, context));
        facts.push(`${setUp.service} is removed again`);
      }
      const { cause, fixes } = await markHalfSetUp(setUp, access, context);
      facts.push(cause);
      advice.push(...fixes);
    } catch (error) {
      context.signal.throwIfAborted();
      const where = `${setUp.places.map(placeText).join(' and ')} on ${nameOf(setUp.node)}`;
      facts.push(`empty ${where} before its next use: it may be half set up, and has no mark: ${firstLineOf(error)}`);
    }
  }
}

async function markHalfSetUp(
  { node, places }: CutShort,
  { environment, machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<ReturnType<typeof describeHalfSetUp>> {
  const reader = new NodeReader(machineOf, signal);
  await reader.readDisks([node], places);
  const { ssh } = await reader.connect(node);
  const marked = places.map((place) => ({ place, node, markers: halfSetUpMarkers(place, reader.disks.get(node.ID)) }));
  for (const { markers } of marked) {
    if (markers.length === 0) throw new Error('its files can’t be reached');
    for (const { root, path } of markers) await runOnFiles(ssh, 'mark_within', [root, path], signal);
  }
  return describeHalfSetUp(marked, environment);
}

/** Keeps a release from interrupting the set-up of a database, and from starting on what an interrupted one has left. */
import type { ApiService } from '../../core/docker/types';
import { firstLineOf, messageOf, StepError } from '../../core/errors';
import { describeHalfSetUp, type HalfSetUp, halfSetUpOn, writesWithin } from '../../core/swarm/data/half-set-up';
import { placeText } from '../../core/swarm/data/describe';
import { type Inventory, serviceNamed } from '../../core/swarm/data/inventory';
import { mayHaveFiles } from '../../core/swarm/data/places';
import { nameOf } from '../../core/swarm/membership/nodes';
import { currentRelease } from '../../core/swarm/releases/history';
import { describeEarlyEnd } from '../../core/swarm/services/rollout/set-up';
import { isWanted, reasonOf } from '../../core/swarm/services/tasks';
import { type Observation, pollUntilDone } from '../access/wait';
import type { StepContext } from '../context';
import { type DataAccess, NodeReader } from '../data/reader';
import { diagnosisLines, lastLogLines } from '../services/diagnose';
import { type OpenSetUp, type SetUpWatch } from '../services/set-up';
import { readHistory } from '../stacks/history';
import { removeService } from '../stacks/services';
import { readStack } from '../stacks/view';
import { runOnFiles } from '../volumes/files';
import type { ReleasePlan } from './plan';
import { type Checked, guardedSpecs } from './refusals';

const WAIT = { step: 'a database that an earlier run has started', intervalMs: 2000 };

/**
 * Waits for the set-ups of an earlier run whose tasks the release would replace.
 * @throws StepError if one of them doesn't finish in time, or a service needs the files of one that was cut short
 */
export async function settleEarlierSetUps(
  watch: SetUpWatch,
  { plan, checked: { guard, swarm, touched } }: { plan: ReleasePlan; checked: Checked },
  access: DataAccess,
  context: StepContext,
): Promise<void> {
  if (!guard) return;
  await watch.resume(swarm);
  const isNeeded = ({ places }: OpenSetUp): boolean => writesWithin(guardedSpecs(plan, guard), places, guard.inventory);
  const isTouched = ({ service }: OpenSetUp): boolean => touched.has(service) || !serviceNamed(service, swarm);
  const deadline = Date.now() + watch.limitSeconds * 1000;
  await pollUntilDone(WAIT, context, async (): Promise<Observation<true>> => {
    const [broken] = watch.cutShort.filter(isNeeded);
    if (broken) throw await cutShortError(watch.stack, broken, access, context);
    const awaited = watch.underWay.filter((open) => isNeeded(open) && isTouched(open));
    if (awaited.length === 0) return { done: true };
    watch.assertCanFinish(awaited, deadline);
    await watch.refresh();
    return { pending: watch.describePending(awaited) };
  });
  const left = watch.unfinished.filter((open) => !isNeeded(open) && isTouched(open));
  await abandonSetUps(left, watch, access, context);
}

async function cutShortError(
  stack: string,
  { service, task }: OpenSetUp,
  { onManager }: DataAccess,
  { signal }: StepContext,
): Promise<StepError> {
  const { cause, fix } = describeEarlyEnd(task);
  const log = task ? await lastLogLines(task.ID, { onManager, signal }) : [];
  const reasons = [(task && reasonOf(task)) ?? [], diagnosisLines({ cause, log })].flat();
  return new StepError({
    machine: `stack ${stack}`,
    step: `setting up ${service}`,
    cause: reasons.join('; '),
    report: [`the release of ${stack} has failed`, `${service} has failed`, ...reasons.map((line) => `  ${line}`)],
    fix,
  });
}

/** Marks the files of set-ups whose services go, or get other volumes. The volumes stay, and may be used again. */
export async function abandonSetUps(
  left: readonly OpenSetUp[],
  watch: SetUpWatch,
  access: DataAccess,
  context: StepContext,
): Promise<void> {
  const half = left.filter((open) => watch.mayLeaveHalf(open));
  const lines = await markHalfSetUp(half, watch, access, context);
  if (lines.length > 0) context.warn(lines.join('\n  '));
  await watch.forget(left.map(({ service }) => service));
}

/**
 * Ends a failed release: removes the services whose set-up was cut short, so that nothing is stored in a half-made
 * database, and marks their files. What can't be done stays in the record for the next run.
 * @returns lines for the error
 */
export async function discardHalfSetUp(
  watch: SetUpWatch,
  inventory: Inventory,
  access: DataAccess,
  context: StepContext,
): Promise<string[]> {
  const lines: string[] = [];
  try {
    await watch.refresh();
    const { cutShort, stack } = watch;
    if (cutShort.length === 0) return [];
    const swarm = await readStack(stack, access.onManager, context);
    const release = currentRelease(await access.onManager((manager) => readHistory(manager, stack, context)));
    for (const service of swarm.services) {
      const { Name } = service.Spec;
      const isReleased = release?.services.some((spec) => spec.Name === Name) ?? false;
      const own = cutShort.filter((open) => open.service === Name);
      if (
        !own.some(
          (open) => !isReleased || (open.isDatabase && hasNoOtherData(service, open, { ...inventory, ...swarm })),
        )
      )
        continue;
      await access.onManager((manager) => removeService(manager, service, context));
      lines.push(`${Name} is removed again`);
    }
    return [...lines, ...(await markHalfSetUp(cutShort, watch, access, context))];
  } catch (error) {
    context.signal.throwIfAborted();
    return [...lines, `its new volumes could not be checked: ${firstLineOf(error)}`];
  }
}

/** The undoing of the release may have taken a service back to its old volume, folder or node. */
function hasNoOtherData({ ID, Spec }: ApiService, { node, places }: OpenSetUp, inventory: Inventory): boolean {
  const isElsewhere = inventory.tasks.some(
    (task) => task.ServiceID === ID && isWanted(task) && (task.NodeID ?? node.ID) !== node.ID,
  );
  return writesWithin([Spec], places, inventory) && (!isElsewhere || places.every(({ isRemote }) => isRemote));
}

/** No deployment starts on a marked place, so its set-up needs no record any more. @returns lines for the user */
async function markHalfSetUp(
  setUps: readonly OpenSetUp[],
  watch: SetUpWatch,
  { environment, machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<string[]> {
  const reader = new NodeReader(machineOf, signal);
  const found: HalfSetUp[] = [];
  const failures: string[] = [];
  for (const { node, places } of setUps) {
    await reader.readDisks([node], places);
    const disk = reader.disks.get(node.ID);
    for (const place of places.filter((one) => mayHaveFiles(one, disk))) {
      const half = halfSetUpOn(node, place, disk);
      try {
        if (half.markers.length === 0) throw new Error('its files can’t be reached');
        const { ssh } = await reader.connect(node);
        for (const { root, path } of half.markers) await runOnFiles(ssh, 'mark_within', [root, path], signal);
        found.push(half);
      } catch (error) {
        const where = `${placeText(place)} on ${nameOf(node)}`;
        failures.push(
          `empty ${where} before its next use: it may be half set up, and could not be marked: ${messageOf(error)}`,
        );
      }
    }
  }
  if (failures.length === 0) await watch.forget(setUps.map(({ service }) => service));
  const { cause, fixes } = describeHalfSetUp(found, environment);
  return [...(found.length > 0 ? [cause] : []), ...fixes, ...failures];
}

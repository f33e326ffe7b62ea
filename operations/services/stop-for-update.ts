/**
 * Keeps the new tasks of a service from starting until its old ones have ended. Swarm waits only a minute for an old
 * task, and then starts the new one beside it. So a "slow" service, whose grace period may exceed that, is stopped
 * before an update or a drain (core/swarm/releases/slow-stop.ts). A label records the stop, so a later run can end it.
 */
import type { ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import {
  graceSecondsOf,
  isSlowToStop,
  mustStopBeforeUpdate,
  replacesTasks,
  servicesToStopForDrain,
} from '../../core/swarm/releases/slow-stop';
import { stoppedForUpdate, isStoppedForUpdate, withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import type { RunOnManager } from '../access/access';
import { changeService, readSwarm, writeSpec } from '../access/services';
import type { StepContext } from '../context';
import { readUnfinished, waitUntilEnded } from './stop';

/**
 * Stops a service if swarm could start a task of `next` beside an old one, and waits until the old tasks have ended. The
 * caller's update ends the stop.
 * @returns true if the service was stopped or waited for, and has to be read again
 * @throws StepError if the tasks don't end; the service then stays stopped
 */
export async function stopIfTasksWouldOverlap(
  onManager: RunOnManager,
  service: ApiService,
  next: ServiceSpec,
  context: StepContext,
): Promise<boolean> {
  const { ID, Spec } = service;
  if (!isStoppedForUpdate(Spec)) {
    if (!mustStopBeforeUpdate(Spec, next)) return false;
    const [tasks, nodes] = await onManager(({ api }) =>
      Promise.all([api.tasks({ service: [ID] }, context), api.nodes({}, context)]),
    );
    if (!replacesTasks(service, next, { tasks, nodes })) return false;
  }
  await stopForUpdate(onManager, service, context);
  return true;
}

/**
 * Drains a node without starting a task elsewhere while its slow predecessor still runs. Returns when the node's slow tasks
 * have ended, so that the time limits of a drain needn't cover them.
 * @param setDrained sets the node's availability
 */
export async function drainWithoutOverlap(
  onManager: RunOnManager,
  node: { id: string; name: string },
  context: StepContext,
  setDrained: () => Promise<void>,
): Promise<void> {
  const snapshot = await readSwarm(onManager, context);
  const services = servicesToStopForDrain(snapshot, node.id);
  // Stop before draining. If the run is interrupted during a stop, the next run finds the node not drained yet, and
  // repeats this step.
  await Promise.all(services.map((service) => stopForUpdate(onManager, service, context, { drainedNode: node.id })));
  try {
    await setDrained();
  } finally {
    for (const { ID } of services) await endUpdateStop(onManager, ID, context);
  }
  const isSlow = (task: ApiTask): boolean => task.NodeID === node.id && isSlowToStop(task.Spec);
  const graces = snapshot.tasks.filter(isSlow).map(({ Spec }) => graceSecondsOf(Spec));
  if (graces.length === 0) return;
  await waitUntilEnded(node.name, graces, context, async () =>
    (await readUnfinished(onManager, { node: [node.id] }, context)).filter(isSlow),
  );
}

/** Stops the tasks of a service, and waits until they have ended. */
export async function stopForUpdate(
  onManager: RunOnManager,
  { ID, Spec }: ApiService,
  context: StepContext,
  { drainedNode, purpose = 'before any new task starts' }: { drainedNode?: string; purpose?: string } = {},
): Promise<void> {
  const readTasks = (): Promise<ApiTask[]> => readUnfinished(onManager, { service: [ID] }, context);
  const graces = (await readTasks()).map((task) => graceSecondsOf(task.Spec));
  const warn = (): void => {
    context.warn(`${Spec.Name} stays stopped until you run this again`);
  };
  context.signal.addEventListener('abort', warn);
  try {
    if (graces.length > 0) context.info(`stopping ${Spec.Name} ${purpose}; that may take ${Math.max(...graces)} s`);
    await changeService(onManager, ID, context, (spec) => stoppedForUpdate(spec, drainedNode));
    await waitUntilEnded(Spec.Name, graces, context, readTasks);
  } finally {
    context.signal.removeEventListener('abort', warn);
  }
}

/** Ends the stop of a service whose tasks have ended. */
export async function endUpdateStop(onManager: RunOnManager, id: string, context: StepContext): Promise<void> {
  await changeService(onManager, id, context, withoutUpdateStop);
  await overwriteStoppedPreviousSpec(onManager, id, context);
}

/**
 * Overwrites a stopped `PreviousSpec` with the current spec, as `docker service rollback` would otherwise stop the
 * service. The real previous version can't be stored there: swarm would start it in between. This restarts no task, but
 * swarm stops monitoring a running update.
 */
export function overwriteStoppedPreviousSpec(onManager: RunOnManager, id: string, context: StepContext): Promise<void> {
  return writeSpec(onManager, id, context, ({ Spec, PreviousSpec }) =>
    isStoppedForUpdate(PreviousSpec) && !isStoppedForUpdate(Spec) ? Spec : undefined,
  );
}

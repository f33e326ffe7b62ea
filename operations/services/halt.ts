/** Keeps the new tasks of a service from starting until its old ones have ended; see core/swarm/services/slow-stop.ts. */
import type { ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import { halted, isHalted, unhalted } from '../../core/swarm/services/halt';
import {
  graceSecondsOf,
  isSlowToStop,
  needsHalt,
  replacesTasks,
  servicesToHaltForDrain,
} from '../../core/swarm/services/slow-stop';
import type { RunOnManager } from '../access/access';
import { changeService, readSwarm, writeSpec } from '../access/services';
import type { StepContext } from '../context';
import { readUnfinished, waitUntilEnded } from './stop';

/**
 * Halts a service if swarm could start a task of `next` beside an old one, and waits until the old tasks have ended. The
 * caller's update ends the halt.
 * @returns true if the service was halted or waited for, and has to be read again
 * @throws StepError if the tasks don't end; the service then stays halted
 */
export async function haltBeforeUpdate(
  onManager: RunOnManager,
  service: ApiService,
  next: ServiceSpec,
  context: StepContext,
): Promise<boolean> {
  const { ID, Spec } = service;
  if (!isHalted(Spec)) {
    if (!needsHalt(Spec, next)) return false;
    const [tasks, nodes] = await onManager(({ api }) =>
      Promise.all([api.tasks({ service: [ID] }, context), api.nodes({}, context)]),
    );
    if (!replacesTasks(service, next, { tasks, nodes })) return false;
  }
  await halt(onManager, service, context);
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
  const services = servicesToHaltForDrain(snapshot, node.id);
  // Halt before draining. If the run is interrupted during a halt, the next run finds the node not drained yet, and
  // repeats this step.
  await Promise.all(services.map((service) => halt(onManager, service, context, { drainedNode: node.id })));
  try {
    await setDrained();
  } finally {
    for (const { ID } of services) await resume(onManager, ID, context);
  }
  const isSlow = (task: ApiTask): boolean => task.NodeID === node.id && isSlowToStop(task.Spec);
  const graces = snapshot.tasks.filter(isSlow).map(({ Spec }) => graceSecondsOf(Spec));
  if (graces.length === 0) return;
  await waitUntilEnded(node.name, graces, context, async () =>
    (await readUnfinished(onManager, { node: [node.id] }, context)).filter(isSlow),
  );
}

/** Stops the tasks of a service, and waits until they have ended. */
export async function halt(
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
    await changeService(onManager, ID, context, (spec) => halted(spec, drainedNode));
    await waitUntilEnded(Spec.Name, graces, context, readTasks);
  } finally {
    context.signal.removeEventListener('abort', warn);
  }
}

/** Ends the halt of a service whose tasks have ended. */
export async function resume(onManager: RunOnManager, id: string, context: StepContext): Promise<void> {
  await changeService(onManager, id, context, unhalted);
  await forgetHalt(onManager, id, context);
}

/**
 * Overwrites a halted `PreviousSpec` with the current spec, as `docker service rollback` would otherwise stop the
 * service. The real previous version can't be stored there: swarm would start it in between. This restarts no task, but
 * swarm stops monitoring a running update.
 */
export function forgetHalt(onManager: RunOnManager, id: string, context: StepContext): Promise<void> {
  return writeSpec(onManager, id, context, ({ Spec, PreviousSpec }) =>
    isHalted(PreviousSpec) && !isHalted(Spec) ? Spec : undefined,
  );
}

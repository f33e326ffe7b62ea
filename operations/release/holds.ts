/** Keeps running services with their local volumes while their tasks are replaced: swarm chooses a node for each new task. */
import { type StatefulService, statefulServices } from '../../core/swarm/volumes/location';
import type { RunOnManager } from '../access/access';
import { readSwarm } from '../access/services';
import type { StepContext } from '../context';
import type { DataGuard } from '../data/guard';
import { hold, release, servicesToHold } from '../volumes/holds';

/** @returns those of the named services that have data */
export async function holdWithData(
  names: readonly string[],
  guard: DataGuard | undefined,
  onManager: RunOnManager,
  context: StepContext,
): Promise<StatefulService[]> {
  const snapshot = await readSwarm(onManager, context);
  const stateful = statefulServices(snapshot).filter(named(names));
  for (const { service, nodes } of stateful) await guard?.prepare(service.Spec.Name, nodes);
  await hold(onManager, servicesToHold(snapshot).filter(named(names)), context);
  return stateful;
}

/** After a failure the holds stay, as the next tasks would start elsewhere. */
export function endHolds(names: readonly string[], onManager: RunOnManager, context: StepContext): Promise<void> {
  return release(onManager, named(names), context);
}

function named(names: readonly string[]): (stateful: StatefulService) => boolean {
  return ({ service }) => names.includes(service.Spec.Name);
}

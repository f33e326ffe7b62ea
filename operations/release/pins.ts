/** Keeps running services with their local volumes while their tasks are replaced: swarm chooses a node for each new task. */
import { type StatefulService, statefulServices } from '../../core/swarm/data/volumes/location';
import type { RunOnManager } from '../access/access';
import { readSwarm } from '../access/services';
import type { StepContext } from '../context';
import type { DataGuard } from '../data/guard';
import { pinTemporarily, removeTemporaryPins, servicesNeedingPins } from '../data/temporary-pins';

/** @returns those of the named services that have data */
export async function pinServicesWithData(
  names: readonly string[],
  guard: DataGuard | undefined,
  onManager: RunOnManager,
  context: StepContext,
): Promise<StatefulService[]> {
  const snapshot = await readSwarm(onManager, context);
  const stateful = statefulServices(snapshot).filter(named(names));
  for (const { service, nodes } of stateful) await guard?.prepare(service.Spec.Name, nodes);
  await pinTemporarily(onManager, servicesNeedingPins(snapshot).filter(named(names)), context);
  return stateful;
}

/** After a failure the pins stay, as the next tasks would start elsewhere. */
export function unpinServices(names: readonly string[], onManager: RunOnManager, context: StepContext): Promise<void> {
  return removeTemporaryPins(onManager, named(names), context);
}

function named(names: readonly string[]): (stateful: StatefulService) => boolean {
  return ({ service }) => names.includes(service.Spec.Name);
}

/**
 * Pins services to the nodes with their volumes during a drain or a stop, even if no deployment has pinned them, as
 * with services made by hand. The swarm stores such a temporary pin with the kind `held`.
 *
 * Example: shop_db has its volume on node2, which is drained for an update. Swarm would start shop_db on node3, with a
 * new, empty volume. With the pin, the task waits until node2 is back. The pin is removed once the task runs there.
 */
import type { ApiService, ServiceSpec } from '../../core/docker/types';
import { pinLabelsOf, type Pinning, servicesNeedingPins, withTemporaryPin } from '../../core/swarm/data/volumes/hold';
import { volumesText } from '../../core/swarm/data/volumes/local';
import { mayBeRescheduled, type StatefulService, statefulServices } from '../../core/swarm/data/volumes/location';
import { hasReplicaLimit, pinOf, withoutPin, withoutReplicaLimit } from '../../core/swarm/data/volumes/marks';
import { takesTasks } from '../../core/swarm/nodes';
import { judgeConvergence } from '../../core/swarm/services/rollout/convergence';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type RunOnManager } from '../access/access';
import { changeService, readSwarm } from '../access/services';
import { pollUntilDone, type Observation } from '../access/wait';
import { type StepContext } from '../context';
import { labelNodes } from './labels';

type Context = Pick<StepContext, 'signal' | 'status'>;

/** Chooses among the services with data. */
export type Selection = (stateful: StatefulService) => boolean;

export function withDataOn(nodeId: string): Selection {
  return ({ nodes }) => nodes.some(({ ID }) => ID === nodeId);
}

/** Returns the announcement for a service whose node is about to be drained. */
export function downtimeNotice({ service, volumes, nodes }: StatefulService): string {
  const subject = `${nodes.length > 1 ? 'a replica of ' : ''}${service.Spec.Name}`;
  return `${subject} pauses until this node is back: it stays with its ${volumesText(volumes)}`;
}

/** Announces and pins the services with data on a node that is about to be drained. @returns their names */
export async function pinForDrain(
  onManager: RunOnManager,
  snapshot: SwarmSnapshot,
  nodeId: string,
  context: Context & Pick<StepContext, 'warn'>,
): Promise<string[]> {
  const services = servicesNeedingPins(snapshot).filter(withDataOn(nodeId));
  for (const stateful of services) context.warn(downtimeNotice(stateful));
  await pinTemporarily(onManager, services, context);
  return services.map(({ service }) => service.Spec.Name);
}

/** Lets services run only on their `nodes`. Restarts no task that runs there. */
export async function pinTemporarily(
  onManager: RunOnManager,
  services: readonly StatefulService[],
  context: Context,
): Promise<void> {
  await labelNodes(onManager, pinLabelsOf(services), context);
  for (const { service, volumes, nodes } of services) {
    // Updating a job would run it again. A pinned job needs no update, as it follows the node labels.
    if (!mayBeRescheduled(service.Spec)) continue;
    await changeService(onManager, service.ID, context, (spec) => withTemporaryPin(spec, volumes, nodes));
  }
}

export async function pin(
  onManager: RunOnManager,
  { ID }: ApiService,
  { labels, change }: Pinning,
  context: Context,
): Promise<void> {
  await labelNodes(onManager, labels, context);
  await changeService(onManager, ID, context, change);
}

/**
 * Removes the temporary pin and the temporary limit of replicas from the selected services that run on their nodes
 * again. That limit has kept a drained replica from starting on another replica's copy. A service that doesn't run yet
 * stays pinned, which loses nothing.
 * @param waitSeconds time for services to start. Default: none
 * @param awaited ids of services that keep their pin, but are waited for too. Default: none
 */
export async function removeTemporaryPins(
  onManager: RunOnManager,
  isSelected: Selection,
  context: Context,
  waitSeconds = 0,
  awaited: readonly string[] = [],
): Promise<void> {
  const deadline = Date.now() + waitSeconds * 1000;
  const wait = { step: 'services to run with their volumes', intervalMs: 500 };
  const running = await pollUntilDone(wait, context, async (): Promise<Observation<StatefulService[]>> => {
    const snapshot = await readSwarm(onManager, context);
    const toUnpin = servicesNeedingPins(snapshot).filter(isSelected).filter(mayBeUnpinned);
    const pinned = statefulServices(snapshot).filter(
      ({ service, nodes }) => awaited.includes(service.ID) && nodes.every(takesTasks),
    );
    const starting = [...toUnpin, ...pinned].filter(
      ({ service }) => !judgeConvergence([service], snapshot.tasks, snapshot.nodes).converged,
    );
    if (starting.length === 0 || Date.now() >= deadline)
      return { done: toUnpin.filter((one) => !starting.includes(one)) };
    return { pending: starting.map(({ service }) => service.Spec.Name).join(', ') };
  });
  for (const { service } of running) {
    await changeService(onManager, service.ID, context, (spec) =>
      withoutReplicaLimit(hasTemporaryPin(spec) ? withoutPin(spec) : spec),
    );
  }
  // With an empty list of nodes, the labels of these pins are removed from all nodes.
  const free = running
    .filter(({ service }) => hasTemporaryPin(service.Spec))
    .map((stateful) => ({ ...stateful, nodes: [] }));
  await labelNodes(onManager, pinLabelsOf(free), context);
}

function hasTemporaryPin(spec: ServiceSpec): boolean {
  return pinOf(spec)?.kind === 'held';
}

/**
 * True if a service has a temporary pin or limit, and all its nodes take tasks again. A service with 0 replicas keeps
 * its pin: it has no tasks, so only the pin tells where its data is.
 */
function mayBeUnpinned({ service: { Spec }, nodes }: StatefulService): boolean {
  if (!hasTemporaryPin(Spec) && !hasReplicaLimit(Spec)) return false;
  return Spec.Mode.Replicated?.Replicas !== 0 && nodes.every(takesTasks);
}

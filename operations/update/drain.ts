/** Drains a node before a change and restores its availability afterwards. */
import { type ApiNode } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { servicesNeedingPins } from '../../core/swarm/data/volumes/hold';
import { AVAILABILITY_LABEL, userLabels, contentLabels } from '../../core/swarm/membership/labels';
import { managersOf } from '../../core/swarm/membership/plan';
import { afterStep } from '../../core/swarm/membership/quorum';
import {
  judgeDrained,
  judgeRestored,
  fullyReplicatedServices as fullyReplicatedIn,
  servicesOnlyOn,
} from '../../core/swarm/services/replicas';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { type RunOnManager } from '../access/access';
import { type Limits } from '../access/limits';
import { changeNode, waitReady } from '../access/nodes';
import { readSwarm } from '../access/services';
import { type StepContext } from '../context';
import { pinForDrain, removeTemporaryPins, withDataOn } from '../data/temporary-pins';
import { drainWithoutOverlap } from '../services/stop-for-update';
import { waitForReplicas } from '../services/wait';
import { servicesToAwait } from './split-encryption';

/** Returns true if a rolling update has drained the node and has not restored its availability yet. */
export function isDrainedByProvider({ Spec }: ApiNode): boolean {
  return Spec.Labels?.[AVAILABILITY_LABEL] !== undefined;
}

/** Returns the ids of the services that have all their replicas. */
export async function fullyReplicatedServices(
  onManager: RunOnManager,
  context: StepContext,
): Promise<ReadonlySet<string>> {
  return fullyReplicatedIn(await readSwarm(onManager, context));
}

/**
 * Drains a node and waits until its tasks run elsewhere; those with local volumes wait for it. A label on the node
 * stores the previous availability.
 * @param fullyReplicated ids of the services that had all their replicas before. Only these are waited for
 * @throws StepError before anything changes if the remaining managers would have no quorum, or such tasks can't return
 */
export async function drain(
  onManager: RunOnManager,
  nodeId: string,
  machine: string,
  fullyReplicated: ReadonlySet<string>,
  limits: Limits,
  context: StepContext,
): Promise<void> {
  const before = await readSwarm(onManager, context);
  assertQuorumWithout(before.nodes, nodeId, machine, context);
  assertServicesCanReturn(before, nodeId, machine, fullyReplicated);
  const pinned = await pinForDrain(onManager, before, nodeId, context);
  // Pinned services have had their warning from `pinForDrain`, and a swarm's only node from `assertQuorumWithout`.
  const pausing = servicesOnlyOn(before, nodeId).filter((name) => before.nodes.length > 1 && !pinned.includes(name));
  if (pausing.length > 0) {
    context.warn(
      `${machine}: all replicas of ${pausing.join(', ')} run on this node; they are down until other nodes start them`,
    );
  }
  context.status('draining');
  await drainWithoutOverlap(onManager, { id: nodeId, name: machine }, context, () =>
    changeNode(onManager, nodeId, context, (spec) => ({
      ...spec,
      Labels: { ...spec.Labels, [AVAILABILITY_LABEL]: previousAvailability(spec) },
      Availability: 'drain',
    })),
  );
  const wait = {
    machine,
    step: 'its tasks to run on other nodes',
    limitSeconds: limits.drainSeconds,
    fix: 'find the cause with `docker service ps`, such as no free resources on other nodes; then run it again',
  };
  const awaited = await servicesToAwait(fullyReplicated, onManager, context);
  await waitForReplicas(wait, onManager, context, (seen) => judgeDrained(seen, nodeId, awaited(seen)));
}

/**
 * Waits until a node is Ready, restores its availability, and waits until all services have their replicas again.
 * @throws StepError also if a service that had all its replicas before does not get them again
 */
export async function restoreAvailability(
  onManager: RunOnManager,
  nodeId: string,
  machine: string,
  fullyReplicated: ReadonlySet<string>,
  limits: Limits,
  context: StepContext,
): Promise<void> {
  const node = await waitReady(onManager, nodeId, machine, context, limits.readySeconds);
  if (isDrainedByProvider(node)) {
    await changeNode(onManager, nodeId, context, (spec) => ({
      ...spec,
      // All labels but AVAILABILITY_LABEL.
      Labels: { ...userLabels(spec.Labels), ...contentLabels(spec.Labels) },
      Availability: previousAvailability(spec),
    }));
  }
  const wait = {
    machine,
    step: 'services to have as many replicas as before',
    limitSeconds: limits.readySeconds,
    fix: 'find the cause with `docker service ps`, fix it and run it again',
  };
  const awaited = await servicesToAwait(fullyReplicated, onManager, context);
  await waitForReplicas(wait, onManager, context, (seen) => judgeRestored(seen, awaited(seen)));
  await removeTemporaryPins(onManager, withDataOn(nodeId), context, limits.readySeconds);
}

/**
 * Returns the availability that a node gets back after its drain. That is the one in its label, if the node is still
 * drained. Otherwise it is the present one, as somebody has changed it since any earlier run set the label.
 */
function previousAvailability(spec: ApiNode['Spec']): ApiNode['Spec']['Availability'] {
  const marked = spec.Labels?.[AVAILABILITY_LABEL] as typeof spec.Availability | undefined;
  return spec.Availability === 'drain' && marked !== undefined ? marked : spec.Availability;
}

/**
 * Refuses to drain a paused node on which running services have their volumes. The node would be paused again
 * afterwards, and a paused node starts no tasks, so those services couldn't return.
 */
function assertServicesCanReturn(
  snapshot: SwarmSnapshot,
  nodeId: string,
  machine: string,
  running: ReadonlySet<string>,
): void {
  if (snapshot.nodes.find(({ ID }) => ID === nodeId)?.Spec.Availability !== 'pause') return;
  const stranded = servicesNeedingPins(snapshot)
    .filter(withDataOn(nodeId))
    .filter(({ service }) => running.has(service.ID));
  if (stranded.length === 0) return;
  throw new StepError({
    subject: machine,
    step: 'draining it',
    cause: `the node is paused, so ${stranded.map(({ service }) => service.Spec.Name).join(', ')} could not return to the volumes there`,
    fix: 'first give the node `availability: active` in a separate run, or move the volumes',
  });
}

function assertQuorumWithout(nodes: readonly ApiNode[], nodeId: string, machine: string, context: StepContext): void {
  const members = managersOf(nodes);
  if (!members.some(({ id }) => id === nodeId)) return;
  if (members.length === 1) {
    context.warn(
      nodes.length === 1
        ? `${machine} is the only node: its services are down while its engine restarts`
        : `${machine} is the only manager: while its engine restarts, the swarm can’t be changed or replace failed tasks`,
    );
    return;
  }
  const verdict = afterStep(members, { kind: 'stop', id: nodeId });
  if (verdict.allowed) return;
  throw new StepError({
    subject: machine,
    step: 'stopping its engine for a change',
    cause: `this would lose quorum: ${verdict.reason}`,
    fix: 'restore the other managers first, or replace the lost ones in a separate run that changes no engine',
  });
}

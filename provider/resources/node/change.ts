/** Updates a node: labels, role, availability, or its membership after the machine was down or replaced. */
import { type ApiNode } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { startsAfterDrain } from '../../../core/swarm/membership/drain';
import { missingManagers, planUpdate } from '../../../core/swarm/membership/plan';
import { isReady } from '../../../core/swarm/nodes';
import { type RunOnManager, type ConnectedMachine } from '../../../operations/access/access';
import { withDefaultLimits } from '../../../operations/access/limits';
import { waitReady, withManagersMutex } from '../../../operations/access/nodes';
import { readSwarm } from '../../../operations/access/services';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { guardNode } from '../../../operations/data/guard';
import { assertNoOtherWriters } from '../../../operations/data/other-users';
import { pinForDrain, removeTemporaryPins, withDataOn } from '../../../operations/data/temporary-pins';
import { copyBuiltImagesTo } from '../../../operations/update/activation';
import { restartStuckEngine, STUCK_AFTER, mayRestart } from '../../../operations/update/stuck';
import { waitForEngine } from '../../../operations/update/wait-for-engine';
import { type Existing, type OperationContext } from '../../protocol/resource';
import { identityDiff } from '../../run/inputs';
import { unlessBroken } from '../../run/outages/broken';
import { isUnreachable } from '../../run/outages/unreachable';
import { type RunParts } from '../../run/run';
import { allowedSteps, isLost, wantedNode } from './decide';
import { executeSteps } from './execute';
import { hasFailedToJoin, joinSwarm } from './join';
import { listManagersAndNode, listNodes } from './observe';
import { type NodeInputs, type NodeOutputs } from './properties';
import { prepareTaskMove, waitForOtherActiveNode } from './relief';
import { cleanUpAfterFailedJoin } from './stale-entries';
import { dataAccessIncluding } from './volumes';

/** Updates a node. @returns its id; a new one if the machine had to join again */
export async function changeMember(
  run: RunParts<
    'access' | 'checked' | 'downNodes' | 'environment' | 'failures' | 'firstContact' | 'membership' | 'notices'
  >,
  old: Existing<NodeInputs, NodeOutputs>,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<string> {
  const { nodeId } = old.outputs;
  const formerLabelKeys = Object.keys(old.inputs.labels ?? {});
  const nodesBefore = await listManagersAndNode(run, nodeId, inputs, context);
  const entryBefore = nodesBefore.find(({ ID }) => ID === nodeId);
  if (!(await isStillMember(run, old, inputs, entryBefore, context))) {
    return joinSwarm(run, inputs, context, formerLabelKeys);
  }
  if (old.outputs.role === 'manager' && inputs.role === 'worker') await waitForManagers(run, inputs, context);
  const onManager: RunOnManager = (work) => run.access.onManager(inputs, context, work);
  const wasDrained = entryBefore?.Spec.Availability === 'drain';
  const wantsDrain = inputs.availability === 'drain';
  const change = async (wanted: NodeInputs, knownNodes?: ApiNode[]): Promise<void> => {
    const observed = knownNodes ?? (await listManagersAndNode(run, nodeId, inputs, context));
    const entry = observed.find(({ ID }) => ID === nodeId);
    const plan = planUpdate(observed, nodeId, wantedNode(wanted, entry, formerLabelKeys));
    const steps = allowedSteps(plan, inputs.name, 'changing the node', context);
    await executeSteps(run.access, steps, { ...inputs, nodeId, entry }, context);
  };
  // A change of role waits until no other manager is changing, and reads the nodes again.
  const apply = (wanted: NodeInputs, knownNodes?: ApiNode[]): Promise<void> =>
    inputs.role === old.outputs.role
      ? change(wanted, knownNodes)
      : withManagersMutex(run.access, inputs, context, () => change(wanted));
  const access = dataAccessIncluding(run, inputs, nodeId, context);
  const attempted = { subject: inputs.name, step: 'changing its availability', command: access.agreements.upCommand };
  const becomesActive = entryBefore?.Spec.Availability !== 'active' && (inputs.availability ?? 'active') === 'active';
  // The node gets the images that no registry has, before it gets their tasks.
  if (becomesActive) await copyBuiltImagesTo(nodeId, access, context);
  if (wantsDrain === wasDrained) {
    // No drain begins or ends. The node list is reused, unless the node wasn't Ready: `isStillMember` may have waited
    // for it since.
    await apply(inputs, entryBefore && isReady(entryBefore) ? nodesBefore : undefined);
  } else if (wantsDrain) {
    // A drain begins. A promotion comes before it, as the node that is to take the tasks may be a manager whose
    // demotion waits for this promotion.
    if (old.outputs.role === 'worker' && inputs.role === 'manager')
      await apply({ ...inputs, availability: entryBefore?.Spec.Availability });
    await waitForOtherActiveNode(run, inputs, nodeId, context);
    const checkMovedTasks = await prepareTaskMove(run, inputs, nodeId, context);
    // `guardNode` first checks and secures the data of the services on the node, as the drain ends their tasks.
    await guardNode({ nodeId, attempted }, access, context, async () => {
      await pinForDrain(onManager, await readSwarm(onManager, context), nodeId, context);
      await apply(inputs);
    });
    await checkMovedTasks();
  } else {
    // A drain ends, and with it the temporary pins of the services that have data on the node.
    const swarm = await readSwarm(onManager, context);
    // Stacks are deployed after the nodes, so their records lack a new `shared`.
    const policies = run.environment.declaration?.volumePolicies;
    const starts = startsAfterDrain(swarm, nodeId);
    await assertNoOtherWriters({ starts, swarm, policies }, attempted, access, context);
    await guardNode({ nodeId, attempted }, access, context, () => apply(inputs));
    await removeTemporaryPins(onManager, withDataOn(nodeId), context, withDefaultLimits(inputs.limits).readySeconds);
  }
  if (hasFailedToJoin(old.outputs)) await cleanUpAfterFailedJoin(run, inputs, context);
  return nodeId;
}

/**
 * Returns true if the machine is still the same node. It is only asked if there is a reason for doubt: it was not Ready
 * in the last run, has a new host key or id, or is missing in the node list. A machine that can't be reached, or
 * is broken, counts as the same node; as it is still Down, the next run asks it again.
 */
async function isStillMember(
  run: RunParts<'access' | 'downNodes' | 'environment' | 'failures' | 'notices'>,
  old: Existing<NodeInputs, NodeOutputs>,
  inputs: NodeInputs,
  entry: ApiNode | undefined,
  context: OperationContext,
): Promise<boolean> {
  const { nodeId } = old.outputs;
  const isSameMachine = Object.keys(identityDiff(old.inputs.connection, inputs.connection)).length === 0;
  const ask = (workContext: OperationContext): Promise<boolean> => askMachine(run, nodeId, inputs, entry, workContext);
  if (!entry || !isSameMachine) return ask(context);
  if (!isLost(old.outputs) || isReady(entry)) return true;
  const consequence = `the swarm reports it as ${entry.Status.State}; the next run tries again`;
  if (await isUnreachable(run, inputs, consequence, context)) return true;
  return (await unlessBroken(run, inputs, consequence, context, ask)) ?? true;
}

/**
 * Returns true if the machine's engine still has this node id, and then waits until the node is Ready. If it stays
 * Down, restarts the engine once.
 */
async function askMachine(
  run: RunParts<'access' | 'environment' | 'notices'>,
  nodeId: string,
  inputs: NodeInputs,
  entry: ApiNode | undefined,
  context: OperationContext,
): Promise<boolean> {
  const machine = await run.access.connect(inputs, context);
  const local = (await machine.api.info({ signal: context.signal })).Swarm;
  // An engine that can't load its swarm state knows no node id.
  if (!entry || (local.NodeID !== nodeId && local.LocalNodeState !== 'error')) return false;
  context.status('waiting until it is Ready again');
  const { readySeconds } = withDefaultLimits(inputs.limits);
  const onManager: RunOnManager = (work) => run.access.onManager(inputs, context, work);
  const waitReadyWithin = (seconds: number): Promise<unknown> =>
    waitReady(onManager, nodeId, inputs.name, context, seconds);
  await waitReadyWithin(readySeconds * STUCK_AFTER).catch(async () => {
    context.signal.throwIfAborted();
    await restartIfStuck(run, machine, nodeId, inputs, context);
    await waitReadyWithin(readySeconds);
  });
  return true;
}

/** Restarts the engine of a node that answers but is Down in the swarm. Managers are restarted one at a time. */
async function restartIfStuck(
  run: RunParts<'access' | 'environment' | 'notices'>,
  machine: ConnectedMachine,
  nodeId: string,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<void> {
  const { engineSeconds } = withDefaultLimits(inputs.limits);
  const restart = async (): Promise<void> => {
    if (!mayRestart(await listManagersAndNode(run, nodeId, inputs, context), nodeId)) return;
    await restartStuckEngine(machine, engineSeconds, context);
    await waitForEngine(run.access, inputs, engineSeconds, context);
  };
  await (inputs.role === 'manager' ? withManagersMutex(run.access, inputs, context, restart) : restart());
}

/** Waits before a demotion until the new managers have joined, so that the number of managers never gets too small. */
async function waitForManagers(
  run: RunParts<'access' | 'environment' | 'failures' | 'notices'>,
  inputs: NodeInputs,
  context: OperationContext,
): Promise<void> {
  const wait = {
    machine: inputs.name,
    step: 'the managers that replace it',
    limitSeconds: withDefaultLimits(inputs.limits).managersSeconds,
    fix: 'find out why they could not join, then run it again',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const missing = missingManagers(await listNodes(run, inputs, context), inputs.managers);
    const failed = missing.find((name) => run.failures.ofMachine(name) !== undefined);
    if (failed) {
      const cause = `the new manager ${failed} has failed`;
      throw new StepError({ subject: inputs.name, step: 'demoting to worker', cause, fix: wait.fix });
    }
    if (missing.length === 0) return { done: true };
    run.failures.abandonWaitIfEnding(wait, context);
    return { pending: `${missing.join(', ')} not joined yet` };
  });
}

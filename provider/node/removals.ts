/** Removes nodes from the swarm; the last one removes the swarm. */
import { isConnectionFailure, messageOf, StepError } from '../../core/errors';
import { planRemoval } from '../../core/swarm/membership/plan';
import { type MembershipStep } from '../../core/swarm/membership/steps';
import { type Existing, type OperationContext } from '../protocol/resource';
import { type Access, type RunOnManager, type ConnectedMachine } from '../shared/access';
import { SHORT_TIMEOUTS } from '../shared/inputs';
import { withDefaultLimits } from '../shared/limits';
import { waitUntil, type Observation } from '../shared/wait';
import { swarmIdOf } from './certificate';
import { allowedSteps, hasOtherRunningNodes, isLastManager, unreachableManagersFirst } from './decide';
import { assertNothingForeign } from './end';
import { executeSteps } from './execute';
import { waitDown } from './members';
import { changeManagersAlone, listNodes } from './observe';
import { type NodeInputs, type NodeOutputs } from './properties';
import { prepareRemoval } from './volumes';

/** Drains, demotes and removes nodes. An unreachable machine is removed once the swarm reports it as Down. */
export class Removals {
  /** Ids of the nodes that are being removed now. */
  private readonly leaving = new Set<string>();
  /** Removals by advertise address. */
  private readonly underWay = new Map<string, Promise<void>>();
  /** Shared by all removals, as the last ones find no swarm to ask. */
  private foreignCheck: Promise<void> | undefined;

  constructor(private readonly access: Access) {}

  async leave(old: Existing<NodeInputs, NodeOutputs>, context: OperationContext): Promise<void> {
    const { nodeId, address } = old.outputs;
    this.leaving.add(nodeId);
    const departure = this.remove(old, context);
    this.underWay.set(address, departure);
    try {
      await departure;
    } finally {
      this.leaving.delete(nodeId);
    }
  }

  /** Waits for the removal of a node at this address: two machines may swap their names in one run. */
  async waitForRemovalAt(address: string): Promise<void> {
    await this.underWay.get(address)?.catch(() => undefined);
  }

  private async remove(
    { inputs, outputs: { nodeId, role } }: Existing<NodeInputs, NodeOutputs>,
    context: OperationContext,
  ): Promise<void> {
    // The remaining nodes may only know the new managers, which have not joined yet.
    this.access.run.addFormerManagers(inputs.clusterId, inputs.managers);
    const refusal = this.access.run.refusalOf(inputs.clusterId);
    if (refusal) throw refusedChangeError(inputs.name, refusal);
    const { machine, ended } = await this.checkMachine(inputs, nodeId, context);
    if (ended) return;
    const { run } = this.access;
    if (!inputs.isMade && (!run.isUpdate || this.access.firstContact.isRepairingSwarm)) {
      await (this.foreignCheck ??= assertNothingForeign(this.access, inputs, run.isUpdate ? 'up' : 'down', context));
    }
    const target = { ...inputs, machine, nodeId };
    if (this.access.run.isBeingReplaced(inputs.clusterId)) {
      if (machine) await executeSteps(this.access, [{ kind: 'leave', force: true }], target, context);
      return;
    }
    await prepareRemoval(this.access, inputs, [...this.leaving], context);
    const { downSeconds, drainSeconds } = withDefaultLimits(inputs.limits);
    // If the machine was just switched off, the swarm takes a moment to notice it.
    const onManager: RunOnManager = (work) => this.access.onManager(inputs, context, work);
    if (!machine) await waitDown(onManager, nodeId, inputs.name, context, downSeconds);
    const wait = {
      machine: inputs.name,
      step: 'other nodes to leave first',
      limitSeconds: drainSeconds,
      fix: 'remove the other nodes first, or promote one of them',
    };
    const removal = (): Promise<Observation<MembershipStep[]>> => this.changeManagers(target, context);
    const rest = await waitUntil(wait, context, () =>
      role === 'manager' ? changeManagersAlone(this.access, inputs, context, removal) : removal(),
    );
    await executeSteps(this.access, rest, target, context);
  }

  /**
   * Executes the steps that change the managers, which needs the mutex. @returns the remaining steps, which are slow
   * and run at the same time as other removals
   */
  private async changeManagers(
    target: NodeInputs & { machine?: ConnectedMachine; nodeId: string },
    context: OperationContext,
  ): Promise<Observation<MembershipStep[]>> {
    const { name, nodeId, machine } = target;
    const observed = await listNodes(this.access, target, context);
    if (isLastManager(observed, nodeId)) {
      const successors = this.access.run.declaredManagers(target.clusterId).filter((manager) => manager.name !== name);
      if (successors.length > 0) throw lastManagerError(name, successors.map((manager) => manager.name).join(', '));
      // Other removals need a manager until their last step.
      const left = hasOtherRunningNodes(observed, nodeId) || this.leaving.size > 1;
      if (left) return { pending: `this is the last manager; other nodes left: ${observed.length - 1}` };
    }
    const first = unreachableManagersFirst(observed, nodeId, this.leaving);
    if (first.length > 0) return { pending: `needed for quorum until ${first.join(', ')} is removed` };
    const plan = planRemoval(observed, nodeId, { reachable: machine !== undefined });
    const steps = allowedSteps(plan, name, 'removing the node', context);
    const turn = 1 + steps.findLastIndex(({ kind }) => kind === 'setRole' || kind === 'endSwarm');
    await executeSteps(this.access, steps.slice(0, turn), target, context);
    return { done: steps.slice(turn) };
  }

  /**
   * Checks the machine before its removal. @returns `machine`: undefined if its engine does not answer or if it is in
   * another swarm by now; `ended`: true if the swarm no longer exists
   */
  private async checkMachine(
    inputs: NodeInputs,
    nodeId: string,
    context: OperationContext,
  ): Promise<{ machine?: ConnectedMachine; ended: boolean }> {
    try {
      const connection = { ...inputs.connection, ...SHORT_TIMEOUTS };
      const machine = await this.access.connect({ ...inputs, connection }, context);
      const local = (await machine.api.info({ signal: context.signal })).Swarm;
      const outside = local.LocalNodeState === 'inactive';
      const swarm = outside || local.NodeID === nodeId ? undefined : await swarmIdOf(machine, context);
      const isElsewhere = swarm !== undefined && swarm !== inputs.clusterId;
      if (isElsewhere) context.warn(`${inputs.name} has joined another swarm (${swarm}) and stays in it`);
      const ended = (outside || isElsewhere) && (await this.access.hasEnded(inputs, context));
      return isElsewhere ? { ended } : { machine, ended };
    } catch (error) {
      context.signal.throwIfAborted();
      if (!isConnectionFailure(error) && !(error instanceof StepError)) throw error;
      context.warn(
        `${inputs.name} can’t leave by itself and is removed once the swarm reports it as Down: ${messageOf(error)}`,
      );
      return { ended: false };
    }
  }
}

function lastManagerError(machine: string, successors: string): StepError {
  return new StepError({
    machine,
    step: 'removing the node',
    cause: `it is the last manager, and without it the swarm would be lost: ${successors} not joined yet`,
    fix: 'find out why no other manager could join, then run it again',
  });
}

/**
 * Returns the error for a removal after the cluster has refused the change of the managers; Pulumi still tries the
 * removals.
 */
function refusedChangeError(machine: string, cause: string): StepError {
  const fix = 'see the error of the cluster; no node was removed';
  return new StepError({ machine, step: 'removing the node', cause, fix });
}

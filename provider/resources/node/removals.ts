/**
 * Removes nodes from the swarm, for the `delete` of the resource Node. The last manager ends the swarm. Pulumi deletes
 * several nodes at once, so all removals of a run share one object, and wait for each other where quorum needs it.
 */
import { type ApiNode } from '../../../core/docker/types';
import { firstLineOf, isConnectionFailure, messageOf, StepError } from '../../../core/errors';
import { planRemoval } from '../../../core/swarm/membership/plan';
import { type MembershipStep } from '../../../core/swarm/membership/steps';
import { stackOf } from '../../../core/swarm/specs';
import { foreignContents } from '../../../core/swarm/takeover/stacks';
import { type RunOnManager, type ConnectedMachine, type SwarmTarget } from '../../../operations/access/access';
import { SHORT_TIMEOUTS, withDefaultLimits } from '../../../operations/access/limits';
import { waitDown, withManagersMutex } from '../../../operations/access/nodes';
import { serviceLossError } from '../../../operations/access/ownership';
import { readContents } from '../../../operations/access/services';
import { waitUntil, type Observation } from '../../../operations/access/wait';
import { guardNode } from '../../../operations/data/guard';
import { type Existing, type OperationContext } from '../../protocol/resource';
import { givenUpText, isGivenUp } from '../../run/outages/given-up';
import { type RunParts } from '../../run/run';
import { StoredStacks } from '../stack/state/stored-stacks';
import { swarmIdOf } from './certificate';
import { allowedSteps, hasOtherRunningNodes, isLastManager, unreachableManagersFirst } from './decide';
import { executeSteps, type StepTarget } from './execute';
import { isSwarmDeclared, lastManagerError } from './last-manager';
import { listNodes } from './observe';
import { type NodeInputs, type NodeOutputs } from './properties';
import { prepareTaskMove } from './relief';
import { dataAccessIncluding, prepareRemoval } from './volumes';

type Removal = NodeInputs & StepTarget & { nodeId: string };

/** Drains, demotes and removes nodes. An unreachable machine is removed once the swarm reports it as Down. */
export class Removals {
  /** Ids of the nodes that are being removed now. */
  private readonly leaving = new Set<string>();
  /** Removals by advertise address. */
  private readonly underWay = new Map<string, Promise<void>>();
  /**
   * The check that the swarm has nothing of other people's. It runs once, as the last removals find no swarm to ask.
   */
  private foreignCheck: Promise<void> | undefined;

  constructor(
    private readonly run: RunParts<
      | 'access'
      | 'checked'
      | 'environment'
      | 'failures'
      | 'firstContact'
      | 'membership'
      | 'notices'
      | 'objects'
      | 'state'
    >,
  ) {}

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
    this.run.access.knownManagers.addFormer(inputs.clusterId, inputs.managers);
    const refusal = this.run.membership.refusalOf(inputs.clusterId);
    if (refusal) throw refusedChangeError(inputs.name, refusal);
    const { machine, ended } = await this.checkMachine(inputs, nodeId, context);
    if (ended) return;
    const { run } = this;
    // `isUpdate` is false in a destroy. A repair forms the swarm again without the user having asked for it.
    const endsSwarm = !run.checked.isUpdate || run.firstContact.isRepairingSwarm;
    // Machines that the program has created (`isMade`) aren't checked for other people's services.
    if (!inputs.isMade && endsSwarm) {
      await (this.foreignCheck ??= assertNothingForeign(run, inputs, run.checked.isUpdate ? 'up' : 'down', context));
    }
    const target: Removal = { ...inputs, machine, nodeId };
    // If the whole swarm is replaced, its nodes just leave, in any order.
    if (this.run.membership.isBeingReplaced(inputs.clusterId)) {
      if (machine) await executeSteps(this.run.access, [{ kind: 'leave', force: true }], target, context);
      return;
    }
    // Refuses the last manager early, as the preparations below may already change services.
    if (role === 'manager' && run.checked.isUpdate)
      this.assertSwarmStays(target, await listNodes(run, target, context));
    const prepare = (): Promise<void> => prepareRemoval(run, inputs, [...this.leaving], context);
    // In an update, the other nodes take this node's tasks, so these and their data are checked first. A destroy moves
    // no tasks, and a machine that doesn't answer can't be asked for its data.
    if (machine && run.checked.isUpdate) {
      target.afterDrain = await prepareTaskMove(run, inputs, nodeId, context, [...this.leaving]);
      await guardNode({ nodeId }, dataAccessIncluding(run, inputs, nodeId, context), context, prepare);
    } else await prepare();
    const { downSeconds, drainSeconds } = withDefaultLimits(inputs.limits);
    // If the machine was just switched off, the swarm takes a moment to notice it.
    const onManager: RunOnManager = (work) => this.run.access.onManager(inputs, context, work);
    if (!machine) await waitDown(onManager, nodeId, inputs.name, context, downSeconds);
    const wait = {
      machine: inputs.name,
      step: 'other nodes to leave first',
      limitSeconds: drainSeconds,
      fix: 'remove the other nodes first, or promote one of them',
    };
    const removal = (): Promise<Observation<MembershipStep[]>> => this.changeManagers(target, context);
    const remainingSteps = await waitUntil(wait, context, () =>
      role === 'manager' ? withManagersMutex(this.run.access, inputs, context, removal) : removal(),
    );
    await executeSteps(this.run.access, remainingSteps, target, context);
  }

  /**
   * Plans the removal, and executes its steps up to the last one that changes the managers. For a manager, the caller
   * has the mutex for such changes.
   * @returns the remaining steps, which are slow and run at the same time as other removals; or, as `pending`, why the
   * node has to wait for others
   */
  private async changeManagers(target: Removal, context: OperationContext): Promise<Observation<MembershipStep[]>> {
    const { name, nodeId, machine } = target;
    const observed = await listNodes(this.run, target, context);
    this.assertSwarmStays(target, observed);
    if (isLastManager(observed, nodeId)) {
      // Other removals need a manager until their last step.
      const isStillNeeded = hasOtherRunningNodes(observed, nodeId) || this.leaving.size > 1;
      if (isStillNeeded) return { pending: `this is the last manager; other nodes left: ${observed.length - 1}` };
    }
    const first = unreachableManagersFirst(observed, nodeId, this.leaving);
    if (first.length > 0) return { pending: `needed for quorum until ${first.join(', ')} is removed` };
    const plan = planRemoval(observed, nodeId, { reachable: machine !== undefined });
    const steps = allowedSteps(plan, name, 'removing the node', context);
    const managerStepCount = 1 + steps.findLastIndex(({ kind }) => kind === 'setRole' || kind === 'endSwarm');
    await executeSteps(this.run.access, steps.slice(0, managerStepCount), target, context);
    return { done: steps.slice(managerStepCount) };
  }

  /** @throws StepError for the last manager of a swarm that the program still has */
  private assertSwarmStays({ name, nodeId, clusterId }: Removal, observed: readonly ApiNode[]): void {
    if (isLastManager(observed, nodeId) && isSwarmDeclared(this.run, clusterId))
      throw lastManagerError(name, this.run.access.knownManagers.declared(clusterId));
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
    // This run has already found the machine dead, and tries no further login (run/outages/given-up.ts).
    if (isGivenUp(this.run, inputs.name)) {
      const text = givenUpText(inputs.name);
      if (this.run.notices.isFirstTime(text)) context.warn(text);
      return { ended: false };
    }
    try {
      const connection = { ...inputs.connection, ...SHORT_TIMEOUTS };
      const machine = await this.run.access.connect({ ...inputs, connection }, context);
      const local = (await machine.api.info({ signal: context.signal })).Swarm;
      const outside = local.LocalNodeState === 'inactive';
      const isSameNode = local.NodeID === nodeId;
      const swarm = outside || isSameNode ? undefined : await swarmIdOf(machine, context);
      const isElsewhere = swarm !== undefined && swarm !== inputs.clusterId;
      if (isElsewhere) context.warn(`${inputs.name} has joined another swarm (${swarm}) and stays in it`);
      const ended = (outside || isElsewhere) && (await this.run.access.hasEnded(inputs, context));
      return isElsewhere ? { ended } : { machine, ended };
    } catch (error) {
      context.signal.throwIfAborted();
      if (!isConnectionFailure(error) && !(error instanceof StepError)) throw error;
      // A machine that is deleted next needs no repair.
      const reason = inputs.isMade ? firstLineOf(error) : messageOf(error);
      context.warn(`${inputs.name} can’t leave by itself and is removed once the swarm reports it as Down: ${reason}`);
      return { ended: false };
    }
  }
}

/**
 * Returns the error for a removal after the cluster has refused the change of the managers; Pulumi still tries the
 * removals.
 */
function refusedChangeError(machine: string, cause: string): StepError {
  const fix = 'see the error of the cluster; no node was removed';
  return new StepError({ subject: machine, step: 'removing the node', cause, fix });
}

/**
 * Refuses to end a swarm that still has services or other objects which aren't this environment's.
 * @param action the command that ends the swarm
 * @throws Error that lists them
 */
async function assertNothingForeign(
  { access, state }: RunParts<'access' | 'state'>,
  swarm: SwarmTarget & { clusterId: string },
  action: 'up' | 'down',
  context: OperationContext,
): Promise<void> {
  const { agreements } = context;
  if (agreements.has('SWARM_ALLOW_SERVICE_LOSS')) return;
  const contents = await access.onManager(swarm, context, (manager) => readContents(manager, context));
  // The environment's own stacks don't count. They are usually deleted by now, unless the program doesn't make them
  // depend on the nodes.
  const hasStacks = contents.services.some(({ Spec }) => stackOf(Spec) !== undefined);
  const ownStacks = hasStacks
    ? await new StoredStacks(state).namesIn(context.urn, swarm.clusterId).catch(() => [])
    : [];
  const foreign = foreignContents(contents, ownStacks);
  if (foreign.length > 0) throw serviceLossError(agreements, foreign, action);
}

/** `swarm:index:Node`: a machine as a member of the swarm, with its role, labels and availability. */
import { UNFINISHED_NODE } from '../../../core/begun-resources';
import { canonicalAddress } from '../../../core/ip-addresses';
import { environmentOf } from '../../../core/state/urn';
import { UNKNOWN } from '../../../core/state/values';
import { checkLabels } from '../../../core/swarm/membership/labels';
import { checkAddress, checkNodeName } from '../../../core/swarm/membership/rules';
import { isAt } from '../../../core/swarm/nodes';
import type {
  CheckContext,
  CheckFailure,
  CheckResult,
  Diff,
  Existing,
  Found,
  OperationContext,
  PreviewInputs,
  Resource,
  WithUnknowns,
  DiffContext,
} from '../../protocol/resource';
import type { Importer } from '../../run/importer';
import {
  connectionFailures,
  deepDiff,
  toCheckFailure,
  identityDiff,
  isComplete,
  isResolved,
  isPresent,
  valueDiff,
  withLogins,
  limitFailures,
  getResolved,
} from '../../run/inputs';
import type { RunParts } from '../../run/run';
import { checkForcedReplacement } from '../cluster/forced-replacement';
import { changeMember } from './change';
import { isLost, outputsOf, addressChangeError, withDefaults } from './decide';
import { describeNode } from './describe';
import type { Duplicates } from './duplicates';
import { importNode } from './import';
import { joinSwarm } from './join';
import { assertNotOnlyManager } from './last-manager';
import { readNode, isMember, readOutputs } from './observe';
import type { NodeInputs, NodeOutputs } from './properties';
import { Removals } from './removals';

/** A node of the swarm. The id of the resource is the node id. */
export class NodeResource implements Resource<NodeInputs, NodeOutputs> {
  readonly token = 'swarm:index:Node';
  readonly endsWithMachines = true;
  private readonly removals: Removals;

  constructor(
    private readonly run: RunParts<
      | 'access'
      | 'checked'
      | 'downNodes'
      | 'environment'
      | 'failures'
      | 'firstContact'
      | 'membership'
      | 'notices'
      | 'objects'
      | 'state'
    >,
    private readonly duplicates: Duplicates,
    private readonly importer: Importer,
  ) {
    this.removals = new Removals(run);
  }

  /** Validates the inputs, and tells the other resources of the run about this node and its managers. */
  check(given: PreviewInputs<NodeInputs>, { urn }: CheckContext): CheckResult {
    const inputs = withLogins(given);
    const { name, address, labels = {}, role, availability, clusterId, managers, connection } = inputs;
    this.run.checked.markAsUpdate();
    if (isPresent(address) && isPresent(name) && isPresent(connection)) {
      this.run.checked.addNode(canonicalAddress(address), { name, connection });
    }
    if (isPresent(name)) this.run.membership.declareActive(name, (availability ?? 'active') === 'active');
    if (isPresent(clusterId) && isPresent(managers)) this.run.access.knownManagers.declare(clusterId, managers);
    const problems = [
      ...(isResolved(name) ? [...checkNodeName(name, 'name'), ...this.duplicates.check(urn, 'name', name)] : []),
      ...(isPresent(address)
        ? [...checkAddress(address, 'address'), ...this.duplicates.check(urn, 'address', address)]
        : []),
      ...(isResolved(labels) ? checkLabels(labels, 'labels') : []),
    ];
    const failures: CheckFailure[] = [
      ...problems.map(toCheckFailure),
      ...oneOf('role', role, ['manager', 'worker']),
      ...oneOf('availability', availability, ['active', 'pause', 'drain', undefined]),
      ...limitFailures(inputs.limits),
      ...oneOf('otherLabels', inputs.otherLabels, ['remove', 'keep', undefined]),
      ...connectionFailures(connection, 'connection'),
    ];
    return { failures };
  }

  /** @throws StepError for a new address of a running manager */
  diff(
    { inputs, outputs }: Existing<NodeInputs, NodeOutputs>,
    news: PreviewInputs<NodeInputs>,
    context?: DiffContext,
  ): Diff {
    this.run.checked.markAsUpdate();
    // An unknown swarm id means that Pulumi is about to replace the Cluster.
    if (news.clusterId === UNKNOWN) checkForcedReplacement(this.run, outputs.clusterId);
    const wanted = withDefaults(news);
    const identity = {
      ...valueDiff('clusterId', outputs.clusterId, news.clusterId, { replace: true }),
      ...valueDiff('address', outputs.address, news.address, { replace: true }),
    };
    const isRunningManager = outputs.role === 'manager' && outputs.state !== 'down' && !('clusterId' in identity);
    // A running manager can't change its address. A machine that the program creates (`isMade`) is exempt: it is
    // replaced for a new address, and an interrupted run may already have done so.
    if ('address' in identity && isRunningManager && isResolved(news.address) && news.isMade !== true) {
      const former = withLogins(inputs).managers.map(({ address }) => address);
      // If no manager keeps its address, the nodes can't be replaced one by one, and the error advises a restore.
      const haveAllMoved = getResolved(news.managers)?.every(({ address }) => !former.includes(address));
      throw addressChangeError(
        outputs.name,
        outputs.address,
        news.address,
        haveAllMoved ? context && environmentOf(context.urn) : undefined,
      );
    }
    this.run.access.knownManagers.addFormer(outputs.clusterId, withLogins(inputs).managers);
    // The node was Down, and its update reports on that, so other resources needn't warn of it.
    if (isLost(outputs)) this.run.notices.markBusy(outputs.name);
    // The node is still in the old swarm, as it was unreachable when that swarm was replaced.
    if ('clusterId' in identity && isPresent(news.clusterId)) this.run.membership.markAsReplaced(outputs.clusterId);
    const changes = {
      ...identity,
      ...valueDiff('name', outputs.name, news.name),
      ...valueDiff('role', outputs.role, wanted.role),
      ...valueDiff('availability', outputs.availability, wanted.availability),
      ...deepDiff('labels', outputs.labels, wanted.labels),
      ...identityDiff(inputs.connection, news.connection),
      ...(isLost(outputs) ? { state: { kind: 'update', input: false } as const } : {}),
    };
    return { changes, deleteBeforeReplace: true };
  }

  describe(news: PreviewInputs<NodeInputs>, old?: Existing<NodeInputs, NodeOutputs>): string[] {
    return old ? describeNode(news, old) : [];
  }

  preview(news: PreviewInputs<NodeInputs>, old?: Existing<NodeInputs, NodeOutputs>): WithUnknowns<NodeOutputs> {
    const { clusterId, name, address, role, labels, availability } = withDefaults(news);
    const found = old?.outputs;
    return {
      clusterId,
      name,
      address,
      role,
      labels,
      availability,
      nodeId: found && !isLost(found) ? found.nodeId : UNKNOWN,
      state: found ? 'ready' : UNKNOWN,
      hostname: found?.hostname ?? UNKNOWN,
      engineVersion: found?.engineVersion ?? UNKNOWN,
    };
  }

  async warnInPreview(news: PreviewInputs<NodeInputs>, old: unknown, { urn }: OperationContext): Promise<void> {
    if (!old) await assertNotOnlyManager(this.run, news, urn);
  }

  async create(given: NodeInputs, context: OperationContext): Promise<{ id: string; outputs: NodeOutputs }> {
    const inputs = withLogins(given);
    await this.removals.waitForRemovalAt(inputs.address);
    const nodeId = await joinSwarm(this.run, inputs, context);
    return { id: nodeId, outputs: await readOutputs(this.run.access, nodeId, inputs, context) };
  }

  async update(
    old: Existing<NodeInputs, NodeOutputs>,
    given: NodeInputs,
    context: OperationContext,
  ): Promise<NodeOutputs> {
    const inputs = withLogins(given);
    // After a run that was killed during the join, the state has the node with an empty id.
    const nodeId = await (old.outputs.nodeId === UNFINISHED_NODE.nodeId
      ? joinSwarm(this.run, inputs, context)
      : changeMember(this.run, old, inputs, context));
    return readOutputs(this.run.access, nodeId, inputs, context);
  }

  /** Reads the node by its latest id, which differs from that of the resource if the machine had to join again. */
  async read(
    { id, inputs: old, outputs }: { id: string; inputs: Partial<NodeInputs>; outputs: Partial<NodeOutputs> },
    context: OperationContext,
  ): Promise<Found<NodeInputs, NodeOutputs> | undefined> {
    const found = isComplete(old) ? { inputs: old } : await importNode(id, this.run.access, this.importer, context);
    const inputs = withLogins(found.inputs);
    const nodeId = await this.resolveId(outputs.nodeId ?? id, inputs, context);
    if (nodeId === undefined) return undefined;
    // An unfinished join keeps its outputs, so that the next update completes it.
    if (outputs.nodeId === UNFINISHED_NODE.nodeId) return { id, ...found, outputs: outputs as NodeOutputs };
    // If no manager is in the swarm, the machine is asked too: the managers in the inputs may be new ones that have
    // never joined it.
    const isGone =
      (await this.run.access.hasEnded(inputs, context)) && !(await isMember(this.run.access, nodeId, inputs, context));
    if (isGone) return undefined;
    const node = await readNode(this.run.access, nodeId, inputs, context);
    return node && { id: nodeId, ...found, outputs: outputsOf(node, inputs) };
  }

  /** Marks the node as disconnected, so that the next update waits until it is Ready again. */
  outputsWhenUnreachable({ outputs }: Existing<NodeInputs, NodeOutputs>): NodeOutputs {
    return { ...outputs, state: 'disconnected' };
  }

  async delete({ inputs, ...old }: Existing<NodeInputs, NodeOutputs>, context: OperationContext): Promise<void> {
    if (this.isRenamed(old.outputs)) {
      context.info(`${inputs.name} stays in the swarm: the machine was renamed`);
      return;
    }
    const nodeId = await this.resolveId(old.outputs.nodeId, withLogins(inputs), context);
    if (nodeId === undefined) return;
    await this.removals.leave({ ...old, inputs: withLogins(inputs), outputs: { ...old.outputs, nodeId } }, context);
  }

  objectOf({ clusterId, address }: PreviewInputs<NodeInputs>): unknown[] {
    return [clusterId, typeof address === 'string' ? canonicalAddress(address) : undefined];
  }

  /** Returns the stored id; after a killed join, the id that the swarm has given, or undefined if it has given none. */
  private async resolveId(stored: string, inputs: NodeInputs, context: OperationContext): Promise<string | undefined> {
    if (stored !== UNFINISHED_NODE.nodeId) return stored;
    if (await this.run.access.hasEnded(inputs, context)) return undefined;
    const nodes = await this.run.access.onManager(inputs, context, ({ api }) => api.nodes({}, context));
    return nodes.find((node) => isAt(node, inputs))?.ID;
  }

  /**
   * Returns true if Preflight has a machine with this address under another name, so the machine stays in the swarm.
   * Preflight is asked as it knows all machines: if two machines swap their names, Pulumi deletes one Node before the
   * other Node has taken its machine over.
   */
  private isRenamed({ address, name }: NodeOutputs): boolean {
    return (this.run.environment.machineAt(address) ?? name) !== name;
  }
}

function oneOf(property: string, value: unknown, choices: unknown[]): CheckFailure[] {
  if (!isResolved(value) || choices.includes(value)) return [];
  return [{ property, reason: `${String(value)} is invalid; choose one of ${choices.filter(Boolean).join(', ')}` }];
}

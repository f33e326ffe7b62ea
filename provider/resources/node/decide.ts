/** Decisions of the Node resource, without any access to machines. */
import { commandLine, page } from '../../../core/command-line';
import { type ApiNode } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { hostOf } from '../../../core/ip-addresses';
import { targetLabels, userLabels } from '../../../core/swarm/membership/labels';
import { managersOf, type MembershipPlan } from '../../../core/swarm/membership/plan';
import { afterStep } from '../../../core/swarm/membership/quorum';
import { type MembershipStep, type WantedNode } from '../../../core/swarm/membership/steps';
import { nameOf } from '../../../core/swarm/nodes';
import { type OperationContext, type PreviewInputs } from '../../protocol/resource';
import { allowsQuorumLoss, overrideHint } from '../../run/outages/override';
import { type NodeInputs, type NodeOutputs } from './properties';

/** Returns the inputs with defaults for those that are not set. */
export function withDefaults<Inputs extends PreviewInputs<NodeInputs>>(inputs: Inputs) {
  return { ...inputs, labels: inputs.labels ?? {}, availability: inputs.availability ?? ('active' as const) };
}

/**
 * Returns the node in the format of core/swarm/membership/plan.ts.
 * @param found the current node, if it exists
 * @param formerly keys of the labels that the environment has set in earlier runs
 */
export function wantedNode(inputs: NodeInputs, found?: ApiNode, formerly: readonly string[] = []): WantedNode {
  const { name, address, role, labels = {}, availability = 'active', otherLabels = 'remove' } = inputs;
  const wanted = targetLabels(userLabels(found?.Spec.Labels), labels, formerly, otherLabels);
  return { name, address, role, labels: wanted, availability };
}

/** Returns the outputs for a node of the swarm. */
export function outputsOf(node: ApiNode, inputs: NodeInputs): NodeOutputs {
  const { clusterId, name, address, labels: declared = {}, otherLabels = 'remove' } = inputs;
  const labels = Object.entries(userLabels(node.Spec.Labels));
  return {
    clusterId,
    name,
    address,
    role: node.Spec.Role,
    // With `otherLabels: keep`, labels that were set by hand stay on the node. They are left out, to be no drift.
    labels: Object.fromEntries(otherLabels === 'keep' ? labels.filter(([key]) => key in declared) : labels),
    availability: node.Spec.Availability,
    nodeId: node.ID,
    state: node.Status.State,
    hostname: node.Description.Hostname,
    engineVersion: node.Description.Engine.EngineVersion,
  };
}

/**
 * Returns true if a node was Down or disconnected in the last run. The state `unknown` doesn't count: a new leader
 * briefly reports it for all nodes.
 */
export function isLost({ state }: Pick<NodeOutputs, 'state'>): boolean {
  return state === 'down' || state === 'disconnected';
}

/** Returns the addresses, with ports, of the managers that a machine can join through. */
export function reachableManagers(observed: readonly ApiNode[]): string[] {
  return observed.flatMap(({ ManagerStatus: status }) =>
    status?.Reachability === 'reachable' && status.Addr ? [status.Addr] : [],
  );
}

/**
 * Returns the steps of a plan. If the user allows it, these include steps that lose quorum.
 * @throws StepError if the plan is refused
 */
export function allowedSteps(
  plan: MembershipPlan,
  machine: string,
  step: string,
  context: Pick<OperationContext, 'agreements' | 'warn'>,
): MembershipStep[] {
  if (plan.allowed) return plan.steps;
  const { cause, fix, overridden } = plan;
  if (overridden && allowsQuorumLoss(cause, context)) return overridden;
  throw new StepError({
    subject: machine,
    step,
    cause,
    fix: overridden ? fix + overrideHint(context.agreements) : fix,
  });
}

/** Returns true if a node is the only manager left. */
export function isLastManager(observed: readonly ApiNode[], nodeId: string): boolean {
  const managers = managersOf(observed);
  return managers.length === 1 && managers[0]?.id === nodeId;
}

/**
 * Returns the names of the unreachable managers that have to be removed before this manager, so that quorum holds.
 *
 * For example, node2 and node3 of three managers leave, and node3 is down. Without node2, node1 would have one vote of
 * two. So node2 waits for the removal of node3, which costs no vote. Unreachable managers wait for none, so no two
 * managers wait for each other.
 * @param leaving ids of the nodes that are being removed
 */
export function unreachableManagersFirst(
  observed: readonly ApiNode[],
  nodeId: string,
  leaving: ReadonlySet<string>,
): string[] {
  const members = managersOf(observed);
  const unreachable = members.filter(({ id, reachable }) => !reachable && id !== nodeId && leaving.has(id));
  const remaining = members.filter((member) => !unreachable.includes(member));
  const step = { kind: 'demote', id: nodeId } as const;
  const canLeaveNow = afterStep(members, step).allowed;
  if (canLeaveNow) return [];
  const canLeaveAfterThem = afterStep(remaining, step).allowed;
  if (!canLeaveAfterThem) return [];
  return observed.filter(({ ID }) => unreachable.some(({ id }) => id === ID)).map(nameOf);
}

/** Returns true if other nodes are still members and not Down. */
export function hasOtherRunningNodes(observed: readonly ApiNode[], nodeId: string): boolean {
  return observed.some(({ ID, Status }) => ID !== nodeId && Status.State !== 'down');
}

/** @param managers addresses of that swarm's managers, if the machine knows them */
export function otherSwarmError(name: string, id: string, managers: readonly string[] = []): StepError {
  const where = managers.length > 0 ? `, with managers at ${managers.map(hostOf).sort().join(', ')}` : '';
  return new StepError({
    subject: name,
    step: 'joining the swarm',
    cause: `it is a member of another swarm (${id}${where})`,
    fix: `if the other swarm does not need it, run \`docker swarm leave --force\` on ${name}, then run this again`,
  });
}

/**
 * Refuses a machine that is a member of another swarm.
 * @param found id of the swarm that the machine is a member of, if any
 * @throws StepError that names the other swarm
 */
export function refuseOtherSwarm({ name, clusterId }: NodeInputs, found: string | undefined): void {
  if (found !== undefined && found !== clusterId) throw otherSwarmError(name, found);
}

/**
 * Returns the error for a new advertise address of a running manager: the other managers would keep using the old one
 * (moby issue 41043).
 * @param environment the environment's name, given only if no manager keeps its address. The fix is then a restore
 */
export function addressChangeError(name: string, from: string, to: string, environment?: string): StepError {
  if (environment !== undefined) {
    return new StepError({
      subject: name,
      step: 'changing its advertise address',
      cause: `it was a running manager at ${from}, and a swarm can't follow its managers to ${to}; if the old machine is lost, the swarm and its volumes are gone`,
      fix: `if it still runs, see ${page('operations.md#moved-addresses')}; to set up the new machine, with the backups if there are any: ${commandLine('restore', environment)}`,
    });
  }
  return new StepError({
    subject: name,
    step: 'changing its advertise address',
    cause: `it is a running manager at ${from}, and the other managers would not learn about ${to}`,
    fix: 'replace the node: remove it from the environment file, run `pulumi up`, then add it again with the new address',
  });
}

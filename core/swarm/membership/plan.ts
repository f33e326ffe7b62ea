/**
 * Plans the steps by which one node joins the swarm, changes its role, labels or availability, or is removed. A plan
 * that would lose quorum is refused. The provider's resource for a node runs the steps.
 *
 * `observed` is always the managers' list of nodes (`docker node ls`), and an "entry" is one row of it. A stale entry
 * is left over from a machine's earlier membership.
 */
import type { ApiInfo, ApiNode } from '../../docker/types';
import { isAt, isManager, isNamed, isReady, nameOf, isStaleJoin } from '../nodes';
import { userLabels } from './labels';
import { afterStep, hasQuorum, type ManagerMember, type ManagerStep } from './quorum';
import {
  nameTaken,
  noQuorum,
  notInSwarm,
  refuseDemotion,
  refuseEnd,
  refusePromotion,
  refuseUnreachable,
} from './refusals';
import { type WantedNode, type MembershipStep, type Refusal } from './steps';

/** The steps of a change, or why it is refused. */
export type MembershipPlan = { allowed: true; steps: MembershipStep[] } | Refusal;

/** The machine's own view of its membership: two fields of the Swarm section of its engine's /info. */
export type LocalSwarm = Pick<ApiInfo['Swarm'], 'LocalNodeState' | 'NodeID'>;

/**
 * Plans the steps that make a machine a node. It joins drained, and gets its labels and availability in one change, so
 * that no task starts before the labels are set. Stale entries of the same machine are removed first, by id.
 *
 * If the machine is in a swarm but has no entry here, it was removed from this swarm, and leaves first. The caller must
 * have checked that it isn't in another swarm.
 */
export function planJoin(observed: readonly ApiNode[], wanted: WantedNode, local: LocalSwarm): MembershipPlan {
  const quorum = hasQuorum(managersOf(observed));
  if (!quorum.allowed) return noQuorum(quorum.reason);
  const inSwarm = local.LocalNodeState !== 'inactive' && local.LocalNodeState !== '';
  const ownEntry = observed.find((node) => inSwarm && node.ID === local.NodeID);
  if (ownEntry) return planUpdate(observed, ownEntry.ID, wanted);
  const namesake = observed.find(
    (node) => isNamed(node, wanted) && !isAt(node, wanted) && node.Status.State === 'ready',
  );
  if (namesake) return nameTaken(namesake, wanted);
  // Also removes the nameless entries that interrupted joins have left, as nothing tells whose they are.
  const stale = observed.filter((node) => isNamed(node, wanted) || isAt(node, wanted) || isStaleJoin(node));
  const removal = planStaleRemoval(observed, stale);
  if (!removal.allowed) return removal;
  const leave: MembershipStep[] = inSwarm ? [{ kind: 'leave', force: true }] : [];
  const join: MembershipStep[] = [
    { kind: 'join', role: wanted.role, availability: 'drain' },
    ...setSpec({
      labels: Object.keys(wanted.labels).length > 0 ? wanted.labels : undefined,
      availability: wanted.availability === 'drain' ? undefined : wanted.availability,
    }),
  ];
  return { allowed: true, steps: [...leave, ...removal.steps, ...join] };
}

/** Plans the steps that change labels, role and availability of a node. Returns none if nothing differs. */
export function planUpdate(observed: readonly ApiNode[], nodeId: string, wanted: WantedNode): MembershipPlan {
  const node = observed.find(({ ID }) => ID === nodeId);
  if (!node) return notInSwarm(nodeId);
  const changesRole = node.Spec.Role !== wanted.role;
  const labels = sameLabels(userLabels(node.Spec.Labels), wanted.labels) ? undefined : wanted.labels;
  const availability = node.Spec.Availability === wanted.availability ? undefined : wanted.availability;
  const steps: MembershipStep[] = changesRole
    ? [...setSpec({ nodeId, labels }), ...roleSteps(node, wanted.role), ...setSpec({ nodeId, availability })]
    : setSpec({ nodeId, labels, availability });
  const quorum = hasQuorum(managersOf(observed));
  if (!quorum.allowed && steps.length > 0) return noQuorum(quorum.reason);
  if (!changesRole) return { allowed: true, steps };
  if (wanted.role === 'worker') return planDemotion(observed, node, steps);
  return isReady(node) ? { allowed: true, steps } : refusePromotion(node);
}

/**
 * Returns the names of declared managers that aren't managers yet, in the given order. Other managers are only demoted
 * after these have joined, so that the number of managers never drops unnecessarily.
 */
export function missingManagers(
  observed: readonly ApiNode[],
  wanted: readonly Pick<WantedNode, 'name' | 'address'>[],
): string[] {
  const managers = observed.filter(isManager);
  return wanted
    .filter((node) => !managers.some((manager) => isNamed(manager, node) || isAt(manager, node)))
    .map(({ name }) => name);
}

/**
 * Returns the nodes to promote before a manager is stopped: declared managers that somebody has demoted to workers, if
 * they are Ready. Empty if the other managers have quorum without this one.
 * @param wanted all managers of the environment
 */
export function nodesToPromote<Declared extends Pick<WantedNode, 'name' | 'address'>>(
  observed: readonly ApiNode[],
  nodeId: string,
  wanted: readonly Declared[],
): { node: ApiNode; declared: Declared }[] {
  const members = managersOf(observed);
  const isManager = members.some(({ id }) => id === nodeId);
  if (!isManager || afterStep(members, { kind: 'stop', id: nodeId }).allowed) return [];
  const missing = new Set(missingManagers(observed, wanted));
  return wanted
    .filter(({ name }) => missing.has(name))
    .flatMap((declared) => {
      const entry = observed.find((node) => isReady(node) && (isNamed(node, declared) || isAt(node, declared)));
      return entry ? [{ node: entry, declared }] : [];
    });
}

/**
 * Plans the steps that remove a node from the swarm: drain, wait until empty, demote, leave, wait until Down, remove.
 *
 * @param options.reachable true if the machine can be reached to make it leave
 * @param options.force true if the user asked to remove the node although it is Ready and its machine is unreachable
 */
export function planRemoval(
  observed: readonly ApiNode[],
  nodeId: string,
  options: { reachable: boolean; force?: boolean },
): MembershipPlan {
  const node = observed.find(({ ID }) => ID === nodeId);
  if (!node) return { allowed: true, steps: options.reachable ? [{ kind: 'leave', force: true }] : [] };
  const otherNodes = observed.filter(({ ID }) => ID !== nodeId);
  if (isManager(node) && !otherNodes.some(isManager)) return planEnd(node, otherNodes, options.reachable);
  const down = node.Status.State === 'down';
  if (!down && !options.reachable && options.force !== true) return refuseUnreachable(node);
  const quorum = hasQuorum(managersOf(observed));
  if (!quorum.allowed) return noQuorum(quorum.reason);
  const steps = [
    ...(down ? [] : drainSteps(node)),
    ...(isManager(node) ? roleSteps(node, 'worker') : []),
    ...leaveSteps(nodeId, down, options.reachable),
  ];
  return isManager(node) ? planDemotion(observed, node, steps) : { allowed: true, steps };
}

/** Returns the managers in the form that the quorum rules need. */
export function managersOf(observed: readonly ApiNode[]): ManagerMember[] {
  return observed
    .filter(isManager)
    .map((node) => ({ id: node.ID, reachable: node.ManagerStatus?.Reachability === 'reachable' }));
}

/**
 * Allows `steps`, which demote the manager `node`, if the swarm keeps quorum. Otherwise refuses them. The refusal
 * offers a way that the user can agree to: demote the unreachable managers first, so that the reachable ones are a
 * majority again. There is no such way if `node` is the last reachable manager.
 */
function planDemotion(observed: readonly ApiNode[], node: ApiNode, steps: MembershipStep[]): MembershipPlan {
  const members = managersOf(observed);
  const { allowed, reason } = afterStep(members, { kind: 'demote', id: node.ID });
  if (allowed) return { allowed, steps };
  const unreachable = members.filter(({ reachable }) => !reachable);
  const demotions = unreachable.map(({ id }): MembershipStep => ({ kind: 'setRole', nodeId: id, role: 'worker' }));
  const reachableCount = members.length - unreachable.length;
  return refuseDemotion(node, reason, reachableCount > 1 ? [...demotions, ...steps] : undefined);
}

/** Plans the removal of stale entries. Managers are demoted first, and no entry is removed before it is Down. */
function planStaleRemoval(observed: readonly ApiNode[], stale: readonly ApiNode[]): MembershipPlan {
  const steps: MembershipStep[] = [];
  let members = managersOf(observed);
  for (const node of stale) {
    if (isManager(node)) {
      const step: ManagerStep = { kind: 'demote', id: node.ID };
      // A stale manager has no vote, even if the list still shows it as reachable.
      const withoutItsVote = members.map((member) =>
        member.id === node.ID ? { ...member, reachable: false } : member,
      );
      const verdict = afterStep(withoutItsVote, step);
      if (!verdict.allowed) return refuseDemotion(node, verdict.reason);
      members = withoutItsVote.filter(({ id }) => id !== node.ID);
      steps.push(...roleSteps(node, 'worker'));
    }
    if (node.Status.State !== 'down') steps.push({ kind: 'waitDown', nodeId: node.ID });
    steps.push({ kind: 'removeEntry', nodeId: node.ID, force: false });
  }
  return { allowed: true, steps };
}

/**
 * Plans how a worker leaves. A reachable machine leaves by itself, and its entry is removed once it is Down. For an
 * unreachable machine, only the entry is removed: by force if it isn't Down.
 */
function leaveSteps(nodeId: string, down: boolean, reachable: boolean): MembershipStep[] {
  const leave: MembershipStep[] = reachable ? [{ kind: 'leave', force: down }] : [];
  const wait: MembershipStep[] = reachable && !down ? [{ kind: 'waitDown', nodeId }] : [];
  return [...leave, ...wait, { kind: 'removeEntry', nodeId, force: !reachable && !down }];
}

/** Plans the end of the swarm, which needs all other nodes to be Down. */
function planEnd(node: ApiNode, otherNodes: readonly ApiNode[], reachable: boolean): MembershipPlan {
  const stillUp = otherNodes.filter(({ Status }) => Status.State !== 'down').map(nameOf);
  if (stillUp.length > 0) return refuseEnd(node, stillUp);
  if (reachable) return { allowed: true, steps: [{ kind: 'endSwarm' }] };
  return {
    allowed: false,
    cause: `${nameOf(node)} does not answer and is the last manager`,
    fix: 'start the machine',
  };
}

function drainSteps(node: ApiNode): MembershipStep[] {
  const nodeId = node.ID;
  const drain = node.Spec.Availability === 'drain' ? [] : setSpec({ nodeId, availability: 'drain' });
  return [...drain, { kind: 'waitEmpty', nodeId }];
}

/** Changes the role. After the leader is demoted, the swarm may have no leader for a while (moby issue 34384). */
function roleSteps(node: ApiNode, role: 'manager' | 'worker'): MembershipStep[] {
  const change: MembershipStep = { kind: 'setRole', nodeId: node.ID, role };
  return node.ManagerStatus?.Leader === true && role === 'worker' ? [change, { kind: 'waitLeader' }] : [change];
}

/** Returns the step that sets the given values; none if there are no values. */
function setSpec(change: Omit<Extract<MembershipStep, { kind: 'setSpec' }>, 'kind'>): MembershipStep[] {
  const isEmpty = change.labels === undefined && change.availability === undefined;
  return isEmpty ? [] : [{ kind: 'setSpec', ...change }];
}

function sameLabels(one: Record<string, string>, other: Record<string, string>): boolean {
  const keys = Object.keys(one);
  return keys.length === Object.keys(other).length && keys.every((key) => one[key] === other[key]);
}

/**
 * Checks a run's change of the managers as a whole: is there an order of promotions and demotions that keeps quorum?
 * `observed` is the managers' list of nodes (`docker node ls`), and an "entry" is one row of it.
 */
import type { ApiNode } from '../../docker/types';
import { isAt, isManager, nameOf } from '../nodes';
import { managersOf } from './plan';
import { afterStep, apply, type ManagerMember, type ManagerStep } from './quorum';

/** A manager as the environment declares it. `address`: its advertise address, which identifies its entry. */
export interface DeclaredManager {
  name: string;
  address: string;
  /** True if its machine was replaced: the old entry is removed, and the machine joins again. Default false. */
  isReplaced?: boolean;
}

/** The steps of a change of managers in the safest order, or the step that would lose quorum even so. */
export type Transition =
  | { allowed: true; steps: ManagerStep[] }
  | {
      allowed: false;
      /** Name of the node whose step would lose quorum. */
      node: string;
      /** The numbers of managers. */
      reason: string;
      /** Names of unreachable managers that stay: if they were reachable, the change would be possible. */
      missing: string[];
    };

/**
 * Checks whether the managers can be changed without losing quorum at any step.
 *
 * Stale entries of replaced machines are removed first, because they have no vote to lose. Then new managers join, one
 * at a time, each with its own vote. Then unreachable managers are demoted, which costs no vote, and reachable ones
 * last. No other order is safer.
 *
 * @param wanted all managers that the environment declares
 * @param removed managers that the environment declared before; managers that it never declared stay
 */
export function planTransition(
  observed: readonly ApiNode[],
  wanted: readonly DeclaredManager[],
  removed: readonly DeclaredManager[],
): Transition {
  const currentManagers = observed.filter(isManager);
  const replaced = wanted.filter(({ isReplaced }) => isReplaced);
  const replacedEntries = currentManagers.filter((node) => replaced.some((manager) => isAt(node, manager)));
  // A reachable entry at such an address counts as the declared manager, which then needs no step.
  const stale = managersOf(replacedEntries).filter(({ reachable }) => !reachable);
  const isManagerAlready = (manager: DeclaredManager): boolean =>
    currentManagers.some((node) => isAt(node, manager) && !stale.some(({ id }) => id === node.ID));
  const joins = wanted
    .filter((manager) => !isManagerAlready(manager))
    .map(({ name }): ManagerStep => ({ kind: 'promote', id: name }));
  const leaving = managersOf(currentManagers.filter((node) => removed.some((manager) => isAt(node, manager))));
  const demotions = [...leaving.filter(({ reachable }) => !reachable), ...leaving.filter(({ reachable }) => reachable)];
  const steps = [...stale.map(demote), ...joins, ...demotions.map(demote)];

  const refused = firstRefused(currentManagers, steps);
  return refused ? refuse(refused.step, refused.reason, currentManagers, leaving) : { allowed: true, steps };
}

/**
 * Returns the unreachable managers that have to be demoted before the other steps of a transition; none if those steps
 * keep quorum anyway. For example, with one of three managers lost, a second one can only become a worker once the lost
 * one no longer counts.
 */
export function managersToDemoteFirst(observed: readonly ApiNode[], steps: readonly ManagerStep[]): ApiNode[] {
  const unreachable = managersOf(observed).filter(({ reachable }) => !reachable);
  const early = steps.filter((step) => unreachable.some(({ id }) => id === step.id));
  const otherSteps = steps.filter((step) => !early.includes(step));
  return firstRefused(observed, otherSteps) ? observed.filter(({ ID }) => early.some(({ id }) => id === ID)) : [];
}

/** Returns the first step that would lose quorum; undefined if none would. */
function firstRefused(
  observed: readonly ApiNode[],
  steps: readonly ManagerStep[],
): { step: ManagerStep; reason: string } | undefined {
  let members: readonly ManagerMember[] = managersOf(observed);
  for (const step of steps) {
    const { allowed, reason } = afterStep(members, step);
    if (!allowed) return { step, reason };
    members = apply(members, step);
  }
  return undefined;
}

function demote({ id }: ManagerMember): ManagerStep {
  return { kind: 'demote', id };
}

function refuse(
  { id }: ManagerStep,
  reason: string,
  currentManagers: readonly ApiNode[],
  leaving: readonly ManagerMember[],
): Transition {
  const staying = currentManagers.filter(({ ID }) => !leaving.some((member) => member.id === ID));
  const unreachable = managersOf(staying).filter(({ reachable }) => !reachable);
  const missing = staying.filter(({ ID }) => unreachable.some((member) => member.id === ID)).map(nameOf);
  const node = currentManagers.find(({ ID }) => ID === id);
  return { allowed: false, node: node ? nameOf(node) : id, reason, missing };
}

/** Counts managers to tell whether a swarm has quorum, now or after a change of one manager. */

/** Returns how many of `managers` must be reachable for quorum (Raft: a majority). */
export function quorumOf(managers: number): number {
  return Math.floor(managers / 2) + 1;
}

/** Returns how many of `managers` can fail without losing quorum. */
export function tolerates(managers: number): number {
  return managers === 0 ? 0 : managers - quorumOf(managers);
}

/** A manager. `reachable`: it currently takes part in Raft. */
export interface ManagerMember {
  id: string;
  reachable: boolean;
}

/**
 * A planned change of one manager. `stop`: it is temporarily down, but stays a member (engine restart, reboot).
 * `demote`: it stops being a manager. `promote`: another node becomes a manager and is reachable.
 */
export interface ManagerStep {
  kind: 'stop' | 'demote' | 'promote';
  id: string;
}

/** Whether a step is allowed, and the numbers of managers as the reason. */
export interface QuorumVerdict {
  allowed: boolean;
  reason: string;
}

/**
 * Checks whether the managers have quorum after `step`.
 *
 * `demote` and `promote` also need quorum before the step, because they are recorded in the Raft log. Demoting an
 * unreachable manager can be allowed even if demoting a reachable one isn't: it reduces the number of managers without
 * losing a vote.
 */
export function afterStep(members: readonly ManagerMember[], step: ManagerStep): QuorumVerdict {
  const before = count(members);
  if (step.kind !== 'stop' && !before.quorum) {
    return { allowed: false, reason: `${describe(before, 'now')}: managers cannot be changed without quorum` };
  }
  const after = count(apply(members, step));
  if (step.kind === 'demote' && after.managers === 0) {
    return { allowed: false, reason: 'the swarm would have no manager left' };
  }
  return { allowed: after.quorum, reason: describe(after, 'after this step') };
}

/** Checks whether the managers have quorum now. */
export function hasQuorum(members: readonly ManagerMember[]): QuorumVerdict {
  const now = count(members);
  return { allowed: now.quorum, reason: describe(now, 'now') };
}

/** Returns the managers after `step`. */
export function apply(members: readonly ManagerMember[], step: ManagerStep): ManagerMember[] {
  switch (step.kind) {
    case 'stop':
      return members.map((member) => (member.id === step.id ? { ...member, reachable: false } : member));
    case 'demote':
      return members.filter((member) => member.id !== step.id);
    case 'promote':
      return [...members.filter((member) => member.id !== step.id), { id: step.id, reachable: true }];
  }
}

interface GroupCount {
  managers: number;
  reachable: number;
  quorum: boolean;
}

function count(members: readonly ManagerMember[]): GroupCount {
  const reachable = members.filter((member) => member.reachable).length;
  return { managers: members.length, reachable, quorum: members.length > 0 && reachable >= quorumOf(members.length) };
}

function describe(group: GroupCount, when: string): string {
  const noun = group.managers === 1 ? 'manager' : 'managers';
  return `${group.managers} ${noun}, ${group.reachable} reachable ${when}, ${quorumOf(group.managers)} needed`;
}

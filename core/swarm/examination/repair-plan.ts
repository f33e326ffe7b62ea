/** Chooses the next step of the ladder. */
import { quorumOf } from '../membership/quorum';
import type { ExaminedMachine } from './judge';
import type { RepairStep } from './ladder';
import { mustFormAgain } from './quorum';

export interface Repair {
  step: RepairStep;
  /** Names of the machines. */
  machines: string[];
}

/**
 * Returns the mildest step that a machine needs and hasn't had; undefined if none is left.
 * @param taken the steps so far. None is repeated, as it would fail in the same way.
 */
export function nextRepair(
  machines: readonly ExaminedMachine[],
  hasLeader: boolean,
  taken: readonly Repair[],
): Repair | undefined {
  const isNew = (step: RepairStep, name: string): boolean =>
    !taken.some((repair) => repair.step === step && repair.machines.includes(name));
  const needing = (step: RepairStep): string[] =>
    machines.filter(({ name, faults }) => faults[0]?.step === step && isNew(step, name)).map(({ name }) => name);
  if (needing('start').length > 0) return { step: 'start', machines: needing('start') };
  // One at a time, as a node may still have a vote and running tasks.
  if (needing('restart').length > 0) return { step: 'restart', machines: needing('restart').slice(0, 1) };
  if (hasLeader) return needing('rejoin').length > 0 ? { step: 'rejoin', machines: needing('rejoin') } : undefined;
  if (!mustFormAgain(machines) || taken.some(({ step }) => step === 'reform')) return undefined;
  // Managers come last, so that an interrupted repair finds the same reason again.
  const members = machines
    .filter(({ answers, faults }) => !answers.loginFailure && !faults.some(({ isOutside }) => isOutside))
    .toSorted((one, other) => Number(one.isManager) - Number(other.isManager));
  return members.length > 0 ? { step: 'reform', machines: members.map(({ name }) => name) } : undefined;
}

/** True if only a run of Pulumi is missing: to unlock a manager, to join a node, or to form the swarm. */
export function needsRun(machines: readonly ExaminedMachine[], hasLeader: boolean): boolean {
  const isOutside = ({ inSwarm, faults }: ExaminedMachine): boolean =>
    faults[0]?.isOutside === true || (inSwarm === 'missing' && faults.length === 0);
  if (machines.some(({ answers }) => answers.engine?.swarm?.LocalNodeState === 'locked')) return true;
  return hasLeader ? machines.some(isOutside) : machines.filter(({ isManager }) => isManager).every(isOutside);
}

/** True if the step stops a manager whose vote the swarm needs just now. */
export function costsQuorum({ machines: names }: Repair, machines: readonly ExaminedMachine[]): boolean {
  const managers = machines.filter(({ isManager }) => isManager);
  const voting = managers.filter(({ inSwarm }) => inSwarm === 'ready');
  const left = voting.filter(({ name }) => !names.includes(name));
  return left.length < voting.length && left.length < quorumOf(managers.length);
}

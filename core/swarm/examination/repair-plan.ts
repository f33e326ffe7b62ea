/**
 * Decides what the command `repair` does next. It examines the machines, takes one step, and examines them again. The
 * steps, mildest first: start Docker, restart it, join the swarm again (`rejoin`), form the swarm again (`reform`).
 * A machine needs the step that its first fault names.
 */
import { quorumOf } from '../membership/quorum';
import type { ExaminedMachine } from './judge';
import type { RepairStep } from './ladder';
import { mustFormAgain } from './quorum';

export interface Repair {
  step: RepairStep;
  /** Names of the machines. */
  machines: string[];
  /** True if the fault may end by itself, so that the step has to wait. Default: false. */
  mayPass?: true;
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
  // One at a time, as a node may still have a vote and running tasks. A fault that may pass comes last, as it is often
  // the effect of another: a worker can't register while its manager hangs.
  const toRestart = machines.filter(({ name }) => needing('restart').includes(name));
  const stuck = toRestart.find(({ faults }) => !faults[0]?.mayPass);
  if (stuck) return { step: 'restart', machines: [stuck.name] };
  if (toRestart[0]) return { step: 'restart', machines: [toRestart[0].name], mayPass: true };
  if (hasLeader) return needing('rejoin').length > 0 ? { step: 'rejoin', machines: needing('rejoin') } : undefined;
  if (!mustFormAgain(machines) || taken.some(({ step }) => step === 'reform')) return undefined;
  // All machines that are still in the old swarm take this step. Managers come last, so that `mustFormAgain` is still
  // true for the next repair if this one is interrupted.
  const members = machines
    .filter(({ answers, faults }) => !answers.loginFailure && !faults.some(({ isOutside }) => isOutside))
    .toSorted((one, other) => Number(one.isManager) - Number(other.isManager));
  return members.length > 0 ? { step: 'reform', machines: members.map(({ name }) => name) } : undefined;
}

/**
 * True if there is work that only a run of Pulumi does: to unlock a manager, to join a node to a swarm that has a
 * leader, or to form the swarm because no manager is in one.
 */
export function needsRun(machines: readonly ExaminedMachine[], hasLeader: boolean): boolean {
  // True if the machine is in no swarm, or if it works, but the managers don't list it.
  const isOutside = ({ inSwarm, faults }: ExaminedMachine): boolean =>
    faults[0]?.isOutside === true || (inSwarm === 'missing' && faults.length === 0);
  if (machines.some(({ answers }) => answers.engine?.swarm?.LocalNodeState === 'locked')) return true;
  return hasLeader ? machines.some(isOutside) : machines.filter(({ isManager }) => isManager).every(isOutside);
}

/** True if the step stops a manager whose vote the swarm needs just now. */
export function costsQuorum({ machines: names }: Repair, machines: readonly ExaminedMachine[]): boolean {
  const managers = machines.filter(({ isManager }) => isManager);
  const voting = managers.filter(({ inSwarm }) => inSwarm === 'ready');
  const stillVoting = voting.filter(({ name }) => !names.includes(name));
  return stillVoting.length < voting.length && stillVoting.length < quorumOf(managers.length);
}

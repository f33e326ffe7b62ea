/** Explains a swarm whose managers don't answer, from what its machines show. */
import { commandLine, page } from '../../command-line';
import type { Cause } from '../cause';
import { quorumOf } from '../membership/quorum';
import { hasWorkingEngine, isThere } from './evidence';
import type { ExaminedMachine } from './judge';
import { stepFix } from './ladder';

export interface MissingQuorum extends Cause {
  total: number;
  /** Managers whose engines answer, and take part in the swarm. */
  working: number;
  step?: 'reform';
}

/**
 * Returns the cause and the first fix that applies: form the swarm again, unlock the managers, wait for an election if
 * enough managers work, or else bring the other managers back.
 */
export function missingQuorum(machines: readonly ExaminedMachine[], environment: string): MissingQuorum {
  const managers = machines.filter(({ isManager }) => isManager);
  const total = managers.length;
  const working = managers.filter(isWorkingManager).length;
  const count = countText(working, total);
  const effect = 'Running tasks go on, but nothing can be changed, and no failed task is replaced';
  const quorum = { total, working, cause: `the swarm has no leader: ${count}. ${effect}` };
  if (mustFormAgain(machines)) return { ...quorum, step: 'reform', fix: stepFix('reform', environment) };
  if (managers.some(({ answers }) => answers.engine?.swarm?.LocalNodeState === 'locked'))
    return { ...quorum, fix: `unlock the managers: ${commandLine('up', environment, '--refresh')}` };
  if (working >= quorumOf(total)) {
    const cause = `no manager has answered for the swarm in time, although ${count}`;
    return { ...quorum, cause, fix: 'try again in half a minute, as they may be electing a leader' };
  }
  const ifLost = managers.every(isThere)
    ? ''
    : `; if too many are lost for good, see ${page('recovery.md#lost-quorum')}`;
  const fix = `bring the managers back, as told below${ifLost}`;
  if (managers.some(({ answers }) => !answers.loginFailure)) return { ...quorum, fix };
  return { ...quorum, cause: 'no login to a manager works, so it is unknown whether the swarm has a leader', fix };
}

function countText(working: number, total: number): string {
  if (total === 1) return `its only manager ${working === 1 ? 'works' : 'doesn’t work'}`;
  return `${working} of ${total} managers ${working === 1 ? 'works' : 'work'}, ${quorumOf(total)} are needed`;
}

function isWorkingManager(manager: ExaminedMachine): boolean {
  // An engine is only asked for its state if its membership is in doubt.
  const state = manager.answers.engine?.swarm?.LocalNodeState ?? 'active';
  const isMember = state === 'active' || state === 'pending';
  // A final fault is one that no waiting ends, such as a read-only disk.
  return hasWorkingEngine(manager) && isMember && !manager.faults.some(({ isFinal }) => isFinal);
}

/**
 * True if so many managers have lost their swarm state, or are in no swarm, that the others can never have quorum.
 * False while the login to any manager fails, as that manager could go on with the old swarm.
 */
export function mustFormAgain(machines: readonly ExaminedMachine[]): boolean {
  const managers = machines.filter(({ isManager }) => isManager);
  // `rejoin` is the step for damaged swarm state. `isOutside` means that the machine is in no swarm.
  const intact = managers.filter(({ faults: [first] }) => first?.step !== 'rejoin' && !first?.isOutside);
  return managers.every(({ answers }) => !answers.loginFailure) && intact.length < quorumOf(managers.length);
}

/** True if no manager is left to bring back, as each has another host key, or is in no swarm. */
export function areManagersGone(machines: readonly ExaminedMachine[]): boolean {
  return machines
    .filter(({ isManager }) => isManager)
    .every(
      ({ answers, faults }) => answers.loginFailure?.code === 'host-key' || faults.some(({ isOutside }) => isOutside),
    );
}

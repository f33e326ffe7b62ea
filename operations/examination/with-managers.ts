/** Asks the managers and examines the machines at the same time, so that a swarm without a leader costs no more time. */
import type { ApiNode } from '../../core/docker/types';
import { usesOpenSsh } from '../../core/ssh/connection';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { TimeLimitError, within } from '../../core/time-limit';
import { type SwarmAccess } from '../access/access';
import { listWithQuorum } from '../access/nodes';
import { mayComeBack, NoManager } from '../no-manager';
import { Examination, type ExaminationAccess, type ExaminedNode } from '.';

/** Leaves time for the second round of the examination, which has to know what the managers say. */
const MANAGER_SECONDS = 7;

/** See {@link patienceFor}. */
const MACHINES_PER_LIMIT = 20;

/** The managers' answer, or the error of the search for one. */
export type ManagersAnswer<T> = { answer: T } | { error: unknown };

/**
 * Starts the examination, and the request for the managers' list of nodes.
 * @param patience a factor for all time limits
 * @returns `managers` resolves to the list, or to the error if there is no leader. It rejects for any other error, as
 * when a manager of a foreign swarm answers
 */
export function examineWithManagers(
  nodes: readonly ExaminedNode[],
  access: ExaminationAccess & Pick<SwarmAccess, 'onManager'>,
  patience: number,
): { examination: Examination; managers: Promise<ManagersAnswer<ApiNode[]>> } {
  const { onManager, signal } = access;
  const managers = askInTime(() => onManager((manager) => listWithQuorum(manager, {}, signal)), signal, patience);
  const entries = managers.then(
    (result) => ('answer' in result ? result.answer : undefined),
    () => undefined,
  );
  return { examination: new Examination(nodes, entries, access, patience), managers };
}

/** Gives up the search for a manager after a few seconds. */
export function askInTime<T>(ask: () => Promise<T>, signal: AbortSignal, patience: number): Promise<ManagersAnswer<T>> {
  return unlessLeaderless(within({ seconds: patience * MANAGER_SECONDS, signal }, ask), signal);
}

/** Returns the error of work that has failed for lack of a leader, and throws any other. */
export async function unlessLeaderless<T>(work: Promise<T>, signal: AbortSignal): Promise<ManagersAnswer<T>> {
  try {
    return { answer: await work };
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof NoManager || error instanceof TimeLimitError || mayComeBack(error)) return { error };
    throw error;
  }
}

/**
 * Returns the factor for time limits: 1 for up to 20 machines, 2 for up to 40, and so on, as one process makes all
 * logins. First makes the logins that use OpenSSH, outside those limits, as they may wait for the user's input.
 */
export async function patienceFor(nodes: readonly MachineEndpoint[], access: ExaminationAccess): Promise<number> {
  await Promise.allSettled(nodes.filter(({ connection }) => usesOpenSsh(connection)).map((node) => access.logIn(node)));
  access.signal.throwIfAborted();
  return Math.max(1, Math.ceil(nodes.length / MACHINES_PER_LIMIT));
}

/**
 * Decides which node is next in a rolling update of the engines: one node at a time.
 *
 * Pulumi starts the resources of all nodes concurrently, in any order. Each one prepares, and then waits for its turn
 * in operations/update/rolling-update.ts, which calls `nextNode` after every event.
 */

/**
 * The order of a rolling update. `unfinished` first: an earlier update stopped at this node, or its engine isn't
 * running, so no service relies on it. Then workers, then managers, with the leader last, because each change of the
 * leader costs an election.
 */
export type UpdateRank = 'unfinished' | 'worker' | 'manager';

/**
 * A node in a rolling update. `expected`: needs an update, but its resource hasn't started yet. `preparing`: does what
 * is possible without disturbing its tasks. `waiting`: ready to be updated. `changing`: being updated now.
 */
export interface UpdateCandidate {
  name: string;
  /** May be a guess until the node is `waiting`. */
  rank: UpdateRank;
  state: 'expected' | 'preparing' | 'waiting' | 'changing';
}

export interface RollingUpdateProgress {
  /** True if a node has been updated already. */
  begun: boolean;
  /** Seconds since the last node started to prepare. */
  sinceArrival: number;
  /** Seconds since the last progress: a node started to prepare, or an update ended. */
  sinceProgress: number;
}

export type UpdateDecision =
  | { kind: 'begin'; name: string }
  /** No update begins yet. Decide again at the next event, or at the latest after `seconds`. */
  | { kind: 'hold'; reason: string; seconds?: number }
  /** No node is waiting. */
  | { kind: 'idle' };

/** No update begins until this long after the last node has started to prepare, as more nodes may be about to. */
export const SETTLE_SECONDS = 1.5;

/**
 * How long to wait for expected nodes: before the first update for all of them, later for those that come earlier in
 * the order. They may never start, because a dependency failed, or because the waiting nodes use all slots of
 * `--parallel`.
 */
export const PATIENCE_SECONDS = 15;

/**
 * Decides which node is updated next: one at a time, by rank, then by order in the list. No update begins while another
 * node is preparing, because a problem found there should stop the rolling update before anything is disturbed.
 * @param leader name of the leader, which comes after the other managers; only needed when it is the managers' turn
 */
export function nextNode(
  candidates: readonly UpdateCandidate[],
  progress: RollingUpdateProgress,
  leader?: string,
): UpdateDecision {
  const inState = (state: UpdateCandidate['state']): UpdateCandidate[] =>
    candidates.filter((candidate) => candidate.state === state);
  const [changing] = inState('changing');
  if (changing) return { kind: 'hold', reason: `${changing.name} is being changed` };
  const first = inOrder(inState('waiting'), leader)[0];
  if (!first) return { kind: 'idle' };
  const [preparing] = inState('preparing');
  if (preparing) return { kind: 'hold', reason: `${preparing.name} is being prepared` };
  if (progress.sinceArrival < SETTLE_SECONDS) {
    return {
      kind: 'hold',
      reason: 'other nodes may have to be updated first',
      seconds: SETTLE_SECONDS - progress.sinceArrival,
    };
  }
  const awaited = inState('expected').find(
    (candidate) => !progress.begun || orderOf(candidate, leader) < orderOf(first, leader),
  );
  if (awaited && progress.sinceProgress < PATIENCE_SECONDS) {
    const reason = `${awaited.name} has not started yet`;
    return { kind: 'hold', reason, seconds: PATIENCE_SECONDS - progress.sinceProgress };
  }
  return { kind: 'begin', name: first.name };
}

/** Returns how many nodes are updated before this one, as far as is known. Doesn't count the one being updated now. */
export function nodesBefore(candidates: readonly UpdateCandidate[], name: string, leader?: string): number {
  const queued = candidates.filter((candidate) => candidate.state !== 'changing' || candidate.name === name);
  return inOrder(queued, leader).findIndex((candidate) => candidate.name === name);
}

function inOrder(candidates: readonly UpdateCandidate[], leader: string | undefined): UpdateCandidate[] {
  return [...candidates].sort((one, other) => orderOf(one, leader) - orderOf(other, leader));
}

function orderOf({ name, rank }: UpdateCandidate, leader: string | undefined): number {
  const order = { unfinished: 0, worker: 1, manager: 2 }[rank];
  return rank === 'manager' && name === leader ? order + 1 : order;
}

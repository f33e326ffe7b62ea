/** Recovers a node whose engine runs while the swarm reports it as Down. */
import { type ApiNode } from '../../core/docker/types';
import { managersOf } from '../../core/swarm/membership/plan';
import { afterStep } from '../../core/swarm/membership/quorum';
import { type ConnectedMachine, type RunOnManager } from '../access/access';
import { applyDaemonFile } from '../access/daemon';
import { waitReady } from '../access/nodes';
import { type StepContext } from '../context';

/** The share of `readySeconds` after which such a node counts as stuck. */
export const STUCK_AFTER = 1 / 3;

/** Waits for a node whose engine has restarted. Returns true if it stays Down, and another restart is safe. */
export async function isStuck(
  onManager: RunOnManager,
  nodeId: string,
  name: string,
  readySeconds: number,
  context: StepContext,
): Promise<boolean> {
  try {
    await waitReady(onManager, nodeId, name, context, readySeconds * STUCK_AFTER);
    return false;
  } catch {
    context.signal.throwIfAborted();
    return mayRestart(await onManager(({ api }) => api.nodes({}, { signal: context.signal })), nodeId);
  }
}

/**
 * Makes the engine register again, which is the only time at which a manager marks a node as Ready. A node can be stuck as
 * Down if it registers in the moment in which its former heartbeat runs out (swarmkit 2.1, dispatcher.go, `register`).
 */
export async function restartStuckEngine(
  { name, ssh }: ConnectedMachine,
  limitSeconds: number,
  context: StepContext,
): Promise<void> {
  context.warn(`${name}: the engine answers, but the node is Down in the swarm: restarting Docker`);
  await applyDaemonFile(ssh, 'restart', undefined, limitSeconds, context);
}

/**
 * Returns true if the engine of a node can be restarted: the node is Down, so no task runs there, and the managers keep
 * quorum without its vote.
 */
export function mayRestart(observed: readonly ApiNode[], nodeId: string): boolean {
  const isDown = observed.some(({ ID, Status }) => ID === nodeId && Status.State === 'down');
  const members = managersOf(observed);
  const hasVote = members.some(({ id }) => id === nodeId);
  return isDown && (!hasVote || afterStep(members, { kind: 'stop', id: nodeId }).allowed);
}

/** Recovers a node whose engine runs while the swarm reports it as Down. */
import { mayRestart } from '../node/decide';
import { waitReady } from '../node/members';
import { type OperationContext } from '../protocol/resource';
import { type ConnectedMachine, type RunOnManager } from '../shared/access';
import { applyDaemonFile } from './daemon';

/** The share of `readySeconds` after which such a node counts as stuck. */
export const STUCK_AFTER = 1 / 3;

/** Waits for a node whose engine has restarted. Returns true if it stays Down, and another restart is safe. */
export async function isStuck(
  onManager: RunOnManager,
  nodeId: string,
  name: string,
  readySeconds: number,
  context: OperationContext,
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
  context: OperationContext,
): Promise<void> {
  context.warn(`${name}: the engine answers, but the node is Down in the swarm: restarting Docker`);
  await applyDaemonFile(ssh, 'restart', undefined, limitSeconds, context);
}

/** Changes the role of a node. */
import { type StepContext } from '../context';
import { type ConnectedMachine, type RunOnManager } from './access';
import { withDefaultLimits, type Limits } from './limits';
import { changeNode } from './nodes';
import { readUnlockKey, unlockIfLocked } from './unlock';
import { waitUntil, type Observation } from './wait';

interface RoleTarget {
  name: string;
  limits?: Partial<Limits>;
  /** Connects to the node's own machine. Only a promotion with autolock needs it. */
  connect?: () => Promise<ConnectedMachine>;
}

/** Promotes or demotes a node, and waits for the effect. */
export async function setRole(
  onManager: RunOnManager,
  nodeId: string,
  role: 'manager' | 'worker',
  target: RoleTarget,
  context: StepContext,
): Promise<void> {
  const unlock = role === 'manager' ? await prepareUnlock(onManager, target, context) : undefined;
  await changeNode(onManager, nodeId, context, (spec) => ({ ...spec, Role: role }));
  const wait = {
    machine: target.name,
    step: `the swarm to report it as ${role}`,
    limitSeconds: withDefaultLimits(target.limits).readySeconds,
    fix: 'check `docker node ls` on a manager',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    await unlock?.();
    const node = await onManager(({ api }) => api.node(nodeId, { signal: context.signal }));
    const settled =
      role === 'worker' ? node.ManagerStatus === undefined : node.ManagerStatus?.Reachability === 'reachable';
    if (!settled) return { pending: 'the change has not taken effect yet' };
    // A new leader reports a node as unknown until the node has contacted it.
    return node.Status.State === 'unknown'
      ? { pending: 'the node has not contacted the new leader yet' }
      : { done: true };
  });
}

/**
 * Prepares for a node that locks itself during its promotion. A promoted node enters Raft through one manager that it
 * knows, which may be dead. Docker then restarts its swarm component to try another manager, and with autolock, that
 * restart needs the unlock key (moby 26.1, daemon/cluster/noderunner.go).
 * @returns a function that unlocks the node if that has happened; undefined without autolock
 * @throws StepError if the machine can't be reached: the promotion could leave it locked
 */
async function prepareUnlock(
  onManager: RunOnManager,
  { connect, limits }: RoleTarget,
  context: StepContext,
): Promise<(() => Promise<void>) | undefined> {
  const key = await onManager(async ({ api }) =>
    readUnlockKey({ api, swarm: await api.swarmInspect({ signal: context.signal }) }, context),
  );
  if (key === undefined || !connect) return undefined;
  const machine = await connect();
  return () => unlockIfLocked(machine, key, withDefaultLimits(limits).readySeconds, context);
}

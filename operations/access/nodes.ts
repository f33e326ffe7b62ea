/** Changes nodes through a manager, and waits for the effect. */
import { isNotFound, type EngineApi, ApiError } from '../../core/docker/engine-api';
import { type ApiNode, type NodeSpec } from '../../core/docker/types';
import { clusterSpecFromApi } from '../../core/swarm/cluster-settings';
import { managersOf } from '../../core/swarm/membership/plan';
import { hasQuorum } from '../../core/swarm/membership/quorum';
import { nameOf } from '../../core/swarm/nodes';
import { type StepContext } from '../context';
import { type RunOnManager, type Access, type ConnectedMachine } from './access';
import { withDefaultLimits, type Limits } from './limits';
import { changeVersioned } from './services';
import { waitUntil, type Observation } from './wait';

type Context = Pick<StepContext, 'signal' | 'status'>;

/**
 * Changes the spec of a node. Repeats the change if another one came in between.
 * @param entry the node, if it was just read
 */
export async function changeNode(
  onManager: RunOnManager,
  nodeId: string,
  { signal }: Context,
  change: (spec: NodeSpec) => NodeSpec,
  entry?: ApiNode,
): Promise<void> {
  let known = entry;
  await onManager(({ api }) =>
    changeVersioned(async () => {
      const node = known ?? (await api.node(nodeId, { signal }));
      known = undefined;
      await api.nodeUpdate(nodeId, node.Version.Index, change(node.Spec), { signal });
    }),
  );
}

/**
 * Lists the nodes, and throws if the list shows that the managers have no quorum. A leader that has lost quorum still
 * answers for some 10 s (swarmkit's election timeout), but can't change anything.
 * @param filters must let all managers through, as they are counted
 */
export async function listWithQuorum(
  { name, api }: ConnectedMachine,
  filters: Record<string, string[]>,
  signal: AbortSignal,
): Promise<ApiNode[]> {
  const nodes = await api.nodes(filters, { signal });
  const { allowed, reason } = hasQuorum(managersOf(nodes));
  if (!allowed) throw new ApiError(name, 'listing the nodes', 503, `it has lost quorum: ${reason}`);
  return nodes;
}

/** Removes a node from the node list. Succeeds if it is already gone, as the call may be a repetition. */
export async function removeEntry(
  api: EngineApi,
  nodeId: string,
  force: boolean,
  { signal }: Pick<Context, 'signal'>,
): Promise<void> {
  await api.nodeRemove(nodeId, force, { signal }).catch((error: unknown) => {
    if (!isNotFound(error)) throw error;
  });
}

/** Waits until no task runs on a drained node. */
export async function waitEmpty(
  onManager: RunOnManager,
  nodeId: string,
  name: string,
  context: Context,
  limitSeconds: number,
): Promise<void> {
  const wait = {
    machine: name,
    step: 'its tasks to end',
    limitSeconds,
    fix: 'list the remaining tasks with `docker node ps`; their stop_grace_period may be too long',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const tasks = await onManager(({ api }) => api.tasks({ node: [nodeId] }, { signal: context.signal }));
    const running = tasks.filter(({ Status }) => Status.State === 'running' || Status.State === 'starting');
    return running.length === 0 ? { done: true } : { pending: `${running.length} still running` };
  });
}

/**
 * A node is reported as Down after three missed heartbeats, or six after a change of the leader (swarmkit, dispatcher).
 */
const HEARTBEATS_UNTIL_DOWN = 6;

/**
 * Waits until the swarm reports a node as Down or no longer knows it.
 * @param limitSeconds shortest timeout; raised if the heartbeats of the swarm are too far apart for it
 */
export async function waitDown(
  onManager: RunOnManager,
  nodeId: string,
  name: string,
  context: Context,
  limitSeconds: number,
): Promise<void> {
  const fix =
    'the node is still running: restore its SSH access or its engine, or switch the machine off; then run it again';
  const { Spec: spec } = await onManager(({ api }) => api.swarmInspect({ signal: context.signal }));
  // One more heartbeat for the check itself.
  const heartbeats = (HEARTBEATS_UNTIL_DOWN + 1) * clusterSpecFromApi(spec).heartbeatPeriodSeconds;
  const wait = {
    machine: name,
    step: 'the swarm to report it as Down',
    limitSeconds: Math.max(limitSeconds, heartbeats),
    fix,
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const node = await onManager(({ api }) => findNode(api, nodeId, context));
    return !node || node.Status.State === 'down' ? { done: true } : { pending: node.Status.State };
  });
}

/** Waits until the swarm reports a node as Ready and, if it is a manager, as reachable. */
export async function waitReady(
  onManager: RunOnManager,
  nodeId: string,
  name: string,
  context: Context,
  limitSeconds: number,
): Promise<ApiNode> {
  const wait = {
    machine: name,
    step: 'the swarm to report it as Ready',
    limitSeconds,
    fix: 'check that 2377/tcp, 7946/tcp+udp and 4789/udp are open between the machines, and see `journalctl -u docker` on this node',
  };
  return waitUntil(wait, context, async (): Promise<Observation<ApiNode>> => {
    const node = await onManager(({ api }) => findNode(api, nodeId, context));
    if (!node) return { pending: 'not in the node list yet' };
    const reachable = node.ManagerStatus === undefined || node.ManagerStatus.Reachability === 'reachable';
    if (node.Status.State === 'ready' && reachable) return { done: node };
    return { pending: `${node.Status.State}${reachable ? '' : ', not reachable as a manager'}` };
  });
}

/**
 * Returns a node, or undefined if it does not exist. Reads only this one: a list of all would be slow with many nodes.
 */
export async function findNode(
  api: EngineApi,
  nodeId: string,
  { signal }: Pick<Context, 'signal'>,
): Promise<ApiNode | undefined> {
  return api.node(nodeId, { signal }).catch((error: unknown) => {
    if (isNotFound(error)) return undefined;
    throw error;
  });
}

/** Runs changes of the managers one at a time, restarts of their engines included, as each of them costs a vote. */
export function withManagersMutex<T>(
  access: Access,
  { clusterId }: { clusterId: string },
  { signal }: StepContext,
  work: () => Promise<T>,
): Promise<T> {
  return access.mutexes.get(`managers of ${clusterId}`).run(signal, work);
}

/** Waits until each node is Ready or Down. In a new swarm and after an election, nodes are Unknown for a while. */
export async function waitForNodeStates(
  onManager: RunOnManager,
  swarm: { name: string; limits?: Partial<Limits> },
  context: Context,
): Promise<void> {
  const wait = {
    machine: swarm.name,
    step: 'the nodes to contact the leader',
    limitSeconds: withDefaultLimits(swarm.limits).readySeconds,
    fix: 'check `docker node ls` on a manager',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const nodes = await onManager(({ api }) => api.nodes({}, { signal: context.signal }));
    const unknown = nodes.filter(({ Status }) => Status.State === 'unknown').map(nameOf);
    return unknown.length === 0 ? { done: true } : { pending: unknown.join(', ') };
  });
}

/**
 * Explains why a published port doesn't take connections on a node. The health check
 * (operations/health/network/reachability.ts) makes three kinds of test connection: from the node to its own port, from
 * the node straight to the tasks behind that port, and from another node to the port. These functions judge the
 * results, together with the sockets on which the tasks listen, and the node's packet counters.
 */
import { commandLine } from '../../command-line';
import { type Cause } from '../cause';
import { type Listener, OVERLAY_FIX } from './route';

/**
 * The result of a connection attempt. `silent`: it got no answer. `held`: it reached the socket with which dockerd
 * reserves the port, instead of a task.
 */
export type PortResult = 'ok' | 'refused' | 'silent' | 'held';

/**
 * Whether a port works. The state `unknown` without a cause means that the port can't be tested, so a retry is
 * pointless.
 */
export interface PortVerdict extends Partial<Cause> {
  state: 'ok' | 'broken' | 'unknown';
  warning?: string;
  /**
   * Set if nothing listens on a port that is closed to other machines, and has never answered. That is no failure: its
   * release has warned of it.
   */
  isUnused?: true;
  /** True if the service may still open the port by itself. */
  mayBeStarting?: true;
  /** True if only a connection from another node can tell whether the port works. */
  needsNeighbour?: true;
  /** Names of the nodes of the tasks that weren't reached. */
  taskNodes?: string[];
}

/** The container's side of a published port. */
export interface PortTarget {
  /** The port in the container: 80 for `8080:80`. */
  target: number;
  mode: 'ingress' | 'host';
  /** All ports that the service publishes, with this one. */
  all: readonly { target: number; protocol: string }[];
}

/** How many packets for a port a node has counted during a connection; undefined where it has no such rule. */
export interface PacketRise {
  /** Packets that matched Docker's NAT rule for the port, before the node's filters. */
  translated?: number;
  /** Packets that passed the filters, and entered the routing mesh or, in host mode, the container. */
  entered?: number;
  /** True if Docker has its rules in nftables, whose counters aren't read. */
  hasNftables?: boolean;
}

/** Placeholder for the node's name in a fix, so that all nodes with one cause share a message. */
export const NODE_IN_FIX = '<node>';

const DEAD_PORT = {
  state: 'broken',
  cause: 'no task takes the connection: each is busy, has just ended, or can’t be inspected',
  fix: 'check the service’s log, and restart it',
  mayBeStarting: true,
} as const;

/** A connection from the routing mesh straight to a task, and the task's sockets after it. */
export interface TaskResult {
  node: string;
  result?: PortResult;
  /** Undefined if the task has ended or can't be inspected. */
  listeners?: readonly Listener[];
}

/**
 * Judges a port by the sockets of one task. Returns undefined if the task listens on the port, other than on loopback.
 * If it doesn't, the port is broken, as for `8080:80` and a server on port 3000.
 */
export function unusedPort({ target, all }: PortTarget, listeners: readonly Listener[]): PortVerdict | undefined {
  const open = [...new Set(listeners.flatMap(({ port, isLoopback }) => (isLoopback ? [] : port)))];
  if (open.includes(target)) return undefined;
  const isOnLoopback = listeners.some(({ port }) => port === target);
  const listen = `let its server listen on 0.0.0.0:${target}`;
  // Only warn if the service listens on another published port, or publishes a UDP port, which may be its main one.
  if (all.some((port) => port.protocol !== 'tcp' || open.includes(port.target))) {
    const warning = `the service ${isOnLoopback ? 'listens only on loopback' : 'doesn’t listen'} there`;
    return { state: 'unknown', warning };
  }
  const broken = (cause: string, fix: string): PortVerdict => ({ state: 'broken', cause, fix, mayBeStarting: true });
  if (isOnLoopback) return broken(`the service listens on port ${target}, but only on loopback`, listen);
  if (open.length === 0) {
    return broken(
      'the service listens on no port that others can reach',
      `${listen}; if it takes long to start, give it a healthcheck; if the port is unused, remove it`,
    );
  }
  return broken(
    `the service listens on port ${open.join(' and ')}, not on ${target}`,
    `write ${open.join(' or ')} as the container’s port under \`ports\` in the compose file, or ${listen}`,
  );
}

export function onOneAddress(port: number): Cause {
  return {
    cause: `the service listens on port ${port}, but not on all of its addresses`,
    fix: `let its server listen on 0.0.0.0:${port}`,
  };
}

/**
 * Judges the connections straight to the tasks. Returns undefined if all succeeded. Of the failures, only those to a
 * task that listens on the port and isn't busy show a cause: no answer means a broken overlay network, and a refusal
 * means that the server is bound to another address.
 */
function unreachedTasks(target: number, tasks: readonly TaskResult[]): PortVerdict | undefined {
  const failed = tasks.filter(({ result }) => result !== 'ok');
  if (failed.length === 0) return undefined;
  const listening = failed.filter(({ listeners = [] }) =>
    listeners.some(({ port, isLoopback }) => port === target && !isLoopback),
  );
  // Linux drops a connection silently while the queue of a listener is full.
  const idle = listening.filter(({ listeners = [] }) => !listeners.some(({ isBusy }) => isBusy));
  const nodesWith = (wanted: PortResult): string =>
    idle
      .filter(({ result }) => result === wanted)
      .map(({ node }) => node)
      .join(', ');
  if (nodesWith('silent')) {
    const cause = `the overlay network doesn’t carry traffic to the tasks on ${nodesWith('silent')}`;
    return { state: 'broken', cause, fix: OVERLAY_FIX };
  }
  if (nodesWith('refused')) return { state: 'broken', ...onOneAddress(target), mayBeStarting: true };
  return { state: 'unknown', cause: 'a task is busy, has just ended, or can’t be inspected' };
}

/**
 * Judges a port whose first test has failed, by a second round of connections from the node. Looks for the cause in
 * this order: Docker's NAT rule for the port is missing; a task can't be reached; the routing mesh passes nothing on.
 * @param result of the node's connections to its own port; undefined if they weren't tried
 * @param tasks the results of the node's connections straight to some of the tasks
 */
export function brokenOnNode(
  { target, mode }: PortTarget,
  result: PortResult | undefined,
  tasks: readonly TaskResult[],
  { translated, entered = 0, hasNftables = false }: PacketRise,
  environment: string,
): PortVerdict {
  const broken = (cause: string): PortVerdict => ({ state: 'broken', cause, fix: restartFix(environment) });
  const rulesAreGone = broken('Docker’s iptables rules for published ports are gone, as after a restart of firewalld');
  if (result === undefined) return { state: 'unknown', cause: 'the node was too busy to try' };
  const lacksRule = translated === undefined && !hasNftables;
  if (result === 'held') return rulesAreGone;
  // Without the rule, connections pile up at dockerd's socket. Once its queue is full, they are `silent`, not `held`.
  if (result === 'silent' && lacksRule && mode !== 'host') return rulesAreGone;
  const unreached = unreachedTasks(target, tasks);
  // In host mode, no overlay network lies between the node and its task.
  const blamesOverlayWrongly = mode === 'host' && unreached?.fix === OVERLAY_FIX;
  if (unreached && !blamesOverlayWrongly) {
    const taskNodes = tasks.filter((task) => task.result !== 'ok').map(({ node }) => node);
    // A port that has taken no connection in two rounds is broken, even if the tasks show no cause.
    const isDead = unreached.state === 'unknown' && result !== 'ok';
    return { ...unreached, ...(isDead && DEAD_PORT), taskNodes };
  }
  if (result === 'ok') return { state: 'ok' };
  if (entered > 0 && mode !== 'host') return broken('the routing mesh doesn’t pass connections on to the tasks');
  // The service may have been removed or changed since the snapshot.
  if (lacksRule) return { state: 'unknown', cause: 'Docker doesn’t publish the port there just now' };
  const cause = 'the node can’t connect to itself, as with a firewall for outgoing traffic';
  return { state: 'unknown', cause, needsNeighbour: true };
}

/** Judges a port whose tasks answer, and which takes no connection from its own node or from another one. */
export function closedToAll(environment: string): PortVerdict {
  const cause = 'its tasks answer, but neither the node itself nor another one gets a connection';
  return { state: 'broken', cause, fix: restartFix(environment) };
}

/**
 * Judges a connection from another node to a port that the node itself reaches. The port is only broken if the counters
 * show that the packets arrived at the node and were dropped there. Any other failure is `unknown`: a hoster's firewall
 * may keep other nodes from a public port and still let clients in, as on AWS.
 * @param isForMembers true if a firewall rule opens the port explicitly to the swarm's nodes
 */
export function brokenFromOutside(
  result: PortResult | undefined,
  { translated = 0, entered }: PacketRise,
  isForMembers: boolean,
  environment: string,
): PortVerdict {
  if (result === 'ok') return { state: 'ok' };
  if (result !== undefined && translated > 0 && entered === 0) {
    return {
      state: 'broken',
      cause: 'the node’s packet filter drops connections from other machines',
      fix:
        'remove your own rule that drops them, as in the chain DOCKER-USER, or name the sources in hosts.firewall.allow; ' +
        `if there is none, ${restartFix(environment)}`,
    };
  }
  if (!isForMembers) return { state: 'unknown' };
  return { state: 'unknown', cause: 'the node itself reaches the service, but another node gets no connection' };
}

function restartFix(environment: string): string {
  const command = commandLine('ssh', environment, NODE_IN_FIX, '--', 'systemctl restart docker');
  return `restart Docker, and with it the node’s tasks, on one node at a time: ${command}`;
}

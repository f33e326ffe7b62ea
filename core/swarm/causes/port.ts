/** Explains why a published port doesn't take connections on a node. */
import { commandLine, subcommandLine } from '../../command-line';
import { type Listener, OVERLAY_FIX } from './route';

/** What became of a connection. `held`: the socket with which dockerd reserves the port took it, and no task. */
export type PortResult = 'ok' | 'refused' | 'silent' | 'held';

/** `unknown` without a cause: there is nothing to try, now or later. */
export interface PortVerdict {
  state: 'ok' | 'broken' | 'unknown';
  cause?: string;
  fix?: string;
  warning?: string;
  /** True if the service may still open the port by itself. */
  mayBeStarting?: true;
}

/** The container's side of a published port. */
export interface PortTarget {
  target: number;
  /** All ports that the service publishes, with this one. */
  all: readonly { target: number; protocol: string }[];
}

/** Counters of a port's packets on a node; undefined where the node has no such rule. */
export interface PacketCounts {
  /** By Docker's rule for the port, which comes before the node's filters. */
  translated?: number;
  /** Into the routing mesh, or the container in host mode, which come after the filters. */
  entered?: number;
}

/** A connection with the node's counters before and after it. */
export interface CountedResult {
  result?: PortResult;
  before: PacketCounts;
  after: PacketCounts;
}

/** A connection from the routing mesh straight to a task, and the task's sockets after it. */
export interface TaskResult {
  node: string;
  result?: PortResult;
  /** Undefined if the task has ended or can't be looked at. */
  listeners?: readonly Listener[];
}

/** Returns undefined if the task listens on the port. */
export function unusedPort({ target, all }: PortTarget, listeners: readonly Listener[]): PortVerdict | undefined {
  const open = [...new Set(listeners.flatMap(({ port, isLoopback }) => (isLoopback ? [] : port)))];
  if (open.includes(target)) return undefined;
  const isOnLoopback = listeners.some(({ port }) => port === target);
  const listen = `let its server listen on 0.0.0.0:${target}`;
  // A port of UDP may be the one that the service is for.
  if (all.some((port) => port.protocol !== 'tcp' || open.includes(port.target))) {
    const warning = `the service ${isOnLoopback ? 'listens only on loopback' : 'doesn’t listen'} there`;
    return { state: 'unknown', warning };
  }
  const broken = (cause: string, fix: string): PortVerdict => ({ state: 'broken', cause, fix, mayBeStarting: true });
  if (isOnLoopback) return broken(`the service listens on port ${target}, but only on loopback`, listen);
  if (open.length === 0) {
    return broken(
      'the service listens on no port that others can reach',
      `${listen}; if it needs long to start, give it a healthcheck`,
    );
  }
  return broken(
    `the service listens on port ${open.join(' and ')}, not on ${target}`,
    `write ${open.join(' or ')} as the container’s port under \`ports\` in the compose file, or ${listen}`,
  );
}

/** Judges the way from a node's routing mesh to the tasks. Returns undefined if all tasks took their connection. */
export function unreachedTasks(target: number, tasks: readonly TaskResult[]): PortVerdict | undefined {
  const failed = tasks.filter(({ result }) => result !== 'ok');
  if (failed.length === 0) return undefined;
  const listening = failed.filter(({ listeners = [] }) => listeners.some(({ port }) => port === target));
  // Linux drops a connection silently while the queue of a listener is full.
  const idle = listening.filter(({ listeners = [] }) => !listeners.some(({ isBusy }) => isBusy));
  const nodesWith = (wanted: PortResult): string =>
    idle.flatMap(({ node, result }) => (result === wanted ? node : [])).join(', ');
  if (nodesWith('silent')) {
    const cause = `the overlay network doesn’t carry traffic to the tasks on ${nodesWith('silent')}`;
    return { state: 'broken', cause, fix: OVERLAY_FIX };
  }
  if (nodesWith('refused')) {
    return {
      state: 'broken',
      cause: `the service listens on port ${target}, but not at its address in the ingress network`,
      fix: `let its server listen on 0.0.0.0:${target}`,
      mayBeStarting: true,
    };
  }
  return { state: 'unknown', cause: 'a task is busy, has just ended, or can’t be looked at' };
}

/** Judges a failed connection of a node to its own port, behind which the tasks work. */
export function brokenOnNode({ result, before, after }: CountedResult, environment: string): PortVerdict {
  const broken = (cause: string): PortVerdict => ({ state: 'broken', cause, fix: restartFix(environment) });
  if (result === undefined) return { state: 'unknown', cause: 'the node was too busy to try' };
  if (result === 'held' || after.translated === undefined)
    return broken('Docker’s iptables rules for published ports are gone, as after a restart of firewalld');
  if (hasRisen(before.entered, after.entered)) return broken('Docker doesn’t pass connections on to the tasks');
  return { state: 'unknown', cause: 'the node can’t connect to itself, as with a firewall for outgoing traffic' };
}

/**
 * Judges a connection from another node to a port that the node itself reaches. A hoster's firewall may separate the nodes
 * and still let clients in, so only packets that were lost on the node count.
 */
export function brokenFromOutside({ result, before, after }: CountedResult, environment: string): PortVerdict {
  if (result === 'ok') return { state: 'ok' };
  if (!hasRisen(before.translated, after.translated) || after.entered === undefined || after.entered !== before.entered)
    return { state: 'unknown', cause: 'the node itself reaches the service, but a firewall keeps other nodes out' };
  return {
    state: 'broken',
    cause: 'the node’s packet filter drops connections from other machines',
    fix:
      `remove a rule of your own that drops them, as in the chain DOCKER-USER; if there is none, ` +
      `run \`${commandLine('up', environment, '--refresh')}\`, and if that doesn’t help, ${restartFix(environment)}`,
  };
}

function hasRisen(before: number | undefined, after: number | undefined): boolean {
  return before !== undefined && after !== undefined && after > before;
}

function restartFix(environment: string): string {
  const command = subcommandLine('run', environment, '--node', '<node>', '--', 'systemctl restart docker');
  return `restart Docker, which restarts the node’s tasks, on one node at a time: ${command}`;
}

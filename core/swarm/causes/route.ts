/**
 * Explains why an HTTPS proxy doesn't reach the service of a site, such as `shop_web:80`. The evidence is the result of
 * a test request, and the sockets on which one task of the service listens.
 */
import { page } from '../../command-line';
import type { Cause } from '../cause';

/**
 * What became of a request. `silent`: it got no connection. `hangs`: it got a connection, but no answer. `tls`: the
 * server expects a handshake.
 */
export type ConnectionResult = 'ok' | Failure;

type Failure = 'unknown-name' | 'refused' | 'silent' | 'hangs' | 'tls';

/** Time for a server to begin its answer: half of what nginx gives an upstream by default (proxy_read_timeout). */
export const ANSWER_SECONDS = 30;

/** A listening TCP socket in a task's container. */
export interface Listener {
  port: number;
  isLoopback: boolean;
  /** The one IPv4 address that it is bound to, other than loopback. Default: any. */
  address?: string;
  /** True if connections wait for the server to accept them. */
  isBusy?: true;
}

/** What was seen in a running task of the service. */
export interface TaskSockets {
  node: string;
  listeners: readonly Listener[];
}

export interface RouteCause extends Cause {
  /** True if the service listens on no port or doesn't answer, which is normal while a server starts. */
  mayBeStarting?: true;
}

export const OVERLAY_FIX =
  'let UDP port 4789 (or cluster.dataPathPort) pass between the nodes, and ESP for encrypted networks, also in the firewall of their hoster';

/**
 * Returns the cause and fix for a failed request from a proxy.
 * @param task undefined if no task could be inspected
 */
export function brokenRoute(
  { service, port }: { service: string; port: number },
  result: Failure,
  task: TaskSockets | undefined,
  answerSeconds = ANSWER_SECONDS,
): RouteCause {
  if (result === 'tls') {
    return {
      cause: `it speaks TLS on port ${port}, but the proxies send plain HTTP`,
      fix: `write the HTTP port of ${service} in https.sites, or turn off TLS in its server`,
    };
  }
  // A server that accepts nothing ends up with a full queue, and then Linux drops connections silently.
  const isBusy = task?.listeners.some((listener) => listener.port === port && listener.isBusy);
  const isQueueFull = result === 'silent' && isBusy;
  if (result === 'hangs' || isQueueFull) {
    return {
      cause: `it listens on port ${port}, but ${isQueueFull ? 'accepts no connection' : `gives no answer within ${answerSeconds} s`}`,
      fix: 'check its log for what it is waiting for, and restart it; with a healthcheck, swarm replaces a task that hangs',
      mayBeStarting: true,
    };
  }
  if (!task) {
    const what = { 'unknown-name': 'its name is unknown', refused: 'it refuses', silent: 'nothing answers' }[result];
    return {
      cause: `${what}, and its task can’t be inspected`,
      fix: `if its node works, check that it listens on 0.0.0.0:${port}`,
    };
  }
  const onPort = task.listeners.filter((listener) => listener.port === port);
  const reachable = task.listeners.filter(({ isLoopback }) => !isLoopback);
  const otherPorts = [...new Set(reachable.map((listener) => listener.port))];
  if (onPort.some(({ isLoopback }) => !isLoopback)) return brokenOverlay(port, result, task.node);
  if (onPort.length > 0)
    return {
      cause: `it listens on port ${port}, but only on loopback`,
      fix: `let its server listen on 0.0.0.0:${port}`,
    };
  if (otherPorts.length > 0) {
    return {
      cause: `it listens on port ${otherPorts.join(' and ')}, not on ${port}`,
      fix: `write ${otherPorts.map((other) => `${service}:${other}`).join(' or ')} in https.sites`,
    };
  }
  return {
    cause: 'it listens on no port that others can reach',
    fix: `let its server listen on 0.0.0.0:${port}; if it takes long to start, give it a healthcheck`,
    mayBeStarting: true,
  };
}

/** Explains a failed request although the inspected task listens on the right port. */
function brokenOverlay(port: number, result: Failure, node: string): Cause {
  const listens = `it listens on port ${port} on ${node}`;
  if (result === 'unknown-name') {
    return {
      cause: `${listens}, but the proxy’s node doesn’t know its name`,
      fix: `let TCP and UDP port 7946 pass between the nodes; if they do, restart the service, and see the known faults in ${page('docker.md')}`,
    };
  }
  if (result === 'refused')
    return { cause: `${listens}, but connections are refused`, fix: `let all its tasks listen on 0.0.0.0:${port}` };
  return {
    cause: `${listens}, but the overlay network doesn’t carry traffic there`,
    fix: OVERLAY_FIX,
  };
}

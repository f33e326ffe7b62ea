/**
 * Configures gateways. A request goes from a proxy through a Unix socket to a gateway, and from there to the service. A
 * gateway is a second Caddy beside each proxy, and is on one network of a stack. Swarm replaces a container that joins
 * a network, so the proxies join no stack's network: a new stack only gets a new gateway.
 */
import { createHash } from 'node:crypto';
import type { Route, Site } from './sites';
import { GATEWAY_STOP } from './stopping';

/** Where the proxies and the gateways have their shared volume. */
export const SOCKETS_FOLDER = '/gateways';

/** The header in which a proxy names the host and port for a request. So a gateway's configuration never changes. */
const TARGET_HEADER = 'Pulumi-Swarm-Target';

/**
 * Up to 62 lowercase letters and digits, with `-` and `_` between them. That is a little stricter than swarm's rule for
 * the name of a service, which allows 63 and capitals (swarmkit, controlapi/common.go).
 */
const USABLE_NAME = /^(?=.{1,62}$)[a-z\d]+([_-]+[a-z\d]+)*$/;

/**
 * Retries for 15 s, to bridge the restart of a single replica, and the time until swarm notices a dead node.
 * `retry_match` matches no method, so only a request that got no connection is repeated. Otherwise a request that
 * crashes its server would go on to every replica.
 */
const RETRIES = { try_duration: '15s', try_interval: '500ms', retry_match: [{ method: [] }] };

/**
 * Lists the networks that need a gateway. A site in maintenance needs none, so it doesn't wait for its stack either.
 */
export function gatewayNetworks(sites: readonly Site[]): string[] {
  const served = sites.filter(({ maintenance }) => maintenance === undefined);
  return [...new Set(served.flatMap(({ routes }) => routes.map(({ network }) => network)))].sort();
}

/**
 * Returns the name of a network's gateway in the compose file, such as `gateway-shop_default`. If the name in the
 * swarm wouldn't match {@link USABLE_NAME}, a hash stands for the network.
 */
export function gatewayName(stack: string, network: string): string {
  if (USABLE_NAME.test(`${stack}_gateway-${network}`)) return `gateway-${network}`;
  return `gateway-${createHash('sha256').update(network).digest('hex').slice(0, 12)}`;
}

/** Returns the path of a gateway's socket. It includes the stack, as two stacks may have gateways on one network. */
export function gatewaySocket(stack: string, network: string): string {
  return `${SOCKETS_FOLDER}/${stack}_${gatewayName(stack, network)}`;
}

/** Returns a proxy's handler for a route. @param stack the generated stack that has the gateway */
export function toGateway(stack: string, { service, port, network }: Route): object {
  // With the network's name, an alias in another stack can't be mistaken for the service.
  const set = { [TARGET_HEADER]: [`${service}.${network}:${port}`], 'X-Real-Ip': ['{http.vars.client_ip}'] };
  return {
    handler: 'reverse_proxy',
    // Keeps WebSockets open for a year after a reload. By default, a reload closes them all.
    stream_close_delay: '8760h',
    upstreams: [{ dial: `unix/${gatewaySocket(stack, network)}` }],
    // Caddy replaces X-Forwarded-For by itself, but would pass on what a client claims here.
    headers: { request: { set, delete: ['Forwarded', 'X-Forwarded-Port'] } },
    load_balancing: RETRIES,
  };
}

/** Returns Caddy's configuration for all gateways: each request goes to the target that its header names. */
export function gatewayConfiguration(): object {
  // These headers are copied from the proxy's request. Caddy trusts no client on a Unix socket, and would remove them.
  const forwarded = ['X-Forwarded-For', 'X-Forwarded-Host', 'X-Forwarded-Proto'];
  const set = Object.fromEntries(forwarded.map((name) => [name, [`{http.request.header.${name}}`]]));
  const toService = {
    handler: 'reverse_proxy',
    upstreams: [{ dial: `{http.request.header.${TARGET_HEADER}}` }],
    headers: { request: { set, delete: [TARGET_HEADER] } },
    // No keep-alive: swarm balances connections, and stops a task two seconds after its last new one. A connection that
    // is kept would send requests to that task until it dies.
    transport: { protocol: 'http', dial_timeout: '2s', keep_alive: { enabled: false } },
    load_balancing: RETRIES,
  };
  // gateway.sh sets NEW_SOCKET to a temporary path, and renames the socket once Caddy listens on it.
  const server = { listen: ['unix/{env.NEW_SOCKET}'], routes: [{ handle: [toService] }] };
  return {
    admin: { disabled: true, config: { persist: false } },
    apps: { http: { ...GATEWAY_STOP, servers: { gateway: server } } },
  };
}

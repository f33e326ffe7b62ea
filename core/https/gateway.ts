/**
 * A gateway is a second Caddy beside each proxy, which is on one network of a stack, and gets its requests through a Unix
 * socket. A container that joins a network is replaced, so the proxies join none: a new stack only gets a new gateway.
 */
import { createHash } from 'node:crypto';
import type { Route, Site } from './sites';
import { GATEWAY_STOP } from './stopping';

/** Where the proxies and the gateways have their shared volume. */
export const SOCKETS_FOLDER = '/gateways';

/** The header in which a proxy names the host and port for a request. So a gateway's configuration never changes. */
const TARGET_HEADER = 'Pulumi-Swarm-Target';

/** Swarm allows 63 letters, digits, `-` and `_` for the name of a service (swarmkit, controlapi/common.go). */
const USABLE_NAME = /^(?=.{1,62}$)[a-z\d]+([_-]+[a-z\d]+)*$/;

/**
 * Bridges the restart of a single replica, and the time until swarm notices a dead node. No method matches, so only a
 * request that got no connection is repeated: one that kills its server would go on to every replica.
 */
const RETRIES = { try_duration: '15s', try_interval: '500ms', retry_match: [{ method: [] }] };

/** Lists the networks that need a gateway. A site in maintenance needs none, so it doesn't wait for its stack either. */
export function gatewayNetworks(sites: readonly Site[]): string[] {
  const served = sites.filter(({ maintenance }) => maintenance === undefined);
  return [...new Set(served.flatMap(({ routes }) => routes.map(({ network }) => network)))].sort();
}

/** Returns the name of a network's gateway in the compose file, such as `gateway-shop_default`. */
export function gatewayName(stack: string, network: string): string {
  if (USABLE_NAME.test(`${stack}_gateway-${network}`)) return `gateway-${network}`;
  return `gateway-${createHash('sha256').update(network).digest('hex').slice(0, 12)}`;
}

/** It is named after the gateway's service, as two stacks may have gateways on one network. */
export function gatewaySocket(stack: string, network: string): string {
  return `${SOCKETS_FOLDER}/${stack}_${gatewayName(stack, network)}`;
}

/** Returns a proxy's handler for a route. @param stack the generated stack that has the gateway */
export function toGateway(stack: string, { service, port, network }: Route): object {
  // With the network's name, an alias in another stack can't be mistaken for the service.
  const set = { [TARGET_HEADER]: [`${service}.${network}:${port}`], 'X-Real-Ip': ['{http.vars.client_ip}'] };
  return {
    handler: 'reverse_proxy',
    // By default, a reload closes all WebSockets. This is a year.
    stream_close_delay: '8760h',
    upstreams: [{ dial: `unix/${gatewaySocket(stack, network)}` }],
    // Caddy replaces X-Forwarded-For by itself, but would pass on what a client claims here.
    headers: { request: { set, delete: ['Forwarded', 'X-Forwarded-Port'] } },
    load_balancing: RETRIES,
  };
}

export function gatewayConfiguration(): object {
  // Caddy trusts no client on a Unix socket, and would remove these.
  const forwarded = ['X-Forwarded-For', 'X-Forwarded-Host', 'X-Forwarded-Proto'];
  const set = Object.fromEntries(forwarded.map((name) => [name, [`{http.request.header.${name}}`]]));
  const toService = {
    handler: 'reverse_proxy',
    upstreams: [{ dial: `{http.request.header.${TARGET_HEADER}}` }],
    headers: { request: { set, delete: [TARGET_HEADER] } },
    // Swarm balances connections, and stops a task two seconds after its last new one. A connection that is kept would
    // send requests to that task until it dies.
    transport: { protocol: 'http', dial_timeout: '2s', keep_alive: { enabled: false } },
    load_balancing: RETRIES,
  };
  const server = { listen: ['unix/{env.NEW_SOCKET}'], routes: [{ handle: [toService] }] };
  return {
    admin: { disabled: true, config: { persist: false } },
    apps: { http: { ...GATEWAY_STOP, servers: { gateway: server } } },
  };
}

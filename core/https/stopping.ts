/**
 * The delays with which the containers of HTTPS stop: a proxy, the gateways that pass its requests on, and the service
 * `routes`, which gives it the sites. A drain or a shutdown of their node stops them all at the same time, so the
 * delays let the proxy finish its last requests.
 */

/**
 * Seconds from when a proxy is told to stop, or has started a new configuration, until it closes the old listeners. It
 * takes no new connections meanwhile, so that its last clients can send their requests. It doesn't answer ARP either,
 * and after three seconds of that, its host would take it for unreachable.
 */
const HANDSHAKE_SECONDS = 2;

/**
 * Seconds that running requests get to finish after a stopping proxy has closed its listeners. After a reload, they may
 * take as long as they need.
 */
const GRACE_SECONDS = 5;

/** The two delays as settings of Caddy's HTTP app. */
export const PROXY_STOP = { shutdown_delay: `${HANDSHAKE_SECONDS}s`, grace_period: `${GRACE_SECONDS}s` };

/** A gateway listens a second longer, as it still has to take the proxy's last requests. */
export const GATEWAY_STOP = { ...PROXY_STOP, shutdown_delay: `${HANDSHAKE_SECONDS + 1}s` };

/**
 * Seconds that `routes` keeps its sites after it is told to stop. If the whole node is stopping, the proxy has been
 * told to stop by then, and finishes its requests instead of reloading without the sites.
 */
export const WITHDRAWAL_SECONDS = HANDSHAKE_SECONDS + 1;

/** The time after which swarm kills any of these containers that hasn't stopped. */
export const STOP_GRACE_PERIOD = `${HANDSHAKE_SECONDS + GRACE_SECONDS + 2}s`;

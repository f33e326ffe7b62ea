/** How long a proxy, its gateways and its routes take to stop. A drain or a shutdown of their node stops them at the same time. */

/**
 * Seconds from when a proxy is told to stop, or has started a new configuration, until it closes the old listeners. It takes no
 * new connections meanwhile, so that its last clients can send their requests. It doesn't answer ARP either, and its host gives
 * up on it after three seconds of that.
 */
const HANDSHAKE_SECONDS = 2;

/** Seconds that requests get to finish after that. A reload lets them run for as long as they take. */
const GRACE_SECONDS = 5;

/** Settings of Caddy's HTTP app. */
export const PROXY_STOP = { shutdown_delay: `${HANDSHAKE_SECONDS}s`, grace_period: `${GRACE_SECONDS}s` };

/** A gateway still has to take the proxy's last requests. */
export const GATEWAY_STOP = { ...PROXY_STOP, shutdown_delay: `${HANDSHAKE_SECONDS + 1}s` };

/**
 * Seconds that `routes` keeps its sites after it is told to stop. If its node is stopping, the proxy has been told by then, and
 * finishes its requests without a reload.
 */
export const WITHDRAWAL_SECONDS = HANDSHAKE_SECONDS + 1;

/** When swarm kills any of them. */
export const STOP_GRACE_PERIOD = `${HANDSHAKE_SECONDS + GRACE_SECONDS + 2}s`;

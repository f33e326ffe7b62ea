/** The ranges from which a swarm takes the subnets of its overlay networks. Tasks can't reach machines in those subnets. */
import { formatNetwork, type Network, overlap, parseNetwork, subnetAt } from '../ip-addresses';

/** Docker's default. */
const DOCKER_POOL: Network = { address: '10.0.0.0', prefix: 8 };

/** Docker's pool has 16 blocks of this size, each with room for 4,096 networks of the default size. */
const BLOCK_PREFIX = 12;
const BLOCKS = 2 ** (BLOCK_PREFIX - DOCKER_POOL.prefix);

/** The search begins at 10.160.0.0/12, as LANs, VPNs and clouds prefer lower addresses. */
const FIRST_BLOCK = 10;

/** Contains the first 256 overlay networks of the default size. */
const FIRST_NETWORKS_PREFIX = 16;

/**
 * Returns the pool for a new swarm: Docker's own, or, if a node is in that, a block of it without a node. Settings that
 * count on 10.0.0.0/8, such as a proxy's trusted networks, hold for both.
 * @param addresses of the nodes; names and IPv6 addresses don't count
 * @returns undefined for Docker's pool, also if no block fits
 */
export function poolWithout(addresses: readonly string[], subnetSize: number): string | undefined {
  const isFree = (pool: Network): boolean => !addresses.some((address) => contains(pool, address));
  if (isFree(DOCKER_POOL) || subnetSize <= BLOCK_PREFIX) return undefined;
  const blocks = Array.from({ length: BLOCKS }, (_, index) =>
    subnetAt(DOCKER_POOL, BLOCK_PREFIX - DOCKER_POOL.prefix, (FIRST_BLOCK + index) % BLOCKS),
  );
  const free = blocks.find(isFree);
  return free && formatNetwork(free);
}

/**
 * Returns the ranges that a swarm's overlay networks are in, including the ingress network: swarm allocates subnets
 * from the start of its pools, and hardly ever needs more than these.
 */
export function firstOverlayNetworks(pools: readonly string[] = [formatNetwork(DOCKER_POOL)]): Network[] {
  return pools.flatMap((text) => {
    const pool = parseNetwork(text);
    return pool ? [subnetAt(pool, Math.max(0, FIRST_NETWORKS_PREFIX - pool.prefix), 0)] : [];
  });
}

/** Returns the range of overlay networks that hides an address from tasks; undefined if there is none. */
export function rangeHiding(address: string, pools: readonly string[]): string | undefined {
  const range = firstOverlayNetworks(pools).find((one) => contains(one, address));
  return range && formatNetwork(range);
}

function contains(network: Network, address: string): boolean {
  const host = parseNetwork(`${address}/32`);
  return host !== undefined && overlap(network, host);
}

/**
 * A swarm takes the subnets of its overlay networks from address pools, by default from 10.0.0.0/8. Tasks can't reach a
 * machine whose address lies in such a subnet. This file chooses a pool that avoids the nodes, and finds such overlaps.
 */
import { formatNetwork, type Network, overlap, parseNetwork, subnetAt } from '../ip-addresses';

/** Docker's default. */
const DOCKER_POOL: Network = { address: '10.0.0.0', prefix: 8 };

/** Docker's pool has 16 blocks of this size, each with room for 4,096 networks of the default size. */
const BLOCK_PREFIX = 12;
const BLOCKS = 2 ** (BLOCK_PREFIX - DOCKER_POOL.prefix);

/** The search begins at 10.160.0.0/12, as LANs, VPNs and clouds prefer lower addresses. */
const FIRST_BLOCK = 10;

/** A range with this prefix length contains the first 256 overlay networks of the default size. */
const FIRST_NETWORKS_PREFIX = 16;

/**
 * Returns the pool for a new swarm. If no node has an address in 10.0.0.0/8, Docker's default stays. Otherwise the pool
 * is the first block of that range without a node: 10.160.0.0/12 for a node at 10.0.1.5. As the block lies within
 * 10.0.0.0/8, settings that rely on that range, such as a proxy's trusted networks, still work.
 * @param addresses of the nodes; names and IPv6 addresses don't count
 * @returns undefined for Docker's pool, also if no block fits
 */
export function poolWithout(addresses: readonly string[], subnetSize: number): string | undefined {
  const isFree = (pool: Network): boolean => !addresses.some((address) => contains(pool, address));
  // With networks of /12 or larger, a block has room for one at most, which the ingress network would take.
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
  const range = firstOverlayNetworks(pools).find((network) => contains(network, address));
  return range && formatNetwork(range);
}

function contains(network: Network, address: string): boolean {
  const host = parseNetwork(`${address}/32`);
  return host !== undefined && overlap(network, host);
}

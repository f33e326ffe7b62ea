/** Checks whether the addresses of machines collide with the overlay networks of the swarm. */
import { knownText } from '../components/deferred';
import { type Network, parseNetwork } from '../core/ip-addresses';
import type { Problem } from '../core/problem';
import { rangeHiding } from '../core/swarm/address-pools';
import type { EnvironmentFile, NodeEntry } from './schema';

interface DeclaredAddress {
  /** Name of the machine. */
  name: string;
  text: string;
  network: Network;
}

/** Lists the IPv4 addresses of machines: their `address` and `host`, where these are known and aren't names. */
export function addressesOf(machines: readonly Pick<NodeEntry, 'name' | 'address' | 'host'>[]): DeclaredAddress[] {
  return machines.flatMap(({ name, address, host }) =>
    [...new Set([address, host].map(knownText))].flatMap((text) => {
      const network = parseNetwork(`${text ?? ''}/32`);
      return network && text !== undefined ? [{ name, text, network }] : [];
    }),
  );
}

/**
 * Warns of machines whose addresses lie in a declared address pool. Tasks on an overlay network, including
 * all that publish a port, look for such an address in the overlay network and never reach the LAN. This is no error
 * because the range of an existing swarm can only be changed by rebuilding it.
 */
export function addressWarnings({ cluster, nodes }: Pick<EnvironmentFile, 'cluster' | 'nodes'>): Problem[] {
  const unreachable = addressesOf(nodes).flatMap(({ name, text }) => {
    const range = rangeHiding(text, cluster.defaultAddressPools ?? []);
    return range === undefined ? [] : [{ machine: `${name} (${text})`, range }];
  });
  if (unreachable.length === 0) return [];
  const machines = unreachable.map(({ machine }) => machine).join(', ');
  const ranges = [...new Set(unreachable.map(({ range }) => range))].join(' and ');
  const message =
    `the swarm's overlay networks use ${ranges}, so tasks can't reach machines of your LAN in that range, such as ` +
    `${machines}; remove the key before the swarm is created, and it takes a free range (changing it later rebuilds ` +
    'the swarm)';
  return [{ path: 'cluster.defaultAddressPools', message }];
}

/**
 * Finds machines that send from another address than they advertise. Docker gives its VXLAN interfaces no source
 * address (moby 26.1.5, overlay/ov_utils.go), so the machine's routes choose it. Such a node is Ready, but the other
 * nodes drop the overlay traffic of its tasks.
 */
import { isIP } from 'node:net';
import { canonicalAddress } from '../../ip-addresses';
import { type PreflightFinding } from './machine';
import { sampleOf } from './reachability';

/** Returns the addresses to which a machine's routes are checked. @param all the advertise addresses */
export function destinationsOf(address: string, all: readonly string[]): string[] {
  return sampleOf(all).filter((other) => other !== address && isIP(other) === isIP(address));
}

/**
 * Returns a finding if any route of the machine has another source than its advertise address. It is only a warning, as
 * a rule for source NAT may correct the address afterwards.
 * @param address its advertise address
 * @param sources the address that it sends from, by destination
 */
export function sourceFindings(
  machine: string,
  address: string,
  sources: ReadonlyMap<string, string>,
): PreflightFinding[] {
  const wrong = [...sources].find(([, source]) => canonicalAddress(source) !== canonicalAddress(address));
  if (!wrong) return [];
  const [destination, source] = wrong;
  return [
    {
      subject: machine,
      severity: 'warning',
      cause: `it sends from ${source} to ${destination}, but advertises ${address}`,
      why: 'other nodes drop its overlay traffic, and their firewalls may not let it join',
      fix: `set \`src ${address}\` in its route to the other nodes, or advertise ${source}`,
    },
  ];
}

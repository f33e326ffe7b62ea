/** Chooses a node's advertise address, at which the other nodes reach it, among the addresses of its machine. */
import { isIP } from 'node:net';
import { canonicalAddress } from '../../ip-addresses';
import { checkAddress } from '../membership/rules';

/** A machine's address with global scope, and its interface. */
export interface InterfaceAddress {
  interface: string;
  address: string;
}

/** The chosen address, or why none could be chosen. */
export type AddressChoice = { address: string } | { cause: string; fix: string };

/** Interfaces of containers and virtual machines, which other machines can't reach. */
const VIRTUAL = /^(lo|docker0|docker_gwbridge|br-[0-9a-f]{12}|veth.*|virbr\d+|lxcbr\d+|lxdbr\d+|cni\d+|podman\d+)$/;

const GIVE_ONE = 'set `address` of the node to the address that the other nodes reach it at';

/**
 * Chooses the advertise address of a machine without a configured one:
 * 1. the former one, because a node's address can't change;
 * 2. the address of its SSH server, if it is the machine's own and not that of a router in front of it;
 * 3. its only address, ignoring bridges of Docker and virtual machines; IPv4 is preferred to IPv6.
 *
 * Only chooses an address that the machine has, and never one of several equally good ones.
 * @param addresses undefined if they are unknown
 * @param sshHost address or host name of the SSH server; a host name is ignored
 * @param former the address that was chosen before
 */
export function chooseAdvertiseAddress(
  addresses: readonly InterfaceAddress[] | undefined,
  sshHost: string,
  former?: string,
): AddressChoice {
  if (!addresses && former !== undefined) return { address: former };
  if (!addresses)
    return { cause: 'its addresses are unknown: `ip address` failed', fix: `install iproute2, or ${GIVE_ONE}` };
  const usable = addresses.filter(isUsable);
  const kept = [former, sshHost].find((wanted) => wanted !== undefined && usable.some(at(wanted)));
  if (kept !== undefined) return { address: canonicalAddress(kept) };
  const nonVirtual = usable.filter((entry) => !VIRTUAL.test(entry.interface));
  const ofIPv4 = nonVirtual.filter(({ address }) => isIP(address) === 4);
  const candidates = ofIPv4.length > 0 ? ofIPv4 : nonVirtual;
  const [choice] = candidates;
  if (!choice) return { cause: `it has no address that other machines can reach${listed(usable)}`, fix: GIVE_ONE };
  const alternatives = candidates.filter(({ address }) => address !== choice.address);
  if (alternatives.length === 0) return { address: choice.address };
  return { cause: `it has several addresses${listed(candidates)}`, fix: GIVE_ONE };
}

/**
 * Parses the output of `ip -oneline address`. Leaves out IPv6 addresses that won't last: temporary ones (RFC 8981),
 * deprecated ones, and those in conflict with another machine.
 */
export function parseAddresses(output: string): InterfaceAddress[] {
  return output.split('\n').flatMap((line) => {
    const [, name = '', address = '', rest = ''] = /^\d+: +(\S+) +inet6? ([^\s/]+)(.*)$/.exec(line) ?? [];
    const lasts = / scope global\b/.test(rest) && !/ (temporary|deprecated|dadfailed)\b/.test(rest);
    return lasts ? [{ interface: name, address: canonicalAddress(address) }] : [];
  });
}

function isUsable({ address }: InterfaceAddress): boolean {
  return checkAddress(address, '').length === 0;
}

function at(wanted: string): (one: InterfaceAddress) => boolean {
  return ({ address }) => address === canonicalAddress(wanted);
}

function listed(addresses: readonly InterfaceAddress[]): string {
  if (addresses.length === 0) return '';
  return `: ${addresses.map((one) => `${one.address} (${one.interface})`).join(', ')}`;
}

/** Arithmetic on IP addresses and networks, for the whole project. */
import { isIP, isIPv4 } from 'node:net';
import ipaddr from 'ipaddr.js';

/*
 * Text is checked with node:net before ipaddr.js parses it: ipaddr.js also accepts spellings that Docker refuses, such as
 * 127.1 and 0x7f.0.0.1.
 */

/** An IPv4 network such as 10.20.0.0/16. */
export interface Network {
  /** The first address of the network. */
  address: string;
  /** Prefix length, 0 to 32. */
  prefix: number;
}

/** Returns the canonical spelling of an IP address (RFC 5952 for IPv6), and any other text unchanged. */
export function canonicalAddress(address: string): string {
  // An address with a zone, such as `fe80::1%eth0`, stays as it is too.
  if (isIP(address) !== 6 || address.includes('%')) return address;
  return ipaddr.IPv6.parse(address).toRFC5952String();
}

/** Returns the address in `10.77.0.11:2377` or `[fd00::1]:2377`. */
export function hostOf(addressAndPort: string): string {
  return canonicalAddress(addressAndPort.replace(/:\d+$/, '').replace(/^\[(.*)\]$/, '$1'));
}

/**
 * Splits `10.20.0.7/16` or `fd00::7/64` into address and prefix length. The address may have bits after the prefix, as
 * on a network interface. Returns undefined for any other text.
 */
export function parseCidr(text: string): { address: string; prefix: number } | undefined {
  const [address = '', digits = '', ...more] = text.split('/');
  const longest = { 0: -1, 4: 32, 6: 128 }[isIP(address)] ?? -1;
  const prefix = Number(digits);
  if (more.length > 0 || address.includes('%') || !/^\d{1,3}$/.test(digits) || prefix > longest) return undefined;
  return { address, prefix };
}

/**
 * Parses an IPv4 network. Returns undefined for any other text, including `10.20.0.7/16`, which has bits after the
 * prefix.
 */
export function parseNetwork(text: string): Network | undefined {
  const cidr = parseCidr(text);
  if (!cidr || !isIPv4(cidr.address)) return undefined;
  return firstAddress(cidr) === cidr.address ? cidr : undefined;
}

export function formatNetwork({ address, prefix }: Network): string {
  return `${address}/${prefix}`;
}

/** Returns true if the networks have an address in common. */
export function overlap(one: Network, other: Network): boolean {
  return ipaddr.IPv4.parse(one.address).match(ipaddr.IPv4.parse(other.address), Math.min(one.prefix, other.prefix));
}

/**
 * Returns true if `address` is in the network that `cidr` is in. The address may also be a host name, which never is.
 */
export function isInNetwork(address: string, cidr: { address: string; prefix: number }): boolean {
  if (isIP(address) === 0 || isIP(address) !== isIP(cidr.address)) return false;
  return ipaddr.parse(address).match(ipaddr.parse(cidr.address), cidr.prefix);
}

/** Returns the network address, 10.20.0.0 for 10.20.0.7/16. */
export function firstAddress({ address, prefix }: Network): string {
  return ipaddr.IPv4.networkAddressFromCIDR(`${address}/${prefix}`).toString();
}

/** Returns the broadcast address, 10.20.255.255 for 10.20.0.7/16. */
export function lastAddress({ address, prefix }: Network): string {
  return ipaddr.IPv4.broadcastAddressFromCIDR(`${address}/${prefix}`).toString();
}

/** Networks without a route from the internet (RFC 1918, RFC 6598). */
const PRIVATE_RANGES = ['private', 'carrierGradeNat'];

/** Returns true if the whole network is in a private range. */
export function isPrivate(network: Network): boolean {
  const ranges = [firstAddress(network), lastAddress(network)].map((address) => ipaddr.IPv4.parse(address).range());
  return ranges[0] === ranges[1] && PRIVATE_RANGES.includes(ranges[0] ?? '');
}

/** Ranges of both families without a route from the internet. */
const LOCAL_RANGES = [...PRIVATE_RANGES, 'uniqueLocal', 'linkLocal', 'loopback'];

/** Returns true for an IPv4 or IPv6 address outside of the private and local ranges. */
export function isPublicAddress(address: string): boolean {
  return isIP(address) !== 0 && !LOCAL_RANGES.includes(ipaddr.process(address.replace(/%.*/, '')).range());
}

/** Networks for examples, which no computer on the internet has (RFC 5737). */
const EXAMPLE_NETWORKS = ['192.0.2.0', '198.51.100.0', '203.0.113.0'].map((address) => ({ address, prefix: 24 }));

/** Returns true if the whole network is in a range for examples. */
export function isExample({ address, prefix }: Network): boolean {
  return EXAMPLE_NETWORKS.some((example) => prefix >= example.prefix && isInNetwork(address, example));
}

/** Divides a network into 2 to the power of `bits` subnets of equal size, and returns the one at `index`. */
export function subnetAt(network: Network, bits: number, index: number): Network {
  const prefix = network.prefix + bits;
  const first = ipaddr.IPv4.parse(network.address)
    .toByteArray()
    .reduce((sum, byte) => sum * 256 + byte, 0);
  const number = first + index * 2 ** (32 - prefix);
  const bytes = [24, 16, 8, 0].map((shift) => Math.floor(number / 2 ** shift) % 256);
  return { address: new ipaddr.IPv4(bytes).toString(), prefix };
}

/** The address of an Ethernet card, as `ip link` prints it. */
export const MAC_ADDRESS = /^[0-9a-fA-F]{2}(:[0-9a-fA-F]{2}){5}$/;

import { isIP } from 'node:net';
import ipaddr from 'ipaddr.js';

/** Ranges without a route from the internet. Tailscale uses that of carrier-grade NAT. */
const LOCAL_RANGES = ['private', 'carrierGradeNat', 'uniqueLocal', 'linkLocal', 'loopback'];

/** Domains for private networks (RFC 6761, 6762 with its appendix G, 8375), and that of Tailscale. */
const LOCAL_NAME = /(^localhost|\.(localhost|localdomain|local|lan|home|internal|home\.arpa|ts\.net))\.?$/i;

/** False if an address or name plainly belongs to a private network. A name without dots may be an alias for any machine. */
export function mayBePublic(host: string): boolean {
  if (isIP(host) === 0) return !LOCAL_NAME.test(host);
  return !LOCAL_RANGES.includes(ipaddr.process(host.replace(/%.*/, '')).range());
}

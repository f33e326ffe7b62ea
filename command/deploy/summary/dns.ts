/** Checks whether DNS points each site's name at the HTTPS proxies, and works out the records that it should have. */
import { lookup } from 'node:dns/promises';
import { isIP } from 'node:net';
import { hostFor } from '../../../core/https/sites';
import { canonicalAddress, isPublicAddress } from '../../../core/ip-addresses';
import { untilAborted } from '../../../core/time-limit';

/** Returns the addresses of a name; none if it doesn't exist. @throws Error if that can't be found out */
export type Resolver = (name: string) => Promise<string[]>;

const LOOKUP_MS = 5000;

/** Resolves like the programs of this computer, with its file of hosts. */
export async function resolveHere(name: string): Promise<string[]> {
  if (isLocalhost(name)) return ['127.0.0.1'];
  try {
    const resolved = await untilAborted(AbortSignal.timeout(LOOKUP_MS), lookup(name, { all: true }));
    return resolved.map(({ address }) => address);
  } catch (error) {
    if (['ENOTFOUND', 'ENODATA'].includes((error as NodeJS.ErrnoException).code ?? '')) return [];
    throw error;
  }
}

/** Browsers and curl resolve these names themselves (RFC 6761). */
function isLocalhost(name: string): boolean {
  return /(^|\.)localhost$/.test(name);
}

export interface DnsFinding {
  name: string;
  /** Why the name may not lead to the proxies; undefined if it does. */
  warning?: string;
  /** The records that it should have, as name, type and value. */
  records: string[][];
}

/**
 * Returns a finding for each of the sites' names that isn't an IP address.
 * @param targets addresses or host names of the proxies
 * @param publicNames the names that Let's Encrypt has to reach
 */
export async function checkDns(
  names: readonly string[],
  targets: readonly string[],
  resolve: Resolver,
  publicNames: readonly string[] = [],
): Promise<DnsFinding[]> {
  const domains = names.filter((name) => !isIP(name));
  if (domains.length === 0) return [];
  // Returns an empty list for a name that doesn't exist, and undefined if DNS doesn't answer.
  const addressesOf = async (name: string): Promise<string[] | undefined> =>
    (isIP(name) ? [name] : await resolve(hostFor(name)).catch(() => undefined))?.map(canonicalAddress);
  const [addressesOfTargets, addressesOfDomains] = await Promise.all([
    Promise.all(targets.map(addressesOf)),
    Promise.all(domains.map(addressesOf)),
  ]);
  const proxyIps = addressesOfTargets.flatMap((addresses) => addresses ?? []);
  // A single host name as the target becomes a CNAME, as the addresses of a load balancer change. A name can have only
  // one CNAME, so several targets are replaced by their addresses, as far as they have any.
  const isAlias = targets.length === 1 && !isIP(targets[0] ?? '');
  const recordValues = new Set(
    targets.flatMap((target, index) =>
      isAlias || !addressesOfTargets[index]?.length ? target : addressesOfTargets[index],
    ),
  );
  const typeOf = (value: string): string => ({ 4: 'A', 6: 'AAAA' })[isIP(value)] ?? 'CNAME';
  const areAllPrivate = proxyIps.length > 0 && !proxyIps.some(isPublicAddress);
  return domains.map((name, index) => {
    const isPublic = publicNames.includes(name);
    if (isPublic && areAllPrivate)
      return { name, warning: privateWarningOf(name, addressesOfDomains[index], proxyIps), records: [] };
    // A name can't point at itself, and Let's Encrypt can't reach a private address.
    const usable = [...recordValues].filter(
      (value) => value !== name && !(isPublic && isIP(value) && !isPublicAddress(value)),
    );
    return {
      name,
      warning: warningOf(name, addressesOfDomains[index], proxyIps),
      records: isLocalhost(name) ? [] : usable.map((value) => [name, typeOf(value), value]),
    };
  });
}

/**
 * Returns the warning for a name that Let's Encrypt has to reach, if only private addresses of the proxies are known.
 * Any public address in DNS is accepted then, as it may lead to a proxy.
 */
function privateWarningOf(
  name: string,
  resolved: readonly string[] | undefined,
  proxyIps: readonly string[],
): string | undefined {
  if (!resolved) return warningOf(name, resolved, proxyIps);
  if (resolved.some(isPublicAddress)) return undefined;
  return (
    `${name} has no public address in DNS, and Let’s Encrypt can’t reach ${proxyIps.join(', ')}; point it at the ` +
    'public address that leads to a proxy, and put that into https.addresses'
  );
}

function warningOf(
  name: string,
  resolved: readonly string[] | undefined,
  proxyIps: readonly string[],
): string | undefined {
  if (!resolved) return `it is unknown where ${name} points: DNS doesn’t answer`;
  if (resolved.length === 0) return `${name} is not in DNS yet`;
  if (proxyIps.length === 0) return `it is unknown whether ${name} points at the proxies: their names aren’t in DNS`;
  const otherIps = resolved.filter((address) => !proxyIps.includes(address));
  if (otherIps.length === 0) return undefined;
  const listed = otherIps.join(', ');
  return `${name} points at ${listed}, which is no proxy; if that leads to one, add it to https.addresses`;
}

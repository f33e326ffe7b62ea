/** Compares what DNS says of the sites' names with the addresses of the proxies. */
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
    const found = await untilAborted(AbortSignal.timeout(LOOKUP_MS), lookup(name, { all: true }));
    return found.map(({ address }) => address);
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
  const addressesOf = async (name: string): Promise<string[] | undefined> =>
    (isIP(name) ? [name] : await resolve(hostFor(name)).catch(() => undefined))?.map(canonicalAddress);
  const [ofTargets, ofDomains] = await Promise.all([
    Promise.all(targets.map(addressesOf)),
    Promise.all(domains.map(addressesOf)),
  ]);
  const own = ofTargets.flatMap((addresses) => addresses ?? []);
  // The addresses of a load balancer change, and a name can have only one CNAME.
  const isAlias = targets.length === 1 && !isIP(targets[0] ?? '');
  const values = new Set(
    targets.flatMap((target, index) => (isAlias || !ofTargets[index]?.length ? target : ofTargets[index])),
  );
  const typeOf = (value: string): string => ({ 4: 'A', 6: 'AAAA' })[isIP(value)] ?? 'CNAME';
  const areAllPrivate = own.length > 0 && !own.some(isPublicAddress);
  return domains.map((name, index) => {
    const isPublic = publicNames.includes(name);
    if (isPublic && areAllPrivate) return { name, warning: privateWarningOf(name, ofDomains[index], own), records: [] };
    const usable = [...values].filter(
      (value) => value !== name && !(isPublic && isIP(value) && !isPublicAddress(value)),
    );
    return {
      name,
      warning: warningOf(name, ofDomains[index], own),
      records: isLocalhost(name) ? [] : usable.map((value) => [name, typeOf(value), value]),
    };
  });
}

/** Judges a name for Let's Encrypt if only private addresses of the proxies are known. Any public one may lead to them. */
function privateWarningOf(
  name: string,
  found: readonly string[] | undefined,
  own: readonly string[],
): string | undefined {
  if (!found) return warningOf(name, found, own);
  if (found.some(isPublicAddress)) return undefined;
  return (
    `${name} has no public address in DNS, and Let’s Encrypt can’t reach ${own.join(', ')}; point it at the public ` +
    'address that leads to a proxy, and put that into https.addresses'
  );
}

function warningOf(name: string, found: readonly string[] | undefined, own: readonly string[]): string | undefined {
  if (!found) return `it is unknown where ${name} points: DNS doesn’t answer`;
  if (found.length === 0) return `${name} is not in DNS yet`;
  if (own.length === 0) return `it is unknown whether ${name} points at the proxies: their names aren’t in DNS`;
  const others = found.filter((address) => !own.includes(address));
  if (others.length === 0) return undefined;
  return `${name} points at ${others.join(', ')}, which is no proxy; if that leads to one, add it to https.addresses`;
}

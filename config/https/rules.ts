/** Rules for the key `https` that involve several of its settings, or the rest of the environment. */
import { isIP, isIPv4 } from 'node:net';
import { knownText, knownTexts } from '../../components/deferred';
import { HTTP_PORT, isWildcard, namesIssuedBy, type Proxies, publishedPorts, type Site } from '../../core/https/sites';
import { isPublicAddress } from '../../core/ip-addresses';
import type { Problem } from '../../core/problem';
import { grouped } from '../../core/records';
import { hasStandIn } from '../../core/stand-ins';
import type { EnvironmentFile } from '../schema';
import { LETS_ENCRYPT, type SiteEntry } from '../schema/https';
import type { Models } from './routes';

/**
 * Names that no public authority certifies: those without a dot, such as `nas`, and those with a private ending, such
 * as `nas.lan`. Sources: RFC 6761, 6762 (with appendix G) and 8375.
 */
const PRIVATE_NAME = /^[^.]+$|\.(local|localhost|test|invalid|example|internal|lan|home|corp|home\.arpa)$/;

/** New certificates in seven days. Source: https://letsencrypt.org/docs/rate-limits/ */
const RATE_LIMITS = { eachName: 5, eachDomain: 50 };

/** The limit of bcrypt, which ignores further bytes of a password or refuses it. */
const LONGEST_PASSWORD_BYTES = 72;

/** The sites of an environment or an application, and the settings of the proxies that decide on their certificates. */
type Served = Pick<Proxies, 'sites' | 'http' | 'acme'>;

export function sitePath({ names, key = names[0] }: Pick<Site, 'key' | 'names'>): string {
  return `https.sites["${key}"]`;
}

/** Reports a name that occurs twice, a second IP address among the names, and names that ACME can't certify. */
export function nameProblems(proxies: Served): Problem[] {
  const all = proxies.sites.flatMap((site) => site.names.map((name) => ({ name, site })));
  const firstIpAddress = all.find(({ name }) => isIPv4(name));
  return all.flatMap((entry) => {
    const { name, site } = entry;
    const first = all.find((other) => other.name === name) ?? entry;
    const problemOf = (): string | undefined => {
      if (first !== entry)
        return `${name} is a name of ${first.site.key ?? first.site.names[0]} already; remove one of them`;
      if (isIPv4(name) && firstIpAddress !== entry) {
        return `only one name of all sites can be an IP address, as clients send no server name for an address; ${firstIpAddress?.name} is one already`;
      }
      const refusal = site.issuer === 'acme' ? acmeRefusal(name, proxies) : undefined;
      return refusal && `${refusal}; set issuer: internal, or give it a certificateFile`;
    };
    const message = problemOf();
    return message === undefined ? [] : [{ path: sitePath(site), message }];
  });
}

/** Returns why the ACME server can't certify a name; undefined if it can, or if the name is still unknown. */
function acmeRefusal(name: string, { http, acme }: Served): string | undefined {
  if (!http) return `ACME needs port ${HTTP_PORT} for ${name}, but https.http is false`;
  if (hasStandIn(name)) return undefined;
  if (isWildcard(name)) return `ACME only certifies ${name} by a challenge in DNS, which the proxies can’t answer`;
  if (isIPv4(name)) return `${name} is an address, but the proxies only order certificates for domains`;
  const isRefused = acme.directory === LETS_ENCRYPT && PRIVATE_NAME.test(name);
  return isRefused ? `Let’s Encrypt doesn’t certify the private name ${name}` : undefined;
}

/** True if a site gets its certificates from Let's Encrypt or its staging server. */
export function usesLetsEncrypt({ sites, acme }: Served): boolean {
  return /^https:\/\/[\w-]+\.api\.letsencrypt\.org\//.test(acme.directory) && namesIssuedBy('acme', sites).length > 0;
}

/**
 * Reports a contact for which Let's Encrypt opens no account. Source: letsencrypt/boulder, policy/pa.go, ValidEmail.
 */
export function emailProblems(proxies: Served): Problem[] {
  const domain = proxies.acme.email?.split('@')[1]?.toLowerCase();
  if (domain === undefined || !usesLetsEncrypt(proxies)) return [];
  // `home.arpa` is let through: unlike the other private endings, arpa is a real top-level domain.
  const isRefused = /^example\.(com|net|org)$/.test(domain) || (PRIVATE_NAME.test(domain) && !domain.endsWith('.arpa'));
  const message = `Let’s Encrypt refuses addresses at ${domain}, and would issue no certificate; set your own, or remove the key`;
  return isRefused ? [{ path: 'https.email', message }] : [];
}

/**
 * Warns if Let's Encrypt can't reach the proxies, because their addresses are private.
 * @param proxyNodes names of the nodes that run a proxy
 */
export function privateAddressWarnings(
  file: EnvironmentFile,
  proxies: Served,
  proxyNodes: readonly string[],
): Problem[] {
  const unreachable = usesLetsEncrypt(proxies) ? privateAddresses(file, proxyNodes) : [];
  if (unreachable.length === 0) return [];
  const message =
    `Let’s Encrypt can’t reach the proxies at ${unreachable.join(', ')}; set the public address that leads to them, ` +
    'such as that of your router, or set https.issuer: internal';
  return [{ path: 'https.addresses', message }];
}

function privateAddresses({ https, machines, nodes, hosts }: EnvironmentFile, proxyNodes: readonly string[]): string[] {
  const isPrivate = (text: string): boolean => isIP(text) !== 0 && !isPublicAddress(text);
  if (https?.addresses) {
    // The list is fine if it has one public address. The private ones are then for clients in the same network.
    const given = https.addresses.map((address) => knownText(address) ?? '');
    return given.every(isPrivate) ? given : [];
  }
  if (machines.kind === 'aws') return machines.publicAddresses ? [] : ['their private addresses'];
  if (machines.kind === 'containers') return ['127.0.0.1'];
  // The lab has no route to Let's Encrypt at all.
  if (machines.kind === 'uml') return [];
  return nodes
    .filter(({ name }) => proxyNodes.includes(name))
    .map(({ host, address, network }) => {
      const hasStaticAddress = (hosts.network ?? network) !== undefined;
      const endpoint = hasStaticAddress ? address : (host ?? address);
      return knownText(endpoint) ?? '';
    })
    .filter(isPrivate);
}

export function userProblems({ users }: SiteEntry, at: string): Problem[] {
  if (users && Object.keys(users).length === 0) {
    return [{ path: `${at}.users`, message: 'is empty; add a user, or remove the key to let everybody in' }];
  }
  return Object.entries(knownTexts(users ?? {}))
    .filter(([, password]) => /\p{Cc}/u.test(password) || Buffer.byteLength(password) > LONGEST_PASSWORD_BYTES)
    .map(([user]) => ({
      path: `${at}.users.${user}`,
      message: `a password must be one line of at most ${LONGEST_PASSWORD_BYTES} bytes, without a line break at its end`,
    }));
}

/** Reports services that publish a port of the proxies. */
export function takenPorts(proxies: Served, models: Models): Problem[] {
  const needed = publishedPorts(proxies);
  const canDoWithoutHttp = namesIssuedBy('acme', proxies.sites).length === 0;
  return [...models].flatMap(([stack, model]) =>
    Object.entries(typeof model === 'string' ? {} : model.services).flatMap(([service, { ports }]) =>
      ports
        .filter(({ published = 0, protocol }) => protocol === 'tcp' && needed.includes(published))
        .map(({ published }) => ({
          path: `stacks.${stack}`,
          message:
            `${stack}_${service} publishes port ${published}, which the proxies of https need; remove it from the ` +
            `compose file, as a site needs no published port${published === HTTP_PORT && canDoWithoutHttp ? ', or set https.http: false' : ''}`,
        })),
    ),
  );
}

/**
 * Warns if the proxies, which each order their own certificates, would pass a limit of Let's Encrypt at their start.
 */
export function rateLimitWarnings({ sites, acme }: Served, proxyCount: number): Problem[] {
  const names = acme.directory === LETS_ENCRYPT ? namesIssuedBy('acme', sites) : [];
  const counts = [
    ...(names.length > 0 ? [{ what: 'each name', count: proxyCount, limit: RATE_LIMITS.eachName }] : []),
    ...[...grouped(names, registeredDomain)].map(([what, { length }]) => ({
      what,
      count: length * proxyCount,
      limit: RATE_LIMITS.eachDomain,
    })),
  ];
  return counts
    .filter(({ count, limit }) => count > limit)
    .map(({ what, count, limit }) => ({
      path: 'https',
      message:
        `${proxyCount} proxies need ${count} certificates for ${what}, but Let’s Encrypt issues ${limit} new ones a ` +
        'week; name fewer https.nodes, or add names and proxies over several weeks',
    }));
}

/** An estimate without the Public Suffix List: two labels, or three under the likes of co.uk. */
function registeredDomain(name: string): string {
  return /[^.]+\.((com?|org|net|ac|gov|edu)\.[a-z]{2}|[^.]+)$/.exec(name)?.[0] ?? name;
}

/** The sites that the proxies serve, and the names that the proxies have in the swarm. */
import { createHash } from 'node:crypto';

/** Name of the generated stack with the proxies, and with the routes of the environment's own sites. */
export const HTTPS_STACK = 'https';

const ROUTES_STACK_PREFIX = `${HTTPS_STACK}--`;

/** Leaves room for the name of a gateway within the 63 characters of a service's name. */
const MAX_ROUTES_STACK_LENGTH = 40;

/**
 * Returns the name of the generated stack with the routes of an application's sites, such as `https--shop-pr-12`. A
 * name that would be too long or empty ends in a hash.
 */
export function routesStackName(application: string): string {
  const words = application.toLowerCase().match(/[a-z\d]+/g) ?? [];
  const name = ROUTES_STACK_PREFIX + words.join('-');
  if (words.length > 0 && name.length <= MAX_ROUTES_STACK_LENGTH) return name;
  const hash = createHash('sha256').update(application).digest('hex').slice(0, 8);
  return name.slice(0, MAX_ROUTES_STACK_LENGTH - hash.length) + hash;
}

/** True for a generated stack: that of the proxies, or that of an application's routes. */
export function isHttpsStack(stack: string | undefined): boolean {
  return stack === HTTPS_STACK || stack?.startsWith(ROUTES_STACK_PREFIX) === true;
}

/** The proxies' service. It has the ports and the certificates, and no change of a site changes it. */
export const PROXY_SERVICE = 'tls-proxy';

/** The service that hands the sites of its stack to the proxy on its node. */
export const ROUTES_SERVICE = 'routes';

/** The volumes of the stack, by their names in its compose file. */
export const PROXY_VOLUMES = {
  /** A proxy's certificates and ACME account. */
  certificates: 'data',
  /** The sites of each stack, which the services `routes` write and the proxy reads; see parts.sh. */
  routes: 'routes',
  /** The sockets of the gateways. */
  gateways: 'gateways',
} as const;

/** Label of the nodes that run a proxy. */
export const PROXY_LABEL = { key: 'pulumi-swarm.https', value: 'proxy' } as const;

export const HTTP_PORT = 80;
export const HTTPS_PORT = 443;

/** Where a certificate comes from: an ACME server, the environment's internal authority, or the user. */
export type Issuer = 'acme' | 'internal' | 'own';

/** Requests for a path and everything below it, and the service that gets them. */
export interface Route {
  /** `/`, or a path without a slash at its end. */
  path: string;
  /** Name in the swarm, `shop_web`. */
  service: string;
  port: number;
  /** Name in the swarm of the network on which a gateway reaches the service. */
  network: string;
}

export interface Site {
  /** Its name in messages and in the names of files. Default: the first of its names. */
  key?: string;
  /** Domains, wildcards like `*.example.org`, or an IPv4 address. The first one is the site's main name. */
  names: readonly [string, ...string[]];
  /** Those of the names that redirect to the first one. */
  redirects: readonly string[];
  /** True to compress responses. */
  compress: boolean;
  /** Headers of all responses. An empty text removes one. */
  headers: Readonly<Record<string, string>>;
  /** One of them has the path `/`. */
  routes: readonly Route[];
  issuer: Issuer;
  /** With the issuer `own`: the certificate and its intermediates, PEM. */
  chain?: string;
  /** Names for basic authentication; empty if the site needs no login. */
  users: readonly string[];
  /** Addresses and networks of the clients that are let in; empty for all. */
  allow: readonly string[];
  /** The text of the page that the proxies answer with, instead of asking the services. Default: no maintenance. */
  maintenance?: string;
}

/** Everything that the proxies' stack is generated from. It has no secrets. */
export interface Proxies {
  image: string;
  sites: readonly Site[];
  /** True if the proxies have the internal authority, for these sites or those of applications. */
  hasAuthority: boolean;
  /** True if there is more than one proxy. */
  areSeveral: boolean;
  /** False if port 80 is left to a stack. */
  http: boolean;
  /** Networks of further proxies in front of these, such as a CDN. Their X-Forwarded-For header is trusted. */
  trustedProxies: readonly string[];
  acme: { directory: string; email?: string; certificateAuthority?: string };
}

/** The output `access.https` of an environment. */
export interface HttpsAccess {
  /** Addresses or host names that DNS has to point at. */
  addresses: string[];
  /** The port at which clients reach the sites, unless it is 443. */
  port?: number;
  /** Set if names with the issuer `acme` need public addresses. */
  usesLetsEncrypt?: true;
  /** The certificate of the internal authority, PEM, if a site uses it. */
  rootCertificate?: string;
}

/** Returns the beginning of a site's URLs, such as `https://localhost:8443`. */
export function originOf(name: string, port = HTTPS_PORT): string {
  return port === HTTPS_PORT ? `https://${name}` : `https://${name}:${port}`;
}

export function publishedPorts({ http }: Pick<Proxies, 'http'>): number[] {
  return http ? [HTTP_PORT, HTTPS_PORT] : [HTTPS_PORT];
}

export function namesIssuedBy(issuer: Issuer, sites: readonly Pick<Site, 'names' | 'issuer'>[]): string[] {
  return sites.filter((site) => site.issuer === issuer).flatMap(({ names }) => names);
}

export function isWildcard(name: string): boolean {
  return name.startsWith('*.');
}

/** Returns a name that clients can ask for: for a wildcard, one that it stands for. */
export function hostFor(name: string): string {
  return name.replace('*', 'any-name');
}

/** Names of the configs and secrets of the generated stacks. */
export const FILES = {
  serve: 'serve.sh',
  routes: 'routes.sh',
  parts: 'parts.sh',
  gateway: 'gateway.sh',
  gatewayConfiguration: 'gateway.json',
  ready: 'ready.sh',
  part: 'part.txt',
  configuration: 'caddy.json',
  relay: 'relay.json',
  acmeAuthority: 'acme-authority.crt',
  rootCertificate: 'root.crt',
  rootKey: 'root.key',
  chain: (site: Pick<Site, 'key' | 'names'>): string => `site-${fileNameOf(site)}.crt`,
  key: (site: Pick<Site, 'key' | 'names'>): string => `site-${fileNameOf(site)}.key`,
  /** @param number the position in {@link loginsOf}; names of users may have characters that swarm refuses here */
  password: (number: number): string => `password-${number}`,
};

function fileNameOf({ names, key = names[0] }: Pick<Site, 'key' | 'names'>): string {
  return key.replace('*', '_');
}

/** Lists the users of all sites, numbered from 1. */
export function loginsOf<Own extends Pick<Site, 'users'>>(
  sites: readonly Own[],
): { site: Own; user: string; number: number }[] {
  const all = sites.flatMap((site) => site.users.map((user) => ({ site, user })));
  return all.map((login, index) => ({ ...login, number: index + 1 }));
}

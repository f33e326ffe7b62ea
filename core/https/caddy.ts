/**
 * Generates Caddy's configuration. It is JSON, so no text of a user is syntax; braces, which Caddy would read as
 * placeholders, are refused by the schema or escaped. Works with Caddy 2.6 and later. Source: https://caddyserver.com/docs/json/
 */
import { isIPv4 } from 'node:net';
import {
  FILES,
  HTTP_PORT,
  HTTPS_PORT,
  HTTPS_STACK,
  isWildcard,
  loginsOf,
  namesIssuedBy,
  PROXY_SERVICE,
  type Proxies,
  type Route,
  type Site,
} from './sites';

/** Port on which the proxies ask each other for the answer to a challenge. It isn't published. */
const PEER_PORT = 8079;

/** A token has at least 128 bits in base64url (RFC 8555, section 8.3). */
const CHALLENGE_PATH = '^/\\.well-known/acme-challenge/[\\w-]{22,}$';

/** Seconds that requests get to finish when a proxy stops. It takes no new ones meanwhile. */
export const GRACE_SECONDS = 5;

const NOT_FOUND = { handle: [{ handler: 'static_response', status_code: 404 }] };

/** Caddy would hold back the headers of an event stream until its first event, and give a compressed part the plain file's range. */
export const COMPRESSIBLE = [{ not: [{ header: { Accept: ['*text/event-stream*'] } }, { header: { Range: ['*'] } }] }];

const BASICS = {
  // The API has no login, and every stack behind the proxy could reach it.
  admin: { disabled: true, config: { persist: false } },
  storage: { module: 'file_system', root: '/data/caddy' },
};

/** Returns the configuration with which a new proxy waits for the others, see serve.sh. */
export function relayConfiguration({ sites }: Proxies): object {
  return { ...BASICS, apps: { http: { servers: { http: httpServer(sites, namesIssuedBy('acme', sites)) } } } };
}

export function caddyConfiguration(proxies: Proxies): object {
  const { sites, http } = proxies;
  const ordered = namesIssuedBy('acme', sites);
  return {
    ...BASICS,
    apps: {
      http: {
        grace_period: `${GRACE_SECONDS}s`,
        servers: {
          https: httpsServer(proxies),
          ...(http && { http: httpServer(sites, ordered) }),
          ...(ordered.length > 0 && { peers: peerServer() }),
        },
      },
      tls: tls(proxies),
      ...(namesIssuedBy('internal', sites).length > 0 && { pki: internalAuthority() }),
    },
  };
}

function httpsServer({ sites, trustedProxies }: Proxies): object {
  const isBehindProxy = trustedProxies.length > 0;
  const ordered = namesIssuedBy('acme', sites);
  const logins = loginsOf(sites);
  const routesFor = (isWanted: (name: string) => boolean): object[] =>
    sites.flatMap((site) => {
      const host = site.names.filter(isWanted);
      const accounts = logins
        .filter((login) => login.site === site)
        .map(({ user, number }) => ({ username: user, password: `{env.PASSWORD_${number}}` }));
      const handle = [{ handler: 'subroute', routes: siteRoutes(site, accounts, isBehindProxy) }];
      return host.length === 0 ? [] : [{ match: [{ host }], handle, terminal: true }];
    });
  return {
    listen: [`:${HTTPS_PORT}`],
    // HTTP/3 would advertise a UDP port that isn't published.
    protocols: ['h1', 'h2'],
    automatic_https: {
      disable_redirects: true,
      skip_certificates: namesIssuedBy('own', sites),
      ignore_loaded_certificates: true,
    },
    // A client that asks for an address sends no name.
    tls_connection_policies: [{ default_sni: sites.flatMap(({ names }) => names).find((name) => isIPv4(name)) }],
    // Strict: the last address in X-Forwarded-For that isn't trusted counts, as a client can write those before it.
    ...(isBehindProxy && { trusted_proxies: { source: 'static', ranges: trustedProxies }, trusted_proxies_strict: 1 }),
    // The first match counts, and a wildcard must not take the name of another site.
    routes: [
      // A CDN may redirect challenges to HTTPS.
      ...(isBehindProxy && ordered.length > 0 ? [challengeRelay(ordered)] : []),
      ...routesFor((name) => !isWildcard(name)),
      ...routesFor(isWildcard),
      NOT_FOUND,
    ],
  };
}

function siteRoutes(site: Site, accounts: readonly object[], isBehindProxy: boolean): object[] {
  const { allow, routes, names, redirects } = site;
  const refusal = {
    match: [{ not: [{ [isBehindProxy ? 'client_ip' : 'remote_ip']: { ranges: allow } }] }],
    handle: [{ handler: 'static_response', status_code: 403 }],
  };
  const basic = { accounts, hash: { algorithm: 'bcrypt' }, hash_cache: {} };
  const login = { handle: [{ handler: 'authentication', providers: { http_basic: basic } }] };
  const longestFirst = routes.toSorted((one, other) => other.path.length - one.path.length);
  const client = isBehindProxy ? '{http.vars.client_ip}' : '{http.request.remote.host}';
  return [
    ...responseChanges(site),
    ...(allow.length > 0 ? [refusal] : []),
    ...(redirects.length > 0 ? [redirect(redirects, names[0])] : []),
    ...(accounts.length > 0 ? [login] : []),
    ...longestFirst.map((route) => proxy(route, client)),
  ];
}

function responseChanges({ headers, compress }: Site): object[] {
  const given = Object.entries(headers);
  const set = given.flatMap(([name, value]) => (value === '' ? [] : [[name, [value.replaceAll('{', '\\{')]] as const]));
  const removed = given.flatMap(([name, value]) => (value === '' ? name : []));
  // Deferred: after the service has set its own.
  const response = { set: Object.fromEntries(set), delete: removed, deferred: true };
  const encode = { handler: 'encode', encodings: { zstd: {}, gzip: {} }, prefer: ['zstd', 'gzip'] };
  return [
    ...(given.length > 0 ? [{ handle: [{ handler: 'headers', response }] }] : []),
    ...(compress ? [{ match: COMPRESSIBLE, handle: [encode] }] : []),
  ];
}

function redirect(host: readonly string[], to: string): object {
  const headers = { Location: [`https://${to}{http.request.uri}`] };
  return { match: [{ host }], handle: [{ handler: 'static_response', status_code: 308, headers }] };
}

/** @param client the placeholder for the client's address */
function proxy({ path, service, port, network }: Route, client: string): object {
  const handler = {
    handler: 'reverse_proxy',
    // With the network's name, an alias in another stack can't be mistaken for the service.
    upstreams: [{ dial: `${service}.${network}:${port}` }],
    // Caddy replaces X-Forwarded-For by itself, but would pass on what a client claims here.
    headers: { request: { set: { 'X-Real-Ip': [client] }, delete: ['Forwarded', 'X-Forwarded-Port'] } },
    // Swarm balances connections, and stops a task two seconds after its last new one. A connection that is kept would
    // send requests to that task until it dies.
    transport: { protocol: 'http', dial_timeout: '2s', keep_alive: { enabled: false } },
    // Bridges the restart of a single replica, and the time until swarm notices a dead node. No method matches, so
    // only a request that got no connection is repeated: one that kills its server would go on to every replica.
    load_balancing: { try_duration: '15s', try_interval: '500ms', retry_match: [{ method: [] }] },
  };
  return { ...(path !== '/' && { match: [{ path: [path, `${path}/*`] }] }), handle: [handler] };
}

function httpServer(sites: readonly Site[], ordered: readonly string[]): object {
  const toHttps = redirect(
    sites.flatMap(({ names }) => names),
    '{http.request.host}',
  );
  // Proxies are replaced one at a time, so the first orders a new name while the others don't know it yet. Challenges for
  // sites with other issuers are redirected: their services may answer them.
  const routes = ordered.length > 0 ? [challengeRelay(ordered), toHttps, challengeRelay()] : [toHttps];
  return { listen: [`:${HTTP_PORT}`], routes: [...routes, NOT_FOUND] };
}

/**
 * Each proxy orders its own certificates, but the challenge may reach any of them. Caddy answers its own challenges
 * before any route, on every port. This route asks the other proxies, until one answers instead of hanging up: so a dead
 * proxy is passed over like one that doesn't know the token.
 *
 * @param host the names that it is for; by default, all
 */
function challengeRelay(host?: readonly string[]): object {
  const peers = `tasks.${HTTPS_STACK}_${PROXY_SERVICE}.${HTTPS_STACK}_default`;
  const handler = {
    handler: 'reverse_proxy',
    dynamic_upstreams: { source: 'a', name: peers, port: String(PEER_PORT), refresh: '1s' },
    transport: { protocol: 'http', dial_timeout: '500ms', keep_alive: { enabled: false } },
    // One round isn't enough: challenges that arrive together share the rotation, and a proxy that has just started is
    // listed only a moment after its health check. Let's Encrypt waits ten seconds.
    load_balancing: { selection_policy: { policy: 'round_robin' }, try_duration: '8s', try_interval: '100ms' },
  };
  return { match: [{ host, method: ['GET'], path_regexp: { pattern: CHALLENGE_PATH } }], handle: [handler] };
}

function peerServer(): object {
  return { listen: [`:${PEER_PORT}`], routes: [{ handle: [{ handler: 'static_response', abort: true }] }] };
}

function tls({ sites, acme }: Proxies): object {
  const issuers = {
    acme: {
      module: 'acme',
      ca: acme.directory,
      // Caddy would retry with Let's Encrypt's staging server, and give up if only the real one fails then (certmagic,
      // acmeissuer.go, Issue).
      test_ca: acme.directory,
      email: acme.email,
      // Only challenges over HTTP can be passed on.
      challenges: { 'tls-alpn': { disabled: true } },
      trusted_roots_pem_files: acme.certificateAuthority === undefined ? undefined : [`/${FILES.acmeAuthority}`],
    },
    internal: { module: 'internal' },
  };
  const policies = (['acme', 'internal'] as const)
    .map((issuer) => ({ subjects: namesIssuedBy(issuer, sites), issuers: [issuers[issuer]] }))
    .filter(({ subjects }) => subjects.length > 0);
  const own = sites
    .filter(({ issuer }) => issuer === 'own')
    .map((site) => ({ certificate: `/${FILES.chain(site)}`, key: `/run/secrets/${FILES.key(site)}` }));
  // Since 2.10, Caddy would serve a name with the certificate of a wildcard that has another issuer.
  const wildcards = namesIssuedBy('internal', sites).filter(isWildcard);
  const automate = namesIssuedBy('acme', sites).filter((name) => wildcards.includes(name.replace(/^[^.]+/, '*')));
  // Looking for certificates to renew costs nothing. Caddy's ten minutes are too long for short-lived ones.
  return { certificates: { load_files: own, automate }, automation: { policies, renew_interval: '20s' } };
}

/** All proxies get the same root, so that clients have to trust only one. */
function internalAuthority(): object {
  const root = { certificate: `/run/secrets/${FILES.rootCertificate}`, private_key: `/run/secrets/${FILES.rootKey}` };
  return { certificate_authorities: { local: { root, install_trust: false } } };
}

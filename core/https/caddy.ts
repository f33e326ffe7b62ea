/**
 * Generates the proxies' configuration. It is JSON, so no text of a user is syntax; braces, which Caddy would read as
 * placeholders, are refused by the schema or escaped. routes.sh fills in `{folder}`, `{authority}` and `{password-1}`.
 * Works with Caddy 2.6 and later. Source: https://caddyserver.com/docs/json/
 */
import { isIPv4 } from 'node:net';
import { toGateway } from './gateway';
import { maintenanceHandler } from './maintenance';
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
import { PROXY_STOP } from './stopping';

/** Port on which the proxies ask each other for the answer to a challenge. It isn't published. */
const PEER_PORT = 8079;

/** A token has at least 128 bits in base64url (RFC 8555, section 8.3). */
const CHALLENGE_PATH = '^/\\.well-known/acme-challenge/[\\w-]{22,}$';

const NOT_FOUND = { handle: [{ handler: 'static_response', status_code: 404 }] };

/** Caddy would hold back the headers of an event stream until its first event, and give a compressed part the plain file's range. */
const COMPRESSIBLE = [{ not: [{ header: { Accept: ['*text/event-stream*'] } }, { header: { Range: ['*'] } }] }];

const STORAGE = { module: 'file_system', root: '/data/caddy' };

/**
 * Tells serve.sh that a configuration has started. As each has another folder, a reload also closes an address, and only
 * then does Caddy apply `shutdown_delay`.
 */
const STARTED = { listen: ['unix/{folder}/started'] };

/** Returns the configuration with which a new proxy waits for the others, see serve.sh. */
export function relayConfiguration(proxies: Proxies): object {
  return {
    admin: { disabled: true, config: { persist: false } },
    storage: STORAGE,
    apps: { http: { ...PROXY_STOP, servers: { http: httpServer(proxies) } } },
  };
}

export function caddyConfiguration(proxies: Proxies): object {
  const { sites, http } = proxies;
  return {
    // The API has no login, so only the proxy's own container may reach it.
    admin: { listen: 'unix//dev/shm/admin', config: { persist: false } },
    storage: STORAGE,
    apps: {
      http: {
        ...PROXY_STOP,
        servers: {
          https: httpsServer(proxies),
          ...(http && { http: httpServer(proxies), peers: peerServer() }),
          started: STARTED,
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
        .map(({ user, number }) => ({ username: user, password: `{${FILES.password(number)}}` }));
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
  const { allow, routes, names, redirects, maintenance } = site;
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
    ...(maintenance === undefined
      ? longestFirst.map((route) => proxy(route, client))
      : [{ handle: [maintenanceHandler(maintenance)] }]),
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
function proxy(route: Route, client: string): object {
  const { path } = route;
  return { ...(path !== '/' && { match: [{ path: [path, `${path}/*`] }] }), handle: [toGateway(route, client)] };
}

function httpServer({ sites, areSeveral }: Proxies): object {
  const ordered = namesIssuedBy('acme', sites);
  const toHttps = redirect(
    sites.flatMap(({ names }) => names),
    '{http.request.host}',
  );
  const routes = [
    ...(ordered.length > 0 ? [challengeRelay(ordered)] : []),
    // Challenges for sites with other issuers are redirected: their services may answer them.
    toHttps,
    // The proxy that reloads first orders a new name while the others don't know it yet.
    ...(areSeveral ? [challengeRelay()] : []),
    NOT_FOUND,
  ];
  return { listen: [`:${HTTP_PORT}`], routes };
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
      trusted_roots_pem_files:
        acme.certificateAuthority === undefined ? undefined : [`{folder}/${FILES.acmeAuthority}`],
    },
    internal: { module: 'internal', ca: '{authority}' },
  };
  const policies = (['acme', 'internal'] as const)
    .map((issuer) => ({ subjects: namesIssuedBy(issuer, sites), issuers: [issuers[issuer]] }))
    .filter(({ subjects }) => subjects.length > 0);
  const own = sites
    .filter(({ issuer }) => issuer === 'own')
    .map((site) => ({ certificate: `{folder}/${FILES.chain(site)}`, key: `{folder}/${FILES.key(site)}` }));
  // Since 2.10, Caddy would serve a name with the certificate of a wildcard that has another issuer.
  const wildcards = namesIssuedBy('internal', sites).filter(isWildcard);
  const automate = namesIssuedBy('acme', sites).filter((name) => wildcards.includes(name.replace(/^[^.]+/, '*')));
  // Looking for certificates to renew costs nothing. Caddy's ten minutes are too long for short-lived ones.
  return { certificates: { load_files: own, automate }, automation: { policies, renew_interval: '20s' } };
}

/** All proxies get the same root, so that clients have to trust only one. */
function internalAuthority(): object {
  const root = { certificate: `{folder}/${FILES.rootCertificate}`, private_key: `{folder}/${FILES.rootKey}` };
  return { certificate_authorities: { '{authority}': { root, install_trust: false } } };
}

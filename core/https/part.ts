/**
 * Generates a "part": the routes, names and certificates that the sites of one stack add to the template of the
 * proxies' Caddy configuration (caddy.ts). Each goes into a slot, a named gap in a list of the template. A part has
 * none of the environment's settings, so it stays right when they change.
 *
 * Braces in a user's text, which Caddy would read as placeholders, are refused by the schema or escaped. routes.sh
 * fills in `{folder}` and `{password-1}`.
 */
import { isIPv4 } from 'node:net';
import { toGateway } from './gateway';
import { maintenanceHandler } from './maintenance';
import { FILES, isWildcard, loginsOf, namesIssuedBy, type Route, type Site } from './sites';
import { type Addition, partText, Slot } from './slots';

export const SLOTS = {
  exactRoutes: new Slot('exact-routes'),
  wildcardRoutes: new Slot('wildcard-routes'),
  names: new Slot('names'),
  /** serve.sh searches the parts for this slot's name. */
  acmeNames: new Slot('acme-names'),
  internalNames: new Slot('internal-names'),
  ownNames: new Slot('own-names'),
  ownCertificates: new Slot('own-certificates'),
  /** Names with the issuer `acme` that a wildcard with the issuer `internal` covers. */
  coveredNames: new Slot('covered-names'),
  connectionPolicies: new Slot('connection-policies'),
};

/**
 * Matches all requests except those for event streams and ranges. With compression, Caddy would delay the headers of an
 * event stream until its first event, and give a compressed piece of a file the range of the plain file.
 */
const COMPRESSIBLE = [{ not: [{ header: { Accept: ['*text/event-stream*'] } }, { header: { Range: ['*'] } }] }];

/** Returns the text of the part. @param stack the generated stack that has the sites' gateways */
export function partOf(stack: string, sites: readonly Site[]): string {
  const names = sites.flatMap((site) => site.names);
  const ownCertificates = sites
    .filter(({ issuer }) => issuer === 'own')
    .map((site) => ({ certificate: `{folder}/${FILES.chain(site)}`, key: `{folder}/${FILES.key(site)}` }));
  // A site for an IP address becomes the default name of TLS, as a client that asks for an address sends no name (SNI).
  const connectionPolicies = names.filter((name) => isIPv4(name)).map((address) => ({ default_sni: address }));
  return partText([
    [SLOTS.exactRoutes, routesFor(stack, sites, (name) => !isWildcard(name))],
    [SLOTS.wildcardRoutes, routesFor(stack, sites, isWildcard)],
    [SLOTS.names, names],
    [SLOTS.acmeNames, namesIssuedBy('acme', sites)],
    [SLOTS.internalNames, namesIssuedBy('internal', sites)],
    [SLOTS.ownNames, namesIssuedBy('own', sites)],
    [SLOTS.ownCertificates, ownCertificates],
    [SLOTS.connectionPolicies, connectionPolicies],
    ...coveredNames(sites),
  ]);
}

/**
 * Fills the slot of names with the issuer `acme` that a wildcard with the issuer `internal` covers. The two may be in
 * different parts, so this takes two steps: `shop.example.org` is added to a slot `below-*.example.org`, and the part
 * with the wildcard `*.example.org` adds that whole slot to the covered names.
 */
function coveredNames(sites: readonly Site[]): Addition[] {
  const below = (wildcard: string): Slot => new Slot(`below-${wildcard}`);
  return [
    ...namesIssuedBy('acme', sites).map((name): Addition => [below(name.replace(/^[^.]+/, '*')), [name]]),
    [SLOTS.coveredNames, namesIssuedBy('internal', sites).filter(isWildcard).map(below)],
  ];
}

/** Returns a Caddy route for each site that has one of the wanted names. */
function routesFor(stack: string, sites: readonly Site[], isWanted: (name: string) => boolean): object[] {
  const logins = loginsOf(sites);
  return sites.flatMap((site) => {
    const host = site.names.filter(isWanted);
    const accounts = logins
      .filter((login) => login.site === site)
      .map(({ user, number }) => ({ username: user, password: `{${FILES.password(number)}}` }));
    const handle = [{ handler: 'subroute', routes: siteRoutes(stack, site, accounts) }];
    return host.length === 0 ? [] : [{ match: [{ host }], handle, terminal: true }];
  });
}

/**
 * Returns the steps for a request to a site, in this order: changes of the response, the check of the client's address,
 * redirects to the main name, the login, and then the services or the maintenance page.
 */
function siteRoutes(stack: string, site: Site, accounts: readonly object[]): object[] {
  const { allow, routes, names, redirects, maintenance } = site;
  const refusal = {
    match: [{ not: [{ client_ip: { ranges: allow } }] }],
    handle: [{ handler: 'static_response', status_code: 403 }],
  };
  const basic = { accounts, hash: { algorithm: 'bcrypt' }, hash_cache: {} };
  const login = { handle: [{ handler: 'authentication', providers: { http_basic: basic } }] };
  const longestFirst = routes.toSorted((one, other) => other.path.length - one.path.length);
  return [
    ...responseChanges(site),
    ...(allow.length > 0 ? [refusal] : []),
    ...(redirects.length > 0 ? [redirect(redirects, names[0])] : []),
    ...(accounts.length > 0 ? [login] : []),
    ...(maintenance === undefined
      ? longestFirst.map((route) => proxy(stack, route))
      : [{ handle: [maintenanceHandler(maintenance)] }]),
  ];
}

function responseChanges({ headers, compress }: Site): object[] {
  const given = Object.entries(headers);
  const set = given
    .filter(([, value]) => value !== '')
    .map(([name, value]) => [name, [value.replaceAll('{', '\\{')]] as const);
  const removed = given.filter(([, value]) => value === '').map(([name]) => name);
  // `deferred` changes the headers after the service has set its own.
  const response = { set: Object.fromEntries(set), delete: removed, deferred: true };
  const encode = { handler: 'encode', encodings: { zstd: {}, gzip: {} }, prefer: ['zstd', 'gzip'] };
  return [
    ...(given.length > 0 ? [{ handle: [{ handler: 'headers', response }] }] : []),
    ...(compress ? [{ match: COMPRESSIBLE, handle: [encode] }] : []),
  ];
}

export function redirect(host: readonly (string | Slot)[], to: string): object {
  const headers = { Location: [`https://${to}{http.request.uri}`] };
  return { match: [{ host }], handle: [{ handler: 'static_response', status_code: 308, headers }] };
}

function proxy(stack: string, route: Route): object {
  const { path } = route;
  return { ...(path !== '/' && { match: [{ path: [path, `${path}/*`] }] }), handle: [toGateway(stack, route)] };
}

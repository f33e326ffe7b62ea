/** Turns the entries of `https.sites` into sites with their routes, certificates and logins, and checks each entry. */
import { FILES, isWildcard, loginsOf, type Site } from '../../core/https/sites';
import type { Problem } from '../../core/problem';
import type { HttpsEntry, SiteEntry } from '../schema/https';
import type { StackEntry } from '../schema/stack';
import { readOwnCertificate } from './own-certificate';
import { type Models, resolveRoute } from './routes';
import { sitePath, userProblems } from './rules';

export interface Sites {
  /** Sorted by name, so that the order in the file has no effect. */
  sites: Site[];
  /** Keys and passwords, by their names in the proxies' compose file. */
  secrets: StackEntry['secrets'];
  problems: Problem[];
  warnings: Problem[];
}

export function readSites(https: Pick<HttpsEntry, 'sites' | 'issuer'>, models: Models): Sites {
  const problems: Problem[] = [];
  const warnings: Problem[] = [];
  const secrets: Sites['secrets'] = {};
  const passwords = new Map<Site, SiteEntry['users']>();
  const sites = sorted(https.sites ?? {}).map(([key, written]): Site => {
    // `shop_web:8080` is short for `{ service: shop_web:8080 }`.
    const entry: SiteEntry = typeof written === 'string' ? { service: written, names: [], paths: {} } : written;
    const name = entry.host ?? key;
    const redirects = entry.redirects?.toSorted() ?? [];
    const names = [name, ...entry.names.toSorted(), ...redirects] as const;
    const at = sitePath({ key, names });
    const targets = [['/', entry.service] as const, ...sorted(entry.paths)];
    const routes = targets.flatMap(([path, target]) => {
      const { route, problem } = resolveRoute(path, target, models);
      if (problem !== undefined)
        problems.push({ path: path === '/' ? at : `${at}.paths["${path}"]`, message: problem });
      return route ?? [];
    });
    const certificate = readOwnCertificate(entry, names, at);
    problems.push(...certificate.problems, ...userProblems(entry, at), ...doubledPaths(Object.keys(entry.paths), at));
    if (redirects.length > 0 && isWildcard(name))
      problems.push({
        path: `${at}.redirects`,
        message:
          'can’t redirect to a wildcard; use a plain domain as the site’s key or host, and list the wildcard under names',
      });
    warnings.push(...certificate.warnings);
    if (certificate.privateKey !== undefined) secrets[FILES.key({ key, names })] = certificate.privateKey;
    const site: Site = {
      key,
      names,
      redirects,
      compress: entry.compress ?? false,
      headers: Object.fromEntries(sorted(entry.headers ?? {})),
      routes,
      issuer: entry.certificateFile === undefined ? (entry.issuer ?? https.issuer) : 'own',
      chain: certificate.chain,
      users: Object.keys(entry.users ?? {}).sort(),
      allow: entry.allow?.toSorted() ?? [],
      maintenance: entry.maintenance,
    };
    passwords.set(site, entry.users);
    return site;
  });
  for (const { site, user, number } of loginsOf(sites))
    secrets[FILES.password(number)] = passwords.get(site)?.[user] ?? '';
  return { sites, secrets, problems, warnings };
}

/** Reports paths of a site that differ only in case, such as /api and /API. */
function doubledPaths(paths: readonly string[], at: string): Problem[] {
  return paths.flatMap((path) => {
    const first = paths.find((other) => other.toLowerCase() === path.toLowerCase());
    const message = `is the same as ${first}, as the proxy ignores case; remove one of them`;
    return first === path ? [] : [{ path: `${at}.paths["${path}"]`, message }];
  });
}

function sorted<Value>(record: Readonly<Record<string, Value>>): [string, Value][] {
  return Object.entries(record).sort(([one], [other]) => (one < other ? -1 : 1));
}

/** The routes as labels of the proxies' service, from which a preview names each one that changes, and `status` the sites. */
import { isRecord } from '../records';
import type { Issuer, Route, Site } from './sites';

const PREFIX = 'pulumi-swarm.route.';

const CERTIFICATES = { internal: 'internal authority', own: 'own certificate' };

/** Returns a label for each name and path. The settings of a site stand at its path `/`. */
export function routeLabels(sites: readonly Site[]): Record<string, string> {
  const labels = sites.flatMap((site) =>
    site.names.flatMap((name) => site.routes.map((route) => [`${PREFIX}${name}${route.path}`, describe(site, route)])),
  );
  return Object.fromEntries(labels) as Record<string, string>;
}

function describe({ issuer, users, allow }: Site, { path, service, port }: Route): string {
  const settings = [
    ...(issuer === 'acme' ? [] : [CERTIFICATES[issuer]]),
    ...(users.length > 0 ? [`for ${users.join(', ')}`] : []),
    ...(allow.length > 0 ? [`from ${allow.join(', ')}`] : []),
  ];
  return `${service}:${port}${path === '/' && settings.length > 0 ? ` (${settings.join('; ')})` : ''}`;
}

/** A name of a site, with the service behind its path `/`. */
export interface ServedName {
  name: string;
  service: string;
  issuer: Issuer;
}

/** Reads the names back from the labels. */
export function servedNames(labels: Readonly<Record<string, string>>): ServedName[] {
  return routesIn(labels).flatMap(({ name, path, description }): ServedName[] => {
    if (path !== '/') return [];
    const [service = '', settings = ''] = description.split(' (');
    const issuer = (['internal', 'own'] as const).find((one) => settings.startsWith(CERTIFICATES[one])) ?? 'acme';
    return [{ name, service, issuer }];
  });
}

/** A route as its label has it. */
export interface LabelledRoute {
  name: string;
  path: string;
  /** Name in the swarm, `shop_web`. */
  service: string;
  hasLogin: boolean;
  /** With the port, and the settings of the site. */
  description: string;
}

/** Reads the routes back from the labels. All routes of a name have its login. */
export function routesIn(labels: Readonly<Record<string, string>>): LabelledRoute[] {
  return Object.entries(labels).flatMap(([label, description]): LabelledRoute[] => {
    if (!label.startsWith(PREFIX)) return [];
    const [name = '', ...path] = label.slice(PREFIX.length).split('/');
    const hasLogin = /(\(|; )for /.test(labels[`${PREFIX}${name}/`] ?? '');
    return [{ name, path: `/${path.join('/')}`, service: description.split(':')[0] ?? '', hasLogin, description }];
  });
}

/** Returns the line for a change of a stack's model if it is the change of a route. */
export function routeLine(change: { keys: readonly string[]; old?: unknown; new?: unknown }): string | undefined {
  const [section, , part, label = ''] = change.keys;
  if (section !== 'services' || part !== 'labels' || !label.startsWith(PREFIX)) return undefined;
  const [old, next] = [change.old, change.new].map((value) => (typeof value === 'string' ? value : 'none'));
  return `route https://${label.slice(PREFIX.length)}: ${old} => ${next}`;
}

/** Returns a line for each route of a new stack. */
export function newRouteLines(services: unknown): string[] {
  return Object.entries(isRecord(services) ? services : {}).flatMap(([name, service]) =>
    Object.entries(isRecord(service) && isRecord(service.labels) ? service.labels : {}).flatMap(
      ([label, value]) => routeLine({ keys: ['services', name, 'labels', label], new: value }) ?? [],
    ),
  );
}

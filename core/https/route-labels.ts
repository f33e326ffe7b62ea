/** The routes as labels of the proxies' service, from which a preview names each one that changes, and `status` the sites. */
import type { ApiService } from '../docker/types';
import { grouped, isRecord } from '../records';
import { HTTPS_STACK, type Issuer, PROXY_SERVICE, type Route, type Site } from './sites';

const PREFIX = 'pulumi-swarm.route.';

const CERTIFICATES = { internal: 'internal authority', own: 'own certificate' };

/** Returns a label for each name and path. The settings of a site stand at its path `/`. */
export function routeLabels(sites: readonly Site[]): Record<string, string> {
  const labels = sites.flatMap((site) =>
    site.names.flatMap((name) =>
      site.routes
        .filter(({ path }) => path === '/' || !site.redirects.includes(name))
        .map((route) => [`${PREFIX}${name}${route.path}`, describe(site, name, route)]),
    ),
  );
  return Object.fromEntries(labels) as Record<string, string>;
}

function describe(site: Site, name: string, { path, service, port }: Route): string {
  const { issuer, users, allow, names, redirects, compress, headers } = site;
  const settings = [
    ...(issuer === 'acme' ? [] : [CERTIFICATES[issuer]]),
    ...(redirects.includes(name) ? [`redirects to ${names[0]}`] : []),
    ...(users.length > 0 ? [`for ${users.join(', ')}`] : []),
    ...(allow.length > 0 ? [`from ${allow.join(', ')}`] : []),
    ...(compress ? ['compressed'] : []),
    ...(Object.keys(headers).length > 0 ? [`headers ${JSON.stringify(headers)}`] : []),
  ];
  return `${service}:${port}${path === '/' && settings.length > 0 ? ` (${settings.join('; ')})` : ''}`;
}

/** Reads the settings back, up to the headers, which may contain any text. */
function settingsIn(description: string): string[] {
  return /\(([^{]*)[{)]/.exec(description)?.[1]?.split('; ') ?? [];
}

/** A name of a site. */
export interface ServedName {
  name: string;
  /** The service behind its path `/`, with its port; or where it redirects to. */
  service: string;
  /** The services behind all of its paths, with their ports. */
  targets: string[];
  issuer: Issuer;
}

/** Reads the names back from the labels. */
export function servedNames(labels: Readonly<Record<string, string>>): ServedName[] {
  const routes = routesIn(labels);
  const byName = grouped(routes, ({ name }) => name);
  return routes.flatMap((root): ServedName[] => {
    if (root.path !== '/') return [];
    const { name, description } = root;
    const settings = settingsIn(description);
    const issuer = (['internal', 'own'] as const).find((one) => settings[0] === CERTIFICATES[one]) ?? 'acme';
    const redirect = settings.find((setting) => setting.startsWith('redirects to '));
    const targets = redirect ? [] : (byName.get(name) ?? []).map(targetOf);
    return [{ name, service: redirect ?? targetOf(root), targets, issuer }];
  });
}

/** Returns `shop_web:8080`. */
export function targetOf({ service, port }: Pick<Route, 'service' | 'port'>): string {
  return `${service}:${port}`;
}

/** A route as its label has it. */
export interface LabelledRoute {
  name: string;
  path: string;
  /** Name in the swarm, `shop_web`. */
  service: string;
  port: number;
  hasLogin: boolean;
  /** With the port, and the settings of the site. */
  description: string;
}

/** Reads the routes back from the labels. All routes of a name have its login. */
export function routesIn(labels: Readonly<Record<string, string>>): LabelledRoute[] {
  return Object.entries(labels).flatMap(([label, description]): LabelledRoute[] => {
    if (!label.startsWith(PREFIX)) return [];
    const [name = '', ...path] = label.slice(PREFIX.length).split('/');
    const hasLogin = settingsIn(labels[`${PREFIX}${name}/`] ?? '').some((setting) => setting.startsWith('for '));
    const [service = '', port] = description.split(/[: ]/);
    return [{ name, path: `/${path.join('/')}`, service, port: Number(port), hasLogin, description }];
  });
}

/** Returns the routes of the proxies among a swarm's services. */
export function routesAmong(services: readonly Pick<ApiService, 'Spec'>[]): LabelledRoute[] {
  const proxy = services.find(({ Spec }) => Spec.Name === `${HTTPS_STACK}_${PROXY_SERVICE}`);
  return routesIn(proxy?.Spec.TaskTemplate.ContainerSpec?.Labels ?? {});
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

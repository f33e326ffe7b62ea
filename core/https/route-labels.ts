/**
 * Writes the routes of sites as labels of the service `routes`, and reads them back. From these labels, a preview names
 * each route that changes, and `status` lists the sites. For example, the label `pulumi-swarm.route.shop.example.org/`
 * may have the value `shop_web:80 (internal authority; compressed)`.
 *
 * A "generated stack" is the stack `https`, or one with an application's routes, such as `https--shop`.
 */
import type { ApiService } from '../docker/types';
import { grouped, isRecord } from '../records';
import { isHttpsStack, type Issuer, PROXY_SERVICE, type Route, ROUTES_SERVICE, type Site } from './sites';

type Labels = Readonly<Record<string, string>>;

const PREFIX = 'pulumi-swarm.route.';

const IN_MAINTENANCE = 'in maintenance';

const CERTIFICATES = { internal: 'internal authority', own: 'own certificate' };

/**
 * Returns a label for each name and path. The settings of a site stand at its path `/`. A name that redirects has only
 * that path.
 */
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
  const { issuer, users, allow, names, redirects, compress, headers, maintenance } = site;
  const settings = [
    ...(issuer === 'acme' ? [] : [CERTIFICATES[issuer]]),
    ...(maintenance === undefined ? [] : [IN_MAINTENANCE]),
    ...(redirects.includes(name) ? [`redirects to ${names[0]}`] : []),
    ...(users.length > 0 ? [`for ${users.join(', ')}`] : []),
    ...(allow.length > 0 ? [`from ${allow.join(', ')}`] : []),
    ...(compress ? ['compressed'] : []),
    ...(Object.keys(headers).length > 0 ? [`headers ${JSON.stringify(headers)}`] : []),
    ...(maintenance === undefined ? [] : [`page ${JSON.stringify({ text: maintenance })}`]),
  ];
  return `${service}:${port}${path === '/' && settings.length > 0 ? ` (${settings.join('; ')})` : ''}`;
}

/**
 * Returns the settings in the parentheses of a label's value. Stops at the first brace, where the JSON of headers or of
 * the maintenance page begins, which may contain any text.
 */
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
  inMaintenance?: true;
}

/** Reads the names back from the labels. */
export function servedNames(labels: Labels): ServedName[] {
  const routes = routesIn(labels);
  const byName = grouped(routes, ({ name }) => name);
  return routes.flatMap((root): ServedName[] => {
    if (root.path !== '/') return [];
    const { name, description } = root;
    const settings = settingsIn(description);
    const issuer = (['internal', 'own'] as const).find((one) => settings[0] === CERTIFICATES[one]) ?? 'acme';
    const redirect = settings.find((setting) => setting.startsWith('redirects to '));
    if (redirect) return [{ name, service: redirect, targets: [], issuer }];
    const targets = (byName.get(name) ?? []).map(targetOf);
    return [{ name, service: targetOf(root), targets, issuer, ...(root.inMaintenance && { inMaintenance: true }) }];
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
  /** True if the proxies answer with the maintenance page. */
  inMaintenance: boolean;
  /** The whole value of the label. */
  description: string;
}

/** Reads the routes back from the labels. All routes of a name have its login and its maintenance. */
export function routesIn(labels: Labels): LabelledRoute[] {
  return Object.entries(labels).flatMap(([label, description]): LabelledRoute[] => {
    if (!label.startsWith(PREFIX)) return [];
    const [name = '', ...path] = label.slice(PREFIX.length).split('/');
    const settings = settingsIn(labels[`${PREFIX}${name}/`] ?? '');
    const hasLogin = settings.some((setting) => setting.startsWith('for '));
    const inMaintenance = settings.includes(IN_MAINTENANCE);
    const [service = '', port] = description.split(/[: ]/);
    return [{ name, path: `/${path.join('/')}`, service, port: Number(port), hasLogin, inMaintenance, description }];
  });
}

/**
 * Returns the labels with the routes of a generated stack. Those of the proxies' service take precedence over those of
 * `routes`: a proxy from version 0.5.0 or earlier has the labels itself, and serves these routes until it is replaced.
 * @param labelsOf returns the labels of a service of a generated stack, by its name in the compose file
 */
function routeLabelsIn(labelsOf: (service: string) => Labels | undefined): Labels {
  const hasRoutes = (labels: Labels = {}): boolean => Object.keys(labels).some((label) => label.startsWith(PREFIX));
  return [PROXY_SERVICE, ROUTES_SERVICE].map(labelsOf).find(hasRoutes) ?? {};
}

/** Returns the labels with the routes in the model or the compose file of a generated stack. */
export function declaredLabels(stack?: { services: Record<string, { labels?: Labels } | undefined> }): Labels {
  return routeLabelsIn((service) => stack?.services[service]?.labels);
}

/** Returns the labels with the routes among a swarm's services, by the generated stack that has them. */
export function labelsByStack(services: readonly Pick<ApiService, 'Spec'>[]): Map<string, Labels> {
  const labels = new Map(services.map(({ Spec }) => [Spec.Name, Spec.TaskTemplate.ContainerSpec?.Labels]));
  // The name of a generated stack has no underscore.
  const stacks = new Set([...labels.keys()].map((name) => name.replace(/_.*/, '')).filter(isHttpsStack));
  return new Map(
    [...stacks].sort().map((stack) => [stack, routeLabelsIn((service) => labels.get(`${stack}_${service}`))]),
  );
}

/** Returns the labels with the routes of the environment and all applications among a swarm's services. */
export function labelsAmong(services: readonly Pick<ApiService, 'Spec'>[]): Labels {
  const all: Record<string, string> = {};
  for (const labels of labelsByStack(services).values()) {
    // While two stacks have a name, the proxies take the first.
    for (const [label, description] of Object.entries(labels)) all[label] ??= description;
  }
  return all;
}

/** Returns the routes on which the proxies among a swarm's services pass requests on. */
export function routesAmong(services: readonly Pick<ApiService, 'Spec'>[]): LabelledRoute[] {
  return activeRoutes(labelsAmong(services));
}

/** Leaves out the sites in maintenance, whose services need not answer. */
export function activeRoutes(labels: Labels): LabelledRoute[] {
  return routesIn(labels).filter(({ inMaintenance }) => !inMaintenance);
}

/** Returns the line for a change of a stack's model if it is the change of a route. */
export function routeLine(change: { keys: readonly string[]; old?: unknown; new?: unknown }): string | undefined {
  const [section, , serviceKey, label = ''] = change.keys;
  if (section !== 'services' || serviceKey !== 'labels' || !label.startsWith(PREFIX)) return undefined;
  const [old, next] = [change.old, change.new].map((value) => (typeof value === 'string' ? value : 'none'));
  return `route https://${label.slice(PREFIX.length)}: ${old} => ${next}`;
}

/**
 * True for a change of a generated stack that only follows from its routes, so that a preview leaves it out. These are
 * the changes of networks, of configs other than certificates, and of the gateways and `routes` apart from their
 * labels.
 */
export function followsFromRoutes({ keys: [section, name = '', serviceKey] }: { keys: readonly string[] }): boolean {
  if (section === 'services') return name !== PROXY_SERVICE && serviceKey !== 'labels';
  return section === 'networks' || (section === 'configs' && !name.endsWith('.crt'));
}

/** Returns a line for each route of a new stack. */
export function newRouteLines(services: unknown): string[] {
  return Object.entries(isRecord(services) ? services : {}).flatMap(([name, service]) =>
    Object.entries(isRecord(service) && isRecord(service.labels) ? service.labels : {}).flatMap(
      ([label, value]) => routeLine({ keys: ['services', name, 'labels', label], new: value }) ?? [],
    ),
  );
}

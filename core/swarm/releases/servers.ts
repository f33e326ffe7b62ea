/** Decides whether the server in a running task works: it listens on a published port, and answers for its sites. */
import type { ApiService, ServiceSpec } from '../../docker/types';
import { portName, runningPorts } from '../../hosts/published-ports';
import { withDeclaredPorts } from '../../https/interim';
import { type LabelledRoute, targetOf } from '../../https/route-labels';
import { grouped } from '../../records';
import type { Cause } from '../cause';
import { onOneAddress, unusedPort } from '../causes/port';
import { brokenRoute, type ConnectionResult, type TaskSockets } from '../causes/route';
import { compareNames } from '../nodes';
import { isAnyJob } from '../services/mode';
import { isAmong } from './unused-ports';

/** A path of a site, and the port of the service behind it. */
export type SiteRoute = Pick<LabelledRoute, 'name' | 'path' | 'service' | 'port'>;

/** The HTTP status of a GET, or why there is none. `ok` means that the connection succeeded, but no status came. */
export type Answer = number | ConnectionResult;

/** What was seen in one task. */
export interface ServerReading extends TaskSockets {
  /** Its address in the routing mesh. Default: none. */
  meshAddress?: string;
  /**
   * True if its main process has a socket. That shows that a database without a TCP port has finished its set-up, as
   * its server has then replaced the entrypoint script.
   */
  hasOwnSocket?: true;
  /** By {@link urlOf}. A route is missing if the request couldn't be made. */
  answers: ReadonlyMap<string, Answer>;
}

/** The most routes that are tried for one service, as each request starts processes on the node. */
const MAX_ROUTES = 10;

/** Returns the routes on which to try a service; one for each of its ports comes first. */
export function routesTo(service: string, routes: readonly SiteRoute[]): SiteRoute[] {
  const ofService = routes
    .filter((route) => route.service === service)
    .sort((one, other) => compareNames(urlOf(one), urlOf(other)));
  const firstOfPorts = [...grouped(ofService, ({ port }) => String(port)).values()].map(([first]) => first);
  return [...new Set([...firstOfPorts, ...ofService])].slice(0, MAX_ROUTES);
}

export function urlOf({ name, path }: SiteRoute): string {
  return `https://${name}${path}`;
}

export function isServer(spec: ServiceSpec, routes: readonly SiteRoute[]): boolean {
  const hasPort = spec.EndpointSpec?.Ports?.some(({ Protocol }) => Protocol === 'tcp') ?? false;
  return !isAnyJob(spec) && (hasPort || routes.some(({ service }) => service === spec.Name));
}

export function listensForOthers(reading: ServerReading | undefined): boolean {
  return reading?.listeners.some(({ isLoopback }) => !isLoopback) ?? false;
}

/** Lists the URLs that have answered without a server error. 401 and 404 are answers of a working server. */
export function workingUrls({ answers }: ServerReading): string[] {
  return [...answers].flatMap(([url, answer]) => (typeof answer === 'number' && answer < 500 ? url : []));
}

/** Of the server errors, only 503 is also sent on purpose (RFC 9110, 15.6.4). */
export function urlsInMaintenance({ answers }: ServerReading): string[] {
  return [...answers].flatMap(([url, answer]) => (answer === 503 ? url : []));
}

/**
 * Returns the first fault of a task's server, or undefined if it works. A fault of its published ports comes before the
 * faults of its sites.
 * @param worked the URLs that have worked before. Only they have to work now
 * @param optionalPorts ids of the ports that need not answer
 */
export function serverFault(
  service: ApiService,
  routes: readonly SiteRoute[],
  reading: ServerReading,
  worked: ReadonlySet<string>,
  optionalPorts: readonly string[] = [],
): Cause | undefined {
  const ofSites = routesTo(service.Spec.Name, routes).flatMap(
    (route) => routeFault(route, reading) ?? siteError(route, reading, worked) ?? [],
  );
  return portFault(service, reading, optionalPorts) ?? ofSites[0];
}

/** Returns a fault if the service has to answer at a published TCP port, but its task doesn't listen for it. */
function portFault(
  service: ApiService,
  { listeners, meshAddress }: ServerReading,
  optionalPorts: readonly string[],
): Cause | undefined {
  // The new version needn't listen on a port that its stack no longer declares.
  const all = runningPorts([withDeclaredPorts(service)]);
  const port = all.find((one) => one.protocol === 'tcp' && !isAmong(one, optionalPorts));
  if (!port) return undefined;
  const isInMesh = meshAddress !== undefined && all.every(({ mode }) => mode !== 'host');
  // Behind the routing mesh, only a listener on all addresses, or on the task's address in the mesh, gets connections.
  // A listener on all addresses has no `address`, so the default lets it pass.
  const reachable = listeners.filter(({ address = meshAddress }) => !isInMesh || address === meshAddress);
  if (unusedPort({ ...port, all }, reachable)?.state !== 'broken') return undefined;
  // If there is no cause once all listeners count, the server listens on the right port, but on the wrong address.
  const { cause, fix = '' } = unusedPort({ ...port, all }, listeners) ?? {};
  const fault = cause === undefined ? onOneAddress(port.target) : { cause, fix };
  return { ...fault, cause: `nothing answers at port ${portName(port)}: ${fault.cause}` };
}

/** Returns undefined if the server answers on the route's port, with whatever status. */
export function routeFault(route: SiteRoute, reading: ServerReading): Cause | undefined {
  const isListening = reading.listeners.some(({ port, isLoopback }) => port === route.port && !isLoopback);
  const answer = reading.answers.get(urlOf(route)) ?? (isListening ? 'ok' : 'refused');
  if (answer === 'ok' || typeof answer === 'number') return undefined;
  const { cause, fix } = brokenRoute(route, answer, reading);
  return { cause: `${urlOf(route)} gets no answer from ${targetOf(route)}: ${cause}`, fix };
}

/** Returns a fault if a site has worked before, and its server now answers with an error or without a status. */
export function siteError(
  route: SiteRoute,
  { answers }: ServerReading,
  worked: ReadonlySet<string>,
): Cause | undefined {
  const answer = answers.get(urlOf(route));
  const isError = typeof answer === 'number' ? answer >= 500 : answer === 'ok';
  if (!isError || !worked.has(urlOf(route))) return undefined;
  return {
    cause: `${urlOf(route)} has worked before, and now answers ${answer === 'ok' ? 'without a status' : `with status ${String(answer)}`}`,
    fix: `look for the cause in the log of ${route.service}`,
  };
}

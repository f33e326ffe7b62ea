/** Finds the services that sites name, and the networks on which the proxies reach them. */
import type { StackModel } from '../../core/compose/model';
import { isUserDefined, networkName } from '../../core/compose/swarm-spec';
import { originOf, type Route, type Site } from '../../core/https/sites';
import { grouped } from '../../core/records';
import { hintAt } from '../../core/text/suggest';

/**
 * The parsed compose file of a stack, or why there is none. `invalid`: the stack has problems, which are reported
 * elsewhere. `unknown`: its services or networks depend on outputs.
 */
export type Model = StackModel | 'invalid' | 'unknown';

/** By name of the stack. */
export type Models = ReadonlyMap<string, Model>;

/** A route, or the reason why there is none. Both are absent if the service's stack is invalid. */
export interface ResolvedRoute {
  route?: Route;
  problem?: string;
}

/**
 * Returns the route from a path of a site to a service.
 * @param target such as `shop_web:8080`
 */
export function resolveRoute(path: string, target: string, models: Models): ResolvedRoute {
  const [service = '', digits] = target.split(':');
  const port = Number(digits);
  const services = [...models].flatMap(([stack, model]) =>
    typeof model === 'string' ? [] : Object.keys(model.services).map((key) => ({ stack, model, key })),
  );
  const match = services.find(({ stack, key }) => `${stack}_${key}` === service);
  if (!match) {
    const stackWithoutModel = [...models].find(
      ([stack, model]) => typeof model === 'string' && service.startsWith(`${stack}_`),
    );
    if (stackWithoutModel?.[1] === 'invalid') return {};
    if (stackWithoutModel)
      return {
        problem: `the services of stack ${stackWithoutModel[0]} or their networks depend on outputs of other resources, but the service of a site must be known in the preview`,
      };
    const names = services.map(({ stack, key }) => `${stack}_${key}`);
    // The usual mistake is to leave out the stack's prefix.
    const meant = names.find((name) => name.endsWith(`_${service}`));
    const isOfOtherStack = !meant && ![...models.keys()].some((stack) => service.startsWith(`${stack}_`));
    const hint = meant ? `did you mean "${meant}"?` : hintAt(service, names);
    const fix = isOfOtherStack ? '; a site and its stack have to be in the same environment or Application' : '';
    return { problem: `there is no service ${service} (${hint})${fix}` };
  }
  const { stack, model, key } = match;
  const problem = serviceProblem(model, key, port);
  if (problem !== undefined) return { problem: `${service} ${problem}` };
  const network = networkFor(stack, model, key);
  if (network !== undefined) return { route: { path, service, port, network } };
  return { problem: `${service} is on no overlay network, so the proxies can’t reach it; give it one` };
}

/**
 * Returns the URLs that lead to each service, by stack and service: `shop` → `{ api: ['https://example.org/api'] }`. A
 * URL has the first name of its site.
 */
export function servedUrls(
  sites: readonly Site[],
  models: Models,
  port?: number,
): Map<string, Record<string, string[]>> {
  const routes = sites.flatMap(({ names: [name], routes: siteRoutes }) =>
    siteRoutes.map(({ service, path }) => ({ service, url: `${originOf(name, port)}${path}` })),
  );
  const byService = grouped(routes, ({ service }) => service);
  return new Map(
    [...models].flatMap(([stack, model]) => {
      const served = Object.keys(typeof model === 'string' ? {} : model.services).flatMap((key) => {
        const urls = byService.get(`${stack}_${key}`)?.map(({ url }) => url);
        return urls ? [[key, urls] as const] : [];
      });
      return served.length > 0 ? [[stack, Object.fromEntries(served)] as const] : [];
    }),
  );
}

function serviceProblem({ services }: StackModel, key: string, port: number): string | undefined {
  const { deploy, ports = [] } = services[key] ?? {};
  if (deploy?.mode.endsWith('-job')) return 'is a job, which doesn’t keep running; name another service';
  const mapping = ports.find(({ published }) => published === port);
  if (mapping && !ports.some(({ target }) => target === port)) {
    return `publishes port ${port}, but the proxies connect to its containers; write port ${mapping.target}`;
  }
  return undefined;
}

/**
 * Chooses the overlay network on which the proxies' gateway reaches a service. It is one of the service's existing
 * networks, so the service's tasks aren't replaced, and the service gets no network in common with another stack. Of
 * several, the network with the fewest services wins, then the first by name.
 */
function networkFor(stack: string, { services, networks }: StackModel, key: string): string | undefined {
  const candidates = Object.keys(services[key]?.networks ?? {}).flatMap((network) => {
    const model = networks[network];
    const name = model ? networkName(stack, network, model) : `${stack}_${network}`;
    // Docker's predefined networks, such as `host` and `bridge`, are no overlay networks.
    if (!isUserDefined(name) || (model?.driver ?? 'overlay') !== 'overlay') return [];
    const members = Object.values(services).filter((service) => Object.hasOwn(service.networks, network)).length;
    // An external network comes last, as neither its members nor its driver are known.
    return [{ name, members: model?.external ? Number.MAX_SAFE_INTEGER : members }];
  });
  return candidates.sort((one, other) => one.members - other.members || (one.name < other.name ? -1 : 1))[0]?.name;
}

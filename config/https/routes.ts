/** Finds the services that sites name, and the networks on which the proxies reach them. */
import type { StackModel } from '../../core/compose/model';
import { isUserDefined, networkName } from '../../core/compose/swarm-spec';
import { originOf, type Route, type Site } from '../../core/https/sites';
import { grouped } from '../../core/records';
import { hintAt } from '../../core/text/suggest';

/** `invalid`: the stack's problems are reported elsewhere. `unknown`: its services are only known later. */
export type Model = StackModel | 'invalid' | 'unknown';

/** By name of the stack. */
export type Models = ReadonlyMap<string, Model>;

/** Without a route, `problem` says why; it is absent if the cause is a problem of the stack. */
export interface ResolvedRoute {
  route?: Route;
  problem?: string;
}

/** @param target such as `shop_web:8080` */
export function resolveRoute(path: string, target: string, models: Models): ResolvedRoute {
  const [service = '', digits] = target.split(':');
  const port = Number(digits);
  const services = [...models].flatMap(([stack, model]) =>
    typeof model === 'string' ? [] : Object.keys(model.services).map((key) => ({ stack, model, key })),
  );
  const found = services.find(({ stack, key }) => `${stack}_${key}` === service);
  if (!found) {
    const unread = [...models].find(([stack, model]) => typeof model === 'string' && service.startsWith(`${stack}_`));
    if (unread?.[1] === 'invalid') return {};
    if (unread)
      return {
        problem: `the services of stack ${unread[0]} or their networks depend on outputs of other resources, but the service of a site must be known in the preview`,
      };
    const names = services.map(({ stack, key }) => `${stack}_${key}`);
    // The usual mistake is to leave out the stack's prefix.
    const meant = names.find((name) => name.endsWith(`_${service}`));
    const isOfOtherStack = !meant && ![...models.keys()].some((stack) => service.startsWith(`${stack}_`));
    const hint = meant ? `did you mean "${meant}"?` : hintAt(service, names);
    const fix = isOfOtherStack ? '; a site and its stack have to be in the same environment or Application' : '';
    return { problem: `there is no service ${service} (${hint})${fix}` };
  }
  const { stack, model, key } = found;
  const problem = serviceProblem(model, key, port);
  if (problem !== undefined) return { problem: `${service} ${problem}` };
  const network = networkFor(stack, model, key);
  if (network !== undefined) return { route: { path, service, port, network } };
  return { problem: `${service} is on no overlay network, so the proxies can’t reach it; give it one` };
}

/** Returns, by stack and service, the URLs that the service is behind, each with the first name of its site. */
export function servedUrls(
  sites: readonly Site[],
  models: Models,
  port?: number,
): Map<string, Record<string, string[]>> {
  const routes = sites.flatMap(({ names: [name], routes: own }) =>
    own.map(({ service, path }) => ({ service, url: `${originOf(name, port)}${path}` })),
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
  const outer = ports.find(({ published }) => published === port);
  if (outer && !ports.some(({ target }) => target === port)) {
    return `publishes port ${port}, but the proxies connect to its containers; write port ${outer.target}`;
  }
  return undefined;
}

/**
 * A gateway joins a network that the service has already: its tasks go on running, and it shares no network with another
 * stack. Of several, it takes the one on which it sees the fewest other services.
 */
function networkFor(stack: string, { services, networks }: StackModel, key: string): string | undefined {
  const candidates = Object.keys(services[key]?.networks ?? {}).flatMap((network) => {
    const model = networks[network];
    const name = model ? networkName(stack, network, model) : `${stack}_${network}`;
    if (!isUserDefined(name) || (model?.driver ?? 'overlay') !== 'overlay') return [];
    const members = Object.values(services).filter((service) => Object.hasOwn(service.networks, network)).length;
    // Nothing is known of an external network's members, nor of its driver.
    return [{ name, members: model?.external ? Number.MAX_SAFE_INTEGER : members }];
  });
  return candidates.sort((one, other) => one.members - other.members || (one.name < other.name ? -1 : 1))[0]?.name;
}

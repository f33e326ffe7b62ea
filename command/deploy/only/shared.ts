/** Finds out whose changes are pending in the resources that all stacks share: the HTTPS proxies and the port filters. */
import { isDeepStrictEqual } from 'node:util';
import type { StackModel } from '../../../core/compose/model';
import { networkName } from '../../../core/compose/swarm-spec';
import { portName, type RuledPort, servicePorts } from '../../../core/hosts/published-ports';
import { declaredLabels, type LabelledRoute, routesIn } from '../../../core/https/route-labels';
import { FILES, isHttpsStack, PROXY_SERVICE, ROUTES_SERVICE } from '../../../core/https/sites';
import { stackEncoding } from '../../../core/state/stack-encoding';
import type { PropertyMap } from '../../../core/state/values';
import { urlOf } from '../../../core/swarm/releases/servers';
import { type Planned, type StepState } from '../../project/pulumi/steps';
import { stacksOf } from './parts';

/** Stands for settings of the environment, where a change belongs to no stack. */
export const SETTINGS = '';

/** The parts of core/https/compose.ts that are compared. */
interface ProxyCompose {
  services: Record<string, { image: string; ports: unknown; labels?: Record<string, string> } | undefined>;
  networks: Record<string, { name: string }>;
  configs: Record<string, { content: string } | undefined>;
}

/** Returns undefined for any other stack, also one of the user's with that name. */
function proxyComposeOf(state: StepState | undefined): ProxyCompose | undefined {
  const { name, compose } = state?.inputs ?? {};
  if (typeof name !== 'string' || !isHttpsStack(name) || typeof compose !== 'string' || !compose.startsWith('{'))
    return undefined;
  const isGenerated = [PROXY_SERVICE, ROUTES_SERVICE].some((service) => compose.includes(`"${service}"`));
  return isGenerated ? (JSON.parse(compose) as ProxyCompose) : undefined;
}

/** True for the stack of the proxies, and for the stack with the routes of an application. */
export function isProxies({ kind, before, after }: Planned): boolean {
  return kind === 'stack' && proxyComposeOf(after ?? before) !== undefined;
}

function routesOf(compose?: ProxyCompose): LabelledRoute[] {
  return routesIn(declaredLabels(compose));
}

/** True if the proxies go on serving each of their URLs, from whichever service. */
export function keepsAllUrls({ before, after }: Planned): boolean {
  const urlsOf = (state?: StepState): string[] => routesOf(proxyComposeOf(state)).map(urlOf);
  const kept = new Set(urlsOf(after));
  return urlsOf(before).every((url) => kept.has(url));
}

/** Lists the stacks whose sites change in the proxies' stack, and {@link SETTINGS}. */
export function ownersOfSiteChanges(proxies: Planned, stacks: readonly Planned[]): Set<string> {
  const [before, after] = [proxies.before, proxies.after].map(proxyComposeOf);
  const routes = [...routesOf(before), ...routesOf(after)];
  // Keys and passwords are hidden, and the names of passwords are only numbers.
  const changesSecret = (name: string): boolean =>
    Object.keys(proxies.diff).some((path) => path === 'secrets' || (/^secrets\b/.test(path) && path.includes(name)));
  const hasOtherFiles = ({ name, hasLogin }: LabelledRoute): boolean => {
    const site = { names: [name] } as const;
    const [old, next] = [before, after].map((compose) => compose?.configs[FILES.chain(site)]?.content);
    if (old !== next || changesSecret(FILES.key(site))) return true;
    return hasLogin && changesSecret('password-');
  };
  const changed = [...difference(routesOf(before), routesOf(after)), ...routes.filter(hasOtherFiles)];
  const networksOf = (compose?: ProxyCompose): string[] =>
    Object.values(compose?.networks ?? {}).map(({ name }) => name);
  const networks = difference(networksOf(before), networksOf(after));
  const owners = modelsOf(stacks).filter(({ name, model }) => {
    const isBehind = (some: readonly LabelledRoute[]): boolean =>
      some.some(({ service }) => Object.keys(model.services).some((key) => `${name}_${key}` === service));
    const declared = Object.entries({ ...model.networks }).map(([key, network]) => networkName(name, key, network));
    const joined = [`${name}_default`, ...declared];
    return isBehind(changed) || (isBehind(routes) && joined.some((network) => networks.includes(network)));
  });
  const hasOtherSettings = before && after && !haveSameSettings(before, after);
  return new Set([...owners.map(({ name }) => name), ...(hasOtherSettings ? [SETTINGS] : [])]);
}

function haveSameSettings(...composes: [ProxyCompose, ProxyCompose]): boolean {
  const [before, after] = composes.map(({ services, configs }) => {
    const { image, ports } = services[PROXY_SERVICE] ?? {};
    const files = [FILES.parts, FILES.routes, FILES.serve, FILES.ready, FILES.acmeAuthority].map(
      (name) => configs[name],
    );
    const acme = new Set(configs[FILES.configuration]?.content.match(/"(ca":"http|email":")[^"]*/g));
    const trusted = configs[FILES.configuration]?.content.match(/"trusted_proxies":[^}]*/)?.[0];
    return { fixed: { image, ports, files, trusted }, acme };
  });
  // The configuration only names an ACME account while a site uses it.
  const usesAcme = Boolean(before?.acme.size) && Boolean(after?.acme.size);
  return isDeepStrictEqual(before?.fixed, after?.fixed) && (!usesAcme || isDeepStrictEqual(before?.acme, after?.acme));
}

/** Lists the stacks whose ports change in the filters of the nodes, and {@link SETTINGS}. */
export function ownersOfPortChanges(filters: readonly Planned[], stacks: readonly Planned[]): Set<string> {
  const portsOf = (state?: StepState): RuledPort[] => [state?.inputs?.ports ?? []].flat() as RuledPort[];
  const changed = new Set(
    filters.flatMap(({ before, after }) => difference(portsOf(before), portsOf(after))).map(portName),
  );
  const declared = modelsOf(stacks).flatMap(({ name, model }) => {
    // Ports that are still unknown are in no filter.
    const known = Object.entries(model.services).filter(([, { ports }]) => Array.isArray(ports));
    return servicePorts(name, { services: Object.fromEntries(known) }).map((port) => ({ name, port: portName(port) }));
  });
  // A port without an owner is secret, or that of a stack which has gone in an earlier run.
  const owners = [...changed].flatMap((port) => {
    const found = declared.filter((one) => one.port === port).map(({ name }) => name);
    return found.length > 0 ? found : [SETTINGS];
  });
  return new Set(owners);
}

/** True if the settings of the firewall for published ports change. */
export function changesPortRules(filters: readonly Planned[]): boolean {
  const rulesOf = (state?: StepState): unknown => state?.inputs?.rules ?? { policy: 'open', allow: [] };
  return filters.some(({ before, after }) => !isDeepStrictEqual(rulesOf(before), rulesOf(after)));
}

/** Returns the old and the new model of each stack. */
function modelsOf(stacks: readonly Planned[]): { name: string; model: StackModel }[] {
  return stacks.flatMap((stack) =>
    [stack.before, stack.after].flatMap((state) => {
      const { model } = stackEncoding.decode({ ...state?.inputs } as PropertyMap) as { model?: Partial<StackModel> };
      return typeof model?.services === 'object'
        ? [{ name: stacksOf(stack)[0] ?? '', model: model as StackModel }]
        : [];
    }),
  );
}

/** Returns the items that only one of the lists has. */
function difference<Item>(one: readonly Item[], other: readonly Item[]): Item[] {
  const lacking = (items: readonly Item[], list: readonly Item[]): Item[] =>
    items.filter((item) => !list.some((listed) => isDeepStrictEqual(item, listed)));
  return [...lacking(one, other), ...lacking(other, one)];
}

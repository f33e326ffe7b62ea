/**
 * For SwarmMocks (mocks.ts), with which users test their programs: works out the sites, open ports, pins and warnings
 * that the provider would derive from the inputs of a Stack resource.
 */
import type { StackModel } from '../../core/compose/model';
import { parseCompose } from '../../core/compose/parse';
import { serviceSpecs } from '../../core/compose/swarm-spec';
import { formatProblem } from '../../core/compose/yaml/source';
import { isOpenToAll, servicePorts, sourcesOf } from '../../core/hosts/published-ports';
import { declaredLabels, routesIn, servedNames, targetOf } from '../../core/https/route-labels';
import { mapValues } from '../../core/records';
import type { StackInputs } from '../../core/settings/values';
import { composeOf, type DeclaredCompose } from '../../core/state/compose-inputs';
import { demandedPins } from '../../core/swarm/data/volumes/plan';

/** A host name that the proxies serve. */
export interface MockedSite {
  name: string;
  /** The service and port behind each path, as in `{ '/': 'shop_web:80' }`; for a redirect, `redirects to <name>`. */
  paths: Record<string, string>;
  /** Where its certificate comes from. */
  issuer: 'acme' | 'internal' | 'own';
  /** True if visitors need a password. */
  hasLogin: boolean;
}

/** A published port that another machine reaches. */
export interface MockedPort {
  /** Name on the swarm, such as `shop_web`. */
  service: string;
  /** Undefined if swarm chooses the number. */
  published?: number;
  protocol: string;
  /** `anybody` if all of IPv4 or of IPv6 may connect. Otherwise addresses and networks; `members` stands for the nodes. */
  from: 'anybody' | readonly string[];
}

/** A service that stays on the node with its data. */
export interface MockedPin {
  /** Name on the swarm, such as `shop_db`. */
  service: string;
  /** Names on the swarm, such as `shop_data`. */
  volumes: string[];
}

export type StackValues = DeclaredCompose & Pick<StackInputs, 'name' | 'portRules' | 'volumes'>;

export function sitesOf(stack: StackValues): MockedSite[] {
  const labels = declaredLabels(parse(stack).model);
  return servedNames(labels).map(({ name, service, issuer }) => {
    const routes = routesIn(labels).filter((route) => route.name === name);
    const paths = Object.fromEntries(routes.map((route) => [route.path, targetOf(route)]));
    // The path `/` is taken from `service`, as only that has the text `redirects to <name>` for a redirect.
    return { name, paths: { ...paths, '/': service }, issuer, hasLogin: routes.some(({ hasLogin }) => hasLogin) };
  });
}

export function openPortsOf(stack: StackValues): MockedPort[] {
  const ports = servicePorts(stack.name, parse(stack).model).map((port): MockedPort => {
    const { service, published, protocol } = port;
    const from = isOpenToAll(port, stack.portRules) ? 'anybody' : sourcesOf(port, stack.portRules);
    return { service, published, protocol, from };
  });
  return ports.filter(({ from }) => from === 'anybody' || from.length > 0);
}

export function pinsOf(stack: StackValues): MockedPin[] {
  const { model } = parse(stack);
  // The ids of configs and secrets are made up: only a deployment has the real ones, and no pin depends on them.
  const madeUp = (_: unknown, name: string): { id: string; name: string } => ({ id: name, name });
  const ids = { configs: mapValues(model.configs, madeUp), secrets: mapValues(model.secrets, madeUp) };
  const specs = Object.values(serviceSpecs(model, stack.name, ids));
  return demandedPins({ name: stack.name, specs, policies: stack.volumes });
}

export function composeWarningsOf(stack: StackValues): string[] {
  return parse(stack).warnings;
}

/** @throws Error with the problems of the compose file */
function parse(stack: StackValues): { model: StackModel; warnings: string[] } {
  const { model, problems, warnings } = parseCompose(composeOf(stack));
  if (!model) throw new Error(`stack ${stack.name}: ${problems.map(formatProblem).join('\n')}`);
  return { model, warnings: warnings.map(formatProblem) };
}

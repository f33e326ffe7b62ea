/** Finds the nodes, stacks, sites and images among the resources of a state. */
import type { StackModel } from '../core/compose/model';
import { wavesOf } from '../core/compose/order';
import { type Exposure, type PortRules, servicePorts } from '../core/hosts/published-ports';
import { declaredLabels, servedNames } from '../core/https/route-labels';
import { isHttpsStack, PROXY_LABEL } from '../core/https/sites';
import { grouped } from '../core/records';
import { type Connection } from '../core/ssh/connection';
import { type StoredResource } from '../core/state/exported';
import { stackEncoding } from '../core/state/stack-encoding';
import { guestAmong, targetNodesAmong, withConnections } from '../core/state/stored-machines';
import { type PropertyMap } from '../core/state/values';
import { compareNames } from '../core/swarm/nodes';
import type { Limits } from '../operations/access/limits';
import { limitsOf, type StackLimits } from '../operations/access/limits';
import type { Logins } from '../operations/access/registry-logins';
import { type DeployedHttps } from '../operations/health/network/read-certificates';
import { describeImage, type PendingChange } from '../operations/health/workloads/pending';
import type { StackOrder } from '../operations/power/stop-order';

export { guestAmong, ofOneSwarm } from '../core/state/stored-machines';

/** A node as recorded in the state. */
export interface StoredNode {
  name: string;
  role: string;
  /** Advertise address. */
  address: string;
  connection: Connection;
  labels?: Record<string, string>;
  availability?: string;
  /** True if the environment has created its machine. */
  isMade?: boolean;
  /** Longest waits, as the environment file has them. */
  limits?: Partial<Limits>;
}

/** Returns the environment's own nodes. A guest has none. */
export function nodesAmong(resources: readonly StoredResource[]): StoredNode[] {
  return withConnections<StoredNode>(resources, 'swarm:index:Node');
}

/** Returns the nodes that the environment's stacks run on: its own, or for a guest those of its target. */
export function swarmNodesAmong(resources: readonly StoredResource[]): StoredNode[] {
  const guest = guestAmong(resources);
  return guest ? targetNodesAmong(resources).map((node) => ({ ...node, limits: guest.limits })) : nodesAmong(resources);
}

/**
 * Returns the nodes. If the state has none, as after a refresh has found their swarm gone, returns the machines of its
 * `Host` resources. These have no role, so each counts as a possible manager.
 */
export function machinesAmong(resources: readonly StoredResource[]): StoredNode[] {
  const nodes = nodesAmong(resources);
  if (nodes.length > 0) return nodes;
  const hosts = withConnections<StoredNode>(resources, 'swarm:index:Host');
  return [...grouped(hosts, ({ name }) => name)].map(([name, [{ connection }]]) => ({
    name,
    connection,
    role: 'manager',
    address: connection.host,
  }));
}

const STACK = 'swarm:index:Stack';

/** A stack as recorded in the state. */
export interface StoredStack extends StackLimits {
  urn: string;
  name: string;
  /** True if its last deployment has failed. */
  hasFailed: boolean;
  /** Names in the compose file of the services that have failed since its last release. Default: none. */
  failedServices?: string[];
  model?: StackModel;
  portRules?: PortRules;
  /** Secret. */
  registries?: Logins;
  /** Names of the stacks that it depends on. */
  needs: string[];
}

/** @param resources of an environment's state */
export function stacksAmong(resources: readonly StoredResource[]): StoredStack[] {
  const stacks = resources.filter(({ type }) => type === STACK);
  const names = new Map(stacks.map(({ urn, inputs }) => [urn, nameIn(inputs)]));
  return stacks.map(({ urn, inputs, outputs, dependencies = [] }) => {
    const { deployed, failedServices } = (outputs ?? {}) as { deployed?: object; failedServices?: string[] };
    // A failed deployment stores `deployed`, the fingerprints of the services, as an empty object.
    const hasFailed = deployed !== undefined && Object.keys(deployed).length === 0;
    const settings = stackEncoding.decode(inputs as PropertyMap) as Partial<StoredStack>;
    const { model, portRules, registries } = settings;
    const needs = dependencies.flatMap((dependency) => names.get(dependency) ?? []);
    const name = nameIn(inputs);
    return { urn, name, hasFailed, failedServices, model, portRules, registries, needs, ...limitsOf(settings) };
  });
}

/**
 * Where the machines are containers on this computer, their published ports are forwarded to 127.0.0.1. Returns the
 * local port by published port: `FORWARDED_PORTS` with `8080:80` gives 80 => 8080.
 */
export function localPortsAmong(resources: readonly StoredResource[]): Map<number, number> {
  const ports = new Map<number, number>();
  for (const { inputs = {} } of resources) {
    const { environment } = inputs as { environment?: { FORWARDED_PORTS?: unknown } };
    if (typeof environment?.FORWARDED_PORTS !== 'string') continue;
    for (const [, local, published] of environment.FORWARDED_PORTS.matchAll(/(\d+):(\d+)/g))
      ports.set(Number(published), Number(local));
  }
  return ports;
}

/** Returns the declared ports of each stack, with their rules. */
export function exposuresOf(stacks: readonly StoredStack[]): Exposure[] {
  return stacks.map(({ name, model, portRules }) => ({ ports: servicePorts(name, model), rules: portRules }));
}

/** Returns for each stack the stacks that it needs, and its services in the waves in which they start. */
export function stackOrders(resources: readonly StoredResource[]): StackOrder[] {
  return stacksAmong(resources).map(({ name, model, needs }) => {
    const startGroups = wavesOf(model?.services ?? {}).map((services) => services.map((each) => `${name}_${each}`));
    return { name, needs, startGroups };
  });
}

function nameIn(inputs: object | undefined): string {
  return (inputs as { name: string }).name;
}

/**
 * Returns the sites and the nodes with a proxy; undefined if there are no sites. Reads the stacks, and not the
 * environment's outputs, which a failed run removes.
 */
export function httpsAmong(resources: readonly StoredResource[]): DeployedHttps | undefined {
  const stacks = stacksAmong(resources).filter(({ name }) => isHttpsStack(name));
  const sites = stacks.flatMap(({ model }) => servedNames(declaredLabels(model)));
  const proxies = nodesAmong(resources).filter(({ labels }) => labels?.[PROXY_LABEL.key] === PROXY_LABEL.value);
  return sites.length > 0
    ? { sites: sites.sort((one, other) => compareNames(one.name, other.name)), proxies }
    : undefined;
}

/** Lists the nodes that have rules for published ports. */
export function filteringNodesAmong(resources: readonly StoredResource[]): StoredNode[] {
  const names = new Set(
    resources.filter(({ type }) => type === 'swarm:index:PortFilter').map(({ inputs }) => nameIn(inputs)),
  );
  return nodesAmong(resources).filter(({ name }) => names.has(name));
}

/** Returns the built images of the last `up`, by the names of the machines. */
export function builtImagesAmong(resources: readonly StoredResource[]): Map<string, string[]> {
  const all = resources.filter(({ type }) => type === 'swarm:index:NodeImage');
  const byMachine = [...grouped(all, ({ inputs }) => nameIn(inputs))];
  return new Map(
    byMachine.map(([name, images]) => [name, images.map(({ inputs }) => (inputs as { image: string }).image)]),
  );
}

/** Lists the changes that a run has left for nodes that were down. */
export function pendingAmong(resources: readonly StoredResource[]): PendingChange[] {
  return resources.flatMap(({ type, inputs, outputs }) => {
    if (!outputs || !('isPending' in outputs)) return [];
    // A refresh also sets `isPending` on a filter whose node has earlier rules beside the current ones. Such a filter
    // has no output `applied`, and isn't listed: the health check asks the node about those rules.
    if (type === 'swarm:index:PortFilter' && !('applied' in outputs)) return [];
    const { image = '', stack = '' } = inputs as { image?: string; stack?: string };
    const lacks = {
      'swarm:index:NodeImage': describeImage(image),
      'swarm:index:PortFilter': 'the current rules for published ports',
      'swarm:index:Host': 'the current rules of its firewall',
      'swarm:index:Scheduler': `the timer for the schedules of ${stack}`,
      'swarm:index:Backup': 'the current settings of its backups',
    }[type];
    return lacks === undefined ? [] : [{ node: nameIn(inputs), lacks }];
  });
}

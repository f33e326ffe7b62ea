/** Tells without a preview that `up` removes no node and no stack, which is true of nearly every release. */
import { isDeepStrictEqual } from 'node:util';
import { needsProxies } from '../../config/https/needs-proxies';
import { traitsOf } from '../../config/machines/kinds';
import { umlMachines } from '../../config/schema/machines';
import { HTTPS_STACK, isHttpsStack } from '../../core/https/sites';
import { isRecord } from '../../core/records';
import { type StoredResource } from '../../core/state/exported';
import { subjectOf } from '../../core/state/subject';
import { nameOf } from '../../core/state/urn';

/** The types in the URNs that the package's program gives to the resources that `confirm` asks about. */
const TYPES = {
  'swarm:index:Cluster': 'swarm:index:Environment$swarm:swarm:Swarm$swarm:index:Cluster',
  'swarm:index:Node': 'swarm:index:Environment$swarm:swarm:Swarm$swarm:index:Node',
  'swarm:index:Stack': 'swarm:index:Environment$swarm:stacks:ComposeStack$swarm:index:Stack',
};

/** Types that are no machine and no file system. */
const HARMLESS = /^(swarm:|pulumi:|docker:|command:remote:)/;

/**
 * Returns true only if it is certain that the package's program, without a refresh, deletes or replaces no node, stack or
 * machine. The provider replaces a node for another address or swarm, a stack for another swarm, and the swarm only without
 * `protect`, or to repair it. test/provider/command/keeps-everything.test.ts holds these rules against real previews.
 * @param environment the value of `swarm:environment`, not validated
 * @param resources the whole state, with those that are still to be deleted; secrets may be encrypted
 */
export function keepsEverything(environment: unknown, resources: readonly StoredResource[]): boolean {
  const { machines, cluster, nodes, stacks, https, guests, target } = fieldsOf(environment);
  if (target !== undefined) return guestKeepsEverything(fieldsOf(environment), resources);
  const { protect = true } = fieldsOf(cluster);
  const { isCreated, isPredictable } = traitsOf(fieldsOf(machines).kind);
  if (!isPredictable || protect !== true || !Array.isArray(nodes)) return false;
  const declared = new Map(nodes.map(fieldsOf).map((node) => [node.name, node]));
  const hasProxies = isRecord(https) && needsProxies(https, { guests });
  const names = new Set([...Object.keys(fieldsOf(stacks)), ...(hasProxies ? [HTTPS_STACK] : [])]);
  const outputsOf = (type: string): Record<string, unknown> =>
    fieldsOf(resources.find((resource) => resource.type === type)?.outputs);
  const { clusterId, subnetSize } = outputsOf('swarm:index:Cluster');
  const { found } = outputsOf('swarm:index:Preflight');
  if (typeof clusterId !== 'string' || subnetSize === 0) return false;
  return resources.every((resource) => {
    const { urn, type, inputs, outputs, delete: isOld } = resource;
    if (type === 'command:local:Command') return keepsCommand(resource, fieldsOf(machines), declared);
    if (!Object.hasOwn(TYPES, type)) return HARMLESS.test(type);
    const [name, stored] = [nameOf(urn), fieldsOf(outputs)];
    if (isOld || urn.split('::')[2] !== TYPES[type as keyof typeof TYPES] || stored.clusterId !== clusterId)
      return false;
    if (type === 'swarm:index:Stack') return names.has(name) && stored.name === name;
    if (type === 'swarm:index:Cluster') return true;
    // Created machines in place of existing ones may get other addresses.
    if (isCreated && fieldsOf(inputs).isMade !== true) return false;
    const node = declared.get(name);
    const address = node && (node.address ?? fieldsOf(fieldsOf(found)[name]).address);
    return typeof address === 'string' && address === stored.address;
  });
}

/** A guest has no nodes, and its stacks are never replaced for another swarm. */
function guestKeepsEverything(
  { stacks, https }: Record<string, unknown>,
  resources: readonly StoredResource[],
): boolean {
  const hasSites = Object.keys(fieldsOf(fieldsOf(https).sites)).length > 0;
  return resources.every(({ urn, type, outputs, delete: isOld }) => {
    if (!Object.hasOwn(TYPES, type)) return HARMLESS.test(type);
    const name = nameOf(urn);
    const isDeclared = Object.hasOwn(fieldsOf(stacks), name) || (hasSites && isHttpsStack(name));
    return isDeclared && !isOld && urn.split('::')[2] === TYPES['swarm:index:Stack'] && fieldsOf(outputs).name === name;
  });
}

/**
 * True if a command on this computer deletes no machine. A container is never replaced, and a lab machine only for another
 * lab or address.
 */
function keepsCommand(
  { urn, inputs, delete: isOld }: StoredResource,
  machines: Record<string, unknown>,
  nodes: ReadonlyMap<unknown, Record<string, unknown>>,
): boolean {
  const { kind, name } = subjectOf(urn);
  if (kind === 'network' || kind === 'forwarded ports') return true;
  const node = nodes.get(name);
  if (!node || isOld) return false;
  const isBelow = (component: string): boolean =>
    urn.includes(`::swarm:index:Environment$swarm:machines:${component}$`);
  if (machines.kind === 'containers') return isBelow('Container');
  const triggers = [umlMachines.shape.lab.safeParse(machines.lab).data, node.address];
  return machines.kind === 'uml' && isBelow('Uml') && isDeepStrictEqual(fieldsOf(inputs).triggers, triggers);
}

function fieldsOf(value: unknown): Record<string, unknown> {
  return isRecord(value) ? value : {};
}

/**
 * Before `up` removes a node, machine or stack, it asks the user, and finding those takes a slow preview. Nearly every
 * release removes none. This file proves that from the environment file and the state, so `up` can skip the preview.
 * In doubt it says false, which only costs the preview.
 */
import { isDeepStrictEqual } from 'node:util';
import { needsProxies } from '../../config/https/needs-proxies';
import { traitsOf } from '../../config/machines/kinds';
import { umlMachines } from '../../config/schema/machines';
import { HTTPS_STACK, isHttpsStack } from '../../core/https/sites';
import { isRecord } from '../../core/records';
import { type StoredResource } from '../../core/state/exported';
import { subjectOf } from '../../core/state/subject';
import { nameOf } from '../../core/state/urn';

/**
 * The resources whose removal needs a question, each with the chain of types in the URN that the package's program
 * gives it. A resource with another chain comes from another program.
 */
const URN_TYPES = {
  'swarm:index:Cluster': 'swarm:index:Environment$swarm:swarm:Swarm$swarm:index:Cluster',
  'swarm:index:Node': 'swarm:index:Environment$swarm:swarm:Swarm$swarm:index:Node',
  'swarm:index:Stack': 'swarm:index:Environment$swarm:stacks:ComposeStack$swarm:index:Stack',
};

/** Types that are no machine and no file system. */
const HARMLESS = /^(swarm:|pulumi:|docker:|command:remote:)/;

/**
 * Returns true only if it is certain that the package's program, without a refresh, deletes or replaces no node, stack
 * or machine. So each of them must still be declared, and the provider must have no reason to replace it:
 * - It replaces a node whose address or swarm changes, and a stack whose swarm changes.
 * - It replaces the swarm only without `cluster.protect`, or to repair a swarm with a subnet size of 0.
 *
 * test/provider/command/keeps-everything.test.ts compares these rules with real previews.
 * @param environment the value of `swarm:environment`, not validated
 * @param resources the whole state, with those that are still to be deleted; secrets may be encrypted
 */
export function keepsEverything(environment: unknown, resources: readonly StoredResource[]): boolean {
  const { machines, cluster, nodes, stacks, https, guests, target } = fieldsOf(environment);
  // Only a guest has a `target`: the environment whose swarm it runs on.
  if (target !== undefined) return guestKeepsEverything(fieldsOf(environment), resources);
  const { protect = true } = fieldsOf(cluster);
  // `isPredictable` is false for kinds such as AWS, where only a preview shows whether a machine is replaced.
  const { isCreated, isPredictable } = traitsOf(fieldsOf(machines).kind);
  if (!isPredictable || protect !== true || !Array.isArray(nodes)) return false;
  const declaredNodes = new Map(nodes.map(fieldsOf).map((node) => [node.name, node]));
  const hasProxies = isRecord(https) && needsProxies(https, { guests });
  const declaredStacks = new Set([...Object.keys(fieldsOf(stacks)), ...(hasProxies ? [HTTPS_STACK] : [])]);
  const outputsOf = (type: string): Record<string, unknown> =>
    fieldsOf(resources.find((resource) => resource.type === type)?.outputs);
  const { clusterId, subnetSize } = outputsOf('swarm:index:Cluster');
  const { found: preflightFindings } = outputsOf('swarm:index:Preflight');
  if (typeof clusterId !== 'string' || subnetSize === 0) return false;
  return resources.every((resource) => {
    const { urn, type, inputs, outputs, delete: isOld } = resource;
    if (type === 'command:local:Command') return keepsCommand(resource, fieldsOf(machines), declaredNodes);
    if (!Object.hasOwn(URN_TYPES, type)) return HARMLESS.test(type);
    const [name, stored] = [nameOf(urn), fieldsOf(outputs)];
    const hasExpectedUrn = urn.split('::')[2] === URN_TYPES[type as keyof typeof URN_TYPES];
    if (isOld || !hasExpectedUrn || stored.clusterId !== clusterId) return false;
    if (type === 'swarm:index:Stack') return declaredStacks.has(name) && stored.name === name;
    if (type === 'swarm:index:Cluster') return true;
    // The rest is for a node. Its input `isMade` says whether the program has created its machine. If the file goes
    // from existing machines to created ones, these may get other addresses.
    if (isCreated && fieldsOf(inputs).isMade !== true) return false;
    const node = declaredNodes.get(name);
    if (!node) return false;
    // Without an address in the file, a node has the one that the preflight has detected.
    const address = node.address ?? fieldsOf(fieldsOf(preflightFindings)[name]).address;
    return typeof address === 'string' && address === stored.address;
  });
}

/** True if all stacks of a guest are still declared. It has no nodes, and another swarm never replaces its stacks. */
function guestKeepsEverything(
  { stacks, https }: Record<string, unknown>,
  resources: readonly StoredResource[],
): boolean {
  const hasSites = Object.keys(fieldsOf(fieldsOf(https).sites)).length > 0;
  return resources.every(({ urn, type, outputs, delete: isOld }) => {
    if (!Object.hasOwn(URN_TYPES, type)) return HARMLESS.test(type);
    const name = nameOf(urn);
    const isDeclared = Object.hasOwn(fieldsOf(stacks), name) || (hasSites && isHttpsStack(name));
    const hasExpectedUrn = urn.split('::')[2] === URN_TYPES['swarm:index:Stack'];
    return isDeclared && !isOld && hasExpectedUrn && fieldsOf(outputs).name === name;
  });
}

/**
 * Machines on this computer are resources of the type `command:local:Command`. True if the run deletes no machine with
 * this resource. While its node is declared, a container is never replaced, and a User-Mode Linux machine (`uml`) only
 * if its lab or address changes.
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

/**
 * Finds the ports, networks and storage that only one stack can use at a time. Each becomes a claim of its stack, so
 * that a stack that is no longer declared gives it up before another stack takes it.
 */
import type { StackModel } from '../../core/compose/model';
import { isInMemory } from '../../core/swarm/specs';

/**
 * Returns the exclusive resources by stack, such as `port 8080/tcp`: ports, names and subnets of networks that the
 * compose file fixes, and storage outside the stack that it writes to. Resources that several stacks use at once, such
 * as a port in host mode on different nodes, are left out.
 */
export function exclusiveResources(stacks: readonly { name: string; model: StackModel }[]): Record<string, string[]> {
  const byStack = stacks.map(({ name, model }) => [name, resourcesOf(model)] as const);
  const isShared = (resource: string): boolean => byStack.filter(([, resources]) => resources.has(resource)).length > 1;
  return Object.fromEntries(
    byStack.map(([name, resources]) => [name, [...resources].filter((resource) => !isShared(resource)).sort()]),
  );
}

function resourcesOf(model: StackModel): Set<string> {
  const { services, networks } = model;
  const ports = Object.values(services).flatMap((service) => service.ports);
  const createdNetworks = Object.values(networks).filter(({ external }) => !external);
  return new Set([
    ...ports.flatMap(({ published, protocol }) => (published === undefined ? [] : [`port ${published}/${protocol}`])),
    ...createdNetworks.flatMap(({ name }) => (name === undefined ? [] : [`network ${name}`])),
    ...createdNetworks.flatMap(({ ipam }) => (ipam?.config ?? []).map(({ subnet }) => `subnet ${subnet}`)),
    ...storageOf(model),
  ]);
}

/**
 * Lists the folders and volumes that a stack writes to, and that another stack could name too. They are exclusive
 * because two databases must never run on the same files, not even briefly.
 */
function storageOf({ services, volumes }: StackModel): string[] {
  const mounts = Object.values(services).flatMap((service) => service.volumes);
  return mounts.flatMap(({ type, source, read_only: isReadOnly }) => {
    // A socket such as Docker's has no data, so any number of stacks may mount it.
    if (source === undefined || isReadOnly || source.endsWith('.sock')) return [];
    if (type === 'bind') return [`folder ${source}`];
    const { name, external = false, driver_opts: options } = volumes[source] ?? {};
    if (isInMemory(options)) return [];
    if (options?.device !== undefined) return [`folder ${options.device}`];
    if (name !== undefined) return [`volume ${name}`];
    return external ? [`volume ${source}`] : [];
  });
}

/** Finds resources that only one stack can use at a time. */
import type { StackModel } from '../../core/compose/model';
import { isInMemory } from '../../core/swarm/specs';

/**
 * Returns the exclusive resources by stack: published ports, names and subnets of networks that the compose file fixes,
 * and storage outside the stack that it writes to. Resources that several stacks use at once, such as a port in host
 * mode on different nodes, are left out.
 */
export function exclusiveResources(stacks: readonly { name: string; model: StackModel }[]): Record<string, string[]> {
  const holdings = stacks.map(({ name, model }) => [name, holdingsOf(model)] as const);
  const isShared = (holding: string): boolean => holdings.filter(([, held]) => held.has(holding)).length > 1;
  return Object.fromEntries(
    holdings.map(([name, held]) => [name, [...held].filter((holding) => !isShared(holding)).sort()]),
  );
}

function holdingsOf(model: StackModel): Set<string> {
  const { services, networks } = model;
  const ports = Object.values(services).flatMap((service) => service.ports);
  const own = Object.values(networks).filter(({ external }) => !external);
  return new Set([
    ...ports.flatMap(({ published, protocol }) => (published === undefined ? [] : [`port ${published}/${protocol}`])),
    ...own.flatMap(({ name }) => (name === undefined ? [] : [`network ${name}`])),
    ...own.flatMap(({ ipam }) => (ipam?.config ?? []).map(({ subnet }) => `subnet ${subnet}`)),
    ...storageOf(model),
  ]);
}

/**
 * Lists folders and volumes that a stack writes to. Two databases must never run on the same files, not even briefly.
 */
function storageOf({ services, volumes }: StackModel): string[] {
  const mounts = Object.values(services).flatMap((service) => service.volumes);
  return mounts.flatMap(({ type, source, read_only: isReadOnly }) => {
    if (source === undefined || isReadOnly || source.endsWith('.sock')) return [];
    if (type === 'bind') return [`folder ${source}`];
    const { name, external = false, driver_opts: options } = volumes[source] ?? {};
    if (isInMemory(options)) return [];
    if (options?.device !== undefined) return [`folder ${options.device}`];
    if (name !== undefined) return [`volume ${name}`];
    return external ? [`volume ${source}`] : [];
  });
}

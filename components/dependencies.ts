/**
 * Leaves out dependencies that follow from others. Every node gets the connections of all managers, and Pulumi stores
 * the resources behind them twice in each node and each engine: with seven managers, a third of the state.
 */
import { mapValues } from '../core/records';
import { typeOf } from '../provider/protocol/urn';
import { watchRegistrations } from './registrations';

/** Their deletion changes nothing on a machine, so it doesn't matter when they are deleted. */
const RECORDS: readonly string[] = ['swarm:index:HostKey', 'swarm:index:KeyPair', 'swarm:index:Preflight'];

/**
 * They depend on many machines, but no longer on one that leaves the environment. A resource on such a machine still has
 * to be deleted before the machine, so its dependencies can't follow from theirs.
 */
const SHARED: readonly string[] = ['swarm:index:Cluster', 'swarm:index:Preflight'];

/** Inputs that tell how to reach machines. */
const REACHING: readonly string[] = ['connection', 'managers'];

/** Shortens the dependencies of all resources of the provider `swarm` from now on. */
export function shortenDependencies(): void {
  const graph = new DependencyGraph();
  watchRegistrations((request) => {
    if (request.getCustom() && request.getType().startsWith('swarm:index:')) {
      const inputs = [...request.getPropertydependenciesMap().entries()];
      const urns = inputs.map(([name, value]): [string, string[]] => [name, value.getUrnsList()]);
      const short = graph.shorten({ all: request.getDependenciesList(), inputs: Object.fromEntries(urns) });
      request.setDependenciesList(short.all);
      for (const [name, value] of inputs) value.setUrnsList(short.inputs[name] ?? []);
    }
    const dependencies = request.getDependenciesList();
    return (response) => {
      if (response) graph.add(response.getUrn(), dependencies);
    };
  });
}

/** The URNs that a resource depends on, as Pulumi stores them. */
export interface Dependencies {
  all: string[];
  /** By input. */
  inputs: Record<string, string[]>;
}

/** The dependencies between the resources of a run. */
export class DependencyGraph {
  private readonly dependencies = new Map<string, ReadonlySet<string>>();

  add(urn: string, dependencies: readonly string[]): void {
    this.dependencies.set(urn, new Set(dependencies));
  }

  /**
   * Leaves out dependencies that follow from others, and those of inputs whose change never replaces a resource: Pulumi
   * only needs the others to know what it has to delete before it deletes a machine that is replaced.
   */
  shorten({ all, inputs }: Dependencies): Dependencies {
    const needed = mapValues(inputs, (urns, input) => (REACHING.includes(input) ? [] : urns.filter(isNoRecord)));
    const given = new Set(Object.values(inputs).flat());
    const kept = new Set(Object.values(needed).flat());
    const others = all.filter((urn) => this.dependencies.get(urn)?.size);
    const isImplied = (urn: string): boolean => {
      const isOwnMachine = inputs.connection?.includes(urn) === true && isNoRecord(urn);
      return this.isReached(urn, others, isOwnMachine ? [...RECORDS, ...SHARED] : []);
    };
    return { all: all.filter((urn) => kept.has(urn) || !given.has(urn) || !isImplied(urn)), inputs: needed };
  }

  /**
   * Returns true if one of the resources depends on another one, directly or through others.
   * @param avoided types of resources whose dependencies don't count. Default: none
   */
  private isReached(urn: string, from: readonly string[], avoided: readonly string[] = []): boolean {
    const seen = new Set(from);
    // The loop also visits the resources that it adds.
    for (const one of seen) {
      if (avoided.length > 0 && avoided.includes(typeOf(one))) continue;
      const next = this.dependencies.get(one) ?? new Set();
      if (next.has(urn)) return true;
      for (const other of next) seen.add(other);
    }
    return false;
  }
}

function isNoRecord(urn: string): boolean {
  return !RECORDS.includes(typeOf(urn));
}

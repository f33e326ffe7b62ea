/** Finds networks that one stack creates and others use, and makes the users wait for the creator. */
import { networkName, networksOf } from '../../core/compose/swarm-spec';
import type { ComposeProblem } from '../../core/compose/yaml/source';
import type { EnvironmentFile } from '../schema';
import type { ParsedStack } from './checks';
import { dependencyGraph, findCycle, withDependency } from './dependencies';

/** An external network of a stack that another stack creates. */
export interface NetworkDependency {
  /** Name of the stack that uses the network. */
  stack: string;
  /** Name of the stack that creates the network. */
  creator: string;
  /** Returns the problem to report if the creator depends on the user as well. */
  cycleProblem: (cycle: readonly string[]) => ComposeProblem;
}

/** Lists the external networks that another stack creates. */
export function findNetworkDependencies(stacks: readonly ParsedStack[]): NetworkDependency[] {
  const creators = new Map(
    stacks.flatMap(({ name, model }) => networksOf(model, name).own.map(({ Name }) => [Name, name] as const)),
  );
  return stacks.flatMap(({ name: stack, model, root }) => {
    const used = networksOf(model, stack).external;
    return Object.entries(model.networks).flatMap(([key, network]): NetworkDependency[] => {
      const name = networkName(stack, key, network);
      const creator = creators.get(name);
      if (!network.external || !used.includes(name) || creator === undefined || creator === stack) return [];
      const cycleProblem = (cycle: readonly string[]): ComposeProblem =>
        root
          .at('networks')
          .at(key)
          .problem(
            `stack ${creator} creates this network, but the stacks would wait for each other: ${cycle.join(' → ')}; on a new ` +
              `swarm, create it first with docker network create --driver overlay ${name}, and declare it external in both`,
          );
      return [{ stack, creator, cycleProblem }];
    });
  });
}

/** Reports networks that two stacks create under the same name, which must be unique in a swarm. */
export function networkProblems(stacks: readonly ParsedStack[]): ComposeProblem[] {
  const creators = new Map<string, string>();
  return stacks.flatMap(({ name: stack, model, root }) => {
    const created = networksOf(model, stack).own.filter(({ Driver }) => Driver === 'overlay');
    return created.flatMap(({ Name }) => {
      const creator = creators.get(Name);
      creators.set(Name, creator ?? stack);
      const [key = ''] =
        Object.entries(model.networks).find(([name, one]) => networkName(stack, name, one) === Name) ?? [];
      if (creator === undefined) return [];
      const message = `stack ${creator} also creates the network ${Name}; declare it \`external: true\` in one of them`;
      return [root.at('networks').at(key).problem(message)];
    });
  });
}

type Declared = Pick<EnvironmentFile, 'stacks' | 'images'>;

/**
 * Adds dependencies on stacks that create networks to the stacks that use them. A dependency that would close a cycle
 * is left out with a warning, because the stacks run if the networks exist already.
 */
export function withNetworkDependencies<Environment extends Declared>(
  environment: Environment,
  networkDependencies: readonly NetworkDependency[],
): { environment: Environment; warnings: ComposeProblem[] } {
  const warnings: ComposeProblem[] = [];
  // dependencyProblems reports this cycle.
  if (findCycle(dependencyGraph(environment))) return { environment, warnings };
  let ordered = environment;
  for (const { stack, creator, cycleProblem } of networkDependencies) {
    const next = withDependency(ordered, stack, creator);
    const cycle = findCycle(dependencyGraph(next));
    if (cycle) warnings.push(cycleProblem(cycle));
    else ordered = next;
  }
  return { environment: ordered, warnings };
}

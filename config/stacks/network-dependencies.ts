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
  maker: string;
  /** Returns the problem to report if the creator depends on the user as well. */
  cycleProblem: (cycle: readonly string[]) => ComposeProblem;
}

/** Lists the external networks that another stack creates. */
export function findNetworkDependencies(stacks: readonly ParsedStack[]): NetworkDependency[] {
  const makers = new Map(
    stacks.flatMap(({ name, model }) => networksOf(model, name).own.map(({ Name }) => [Name, name] as const)),
  );
  return stacks.flatMap(({ name: stack, model, root }) => {
    const used = networksOf(model, stack).external;
    return Object.entries(model.networks).flatMap(([key, network]): NetworkDependency[] => {
      const name = networkName(stack, key, network);
      const maker = makers.get(name);
      if (!network.external || !used.includes(name) || maker === undefined || maker === stack) return [];
      const cycleProblem = (cycle: readonly string[]): ComposeProblem =>
        root
          .at('networks')
          .at(key)
          .problem(
            `stack ${maker} creates this network, but the stacks would wait for each other: ${cycle.join(' → ')}; on a new ` +
              `swarm, create it first with docker network create --driver overlay ${name}, and declare it external in both`,
          );
      return [{ stack, maker, cycleProblem }];
    });
  });
}

/** Reports networks that two stacks create under the same name, which must be unique in a swarm. */
export function networkProblems(stacks: readonly ParsedStack[]): ComposeProblem[] {
  const makers = new Map<string, string>();
  return stacks.flatMap(({ name: stack, model, root }) => {
    const made = networksOf(model, stack).own.filter(({ Driver }) => Driver === 'overlay');
    return made.flatMap(({ Name }) => {
      const maker = makers.get(Name);
      makers.set(Name, maker ?? stack);
      const [key = ''] =
        Object.entries(model.networks).find(([name, one]) => networkName(stack, name, one) === Name) ?? [];
      if (maker === undefined) return [];
      const message = `stack ${maker} also creates the network ${Name}; declare it \`external: true\` in one of them`;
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
  let complete = environment;
  for (const { stack, maker, cycleProblem } of networkDependencies) {
    const next = withDependency(complete, stack, maker);
    const cycle = findCycle(dependencyGraph(next));
    if (cycle) warnings.push(cycleProblem(cycle));
    else complete = next;
  }
  return { environment: complete, warnings };
}

/** The order in which services stop before a shutdown: a database stops after all services that use it. */
import { type ServiceModel } from '../../core/compose/model';
import { wavesOf } from '../../core/compose/order';

type Dependent = Pick<ServiceModel, 'depends_on'>;

/** A stack with its dependencies. */
export interface StackOrder {
  name: string;
  /** Names of the stacks that it depends on. */
  needs: readonly string[];
  /** Names of its services on the swarm, in the order in which they start: each group only depends on earlier ones. */
  startGroups: readonly (readonly string[])[];
}

/**
 * Returns groups of services to stop one after the other, in the reverse of the order in which they start. Services of
 * other stacks, or made by hand, are left out: no `up` would start them again. They end with their machines, and swarm
 * starts them at the next boot.
 * @param running names of all services on the swarm
 */
export function stopOrder(stacks: readonly StackOrder[], running: readonly string[]): string[][] {
  const byName = new Map(stacks.map((stack) => [stack.name, stack]));
  const dependencies = stacks.map(({ name, needs }): [string, Dependent] => [
    name,
    { depends_on: Object.fromEntries(needs.map((other) => [other, { condition: 'service_started' }])) },
  ]);
  const stackWaves = wavesOf(Object.fromEntries(dependencies));
  const inStartOrder = stackWaves.flatMap((names) => {
    const groups = names.map((name) => byName.get(name)?.startGroups ?? []);
    const longest = Math.max(0, ...groups.map(({ length }) => length));
    // Merges the groups of these stacks, aligned at the end, so that the last group of each stack stops first. For
    // example, [db, web] and [api] start as [db], [web + api].
    return Array.from({ length: longest }, (_, index) =>
      groups.flatMap((each) => each[index - (longest - each.length)] ?? []),
    );
  });
  const existing = new Set(running);
  const groups = [...inStartOrder].reverse();
  return groups.map((group) => group.filter((name) => existing.has(name)).sort()).filter(({ length }) => length > 0);
}

/**
 * Decides when a stack's tasks are spread over the nodes again, and for which services. Swarm never moves running tasks
 * by itself, so a new node would stay empty.
 */
import type { ServiceModel, StackModel } from '../../compose/model';
import { declaredMounts, localNames, policyOf, type VolumePolicies } from '../data/volumes/local';

/**
 * Named values that cause a rebalancing when one is added or changes, such as the id of each node that accepts tasks,
 * by the node's name.
 */
export type Triggers = Readonly<Record<string, unknown>>;

/**
 * Returns the names of the triggers that were added or have changed. A value that only has a new name is neither: a
 * renamed node keeps its id and its tasks.
 */
export function changedTriggers(before: Triggers = {}, wanted: Triggers = {}): string[] {
  const isRenamed = (name: string): boolean => {
    const [formerName, ...furtherNames] = namesWith(before, wanted[name]);
    if (formerName === undefined) return false;
    const isValueUnique = furtherNames.length === 0 && namesWith(wanted, wanted[name]).length === 1;
    const isNameReplaced = !(formerName in wanted) && !(name in before);
    return isValueUnique && isNameReplaced;
  };
  return Object.keys(wanted).filter((name) => before[name] !== wanted[name] && !isRenamed(name));
}

function namesWith(triggers: Triggers, value: unknown): string[] {
  return Object.keys(triggers).filter((name) => triggers[name] === value);
}

/** Returns the triggers of `one` that `other` has as well, possibly under another name. */
export function commonTriggers(one: Triggers = {}, other: Triggers = {}): Triggers {
  const changed = new Set(changedTriggers(other, one));
  return Object.fromEntries(Object.entries(one).filter(([name]) => !changed.has(name)));
}

/**
 * Returns the services whose tasks can move to other nodes, by their names in the compose file: those with replicas.
 */
export function servicesToRebalance({ services }: Pick<StackModel, 'services'>): string[] {
  return Object.entries(services)
    .filter(([, { deploy }]) => deploy.mode === 'replicated' && deploy.replicas !== 0)
    .map(([name]) => name);
}

/** Returns the services that rebalancing leaves alone, as their data is on their node; by their names in the file. */
export function servicesWithData(stack: string, model: StackModel, policies: VolumePolicies | undefined): string[] {
  const hasData = (service: ServiceModel): boolean =>
    localNames(declaredMounts(stack, model, service)).some((volume) => policyOf(volume, policies) !== 'disposable');
  return Object.entries(model.services)
    .filter(([, service]) => hasData(service))
    .map(([name]) => name);
}

/** The stacks of an environment, and the order in which they start. */
import { type Exposure, type PortRules, servicePorts } from '../core/hosts/published-ports';
import type { StackModel } from '../core/swarm/compose/model';
import { wavesOf } from '../core/swarm/compose/order';
import type { StackOrder } from '../operations/power/stop-order';
import type { PropertyMap } from '../provider/protocol/values';
import { stackEncoding } from '../provider/stack/state-encoding';
import type { Resource } from './nodes';

const STACK = 'swarm:index:Stack';

/** A stack as recorded in the state. */
export interface StoredStack {
  name: string;
  model?: StackModel;
  convergeTimeoutSeconds?: number;
  portRules?: PortRules;
  /** Names of the stacks that it depends on. */
  needs: string[];
}

/** @param resources of an environment's state */
export function stacksAmong(resources: readonly Resource[]): StoredStack[] {
  const stacks = resources.filter(({ type }) => type === STACK);
  const names = new Map(stacks.map(({ urn, inputs }) => [urn, nameOf(inputs)]));
  return stacks.map(({ inputs, dependencies = [] }) => {
    const { model, convergeTimeoutSeconds, portRules } = stackEncoding.decode(
      inputs as PropertyMap,
    ) as Partial<StoredStack>;
    const needs = dependencies.flatMap((urn) => names.get(urn) ?? []);
    return { name: nameOf(inputs), model, convergeTimeoutSeconds, portRules, needs };
  });
}

/** Returns the declared ports of each stack, with their rules. */
export function exposuresOf(stacks: readonly StoredStack[]): Exposure[] {
  return stacks.map(({ name, model, portRules }) => ({ ports: servicePorts(name, model), rules: portRules }));
}

/** @param resources of an environment's state */
export function stackOrders(resources: readonly Resource[]): StackOrder[] {
  return stacksAmong(resources).map(({ name, model, needs }) => {
    const startGroups = wavesOf(model?.services ?? {}).map((services) => services.map((each) => `${name}_${each}`));
    return { name, needs, startGroups };
  });
}

function nameOf(inputs: object | undefined): string {
  return (inputs as { name: string }).name;
}

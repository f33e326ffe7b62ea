/**
 * Decides when running tasks are redistributed over the nodes. The input `rebalance` has "triggers": named values, such
 * as the id of each node. A deployment rebalances if a trigger is new or has changed, and the output `rebalanced`
 * records the triggers that were applied.
 */
import type { StackModel } from '../../../core/compose/model';
import { childPath, UNKNOWN } from '../../../core/state/values';
import {
  changedTriggers,
  servicesToRebalance,
  servicesWithData,
  commonTriggers,
  type Triggers,
} from '../../../core/swarm/releases/rebalance';
import { type Diff, type Existing, type PreviewInputs } from '../../protocol/resource';
import { getResolved, isResolved } from '../../run/inputs';
import { type StackInputs, type StackOutputs } from './state/properties';

type Before = Pick<Existing<StackInputs, StackOutputs>, 'inputs' | 'outputs'>;

/**
 * Returns the triggers that were already applied: those that both the stored input and the output have. So the new
 * triggers of a failed deployment are missing, as they still have to be applied, and so are triggers that were removed.
 */
export function appliedTriggers({ inputs, outputs }: Before): Triggers {
  return commonTriggers(inputs.rebalance, outputs.rebalanced);
}

/** Returns a change for each new trigger. */
export function rebalanceChanges(before: Before, news: PreviewInputs<StackInputs>): Diff['changes'] {
  return Object.fromEntries(
    newTriggers(before, news).map((name) => [childPath('rebalance', name), { kind: 'update' }]),
  );
}

/** Returns a line for each service whose tasks are redistributed. */
export function rebalanceLines(before: Before, news: PreviewInputs<StackInputs>): string[] {
  const { model } = news;
  if (newTriggers(before, news).length === 0 || !model || model === UNKNOWN || model.services === UNKNOWN) return [];
  const knownServices = Object.entries(model.services).filter(
    ([, service]) => service !== UNKNOWN && isResolved(service.deploy),
  );
  const { name, model: deployed } = before.inputs;
  const staying = deployed ? servicesWithData(name, deployed, getResolved(news.volumes)) : [];
  return servicesToRebalance({ services: Object.fromEntries(knownServices) as StackModel['services'] }).map(
    (service) =>
      staying.includes(service)
        ? `services.${service}: not rebalanced, as it stays with its volumes`
        : `services.${service}: rebalancing its tasks over the nodes`,
  );
}

function newTriggers(before: Before, { rebalance }: PreviewInputs<StackInputs>): string[] {
  return changedTriggers(appliedTriggers(before), rebalance as Triggers | undefined);
}

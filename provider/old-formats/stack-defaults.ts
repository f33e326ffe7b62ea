/**
 * Up to 0.5.0, a stack's data was only safe with further keys. The first update of such a stack pins its services and
 * records their data (../resources/stack/data/survey.ts), as equal inputs now mean something else.
 */
import type { ServiceModel, StackModel } from '../../core/compose/model';
import { ChangeRefusal } from '../../core/errors';
import { mapValues } from '../../core/records';
import { joinCauses } from '../../core/swarm/cause';
import type { DataRecord } from '../../core/swarm/data/record';
import { describeChangingHostname } from '../../core/swarm/data/risks';
import { hostnameOf } from '../../core/swarm/services/hostnames';
import { nameInStack } from '../../core/swarm/specs';
import { viewStack } from '../../operations/access/services';
import type { StepContext } from '../../operations/context';
import { takeInventory } from '../../operations/data/inventory';
import { type DataAccess, NodeReader } from '../../operations/data/reader';
import type { StackInputs, StackOutputs } from '../resources/stack/state/properties';

/** The format of the states that this version writes. Stacks of earlier formats store no number. */
export const STACK_FORMAT = 8;

interface StoredStack {
  inputs: StackInputs;
  outputs: StackOutputs;
}

export function hasOldDefaults({ outputs }: Pick<StoredStack, 'outputs'>): boolean {
  return outputs.format === undefined;
}

/**
 * Returns the model of a stored stack. With `stableHostnames`, 0.5.0 has written host names into it, which a deployment
 * now adds. A host name that is the service's own name stays in the model, so that its tasks are replaced.
 */
export function storedModel(stack: StoredStack): StackModel | undefined {
  const { model, stableHostnames } = stack.inputs;
  if (!model || !stableHostnames || !hasOldDefaults(stack)) return model;
  return { ...model, services: mapValues(model.services, withoutAddedNames) };
}

function withoutAddedNames(service: ServiceModel, name: string): ServiceModel {
  const { hostname, ...unnamed } = service;
  const base = name.replaceAll(/[_.]/g, '-').slice(0, 37);
  const isAdded = hostname !== name && [base, `${base}-{{.Task.Slot}}`].includes(hostname ?? '');
  const extra_hosts = service.extra_hosts.filter((entry) => entry !== `${name}:127.0.0.1`);
  return { ...(isAdded ? unnamed : service), extra_hosts };
}

/** Returns the lines of a preview for the first update of a stack. */
export function upgradeNotes(stack: StoredStack): string[] {
  if (!hasOldDefaults(stack)) return [];
  const notes = ['recording where its data is, and keeping its services there (restarts no task)'];
  if (stack.inputs.stableHostnames) notes.push('a default host name now has a dot, as in db.task1');
  return notes;
}

/** @throws ChangeRefusal if a running RabbitMQ has the id of its container as its host name, and would get the default */
export async function assertQueuesKept(
  { name, model, stableHostnames }: StackInputs,
  record: DataRecord,
  { onManager, machineOf }: DataAccess,
  { signal }: StepContext,
): Promise<void> {
  if (stableHostnames === false) return;
  const snapshot = await onManager(({ api }) => viewStack(api, name, signal));
  const inventory = await takeInventory(record, snapshot, new NodeReader(machineOf, signal));
  const risks = inventory.services.flatMap(({ Spec }) => {
    const declared = model?.services[nameInStack(name, Spec)];
    if (!declared || (declared.hostname ?? hostnameOf(Spec)) !== undefined) return [];
    return describeChangingHostname(Spec.Name, undefined, inventory) ?? [];
  });
  if (risks.length === 0) return;
  const work = { machine: `stack ${name}`, step: 'upgrading it (no service was changed)' };
  throw new ChangeRefusal({ ...work, ...joinCauses(risks) });
}

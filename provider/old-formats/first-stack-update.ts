/**
 * Up to 0.5.0, a stack's data was only safe with further keys. The first update of such a stack pins its services and
 * records their data (../resources/stack/data/survey.ts), as equal inputs now mean something else.
 */
import { changeRefusal } from '../../core/errors';
import { joinCauses } from '../../core/swarm/cause';
import type { DataRecord } from '../../core/swarm/data/record';
import { describeChangingHostname } from '../../core/swarm/data/risks';
import { hostnameOf } from '../../core/swarm/services/hostnames';
import { nameInStack } from '../../core/swarm/specs';
import { viewStack } from '../../operations/access/services';
import type { StepContext } from '../../operations/context';
import { takeInventory } from '../../operations/data/inventory';
import { type DataAccess, NodeReader } from '../../operations/data/reader';
import type { AnyResource, Existing, Resource } from '../protocol/resource';
import { storedRecord } from '../resources/stack/data/stored-record';
import type { StackInputs, StackOutputs } from '../resources/stack/state/properties';
import { dataAccess } from '../run/node-access';
import type { Run } from '../run/run';
import { assertSameReading } from './compose-reading';
import { FormerSecrets } from './former-secrets';

type StackResource = Resource<StackInputs, StackOutputs>;
type StoredStack = Existing<StackInputs, StackOutputs>;

export function withFirstStackUpdate(resource: AnyResource, run: Run): AnyResource {
  const stack = resource as unknown as StackResource;
  const formerSecrets = new FormerSecrets();
  return Object.assign(Object.create(resource) as AnyResource, {
    check: (inputs, context) => {
      const stillSecret = formerSecrets.among(inputs.variables, context);
      const result = stack.check(inputs, {
        ...context,
        secretPaths: new Set([...context.secretPaths, ...stillSecret]),
      });
      return { ...result, derivedSecretPaths: [...stillSecret, ...(result.derivedSecretPaths ?? [])] };
    },
    diff: (old, news, context) => stack.diff(beforeUpdate(old), news, context),
    describe: (news, old, secretPaths) => [
      ...(stack.describe?.(news, old && beforeUpdate(old), secretPaths) ?? []),
      ...(old?.isOldFormat ? upgradeNotes(old) : []),
    ],
    warnInPreview: async (news, old, context) => {
      if (old?.isOldFormat) assertSameReading(news, old, context.agreements);
      await stack.warnInPreview?.(news, old, context);
    },
    update: async (old, inputs, context) => {
      if (!old.isOldFormat) return stack.update(old, inputs, context);
      try {
        assertSameReading(inputs, old, context.agreements);
        await assertQueuesKept(inputs, storedRecord(inputs, old), dataAccess(run, inputs, context), context);
      } catch (error) {
        // Other stacks may be waiting for this one's ports or volumes.
        return run.handOver.track(inputs.name, () => Promise.reject(error as Error));
      }
      return stack.update(beforeUpdate(old), inputs, context);
    },
  } satisfies Partial<StackResource>);
}

function beforeUpdate(old: StoredStack): StoredStack {
  return old.isOldFormat ? { ...old, outputs: { ...old.outputs, needsSurvey: true } } : old;
}

/** A stack whose last deployment has failed is deployed in full anyway. */
function upgradeNotes({ inputs, outputs }: StoredStack): string[] {
  if (Object.keys(outputs.deployed).length === 0) return [];
  const notes = ['recording where its data is, and keeping its services there (restarts no task)'];
  if (inputs.stableHostnames) notes.push('a default host name now has a dot, as in db.task1');
  return notes;
}

/** @throws StepError (`refused`) if a running RabbitMQ has the id of its container as its host name, and would get the default */
async function assertQueuesKept(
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
  const work = { subject: `stack ${name}`, step: 'upgrading it', outcome: 'no service was changed' };
  throw changeRefusal({ ...work, ...joinCauses(risks) });
}

/**
 * Wraps the resource Stack for its first update after an earlier release. The stack is updated even if its inputs are
 * unchanged: `needsSurvey` makes the update pin its services, record their data, and tell the nodes what to back up
 * (../resources/stack/data/survey.ts). Releases up to 0.5.0 protected data only if the user had set further keys, and
 * 0.6.0 backed up no folders.
 *
 * After a release up to 0.5.0, the update is refused if it would change a service's values or image
 * (compose-reading.ts), or cut RabbitMQ off from its queues. Variables that were secret stay secret (former-secrets.ts).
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
      const stillSecret = formerSecrets.secretPathsAmong(inputs.variables, context);
      const result = stack.check(inputs, {
        ...context,
        secretPaths: new Set([...context.secretPaths, ...stillSecret]),
      });
      return { ...result, derivedSecretPaths: [...stillSecret, ...(result.derivedSecretPaths ?? [])] };
    },
    diff: (old, news, context) => stack.diff(withSurveyIfOld(old), news, context),
    describe: (news, old, secretPaths) => [
      ...(stack.describe?.(news, old && withSurveyIfOld(old), secretPaths) ?? []),
      ...(old?.isOldFormat ? upgradeNotes(old) : []),
    ],
    warnInPreview: async (news, old, context) => {
      if (old?.isUnnumbered) assertSameReading(news, old, context.agreements);
      await stack.warnInPreview?.(news, old, context);
    },
    update: async (old, inputs, context) => {
      if (!old.isUnnumbered) return stack.update(withSurveyIfOld(old), inputs, context);
      try {
        assertSameReading(inputs, old, context.agreements);
        await assertQueuesKept(inputs, storedRecord(inputs, old), dataAccess(run, inputs, context), context);
      } catch (error) {
        // Records the refusal as this stack's failure, so that other stacks stop waiting for its ports or volumes.
        return run.handOver.track(inputs.name, () => Promise.reject(error as Error));
      }
      return stack.update(withSurveyIfOld(old), inputs, context);
    },
  } satisfies Partial<StackResource>);
}

function withSurveyIfOld(old: StoredStack): StoredStack {
  return old.isOldFormat ? { ...old, outputs: { ...old.outputs, needsSurvey: true } } : old;
}

/**
 * Returns the preview's lines about the upgrade. A stack whose last deployment has failed gets none, as it is deployed
 * in full anyway.
 */
function upgradeNotes({ inputs, outputs, isUnnumbered }: StoredStack): string[] {
  if (Object.keys(outputs.deployed).length === 0) return [];
  if (!isUnnumbered) return ['recording where its data is (restarts no task)'];
  const notes = ['recording where its data is, and keeping its services there (restarts no task)'];
  if (inputs.stableHostnames) notes.push('a default host name now has a dot, as in db.task1');
  return notes;
}

/**
 * RabbitMQ keeps its queues in a folder that is named after its host name. A service without a `hostname` has had the
 * id of its container as that name, and gets the default host name with this update.
 * @throws StepError (`refused`) if a running RabbitMQ would lose its queues that way
 */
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
    if (!declared) return [];
    const hasHostname = (declared.hostname ?? hostnameOf(Spec)) !== undefined;
    if (hasHostname) return [];
    return describeChangingHostname(Spec.Name, undefined, inventory) ?? [];
  });
  if (risks.length === 0) return;
  const work = { subject: `stack ${name}`, step: 'upgrading it', outcome: 'no service was changed' };
  throw changeRefusal({ ...work, ...joinCauses(risks) });
}

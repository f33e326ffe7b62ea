/**
 * The work of the resource Stack in `create` and `update`. It runs the guards for renames and against conflicts with
 * other stacks, deploys the stack (deploy.ts), and returns the outputs for the state, also after a failure.
 */
import { hasCode } from '../../../core/errors';
import type { DataRecord } from '../../../core/swarm/data/record';
import { changedTriggers } from '../../../core/swarm/releases/rebalance';
import { nameInStack } from '../../../core/swarm/specs';
import { DEFAULT_CONVERGE_SECONDS } from '../../../operations/access/limits';
import { ServicesFailed } from '../../../operations/release/rollout';
import { IncompleteError, type Existing, type OperationContext } from '../../protocol/resource';
import type { RunParts } from '../../run/run';
import { commitOf } from './commit';
import type { RenameGuard } from './data/renames';
import { storedRecord } from './data/stored-record';
import { deploy } from './deploy';
import { assertDeployable } from './deployable';
import { newNameKey } from './objects';
import { newLoopbackPorts } from './ports';
import { appliedTriggers } from './rebalance';
import { appliedInputs } from './state/applied';
import { parseResolved } from './state/parse';
import { hasFailedDeployment, type StackInputs, type StackOutputs } from './state/properties';
import { summarize } from './summary';
import { isPullAsked, tagsToLookUp } from './tags';

export type StackRun = RunParts<
  | 'access'
  | 'checked'
  | 'engineLogs'
  | 'environment'
  | 'failures'
  | 'firstContact'
  | 'guests'
  | 'handOver'
  | 'images'
  | 'notices'
  | 'restored'
  | 'stacks'
  | 'state'
  | 'storedNodes'
>;

type ExistingStack = Existing<StackInputs, StackOutputs>;

interface StackToConverge {
  inputs: StackInputs;
  /** Absent for a new stack. */
  old?: ExistingStack;
  /** The stacks that this run has deleted. */
  deleted: readonly ExistingStack[];
}

/**
 * Checks a stack against the swarm, and deploys it.
 * @throws IncompleteError with the outputs to store, if the deployment may have changed something
 */
export async function converge(
  { inputs, old, deleted }: StackToConverge,
  run: StackRun,
  renames: RenameGuard,
  context: OperationContext,
): Promise<StackOutputs> {
  const { clusterId, name, file, model, rebalance: triggers = {} } = inputs;
  if (!model) throw new Error(`stack ${name}: the compose file has not been checked`);
  const nameKey = old?.outputs.nameKey ?? newNameKey();
  const outputs = {
    clusterId,
    name,
    file,
    services: summarize(model) as StackOutputs['services'],
    nameKey,
  };
  const stored = storedRecord(inputs, old, deleted);
  const entriesOfLostSwarm = await renames.lostVolumes(inputs, [...new Set(run.handOver.replacedBy(name))], context);
  // The release replaces this record through `onRecord`, even if it fails afterwards.
  let data: DataRecord = { ...stored, entries: [...stored.entries, ...entriesOfLostSwarm] };
  const limitSeconds = inputs.convergeTimeoutSeconds ?? DEFAULT_CONVERGE_SECONDS;
  const contents = { configs: inputs.configs ?? {}, secrets: inputs.secrets ?? {} };
  const target = { run, swarm: inputs };
  const { root } = parseResolved(inputs);
  // Two kinds of services of other stacks have to make way for this stack: undeclared ones that write to its volumes,
  // and those that have one of its claimed ports or volumes.
  const writers = await renames.beforeDeployment(inputs, old?.inputs, context);
  const loopbackPorts = newLoopbackPorts(old?.inputs, inputs);
  const replaced = await assertDeployable({ name, model, root, limitSeconds, loopbackPorts }, target, context).catch(
    (error: unknown) => {
      // The state is still true after a refusal, so the next run needs no refresh.
      run.failures.recordContained(context.urn, error);
      throw error;
    },
  );
  try {
    const deployed = await deploy(
      {
        name,
        model,
        root,
        previous: old?.inputs.model,
        deployed: old?.outputs.deployed ?? {},
        volumes: inputs.volumes,
        data,
        onRecord: (record) => (data = record),
        onTouched: async (touched) => {
          // The lines of a retry are shown only now, when it is known which changes the failed run has already applied.
          if (old && hasFailedDeployment(old.outputs))
            await context.describe?.(appliedInputs(old.inputs, inputs, touched));
        },
        predecessors: [...new Set([...writers, ...replaced])],
        contents,
        registries: inputs.registries ?? {},
        commit: commitOf(file),
        nameKey,
        limitSeconds,
        limits: inputs,
        startFirst: inputs.startFirst,
        stableHostnames: inputs.stableHostnames,
        portRules: inputs.portRules,
        tagsToLookUp: old && tagsToLookUp(old, { model, pull: inputs.pull }),
        isPull: old && isPullAsked(old, inputs),
        rebalance: old !== undefined && changedTriggers(appliedTriggers(old), triggers).length > 0,
      },
      target,
      context,
    );
    return { ...outputs, deployed, rebalanced: triggers, data: JSON.stringify(data.entries) };
  } catch (error) {
    run.failures.recordContained(context.urn, error);
    // A refusal has changed nothing, so the old state stays as it is.
    if (old && hasCode(error, 'refused')) throw error;
    const failing = error instanceof ServicesFailed ? error.services : [];
    // Services that have failed in earlier runs stay listed, so that their tags are looked up again (tags.ts). A newer
    // image that was to fix them has been rolled back with this release.
    const earlier = old?.outputs.failedServices ?? [];
    const failed = new Set([...earlier, ...failing.map((service) => nameInStack(name, { Name: service.name }))]);
    const unfinished = {
      // An empty `deployed` marks the deployment as failed, so that the next run repeats it.
      deployed: {},
      data: JSON.stringify(data.entries),
      rebalanced: old ? appliedTriggers(old) : triggers,
      ...(failed.size > 0 && { failedServices: [...failed] }),
      ...(old && isPullAsked(old, inputs) && { isPullPending: true }),
    };
    // Pulumi stores the outputs of an IncompleteError. So the services that already run have a resource, which the next
    // run updates, and a delete removes.
    throw new IncompleteError(name, { ...outputs, ...unfinished }, error as Error);
  }
}

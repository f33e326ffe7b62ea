/** `swarm:index:Stack`: a compose application on the swarm. */
import { randomBytes } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { noteBegunResource } from '../../../core/begun-resources';
import { type Readable, readableOf } from '../../../core/compose/hidden-values';
import { formatProblem } from '../../../core/compose/yaml/source';
import { hasCode } from '../../../core/errors';
import { secretPlaces, stackEncoding } from '../../../core/state/stack-encoding';
import { childPath, UNKNOWN, type PropertyMap, type PropertyPath } from '../../../core/state/values';
import type { DataRecord } from '../../../core/swarm/data/record';
import { outlineOf } from '../../../core/swarm/data/volumes/outline';
import { changedTriggers } from '../../../core/swarm/releases/rebalance';
import { nameInStack } from '../../../core/swarm/specs';
import { DEFAULT_CONVERGE_SECONDS } from '../../../operations/access/limits';
import { readRecords } from '../../../operations/data/record';
import { readHistory } from '../../../operations/release/history';
import { ServicesFailed } from '../../../operations/release/rollout';
import {
  IncompleteError,
  type CheckContext,
  type CheckResult,
  type Diff,
  type DiffContext,
  type Existing,
  type Found,
  type OperationContext,
  type PreviewInputs,
  type Resource,
  type WithUnknowns,
} from '../../protocol/resource';
import type { Importer } from '../../run/importer';
import {
  getResolved,
  isComplete,
  isResolved,
  machineFailures,
  stackNameFailures,
  limitFailures,
} from '../../run/inputs';
import { dataAccess } from '../../run/node-access';
import type { RunParts } from '../../run/run';
import { describeStack } from './changes';
import { commitOf } from './commit';
import { contentFailures } from './contents';
import { secureBeforeRemoval } from './data/guard';
import { RenameGuard } from './data/renames';
import { idleServicesToAccept, recordChanges, storedEntries, storedRecord } from './data/stored-record';
import { surveyData } from './data/survey';
import { assertOneWriter } from './data/writers';
import { deploy } from './deploy';
import { ownChanges } from './diff';
import {
  assertFilterDeclared,
  describeUnruledPorts,
  exposureLines,
  exposureOf,
  newLoopbackPorts,
  portClashes,
} from './ports';
import { appliedTriggers } from './rebalance';
import { removeStack } from './remove';
import { secretOutputs } from './secrets';
import { appliedInputs } from './state/applied';
import { warnOfCrashLoops } from './state/crash-loops';
import { asFound, importStack } from './state/import';
import { observeStack, withoutNewPins } from './state/observe';
import { parseDeclared, parseResolved } from './state/parse';
import type { StackInputs, StackOutputs } from './state/properties';
import { declaredReplicas, observedReplicas } from './state/replicas';
import { summarize } from './summary';
import { assertDeployable } from './survey';
import { isPullAsked, tagsToLookUp } from './tags';
import { takeOverStack } from './takeover';

/** A stack. The id of the resource is the name of the stack. */
export class StackResource implements Resource<StackInputs, StackOutputs> {
  readonly token = 'swarm:index:Stack';
  readonly derived = ['model', 'hiddenValues', 'replicas', 'guest', 'application'];
  readonly stateEncoding = stackEncoding;
  readonly mayTakeOver = true;
  /** The stacks that this run has deleted. In a replacement, Pulumi shows the new stack nothing of the old one. */
  private readonly deleted: Existing<StackInputs, StackOutputs>[] = [];

  constructor(
    private readonly run: RunParts<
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
    >,
    private readonly importer: Importer,
    private readonly renames = new RenameGuard(run),
  ) {}

  readable({ name, model }: PreviewInputs<StackInputs>, secretPaths: ReadonlySet<PropertyPath>): Readable {
    return readableOf(secretPaths.has('name') ? undefined : getResolved(name), model, secretPlaces(secretPaths));
  }

  check(inputs: PreviewInputs<StackInputs>, context: CheckContext): CheckResult {
    const { urn, secretPaths } = context;
    const { configs = {}, secrets = {}, managers } = inputs;
    const failures = [
      ...machineFailures(managers, 'managers'),
      ...limitFailures(inputs.limits),
      ...stackNameFailures(inputs.name, 'name'),
    ];
    const read = parseDeclared(inputs, secretPaths);
    const { model, complete, hiddenValues = [] } = read;
    this.declare(inputs, model, urn);
    if (isResolved(inputs)) this.run.stacks.addSettings(inputs.name, inputs);
    for (const problem of read.problems) failures.push({ property: '', reason: formatProblem(problem) });
    const warnings = read.warnings.map(formatProblem);
    if (model === undefined) return { failures, warnings };
    if (isResolved(inputs.name)) {
      const { ports } = exposureOf({ ...inputs, model }, new Set(read.secretPaths));
      const others = this.run.stacks.addPorts(urn, { stack: inputs.name, swarm: getResolved(inputs.clusterId), ports });
      const unruled = describeUnruledPorts(ports, complete?.model, inputs.name, this.run);
      failures.push(...[...portClashes(ports, others), ...unruled].map((reason) => ({ property: '', reason })));
    }
    if (complete && configs !== UNKNOWN && secrets !== UNKNOWN) {
      failures.push(...contentFailures(inputs.file as string, complete, { configs, secrets }));
    }
    const derived = {
      model: model as unknown as PropertyMap,
      replicas: declaredReplicas(model, read.secretPaths),
      lists: undefined,
      guest: this.run.guests.nameIn(urn),
      application: this.run.guests.declared?.application,
      ...(hiddenValues.length > 0 && { hiddenValues }),
    };
    const hiddenPaths = hiddenValues.map((_, index) => childPath('hiddenValues', index));
    return { failures, warnings, derived, derivedSecretPaths: [...read.secretPaths, ...hiddenPaths] };
  }

  diff(
    old: Existing<StackInputs, StackOutputs>,
    news: PreviewInputs<StackInputs>,
    { secretPaths = new Set(), warn, agreements }: DiffContext,
  ): Diff {
    // Here and not in `describe`, as rules may change while the stack doesn't.
    const exposure = exposureLines(old.inputs, news, secretPaths);
    if (exposure.length > 0) warn(exposure.join('\n'));
    const changes = { ...this.changesToDeploy(old, news, secretPaths), ...recordChanges(old, news, agreements) };
    if (news.claims === UNKNOWN) this.run.handOver.markLeaving(old.outputs.name);
    // Unknown values may turn out to be changes.
    if (isResolved(news) && Object.keys(changes).length === 0) this.run.handOver.markFinished(old.outputs.name);
    return { changes, deleteBeforeReplace: true };
  }

  describe(
    news: PreviewInputs<StackInputs>,
    old: Existing<StackInputs, StackOutputs> | undefined,
    secretPaths: ReadonlySet<PropertyPath>,
  ): string[] {
    const exposure = old ? [] : exposureLines(undefined, news, secretPaths);
    return [...describeStack(news, old, secretPaths), ...exposure];
  }

  isPartlyUpdated({ outputs }: Existing<StackInputs, StackOutputs>): boolean {
    return Object.keys(outputs.deployed).length === 0;
  }

  preview(news: PreviewInputs<StackInputs>, old?: Existing<StackInputs, StackOutputs>): WithUnknowns<StackOutputs> {
    const { clusterId, name, file } = news;
    const services = summarize(news.model ?? UNKNOWN);
    const nameKey = old?.outputs.nameKey ?? UNKNOWN;
    const rebalanced = news.rebalance ?? {};
    return {
      clusterId,
      name,
      file,
      services,
      deployed: UNKNOWN,
      rebalanced,
      nameKey,
      data: UNKNOWN,
    };
  }

  warnInPreview(
    news: PreviewInputs<StackInputs>,
    old: Existing<StackInputs, StackOutputs> | undefined,
    context: OperationContext,
  ): Promise<void> {
    assertFilterDeclared(String(getResolved(news.name)), newLoopbackPorts(old?.inputs, news), this.run);
    assertOneWriter(news, old);
    return this.renames.warn(news, old?.inputs, context);
  }

  async create(inputs: StackInputs, context: OperationContext): Promise<{ id: string; outputs: StackOutputs }> {
    const outputs = await this.run.handOver.track(inputs.name, async () => {
      if (!(await takeOverStack(this.run, inputs, context))) await context.describe?.();
      noteBegunResource(context.urn);
      return this.converge(inputs, newNameKey(), context);
    });
    return { id: inputs.name, outputs };
  }

  async update(
    old: Existing<StackInputs, StackOutputs>,
    inputs: StackInputs,
    context: OperationContext,
  ): Promise<StackOutputs> {
    const isEmpty = (changes: Diff['changes']): boolean => Object.keys(changes).length === 0;
    const isOnlyRecord =
      !isEmpty(recordChanges(old, inputs, context.agreements)) && isEmpty(this.changesToDeploy(old, inputs, new Set()));
    return this.run.handOver.track(inputs.name, async () => {
      if (!isOnlyRecord) return this.converge(inputs, old.outputs.nameKey ?? newNameKey(), context, old);
      // A deployment would also end a rollback, and undo changes made by hand.
      const accepted = idleServicesToAccept(old, context.agreements);
      const { entries } = await surveyData(
        storedRecord(inputs, old),
        accepted,
        dataAccess(this.run, inputs, context),
        inputs.registries ?? {},
        context,
      );
      return { ...old.outputs, data: JSON.stringify(entries), needsSurvey: undefined, isRecordMissing: undefined };
    });
  }

  async read(
    { id, inputs: old, outputs }: { id: string; inputs: Partial<StackInputs>; outputs: Partial<StackOutputs> },
    context: OperationContext,
  ): Promise<Found<StackInputs, StackOutputs> | undefined> {
    const found = isComplete(old) ? { inputs: old } : await importStack(id, this.run.access, this.importer, context);
    const stored = { id, inputs: found.inputs, outputs: outputs as StackOutputs };
    // Without the stack, the state would no longer know that its services have had data.
    const withoutServices = (isLost?: true): typeof stored | undefined =>
      outputs.deployed && storedEntries(stored).length > 0
        ? { ...stored, outputs: { ...stored.outputs, observed: {}, isLost } }
        : undefined;
    if (outputs.isLost ?? (await this.run.access.hasEnded(found.inputs, context))) return withoutServices(true);
    const manager = await this.run.access.liveManager(found.inputs, context);
    const [running, { rolledBackTo }, records] = await Promise.all([
      observeStack(manager.api, { name: id, model: found.inputs.model }, context.signal),
      readHistory(manager, id, context),
      readRecords((work) => work(manager), context.signal),
      warnOfCrashLoops(manager, id, context),
    ]);
    if (Object.keys(running).length === 0) return withoutServices();
    const isImported = outputs.nameKey === undefined && outputs.deployed === undefined;
    const before = isImported
      ? { ...asFound(found.inputs, running), nameKey: newNameKey(), data: '[]' }
      : (outputs as StackOutputs);
    const observed = withoutNewPins(running, before.deployed);
    const isAsDeployed = isDeepStrictEqual(observed, before.deployed);
    const isRecordMissing = !records.has(id) && storedEntries({ ...stored, outputs: before }).length > 0;
    const { replicas } = found.inputs;
    return {
      id,
      ...found,
      inputs: { ...found.inputs, ...(replicas && { replicas: observedReplicas(replicas, observed) }) },
      outputs: {
        ...before,
        observed: isAsDeployed ? undefined : observed,
        rolledBackTo,
        isRecordMissing: isRecordMissing || undefined,
        isUnchecked: undefined,
      },
    };
  }

  /** The update that brings the swarm back has to check the services too: `off` has scaled them to 0. */
  outputsWhenUnreachable({ outputs }: Existing<StackInputs, StackOutputs>): StackOutputs {
    return { ...outputs, isUnchecked: true };
  }

  outputsWhenLocked(old: Existing<StackInputs, StackOutputs>): StackOutputs {
    return this.outputsWhenUnreachable(old);
  }

  async delete(old: Existing<StackInputs, StackOutputs>, context: OperationContext): Promise<void> {
    const { id, inputs, outputs } = old;
    await this.run.handOver.track(id, async () => {
      this.deleted.push(old);
      if (outputs.isLost) return;
      await this.renames.beforeRemoval(inputs, context);
      await secureBeforeRemoval(
        storedRecord(inputs, old),
        dataAccess(this.run, inputs, context),
        !this.run.checked.isUpdate,
        context,
      );
      await removeStack(this.run, id, inputs, context);
    });
  }

  objectOf({ clusterId, name }: PreviewInputs<StackInputs>): unknown[] {
    return [clusterId, name];
  }

  secretOutputs(
    secretInputs: ReadonlySet<PropertyPath>,
    outputs: WithUnknowns<Partial<StackOutputs>> & object,
  ): ReadonlySet<PropertyPath> {
    return secretOutputs(secretInputs, outputs);
  }

  private changesToDeploy(
    old: Existing<StackInputs, StackOutputs>,
    news: PreviewInputs<StackInputs>,
    secretPaths: ReadonlySet<PropertyPath>,
  ): Diff['changes'] {
    const changes = ownChanges(old, news, secretPaths);
    // A stack that is put back into the program may have lost services to the stack that had replaced it.
    const isPutBack = Object.keys(changes).length === 0 && this.run.handOver.replacedBy(old.outputs.name).length > 0;
    return isPutBack ? { deployed: { kind: 'update', input: false } } : changes;
  }

  /** Tells the other stacks of this run about this one, and about those that the program lists. */
  private declare({ name, lists }: PreviewInputs<StackInputs>, model: unknown, urn: string): void {
    const { run } = this;
    if (isResolved(name)) run.stacks.add(name, outlineOf(name, model));
    const listed = getResolved(lists);
    if (!listed) return;
    run.stacks.useLists(listed);
    run.stacks.markCompleteFor(urn);
  }

  private async converge(
    inputs: StackInputs,
    nameKey: string,
    context: OperationContext,
    old?: Existing<StackInputs, StackOutputs>,
  ): Promise<StackOutputs> {
    const { clusterId, name, file, model, rebalance: reasons = {} } = inputs;
    if (!model) throw new Error(`stack ${name}: the compose file has not been checked`);
    const outputs = {
      clusterId,
      name,
      file,
      services: summarize(model) as StackOutputs['services'],
      nameKey,
    };
    const stored = storedRecord(inputs, old, this.deleted);
    const lost = await this.renames.lostVolumes(inputs, [...new Set(this.run.handOver.replacedBy(name))], context);
    let data: DataRecord = { ...stored, entries: [...stored.entries, ...lost] };
    const limitSeconds = inputs.convergeTimeoutSeconds ?? DEFAULT_CONVERGE_SECONDS;
    const contents = { configs: inputs.configs ?? {}, secrets: inputs.secrets ?? {} };
    const target = { run: this.run, swarm: inputs };
    const { root } = parseResolved(inputs);
    const writers = await this.renames.beforeDeployment(inputs, old?.inputs, context);
    const loopbackPorts = newLoopbackPorts(old?.inputs, inputs);
    const replaced = await assertDeployable({ name, model, root, limitSeconds, loopbackPorts }, target, context).catch(
      (error: unknown) => {
        this.run.failures.recordContained(context.urn, error);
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
            if (old && this.isPartlyUpdated(old)) await context.describe?.(appliedInputs(old.inputs, inputs, touched));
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
          rebalance: old !== undefined && changedTriggers(appliedTriggers(old), reasons).length > 0,
        },
        target,
        context,
      );
      return { ...outputs, deployed, rebalanced: reasons, data: JSON.stringify(data.entries) };
    } catch (error) {
      this.run.failures.recordContained(context.urn, error);
      if (old && hasCode(error, 'refused')) throw error;
      const failing = error instanceof ServicesFailed ? error.services : [];
      // The image that was to fix an earlier failure has been taken back too.
      const earlier = old?.outputs.failedServices ?? [];
      const failed = new Set([...earlier, ...failing.map((service) => nameInStack(name, { Name: service.name }))]);
      const unfinished = {
        deployed: {},
        data: JSON.stringify(data.entries),
        rebalanced: old ? appliedTriggers(old) : reasons,
        ...(failed.size > 0 && { failedServices: [...failed] }),
        ...(old && isPullAsked(old, inputs) && { isPullPending: true }),
      };
      // This resource keeps what is already running, so that the next run updates it and a delete removes it.
      throw new IncompleteError(name, { ...outputs, ...unfinished }, error as Error);
    }
  }
}

function newNameKey(): string {
  return randomBytes(16).toString('hex');
}

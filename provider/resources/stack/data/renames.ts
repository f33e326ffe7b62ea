/**
 * Keeps a service that has data from starting on an empty volume after a rename. The resource Stack asks this guard in
 * a preview, and before each deployment and removal. Only a guess can tell that a new service succeeds an old one; a
 * service that keeps its name is judged by operations/data/guard.ts.
 *
 * For example, the stack `shop` is renamed to `store`, so its database would mount `store_data` instead of `shop_data`.
 * Such a pair of mounts is a "switch". `findSwitches` finds it, and the guard checks both volumes on the nodes:
 * - Only `shop_data` has files: the run is refused.
 * - `store_data` has files, as after a copy: the run continues, and the database starts on the node with those files.
 * - Neither has files: the run continues, unless a node can't be asked. That node might have the data.
 */
import { STACK_LABEL } from '../../../../core/compose/objects';
import { type ApiNode, type ApiService, type ServiceSpec } from '../../../../core/docker/types';
import { messageOf, withFix } from '../../../../core/errors';
import { ownValue } from '../../../../core/records';
import { mountedData } from '../../../../core/swarm/data/inventory';
import { isWithin } from '../../../../core/swarm/data/paths';
import { mayHaveFiles, type Place, placeIn } from '../../../../core/swarm/data/places';
import { type DataEntry, type DataRecord } from '../../../../core/swarm/data/record';
import { policiesOf } from '../../../../core/swarm/data/record-copies';
import { ruleOnLosses } from '../../../../core/swarm/data/refusals';
import { successorsIn, withRecordedPlaces } from '../../../../core/swarm/data/successors';
import { withoutKeptMounts } from '../../../../core/swarm/data/volumes/kept-mounts';
import type { LabelledNodes } from '../../../../core/swarm/data/volumes/labels';
import { isFolder, localNames, mounts, mountsIn, volumeMounts } from '../../../../core/swarm/data/volumes/local';
import { liveNodes, nodesText } from '../../../../core/swarm/data/volumes/location';
import { liveLabel } from '../../../../core/swarm/data/volumes/marks';
import { warningsOfMoves } from '../../../../core/swarm/data/volumes/moved-mounts';
import {
  outlineOf,
  runningOutlines,
  sourcesIn,
  type StackOutlines,
  volumesIn,
} from '../../../../core/swarm/data/volumes/outline';
import {
  describeSwitch,
  findSwitches,
  isSameService,
  type ServiceMount,
  serviceNameOf,
  switchesToNewVolumes,
  type VolumeSwitch,
} from '../../../../core/swarm/data/volumes/switches';
import { serviceNamed, type SwarmSnapshot } from '../../../../core/swarm/snapshot';
import { nameInStack, stackOf } from '../../../../core/swarm/specs';
import { type RunOnManager } from '../../../../operations/access/access';
import { loginsFor } from '../../../../operations/access/registry-logins';
import { readSwarm } from '../../../../operations/access/services';
import { DataGuard, enforce } from '../../../../operations/data/guard';
import { labelNodes, VOLUME_LABELS } from '../../../../operations/data/labels';
import { NodeReader } from '../../../../operations/data/reader';
import { readRecords } from '../../../../operations/data/record';
import { type OperationContext, type PreviewInputs } from '../../../protocol/resource';
import { getResolved, isResolved } from '../../../run/inputs';
import { dataAccess } from '../../../run/node-access';
import { type RunParts } from '../../../run/run';
import { type StackInputs } from '../state/properties';
import { StoredStacks } from '../state/stored-stacks';
import { attemptedChange } from './guard';
import { overrideCommand, keepingFix, revealNames, unlessAllowed } from './rename-fixes';

/** The deployment or removal of a stack. */
interface Change {
  inputs: StackInputs;
  /** The records of data of all stacks with a service that is no longer declared. */
  records: readonly DataRecord[];
  step: string;
  outcome: string;
}

/** Compares the swarm with all declared stacks, so that the old and the new stack of a service come to the same result. */
export class RenameGuard {
  constructor(
    private readonly run: RunParts<'guests' | 'access' | 'checked' | 'environment' | 'stacks' | 'state'>,
    private readonly stored = new StoredStacks(run.state, run.guests),
  ) {}

  /**
   * Warns in a preview if a volume gets another path, or a new volume replaces an old volume. A preview can't ask the
   * machines which volumes have data.
   */
  async warn(news: PreviewInputs<StackInputs>, old: StackInputs | undefined, context: OperationContext): Promise<void> {
    const { name, clusterId } = news;
    if (!isResolved(name) || !isResolved(clusterId)) return;
    const oldOutline: StackOutlines = old ? { [name]: outlineOf(name, old.model) } : {};
    const versions = { before: oldOutline[name] ?? {}, after: this.declared[name] ?? {} };
    for (const warning of warningsOfMoves(name, versions, getResolved(news.volumes), context.agreements))
      context.warn(warning);
    const oldVolumes = volumesIn(oldOutline[name]);
    if (volumesIn(this.declared[name]).every((volume) => oldVolumes.includes(volume))) return;
    const storedOutlines = await this.storedBeside({ clusterId, round: getResolved(news.round) }, context).catch(
      (error: unknown) => {
        context.warn(`could not check whether new volumes replace the volumes of another stack: ${messageOf(error)}`);
        return {};
      },
    );
    const switches = switchesToNewVolumes(
      { ...storedOutlines, ...oldOutline },
      this.declared,
      getResolved(news.volumes),
    );
    for (const switched of switches.filter(({ to }) => to.stack === name)) {
      revealNames([switched], context);
      const result = context.agreements.allowsStartWithout(switched.from.volume)
        ? 'that is allowed in this run'
        : `\`up\` refuses that, unless ${switched.to.volume} has data already`;
      context.warn(
        withFix(
          `${describeSwitch(switched)}; ${result}`,
          `${keepingFix([switched], context)}; to start empty: ${overrideCommand(context, [switched.from.volume])}`,
        ),
      );
    }
  }

  /**
   * @returns the services of other stacks that are no longer declared, and write to volumes that this stack gets
   * @throws StepError if a service of this stack, or its successor in another stack, would start on an empty volume
   */
  async beforeDeployment(
    inputs: StackInputs,
    old: StackInputs | undefined,
    context: OperationContext,
  ): Promise<string[]> {
    const { name } = inputs;
    const wanted = sourcesIn(outlineOf(name, inputs.model));
    const records = await this.recordsWithUndeclaredServices(inputs, context);
    const hadVolumes = volumesIn(outlineOf(name, old?.model)).length > 0;
    if (wanted.length === 0 && !hadVolumes && records.length === 0) return [];
    const snapshot = await readSwarm(this.managerOf(inputs, context), context);
    const running = outlinesBefore(snapshot, name, old);
    const newSources = notMountedYet(wanted, name, snapshot);
    const writers = this.undeclaredWriters(newSources, name, snapshot);
    // An undeclared stack was either removed from the program or deployed by hand, and only the state tells which.
    // Reading the state takes time, so it is only read if such a stack is involved.
    const suspects = [
      ...this.switchesOf(inputs, running, records).map(({ from }) => from.stack),
      ...writers.flatMap(({ Spec }) => stackOf(Spec) ?? []),
    ];
    const needsState = suspects.some((stack) => !Object.hasOwn(this.declared, stack));
    const stored = needsState ? await this.storedBeside(inputs, context).catch(unlessAllowed(name, context)) : {};
    const isOfProgram = (stack = ''): boolean => Object.hasOwn(this.declared, stack) || Object.hasOwn(stored, stack);
    const switches = this.switchesOf(inputs, only(running, isOfProgram), records);
    const change = { inputs, records, step: 'deploying it', outcome: 'nothing was changed' };
    await this.guard(switches, change, snapshot, context);

    // A service that was removed by hand no longer runs, but its stack's record still says where its data is.
    const removedByHand = records
      .filter(({ stack }) => stack !== name)
      .flatMap((record) => this.undeclaredEntriesIn(record))
      .filter(({ service, source }) => newSources.includes(source) && !serviceNamed(service, snapshot));
    return [
      ...writers.filter(({ Spec }) => isOfProgram(stackOf(Spec))).map(({ Spec }) => Spec.Name),
      ...removedByHand.map(({ service }) => service),
    ];
  }

  /**
   * Returns entries for the record of data: one for each volume that the stack gets from a stack whose swarm is gone.
   * The real records of such stacks can't be read, as they are in no swarm, and encrypted in the exported state. So
   * each volume that they declared counts as having data.
   * @param replaced names of the stacks that this stack replaces
   */
  async lostVolumes(inputs: StackInputs, replaced: readonly string[], context: OperationContext): Promise<DataEntry[]> {
    const wanted = volumesIn(outlineOf(inputs.name, inputs.model));
    if (replaced.length === 0 || wanted.length === 0) return [];
    const records = await readRecords(this.managerOf(inputs, context), context.signal);
    if (replaced.every((stack) => records.has(stack))) return [];
    const lost = await this.stored.lost(context.urn).catch(unlessAllowed(inputs.name, context));
    // A volume with a device, as on NFS, is left out: its options say where its data is, and not its name.
    return replaced.flatMap((stack) =>
      Object.entries(ownValue(lost, stack) ?? {}).flatMap(([service, { mounts = [], data }]) =>
        mounts
          .filter(({ volume, hasDevice }) => wanted.includes(volume) && !hasDevice)
          .map(({ volume: source, target: path }): DataEntry => ({
            kind: 'volume',
            source,
            path,
            service: `${stack}_${service}`,
            image: data?.image ?? '',
            nodes: [],
          })),
      ),
    );
  }

  /** @throws StepError if the successor of one of the stack's services would start on an empty volume */
  async beforeRemoval(inputs: StackInputs, context: OperationContext): Promise<void> {
    const { name, model } = inputs;
    const mayPassOnVolumes =
      volumesIn(outlineOf(name, model)).length > 0 && Object.values(this.declared).flatMap(volumesIn).length > 0;
    const records = await this.recordsWithUndeclaredServices(inputs, context);
    if (records.length === 0 && !mayPassOnVolumes) return;
    const snapshot = await readSwarm(this.managerOf(inputs, context), context);
    const running = outlinesBefore(snapshot, name, inputs);
    const before = only(running, (stack) => stack === name || Object.hasOwn(this.declared, stack));
    const policies = this.run.environment.declaration?.volumePolicies ?? inputs.volumes;
    const switches = this.switchesOf({ name, volumes: policies }, before, records);
    const change = { inputs, records, step: 'removing it', outcome: 'it keeps running' };
    await this.guard(switches, change, snapshot, context);
  }

  /**
   * Refuses a change after which a renamed service would miss its data. Otherwise labels the nodes with that data, so
   * that the service starts there.
   */
  private async guard(
    switches: readonly VolumeSwitch[],
    change: Change,
    snapshot: SwarmSnapshot,
    context: OperationContext,
  ): Promise<void> {
    const filledNodes = await this.assertFilled(switches, change, snapshot, context);
    await this.checkSuccessors(change, snapshot, context);
    await this.labelLiveCopies(change.inputs, filledNodes, snapshot, context);
  }

  /** Lists the services of other stacks that write to these volumes or folders, and that the program no longer has. */
  private undeclaredWriters(sources: readonly string[], stack: string, { services }: SwarmSnapshot): ApiService[] {
    return services
      .filter((service) => stackOf(service.Spec) !== stack && !this.isDeclared(service))
      .filter(({ Spec }) => mountedData({ spec: Spec }).some(({ source }) => sources.includes(source)));
  }

  private get declared(): StackOutlines {
    return this.run.stacks.outlinesSoFar;
  }

  /** True unless the program is known not to have this service. */
  private isDeclared({ Spec }: { Spec: Pick<ServiceSpec, 'Name' | 'Labels'> }): boolean {
    const stack = stackOf(Spec) ?? '';
    const outline = ownValue(this.declared, stack);
    // `null` stands for a declared stack whose services are unknown.
    return outline === null || Object.hasOwn(outline ?? {}, nameInStack(stack, Spec));
  }

  private managerOf(swarm: StackInputs, context: OperationContext): RunOnManager {
    return (work) => this.run.access.onManager(swarm, context, work);
  }

  /**
   * Returns the outlines of the stacks in the state. Returns none if the program has sent no list of all its stacks, as
   * a stack that Pulumi hasn't checked yet would then look removed.
   */
  private async storedBeside(
    { clusterId, round }: Pick<StackInputs, 'clusterId' | 'round'>,
    { urn }: OperationContext,
  ): Promise<StackOutlines> {
    return this.run.stacks.isCompleteFor(urn) ? this.stored.beside(urn, clusterId, round) : {};
  }

  /** Returns the records of the services that are no longer declared. */
  private async recordsWithUndeclaredServices(inputs: StackInputs, context: OperationContext): Promise<DataRecord[]> {
    const records = [...(await readRecords(this.managerOf(inputs, context), context.signal)).values()];
    return records.filter((record) => this.undeclaredEntriesIn(record).length > 0);
  }

  private undeclaredEntriesIn({ stack, entries }: DataRecord): DataEntry[] {
    return entries.filter(
      ({ service }) => !this.isDeclared({ Spec: { Name: service, Labels: { [STACK_LABEL]: stack } } }),
    );
  }

  /**
   * Runs the guard for data on the new services of other stacks that get this stack's data, and throws its refusal.
   * Their own deployment would refuse them only after the old services are gone.
   */
  private async checkSuccessors(
    { inputs, records, ...step }: Change,
    snapshot: SwarmSnapshot,
    context: OperationContext,
  ): Promise<void> {
    const entries = records
      .filter(({ stack }) => stack === inputs.name)
      .flatMap((record) => this.undeclaredEntriesIn(record));
    const access = dataAccess(this.run, inputs, context);
    const policies = this.run.environment.declaration?.volumePolicies ?? inputs.volumes;
    const attempted = attemptedChange(inputs.name, step, access.agreements);
    for (const [stack, outline] of Object.entries(this.declared)) {
      const specs = successorsIn(stack, outline, entries, snapshot).filter(({ Name }) => !serviceNamed(Name, snapshot));
      if (stack === inputs.name || specs.length === 0) continue;
      const touched = new Set(specs.map(({ Name }) => Name));
      const logins = await access.onManager((manager) => loginsFor(manager, inputs.registries ?? {}, context));
      // Warnings are dropped here, as the deployment of the other stack shows them.
      const quiet = { ...context, warn: (): void => undefined };
      await DataGuard.check(
        { record: { stack, policies, entries }, snapshot, specs, touched, logins, attempted },
        access,
        quiet,
      );
    }
  }

  /** Lists the switches from or to this stack. A switch is a service that would mount another volume at the same path. */
  private switchesOf(
    stack: Pick<StackInputs, 'name' | 'volumes' | 'mounts'>,
    before: StackOutlines,
    records: readonly DataRecord[],
  ): VolumeSwitch[] {
    return findSwitches(...withRecordedPlaces(before, this.declared, records), policiesOf(stack)).filter(
      ({ from, to }) => [from.stack, to.stack].includes(stack.name),
    );
  }

  /**
   * Refuses each switch whose old volume may have files while its new volume has none, unless the user has agreed.
   * @returns the nodes on which the new volumes have data
   */
  private async assertFilled(
    switches: readonly VolumeSwitch[],
    { inputs, records, ...step }: Change,
    snapshot: SwarmSnapshot,
    context: OperationContext,
  ): Promise<LabelledNodes> {
    if (switches.length === 0) return new Map();
    const { nodes } = snapshot;
    const { agreements, machineOf } = dataAccess(this.run, inputs, context);
    const reader = new NodeReader(machineOf, context.signal);
    const placeOf = ({ volume }: ServiceMount): Place => ({
      kind: isFolder(volume) ? 'folder' : 'volume',
      source: volume,
    });
    await reader.readDisks(
      nodes,
      switches.flatMap(({ from, to }) => [from, to].map(placeOf)),
    );
    const unreadNodes = nodes.filter(({ ID }) => !reader.disks.has(ID));
    const filledOn = (mount: ServiceMount): ApiNode[] =>
      nodes.filter((node) => !unreadNodes.includes(node) && mayHaveFiles(placeOf(mount), reader.disks.get(node.ID)));
    // The nodes weren't asked for unnamed volumes. So a mount counts as having data if the record has one at its path.
    const unnamed = records.flatMap(({ entries }) => entries).filter(({ kind }) => kind === 'unnamed');
    const mayHaveData = (mount: ServiceMount): boolean =>
      filledOn(mount).length > 0 ||
      unreadNodes.length > 0 ||
      unnamed.some(({ service, path }) => service === serviceNameOf(mount) && isWithin(path, mount.target));
    // If the new volume has a live copy, only files in that copy count: the service starts on its node, even if only an
    // old copy on another node has files.
    const isFilled = (mount: ServiceMount): boolean => {
      const live = liveNodes(mount.volume, snapshot);
      return filledOn(mount).some((node) => live.length === 0 || live.includes(node));
    };
    // A service that keeps its name is left to operations/data/guard.ts.
    const losses = switches.filter(({ from, to }) => !isSameService(from, to) && mayHaveData(from) && !isFilled(to));
    if (losses.length > 0) {
      revealNames(losses, context);
      const doubt = unreadNodes.length > 0 ? [`the volumes on ${nodesText(unreadNodes)} could not be checked`] : [];
      const loss = {
        cause: [...losses.map(describeSwitch), ...doubt].join('; '),
        fix: keepingFix(losses, context),
        sources: losses.map(({ from }) => from.volume),
      };
      enforce(ruleOnLosses([loss], attemptedChange(inputs.name, step, agreements), agreements), context);
    }
    return new Map(switches.map(({ to }) => [to.volume, filledOn(to)] as const).filter(([, { length }]) => length > 0));
  }

  /**
   * Labels the nodes that have the volumes which services are about to get, so that even unpinned services start there.
   * @param filledNodes the nodes on which the new volumes have files; a volume may not have been mounted yet
   */
  private async labelLiveCopies(
    inputs: StackInputs,
    filledNodes: LabelledNodes,
    snapshot: SwarmSnapshot,
    context: OperationContext,
  ): Promise<void> {
    const isOfStack = ({ Spec }: ApiService): boolean => stackOf(Spec) === inputs.name;
    const otherStacks = Object.entries(this.declared).filter(([stack]) => stack !== inputs.name);
    const wanted = otherStacks.flatMap(([, outline]) => volumesIn(outline));
    const undeclared = snapshot.services.filter((service) => isOfStack(service) && !this.isDeclared(service));
    // The volumes that pass from a removed service of this stack to another stack. Their nodes get the label now, as
    // only the pin of the removed service says where they are.
    const passedOn = localNames(undeclared.flatMap(({ Spec }) => volumeMounts(Spec))).filter(
      (volume) =>
        wanted.includes(volume) &&
        !snapshot.services.some((service) => !isOfStack(service) && mounts(service.Spec, volume)),
    );
    const labels = new Map<string, readonly Pick<ApiNode, 'ID'>[]>();
    for (const [volume, nodes] of filledNodes) {
      const isLocated = isFolder(volume) || liveNodes(volume, snapshot).length > 0;
      if (!isLocated) labels.set(liveLabel(volume), nodes);
    }
    for (const volume of passedOn) labels.set(liveLabel(volume), liveNodes(volume, snapshot));
    if (labels.size === 0) return;
    await this.run.access.mutexes
      .get(VOLUME_LABELS)
      .run(context.signal, () => labelNodes(this.managerOf(inputs, context), labels, context));
  }
}

/**
 * Returns the running stacks, plus the stored services of `stack`: a service that is missing after a failed deployment
 * may still have data.
 */
function outlinesBefore({ services }: SwarmSnapshot, stack: string, stored: StackInputs | undefined): StackOutlines {
  const running = runningOutlines(services.map(({ Spec }) => withoutKeptMounts(Spec)));
  return stored ? { ...running, [stack]: { ...outlineOf(stack, stored.model), ...ownValue(running, stack) } } : running;
}

/** Returns the volumes and folders that no running service of the stack mounts. */
function notMountedYet(sources: readonly string[], stack: string, { services }: SwarmSnapshot): string[] {
  const stackServices = services.filter(({ Spec }) => stackOf(Spec) === stack);
  const mounted = stackServices.flatMap(({ Spec }) => mountsIn(Spec).map((mount) => placeIn(mount)?.source));
  return sources.filter((source) => !mounted.includes(source));
}

function only(stacks: StackOutlines, isWanted: (stack: string) => boolean): StackOutlines {
  return Object.fromEntries(Object.entries(stacks).filter(([stack]) => isWanted(stack)));
}

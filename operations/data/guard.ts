/**
 * Keeps a service from starting without its data, or on somebody else's. Code that starts, replaces or removes tasks,
 * such as a release or a drain, gets a `DataGuard` for each stack, and takes these steps:
 * 1. `check` reads where the data is, and refuses if a service would no longer find it.
 * 2. `secure` moves files out of the unnamed volumes that swarm would delete with their tasks.
 * 3. The caller makes its change.
 * 4. `record` writes the stack's new record of data.
 *
 * In step 2, files that no new task gets are set aside (./unnamed.ts).
 */
import { type ApiNode, type ApiService, type ServiceSpec } from '../../core/docker/types';
import { changeRefusal, messageOf } from '../../core/errors';
import { type Cause } from '../../core/swarm/cause';
import { hasLastingVolumes } from '../../core/swarm/data/image-volumes';
import { homesOf, type Inventory, mountedData, workloadOf } from '../../core/swarm/data/inventory';
import { hasPassedCheck, isLossAgreed } from '../../core/swarm/data/next-record';
import { sharesFiles } from '../../core/swarm/data/other-writers';
import { type DataPlan, planData, type TaskChanges } from '../../core/swarm/data/plan';
import { type DataRecord } from '../../core/swarm/data/record';
import { type AttemptedChange, ruleOnData, type Ruling, type StackData } from '../../core/swarm/data/refusals';
import { type InheritedVolume, inheritedVolumes } from '../../core/swarm/data/undecided';
import { volumeMounts } from '../../core/swarm/data/volumes/local';
import { nodesWithDataOf } from '../../core/swarm/data/volumes/location';
import { keptOwners, withKeptOwners } from '../../core/swarm/data/volumes/owners';
import { isReady } from '../../core/swarm/nodes';
import { type Start } from '../../core/swarm/releases/starts';
import { withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf, stackOf } from '../../core/swarm/specs';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { type Logins } from '../access/registry-logins';
import { readSwarm } from '../access/services';
import { type StepContext, tell } from '../context';
import { stopped, stopServices } from '../services/stop';
import { endUpdateStop } from '../services/stop-for-update';
import { waitForServices } from '../services/wait';
import { bringsOtherFiles } from './image-files';
import { findPulledDigests, readNextImage } from './images';
import { readNextPlaces, takeInventory } from './inventory';
import { findOtherHolders, findOtherWriters } from './other-users';
import { giveVolumesToUser } from './owners';
import { type DataAccess, NodeReader } from './reader';
import { ownRecord, recordData } from './record';
import { createSubfolders, secureService } from './secure';
import { rescueUnnamed } from './unnamed';

/** Tells the user the notices of a ruling. @throws StepError (`refused`) if it refuses */
export function enforce({ refusal, notices }: Ruling, context: Pick<StepContext, 'info' | 'warn'>): void {
  tell(notices, context);
  if (refusal) throw changeRefusal(refusal);
}

export interface GuardedChange extends TaskChanges {
  record: DataRecord;
  /** Has to show the whole swarm if any service starts. Otherwise the stack's own services are enough. */
  snapshot: SwarmSnapshot;
  /** Default: none. */
  logins?: Logins;
  /** The key of each volume in the compose file, by its name on the swarm. Default: unknown. */
  keys?: ReadonlyMap<string, string>;
  /** How a refusal names the change. Absent for work that must go on in any case, as a shutdown or a restore. */
  attempted?: AttemptedChange;
}

export class DataGuard implements StackData {
  /** The stack with its new record, once that is written. */
  recorded?: Inventory;
  /** The kept mounts that would hide files of a new image. Filled by {@link compareImages}. */
  readonly hiddenFiles: InheritedVolume[] = [];
  /** Set by {@link findOtherUsers}. */
  otherUsers?: Cause;
  /** The guards of other stacks whose services this change removes. */
  private readonly predecessors: DataGuard[] = [];
  /** Names of the volumes whose owner was set to the user that their service runs as (./owners.ts). */
  private readonly given: Set<string>;

  private constructor(
    readonly change: GuardedChange,
    /** As it was read for the check. */
    readonly inventory: Inventory,
    readonly plan: DataPlan,
    readonly pullFailure: Cause | undefined,
    private readonly access: DataAccess & { reader: NodeReader },
    private readonly context: StepContext,
  ) {
    this.given = new Set([...inventory.services.map(({ Spec }) => Spec), ...plan.specs].flatMap(keptOwners));
  }

  get keys(): StackData['keys'] {
    return this.change.keys;
  }

  /** Reads the data of a stack, and the images that its services are about to get. Changes nothing, but may pull those. */
  static async read(
    change: GuardedChange,
    { environment, agreements, onManager, machineOf }: DataAccess,
    context: StepContext,
  ): Promise<DataGuard> {
    const { record, snapshot: swarm, specs, touched, attempted, logins = {} } = change;
    const reader = new NodeReader(machineOf, context.signal);
    const inventory = await takeInventory(record, swarm, reader);
    // Work that must go on in any case, such as a shutdown, has no `attempted`, and pulls no image.
    const starting = attempted ? specs.filter(({ Name }) => touched.has(Name)) : [];
    const pulls = await Promise.all(
      starting.map((spec) => readNextImage(spec, inventory, { reader, swarm, logins }, context)),
    );
    const pullFailure = pulls.find((one) => one !== undefined);
    await readNextPlaces(specs, inventory, reader);
    const access = { environment, agreements, onManager, machineOf, reader };
    const read = { ...inventory, disks: new Map(reader.disks) };
    return new DataGuard(change, read, planData(change, inventory), pullFailure, access, context);
  }

  /** Reads, and rules on what was read. @throws StepError (`refused`) if a service would start without its data */
  static async check(change: GuardedChange, access: DataAccess, context: StepContext): Promise<DataGuard> {
    const guard = await DataGuard.read(change, access, context);
    enforce(ruleOnData(guard, change.attempted, access.agreements), context);
    return guard;
  }

  /**
   * Adds a digest to the image of each touched service that has data and only a tag, as swarm would pull that tag again
   * at each start of a task. Untouched services are left alone, because a changed image would replace their tasks.
   */
  async addDigests(): Promise<void> {
    const { plan, inventory, context } = this;
    const { touched, logins = {} } = this.change;
    const starting = plan.specs.filter(({ Name }) => touched.has(Name));
    const images = await findPulledDigests(starting, inventory, { reader: this.access.reader, logins }, context);
    plan.specs = plan.specs.map((spec) => {
      const Image = images.get(imageOf(spec));
      if (Image === undefined || !starting.includes(spec)) return spec;
      const ContainerSpec = { ...spec.TaskTemplate.ContainerSpec, Image };
      return { ...spec, TaskTemplate: { ...spec.TaskTemplate, ContainerSpec } };
    });
  }

  /** Finds the kept volumes that would hide files of a new image. */
  async compareImages(): Promise<void> {
    const { plan, inventory, context } = this;
    const sources = { reader: this.access.reader, logins: this.change.logins ?? {} };
    for (const volume of inheritedVolumes(plan))
      if (await bringsOtherFiles(volume, inventory, sources, context)) this.hiddenFiles.push(volume);
  }

  /**
   * Finds out whether somebody else holds a volume of the touched services, or writes to files on which they start.
   * @param declaredStacks the stacks of this run, which may share files with this one
   */
  async findOtherUsers(starts: readonly Start[], declaredStacks: readonly string[] = []): Promise<void> {
    const { record, snapshot: swarm, touched } = this.change;
    const specs = this.plan.specs.filter(({ Name }) => touched.has(Name));
    this.otherUsers =
      (await findOtherHolders(specs, swarm, this.access)) ??
      (await findOtherWriters({ starts, swarm, record, declaredStacks }, this.access));
  }

  /** Also guards the services of other stacks that the change removes. */
  async addPredecessors(names: readonly string[]): Promise<void> {
    if (names.length === 0) return;
    this.predecessors.push(
      ...(await checkServices(({ Spec }) => names.includes(Spec.Name), this.access, this.context)),
    );
  }

  /**
   * Takes the files out of the unnamed volumes of the tasks that are about to end. A service with data there is restarted
   * with mounts for it.
   * @param leavesStopped true if the caller starts or removes these services next
   * @returns true if a service was changed
   */
  async secure({ leavesStopped = false } = {}): Promise<boolean> {
    const { inventory, plan, access, context } = this;
    await secureAll(this.predecessors, undefined);
    for (const ending of plan.ending) {
      await this.rescue(ending);
      if (ending.carries.length === 0) continue;
      await secureService(ending, inventory, access, context);
      if (!leavesStopped) await this.restart(ending.service);
    }
    access.reader.forgetDisks();
    return plan.ending.some(({ carries }) => carries.length > 0);
  }

  /** Before a touched service starts on these nodes, sets the owners of its new volumes, and creates its subfolders. */
  async prepare(service: string, nodes: readonly ApiNode[]): Promise<void> {
    const { touched, logins = {} } = this.change;
    const spec = this.plan.specs.find(({ Name }) => Name === service);
    if (!spec || !touched.has(service)) return;
    const { reader } = this.access;
    await giveVolumesToUser(spec, nodes, { reader, logins, specs: this.plan.specs, given: this.given }, this.context);
    await createSubfolders(spec, nodes, reader, logins, this.context);
  }

  /** Returns specs whose volumes keep the owners that {@link prepare} has given them. */
  withOwners(specs: readonly ServiceSpec[]): ServiceSpec[] {
    return specs.map((spec) => withKeptOwners(spec, [...this.given]));
  }

  /**
   * Ends a change, also a failed one.
   * @returns the stack with its new record; undefined if that couldn't be written, and for a stack without data
   */
  async record(): Promise<Inventory | undefined> {
    this.recorded = await this.writeRecord();
    return this.recorded;
  }

  /** Records where the data is now. A failure is only a warning, as the old record still guards the data. */
  async writeRecord(): Promise<Inventory | undefined> {
    if (await this.isWithoutData()) return undefined;
    const { change, inventory, access, context } = this;
    const { record, specs, touched, attempted } = change;
    // A touched service's volumes replace the recorded ones if the user has agreed, or if the check has passed them.
    const isAccepted = (service: string, now: Inventory): boolean =>
      attempted !== undefined &&
      touched.has(service) &&
      (isLossAgreed(service, now, access.agreements) || hasPassedCheck(service, inventory, now));
    const isRemoved = (service: string): boolean => touched.has(service) && !specs.some(({ Name }) => Name === service);
    return recordData(record, { isAccepted, isRemoved }, access.onManager, access.reader).catch((error: unknown) => {
      if (!context.signal.aborted)
        context.warn(`could not record where the data of ${record.stack} is: ${messageOf(error)}`);
      return undefined;
    });
  }

  private async rescue(ending: DataPlan['ending'][number]): Promise<void> {
    const { change, inventory, access, context } = this;
    // A drain ends only the tasks of one node. But a carry adds a mount, which replaces the tasks on all nodes.
    const onlyNodeId = ending.carries.length > 0 ? undefined : change.nodeId;
    const losesTasks = ({ ID }: ApiNode): boolean => onlyNodeId === undefined || ID === onlyNodeId;
    const nodes = inventory.nodes.filter((node) => inventory.disks.has(node.ID) && losesTasks(node));
    await Promise.all(nodes.map((node) => rescueUnnamed(ending, node, inventory, access.reader, context)));
  }

  /**
   * True if the stack has no recorded data, no volumes, and no image with a `VOLUME` to keep. Its release then writes
   * no record, which saves another reading of the swarm. Images are looked for only on the nodes of the old tasks,
   * where the new tasks mostly are too; if an image is missing there, the answer is false.
   */
  private async isWithoutData(): Promise<boolean> {
    const { inventory, plan, access } = this;
    if (inventory.record.entries.length > 0 || sharesFiles(inventory.record)) return false;
    // The nodes have to learn of disposable volumes too, or they would back them up.
    const specs = [...inventory.services.map(({ Spec }) => Spec), ...plan.specs];
    if (specs.some((spec) => volumeMounts(spec).length > 0)) return false;
    const answers = plan.specs.map(async (spec) => {
      const running = serviceNamed(spec.Name, inventory);
      const homes = running ? homesOf(running, inventory) : [];
      if (homes.length === 0 || mountedData({ spec }, inventory.record.policies).length > 0) return false;
      const lacking = await access.reader.readImage(imageOf(spec), homes);
      return lacking.length === 0 && !hasLastingVolumes(workloadOf(spec, inventory));
    });
    return (await Promise.all(answers)).every(Boolean);
  }

  /**
   * Starts a service again that was stopped to be secured, and waits for it. It is no error if the service doesn't
   * come up: a broken version must not block the change that repairs it.
   */
  private async restart({ ID, Spec }: ApiService): Promise<void> {
    const { onManager } = this.access;
    await endUpdateStop(onManager, ID, this.context);
    const before = new Set(this.inventory.tasks.map((task) => task.ID));
    const wait = {
      services: new Set([Spec.Name]),
      touched: new Map<string, number>(),
      before,
      limitSeconds: DEFAULT_CONVERGE_SECONDS,
      // The new tasks only have to start, not to keep running for the monitoring period.
      lasting: false,
    };
    await waitForServices({ ...wait, stack: stackOf(Spec) }, onManager, this.context);
  }
}

type Selection = (service: ApiService, snapshot: SwarmSnapshot) => boolean;

/**
 * Checks running services whose tasks end or start without a change of their specs.
 * @param nodeId of the only node whose tasks end or start. Default: the tasks of all nodes do
 * @returns a guard for each stack
 */
export async function checkServices(
  isTouched: Selection,
  access: DataAccess,
  context: StepContext,
  attempted?: AttemptedChange,
  nodeId?: string,
): Promise<DataGuard[]> {
  const snapshot = await readSwarm(access.onManager, context);
  const selected = snapshot.services.filter((service) => isTouched(service, snapshot)).map(({ Spec }) => Spec);
  const stacks = [...new Set(selected.flatMap((spec) => stackOf(spec) ?? []))];
  if (stacks.length === 0) return [];
  const configs = await access.onManager(({ api }) => api.configs({}, { signal: context.signal }));
  const records = stacks.map((stack) => ownRecord(stack, snapshot, configs)).filter((record) => record !== undefined);
  const checks = records.map((record) => {
    const specs = snapshot.services.map(({ Spec }) => Spec).filter((spec) => stackOf(spec) === record.stack);
    const touched = new Set(specs.filter((spec) => selected.includes(spec)).map(({ Name }) => Name));
    return DataGuard.check({ record, snapshot, specs, touched, attempted, nodeId }, access, context);
  });
  return Promise.all(checks);
}

/** Checks and secures services before they are stopped or started. @returns true if a service was changed */
export async function guardServices(
  isTouched: Selection,
  access: DataAccess,
  context: StepContext,
  attempted?: AttemptedChange,
): Promise<boolean> {
  return secureAll(await checkServices(isTouched, access, context, attempted), attempted);
}

async function secureAll(guards: readonly DataGuard[], attempted: AttemptedChange | undefined): Promise<boolean> {
  let hasChanged = false;
  for (const guard of guards) {
    const isSecured = await guard.secure();
    // The check has passed, so the user has agreed to any loss in the plan.
    const hasAgreedLoss = attempted !== undefined && guard.plan.losses.length > 0;
    if (hasAgreedLoss) {
      // The services will start on new, empty volumes, which need their owners and subfolders.
      for (const service of guard.inventory.services)
        await guard.prepare(service.Spec.Name, homesOf(service, guard.inventory));
    }
    if (isSecured || hasAgreedLoss) await guard.writeRecord();
    hasChanged ||= isSecured;
  }
  return hasChanged;
}

/** Moves the files of unnamed volumes to named ones, before all services of `snapshot` are removed. */
export async function secureForRemoval(
  change: Pick<GuardedChange, 'record' | 'snapshot' | 'attempted'>,
  access: DataAccess,
  context: StepContext,
): Promise<void> {
  const touched = new Set(change.snapshot.services.map(({ Spec }) => Spec.Name));
  const guard = await DataGuard.check({ ...change, specs: [], touched }, access, context);
  if (await guard.secure({ leavesStopped: true })) await guard.writeRecord();
}

/** Stops services for a shutdown. A service that has to be secured isn't started in between. */
export async function secureAndStop(names: readonly string[], access: DataAccess, context: StepContext): Promise<void> {
  const secured: DataGuard[] = [];
  for (const guard of await checkServices(({ Spec }) => names.includes(Spec.Name), access, context)) {
    if (await guard.secure({ leavesStopped: true })) secured.push(guard);
  }
  await stopServices(access.onManager, names, context, (spec) => stopped(withoutUpdateStop(spec)));
  for (const guard of secured) await guard.record();
}

/**
 * Checks and secures the services with data on a node, and then runs `work`, which drains the node or lets it take
 * tasks again. Nothing is guarded on a node that is down, as its tasks have ended already.
 */
export async function guardNode<Result>(
  { nodeId, attempted }: { nodeId: string; attempted?: AttemptedChange },
  access: DataAccess,
  context: StepContext,
  work: () => Promise<Result>,
): Promise<Result> {
  const isOnNode: Selection = (service, snapshot) =>
    nodesWithDataOf(service, snapshot).some((node) => node.ID === nodeId && isReady(node));
  await secureAll(await checkServices(isOnNode, access, context, attempted, nodeId), attempted);
  return work();
}

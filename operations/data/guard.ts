/**
 * Keeps a service from starting without its data. Whatever starts, replaces or removes tasks goes through these steps:
 * check, secure, make its change, record.
 */
import { type ApiNode, type ApiService, type ServiceSpec } from '../../core/docker/types';
import { messageOf, StepError, withFix } from '../../core/errors';
import { type Cause } from '../../core/swarm/cause';
import { allowingEmptyVolumes, allowsEmptyVolumes, allowsStartWithout } from '../../core/swarm/data/agreement';
import { describeLoss, optOutHint } from '../../core/swarm/data/describe';
import { hasLastingVolumes } from '../../core/swarm/data/image-volumes';
import { homesOf, type Inventory, mountedData, workloadOf } from '../../core/swarm/data/inventory';
import { hasPassedCheck, isLossAgreed } from '../../core/swarm/data/next-record';
import { type DataPlan, mayLeaveItsData, planData, type StackChange } from '../../core/swarm/data/plan';
import { type DataRecord } from '../../core/swarm/data/record';
import { nodesWithDataOf } from '../../core/swarm/data/volumes/location';
import { keptOwners, withKeptOwners } from '../../core/swarm/data/volumes/owners';
import { type StackToPin } from '../../core/swarm/data/volumes/plan';
import { isReady, nameOf } from '../../core/swarm/nodes';
import { withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import { imageOf, stackOf } from '../../core/swarm/specs';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { type Logins } from '../access/registry-logins';
import { readSwarm } from '../access/services';
import { type StepContext } from '../context';
import { stopped, stopServices } from '../services/stop';
import { endUpdateStop } from '../services/stop-for-update';
import { waitForServices } from '../services/wait';
import { findPulledDigests, readNextImage } from './images';
import { readNextPlaces, takeInventory } from './inventory';
import { giveVolumesToUser } from './owners';
import { type DataAccess, NodeReader } from './reader';
import { readOwnRecords, recordData } from './record';
import { createSubfolders, secureService } from './secure';
import { type Rescue, rescueUnnamed, undoRescue } from './unnamed';

/** A change was refused before any service was changed. */
export class DataRefusal extends StepError {}

/** The attempted change, as a refusal names it. */
export interface AttemptedChange {
  /** Such as `stack shop`. */
  machine: string;
  /** Such as `deploying it (no service was changed)`. */
  step: string;
  /** The command to repeat with the agreement. */
  command: string;
  /** Replaces the fixes that ask for an edit of the compose file. Default: none. */
  withoutEdit?: string;
}

export interface DescribedLoss extends Cause {
  /** The volumes and folders that an agreement has to name. */
  sources: readonly string[];
}

/** @throws DataRefusal if there are any losses, unless the user has agreed */
export function refuseLosses(
  losses: readonly DescribedLoss[],
  { command, machine, step }: AttemptedChange,
  environment: string,
  context: Pick<StepContext, 'warn'>,
): void {
  if (losses.length === 0) return;
  const causeOf = (some: readonly Cause[]): string => some.map(({ cause }) => cause).join('; ');
  const refused = losses.filter(({ sources }) => !sources.every((source) => allowsStartWithout(source, environment)));
  if (refused.length === 0) {
    context.warn(`continuing as requested: ${causeOf(losses)}`);
    return;
  }
  const sources = refused.flatMap((loss) => loss.sources);
  const fixes = [
    ...new Set(refused.map(({ fix }) => fix)),
    `to start empty: ${allowingEmptyVolumes(environment, command, sources)}`,
  ];
  throw new DataRefusal({ machine, step, cause: causeOf(refused), fix: fixes.join('; ') });
}

export interface GuardedChange extends StackChange {
  record: DataRecord;
  snapshot: SwarmSnapshot;
  /** Default: none. */
  logins?: Logins;
  /** The key of each volume in the compose file, by its name on the swarm. Default: unknown. */
  keys?: ReadonlyMap<string, string>;
  /** Absent for work that must go on in any case, as a shutdown or a restore. */
  attempted?: AttemptedChange;
}

export class DataGuard {
  private readonly rescues: Rescue[] = [];
  private readonly predecessors: DataGuard[] = [];
  /** Names of the volumes that were given to the user of their service. */
  private readonly given: Set<string>;

  private constructor(
    readonly change: GuardedChange,
    /** As it was read for the check. */
    readonly inventory: Inventory,
    readonly plan: DataPlan,
    private readonly access: DataAccess & { reader: NodeReader },
    private readonly context: StepContext,
  ) {
    this.given = new Set([...inventory.services.map(({ Spec }) => Spec), ...plan.specs].flatMap(keptOwners));
  }

  /** Changes nothing, but may pull images. @throws DataRefusal if a service would start without its data */
  static async check(
    change: GuardedChange,
    { environment, onManager, machineOf }: DataAccess,
    context: StepContext,
  ): Promise<DataGuard> {
    const { record, snapshot, specs, touched, attempted, logins = {}, keys = new Map() } = change;
    const reader = new NodeReader(machineOf, context.signal);
    const inventory = await takeInventory(record, snapshot, reader);
    const starting = attempted ? specs.filter(({ Name }) => touched.has(Name)) : [];
    const pulls = await Promise.all(
      starting.map((spec) => readNextImage(spec, inventory, { reader, onManager, logins }, context)),
    );
    const failure = pulls.find((one) => one !== undefined);
    if (attempted && failure) throw new DataRefusal({ ...attempted, ...failure });
    await readNextPlaces(specs, inventory, reader);
    const plan = planData(change, inventory);
    const losses = plan.losses.map((loss) => {
      const { cause, fix } = describeLoss(loss, inventory, environment, keys);
      const { reason, entry } = loss;
      const keeping = (reason === 'mount' ? attempted?.withoutEdit : undefined) ?? fix;
      return { reason, cause, fix: keeping + optOutHint(entry, record.stack), sources: [entry.source] };
    });
    if (attempted)
      refuseLosses(
        losses.filter(({ reason }) => reason !== 'target'),
        attempted,
        environment,
        context,
      );
    for (const { reason, cause, fix } of losses) if (reason === 'target') context.warn(withFix(cause, fix));
    for (const { entry, reason } of attempted ? plan.losses : []) {
      if (entry.kind === 'volume' && (reason === 'missing' || reason === 'replaced'))
        context.info(`the volume ${entry.source} is new: ${entry.service} starts without its earlier files`);
    }
    const access = { environment, onManager, machineOf, reader };
    return new DataGuard(change, { ...inventory, disks: new Map(reader.disks) }, plan, access, context);
  }

  /** Gives a digest to the services with data that lack one. Only for tasks that start anyway, as it replaces them. */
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

  /** The services to deploy, with what decides on their nodes. */
  get placement(): Pick<StackToPin, 'specs' | 'held' | 'disks'> {
    const { change, inventory, plan, access } = this;
    const starting = allowsEmptyVolumes(access.environment)
      ? []
      : plan.specs.filter(({ Name }) => change.touched.has(Name));
    const held = starting.filter((spec) => mayLeaveItsData(spec, inventory)).map(({ Name }) => Name);
    return { specs: plan.specs, held, disks: inventory.disks };
  }

  /** Prepares the nodes on which a service is about to start. */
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
    await this.undoRescues();
    return this.writeRecord();
  }

  /** Gives the tasks that haven't ended after all their files back. */
  async undoRescues(): Promise<void> {
    const { access, context } = this;
    for (const guard of this.predecessors) await guard.undoRescues();
    for (const rescue of this.rescues.splice(0)) {
      try {
        await undoRescue(rescue, await readSwarm(access.onManager, context), access.reader, context);
      } catch (error) {
        context.warn(`${rescue.from.service} may still write to the volume ${rescue.to.Name}: ${messageOf(error)}`);
      }
    }
  }

  /** Records where the data is now. A failure is only a warning, as the old record still guards the data. */
  async writeRecord(): Promise<Inventory | undefined> {
    if (await this.isWithoutData()) return undefined;
    const { change, inventory, access, context } = this;
    const { record, specs, touched, attempted } = change;
    const isAccepted = (service: string, now: Inventory): boolean =>
      attempted !== undefined &&
      touched.has(service) &&
      (isLossAgreed(service, now, access.environment) || hasPassedCheck(service, inventory, now));
    const isRemoved = (service: string): boolean => touched.has(service) && !specs.some(({ Name }) => Name === service);
    return recordData(record, { isAccepted, isRemoved }, access.onManager, access.reader).catch((error: unknown) => {
      if (!context.signal.aborted)
        context.warn(`could not record where the data of ${record.stack} is: ${messageOf(error)}`);
      return undefined;
    });
  }

  private async rescue(ending: DataPlan['ending'][number]): Promise<void> {
    const { change, inventory, access, context } = this;
    // New mounts replace the tasks on all nodes.
    const only = ending.carries.length > 0 ? undefined : change.nodeId;
    const nodes = inventory.nodes.filter(({ ID }) => inventory.disks.has(ID) && ID === (only ?? ID));
    const rescues = await Promise.all(
      nodes.map((node) => rescueUnnamed(ending, node, inventory, access.reader, context)),
    );
    for (const rescue of rescues.flat()) {
      const { node, from, to } = rescue;
      this.rescues.push(rescue);
      // A service that stays has a warning among the findings, with the line that decides.
      const severity = change.specs.some(({ Name }) => Name === from.service) ? 'info' : 'warn';
      context[severity](
        `no new task of ${from.service} gets its files at ${from.path}; they are saved in the volume ${to.Name} on ${nameOf(node)}`,
      );
    }
  }

  /** Spares the release of a stack without data a further look at the swarm. Its new tasks are mostly on their old nodes. */
  private async isWithoutData(): Promise<boolean> {
    const { inventory, plan, access } = this;
    if (inventory.record.entries.length > 0) return false;
    const answers = plan.specs.map(async (spec) => {
      const running = serviceNamed(spec.Name, inventory);
      const homes = running ? homesOf(running, inventory) : [];
      if (homes.length === 0 || mountedData({ spec }, inventory.record.policies).length > 0) return false;
      const lacking = await access.reader.readImage(imageOf(spec), homes);
      return lacking.length === 0 && !hasLastingVolumes(workloadOf(spec, inventory));
    });
    return (await Promise.all(answers)).every(Boolean);
  }

  /** A version that doesn't run must not block the change that repairs it, so the result doesn't count. */
  private async restart({ ID, Spec }: ApiService): Promise<void> {
    const { onManager } = this.access;
    await endUpdateStop(onManager, ID, this.context);
    const before = new Set(this.inventory.tasks.map((task) => task.ID));
    const wait = {
      services: new Set([Spec.Name]),
      touched: new Map<string, number>(),
      before,
      limitSeconds: DEFAULT_CONVERGE_SECONDS,
      lasting: false,
    };
    await waitForServices({ ...wait, stack: stackOf(Spec) }, onManager, this.context);
  }
}

type Selection = (service: ApiService, snapshot: SwarmSnapshot) => boolean;

/**
 * Checks running services whose tasks end or start without a change of their specs.
 * @param nodeId of the only node whose tasks do. Default: any node's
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
  const records = await readOwnRecords(stacks, snapshot, access.onManager, context.signal);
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
    const isAgreed = attempted !== undefined && guard.plan.losses.length > 0;
    for (const service of isAgreed ? guard.inventory.services : [])
      await guard.prepare(service.Spec.Name, homesOf(service, guard.inventory));
    if (isSecured || isAgreed) await guard.writeRecord();
    hasChanged ||= isSecured;
  }
  return hasChanged;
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

/** Guards the services of a node while `work` drains it, or lets it take tasks again. A dead node's tasks have ended already. */
export async function guardNode<Result>(
  { nodeId, attempted }: { nodeId: string; attempted?: AttemptedChange },
  access: DataAccess,
  context: StepContext,
  work: () => Promise<Result>,
): Promise<Result> {
  const isOnNode: Selection = (service, snapshot) =>
    nodesWithDataOf(service, snapshot).some((node) => node.ID === nodeId && isReady(node));
  const guards = await checkServices(isOnNode, access, context, attempted, nodeId);
  try {
    await secureAll(guards, attempted);
    return await work();
  } catch (error) {
    for (const guard of guards) await guard.undoRescues();
    throw error;
  }
}

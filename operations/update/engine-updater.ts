/**
 * Makes a change that restarts a machine's Docker engine, such as an upgrade of Docker or a reboot. A node of a swarm
 * waits until it is next in the rolling update (./rolling-update.ts), and is drained for the change, so that its
 * services go on elsewhere.
 */
import { Agreements } from '../../core/agreements';
import { commandLine } from '../../core/command-line';
import type { ApiInfo, ApiNode } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import type { AttemptedChange } from '../../core/swarm/data/refusals';
import type { MachineEndpoint, ManagerEndpoint } from '../../core/swarm/endpoints';
import { nodesToPromote } from '../../core/swarm/membership/plan';
import type { UpdateRank } from '../../core/swarm/membership/rolling-update';
import { hostnameOf, isManager, nameOf } from '../../core/swarm/nodes';
import type { Access, LiveManager, RunOnManager } from '../access/access';
import type { Limits } from '../access/limits';
import { waitReady, withManagersMutex } from '../access/nodes';
import { setRole } from '../access/roles';
import { readUnlockKey, unlockIfLocked } from '../access/unlock';
import type { StepContext } from '../context';
import { guardNode } from '../data/guard';
import type { DataAccess } from '../data/reader';
import { isServerError, NoManager } from '../no-manager';
import type { ReleaseAccess } from '../release/request';
import { restartServices } from '../release/restart';
import { drain, restoreAvailability, isDrainedByProvider, fullyReplicatedServices } from './drain';
import { prepareDrain, restockNodes } from './relocation';
import type { RollingUpdate } from './rolling-update';
import { isSplit, restartAfterSplit } from './split-encryption';
import { isStuck, restartStuckEngine } from './stuck';
import { waitForEngine } from './wait-for-engine';

/** A machine's node in the swarm. */
interface Membership {
  nodeId: string;
  /** Decides its position in the rolling update. */
  rank: UpdateRank;
  /** True if the node was only found by its name: the engine can't report its node id, so it may be another node. */
  isFoundByName?: boolean;
}

type ChangedEngine = Omit<EngineChange, 'prepare' | 'change'>;

/** Updates the engines of a swarm one at a time; all resources of a run share it. */
export class EngineUpdater {
  constructor(
    private readonly access: Access,
    private readonly rollingUpdate: RollingUpdate,
  ) {}

  /**
   * Makes a change that stops the machine's containers. A member of a swarm waits for the rolling update, is drained,
   * and gets its availability back when it is Ready again and services have their replicas. Nothing starts if it would
   * lose quorum. A stopped engine is started immediately, whatever others do, as the managers may only have quorum
   * together.
   * @throws StepError; after a failure the node stays drained and marked, and the remaining nodes are not changed
   */
  async change(change: EngineChange, context: StepContext): Promise<void> {
    if (!change.isRunning) {
      await this.rollingUpdate.runImmediately(change.machine.name, () => this.start(change, context));
      await this.completeInterrupted(change, context);
      return;
    }
    const membership = await this.membershipOf(change, context);
    if (!membership) {
      await change.prepare();
      await change.change();
      return;
    }
    const prepare = async (): Promise<Membership> => {
      await change.prepare();
      return membership;
    };
    await this.runInOrder(change, membership.rank, prepare, context, () =>
      this.changeMember(change, membership, context),
    );
  }

  /** Restores the availability of a node that an interrupted change has left drained. */
  async completeInterrupted(change: ChangedEngine, context: StepContext): Promise<void> {
    const { machine, managers, limits } = change;
    const { info } = await waitForEngine(this.access, machine, limits.engineSeconds, context);
    if (info.Swarm.LocalNodeState !== 'active' || managers.length === 0) return;
    // If no manager knows the node, or the machine is in another swarm, this environment has not drained it.
    const node = await this.findNode(managers, context, ({ ID }) => ID === info.Swarm.NodeID);
    if (!node || !isDrainedByProvider(node)) return;
    const membership: Membership = { nodeId: node.ID, rank: 'unfinished' };
    await this.runInOrder(
      change,
      membership.rank,
      () => Promise.resolve(membership),
      context,
      async () => {
        const fullyReplicated = await fullyReplicatedServices(this.onOtherManagers(change, context), context);
        await this.activate(change, node.ID, fullyReplicated, context);
      },
    );
  }

  private async runInOrder(
    change: Pick<EngineChange, 'machine' | 'managers' | 'limits' | 'step'>,
    rank: UpdateRank,
    prepare: () => Promise<Membership>,
    context: StepContext,
    work: () => Promise<void>,
  ): Promise<void> {
    const { machine, managers, limits, step = 'changing its engine' } = change;
    const findLeader = async (): Promise<string | undefined> =>
      (await this.findNode(managers, context, ({ ManagerStatus }) => ManagerStatus?.Leader === true))?.ID;
    const update = { machine: machine.name, rank, step, limitSeconds: limits.turnSeconds };
    await this.rollingUpdate.run({ ...update, prepare, work, findLeader }, context);
  }

  /** Changes a node. For a manager, no other manager may join or leave meanwhile, as its vote is missing. */
  private async changeMember(change: EngineChange, membership: Membership, context: StepContext): Promise<void> {
    const { signal } = context;
    const onManager = this.onOtherManagers(change, context);
    const [{ ID: clusterId }, node] = await onManager(({ api }) =>
      Promise.all([api.swarmInspect({ signal }), api.node(membership.nodeId, { signal })]),
    );
    if (!isManager(node)) return this.changeDrained(change, membership, context);
    await withManagersMutex(this.access, { clusterId }, context, async () => {
      await restoreManagers(this.access, change, membership.nodeId, context);
      await this.changeDrained(change, membership, context);
    });
  }

  /** Drains the node, makes the change, lets the node take tasks again, and checks that its services work. */
  private async changeDrained(
    change: EngineChange,
    { nodeId, isFoundByName }: Membership,
    context: StepContext,
  ): Promise<void> {
    const { machine, limits } = change;
    const onManager = this.onOtherManagers(change, context);
    const fullyReplicated = await fullyReplicatedServices(onManager, context);
    const wasSplit = await isSplit(onManager, context);
    const access = this.accessAround(change, nodeId, context);
    const judge = await prepareDrain({ nodeId, machine: machine.name, limits, isTemporary: true }, access, context);
    // `guardNode` first checks and secures the data of the node's services, as a drain deletes unnamed volumes.
    await guardNode({ nodeId, attempted: this.attemptedChange(change, 'draining it') }, access, context, () =>
      drain(onManager, nodeId, machine.name, fullyReplicated, limits, context),
    );
    const key = await onManager(async ({ api }) => {
      const swarm = await api.swarmInspect({ signal: context.signal });
      return readUnlockKey({ api, swarm }, context);
    });
    await change.change();
    let isBack = await this.isBack(change, nodeId, key, context);
    if (isBack && (await isStuck(onManager, nodeId, machine.name, limits.readySeconds, context))) {
      await restartStuckEngine(await this.access.connect(machine, context), limits.engineSeconds, context);
      isBack = await this.isBack(change, nodeId, key, context);
    }
    if (!isBack && !isFoundByName) throw lostMemberError(machine.name, this.environment);
    if (isBack) await this.activate(change, nodeId, fullyReplicated, context);
    // In a "split", the nodes' versions of Docker can't share encrypted networks (./split-encryption.ts). Services
    // can't work then, so they aren't judged. The node whose update ends the split restarts them instead.
    if (await isSplit(onManager, context)) return;
    if (!wasSplit) return isBack ? judge() : undefined;
    await restartAfterSplit(
      onManager,
      this.environment,
      (restart) => restartServices(restart, access, context),
      context,
    );
  }

  get environment(): string {
    return this.access.caller?.owner.environment ?? '<environment>';
  }

  private async activate(
    change: ChangedEngine,
    nodeId: string,
    fullyReplicated: ReadonlySet<string>,
    context: StepContext,
  ): Promise<void> {
    const access = this.accessAround(change, nodeId, context);
    await restockNodes(access, context);
    await guardNode(
      { nodeId, attempted: this.attemptedChange(change, 'letting it take tasks again') },
      access,
      context,
      () => restoreAvailability(access.onManager, nodeId, change.machine.name, fullyReplicated, change.limits, context),
    );
  }

  private attemptedChange({ machine, command }: ChangedEngine, step: string): AttemptedChange {
    return { subject: machine.name, step, command: command ?? commandLine('up', this.environment) };
  }

  private accessAround(change: ChangedEngine, nodeId: string, context: StepContext): ReleaseAccess {
    return {
      environment: this.environment,
      agreements: this.access.caller?.agreements ?? new Agreements(this.environment),
      onManager: this.onOtherManagers(change, context),
      machineOf: async (node) =>
        node.ID === nodeId ? this.access.connect(change.machine, context) : change.machineOf?.(node),
      withLock: (what, work) => this.access.lock.during(what, context, work),
      mutexes: this.access.mutexes,
    };
  }

  /**
   * Starts a stopped engine. If no manager answers, its node id is unknown, and a manager may only return together with
   * others.
   */
  private async start(change: EngineChange, context: StepContext): Promise<void> {
    const { machine, managers, limits } = change;
    await change.prepare();
    const key = await this.ask(managers, context, (manager) => readUnlockKey(manager, context));
    const node = await this.findNode(managers, context, (one) => hostnameOf(one) === machine.name);
    await change.change();
    if (!node) {
      const isSettled = ({ Swarm: swarm }: ApiInfo): boolean => swarm.LocalNodeState !== 'pending';
      await waitForEngine(this.access, machine, limits.engineSeconds, context, isSettled);
      return;
    }
    if (!(await this.isBack(change, node.ID, key, context))) return;
    await waitReady(this.onOtherManagers(change, context), node.ID, machine.name, context, limits.readySeconds);
  }

  /**
   * Returns true if a machine is still the same node after its engine has restarted. A node that was removed from the
   * swarm in the meantime joins again with its Node resource.
   */
  private async isBack(
    { machine, limits }: EngineChange,
    nodeId: string,
    key: string | undefined,
    context: StepContext,
  ): Promise<boolean> {
    context.status('waiting for the engine to be in the swarm again');
    const waitFor = (...states: string[]): ReturnType<typeof waitForEngine> =>
      waitForEngine(this.access, machine, limits.engineSeconds, context, ({ Swarm }) =>
        states.includes(Swarm.LocalNodeState),
      );
    if (key !== undefined) {
      const { engine } = await waitFor('active', 'inactive', 'locked', 'pending');
      await unlockIfLocked(engine, key, limits.readySeconds, context);
    }
    const { info } = await waitFor('active', 'inactive');
    return info.Swarm.LocalNodeState === 'active' && info.Swarm.NodeID === nodeId;
  }

  /** Returns the machine's node in the swarm; undefined if it is in none. */
  private async membershipOf(change: EngineChange, context: StepContext): Promise<Membership | undefined> {
    const { machine, managers } = change;
    const swarm = await this.localSwarm(machine, context);
    if (swarm.LocalNodeState === 'inactive' || swarm.LocalNodeState === '') return undefined;
    if (!swarm.NodeID || swarm.LocalNodeState === 'locked') {
      // A stopped or locked engine can't report its node id.
      const namesake = await this.findNode(managers, context, (node) => hostnameOf(node) === machine.name);
      return namesake && { nodeId: namesake.ID, rank: 'unfinished', isFoundByName: true };
    }
    const onManager = this.onOtherManagers(change, context);
    const nodes = await onManager(({ api }) => api.nodes({}, { signal: context.signal }));
    const node = nodes.find(({ ID }) => ID === swarm.NodeID);
    if (!node) throw foreignMemberError(machine.name);
    if (isDrainedByProvider(node) || swarm.LocalNodeState !== 'active') return { nodeId: node.ID, rank: 'unfinished' };
    return { nodeId: node.ID, rank: node.ManagerStatus ? 'manager' : 'worker' };
  }

  private async localSwarm(machine: MachineEndpoint, context: StepContext): Promise<ApiInfo['Swarm']> {
    const { api } = await this.access.connect(machine, context);
    return (await api.info({ signal: context.signal })).Swarm;
  }

  private onOtherManagers(
    { machine, managers, limits }: Pick<EngineChange, 'machine' | 'managers' | 'limits'>,
    context: StepContext,
  ): RunOnManager {
    return (work) => this.access.onManager({ managers, limits }, context, work, machine.name);
  }

  /** Returns the first matching node; undefined if there is none or no manager answers. */
  private async findNode(
    managers: ManagerEndpoint[],
    context: StepContext,
    isWanted: (node: ApiNode) => boolean,
  ): Promise<ApiNode | undefined> {
    const nodes = await this.ask(managers, context, ({ api }) => api.nodes({}, { signal: context.signal }));
    return nodes?.find(isWanted);
  }

  /** Asks any manager. Returns undefined if none answers, or if the swarm loses its leader before the answer. */
  private async ask<T>(
    managers: ManagerEndpoint[],
    context: StepContext,
    question: (manager: LiveManager) => Promise<T>,
  ): Promise<T | undefined> {
    if (managers.length === 0) return undefined;
    try {
      return await question(await this.access.liveManager({ managers }, context));
    } catch (error) {
      context.signal.throwIfAborted();
      if (error instanceof NoManager || isServerError(error)) return undefined;
      throw error;
    }
  }
}

/** A change that stops or starts an engine. */
export interface EngineChange {
  machine: MachineEndpoint;
  /** All managers of the environment. */
  managers: ManagerEndpoint[];
  /** Connects to the other nodes. Default: there is no login for them. */
  machineOf?: DataAccess['machineOf'];
  limits: Limits;
  isRunning: boolean;
  /** Name of the change for messages. Default: `changing its engine`. */
  step?: string;
  /** The command line that repeats the change. Default: `up`. */
  command?: string;
  /** Does everything that is possible, and checks everything that can be checked, before containers stop. */
  prepare: () => Promise<void>;
  change: () => Promise<void>;
}

function foreignMemberError(machine: string): StepError {
  return new StepError({
    subject: machine,
    step: 'changing its engine',
    cause: 'it is a member of a swarm, but not of the swarm of this environment',
    fix: `if the other swarm does not need it, run \`docker swarm leave --force\` on ${machine}`,
  });
}

/**
 * Returns the error for a node that is no longer in the swarm after its restart. The next nodes would be lost in the
 * same way.
 */
function lostMemberError(machine: string, environment: string): StepError {
  return new StepError({
    subject: machine,
    step: 'changing its engine',
    cause: 'since the restart of Docker it is no longer a node of the swarm',
    fix:
      'correct the data folder of Docker (`docker info`), or let the machine join again: ' +
      commandLine('up', environment, '--refresh'),
  });
}

/**
 * Promotes managers that somebody has demoted, if quorum requires them before this engine can stop. Their own Node
 * resources are updated only after the engines of all managers, so without this the run could never succeed.
 */
async function restoreManagers(
  access: Access,
  { machine, managers, limits }: Pick<EngineChange, 'machine' | 'managers' | 'limits'>,
  nodeId: string,
  context: StepContext,
): Promise<void> {
  const observed = await access.onManager(
    { managers, limits },
    context,
    ({ api }) => api.nodes({}, { signal: context.signal }),
    machine.name,
  );
  for (const { node, declared } of nodesToPromote(observed, nodeId, managers)) {
    const name = nameOf(node);
    context.info(`promoting ${name} to manager again: without it, stopping ${machine.name} would lose quorum`);
    context.status('promoting to manager');
    const onOthers: RunOnManager = (work) => access.onManager({ managers, limits }, context, work, name);
    await setRole(
      onOthers,
      node.ID,
      'manager',
      { name, limits, connect: () => access.connect(declared, context) },
      context,
    );
  }
}

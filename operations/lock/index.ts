/**
 * Lets one run at a time change a swarm, across computers.
 *
 * Work starts without the lock if no manager answers, as it may be the work that forms, unlocks or recovers the swarm.
 * So `Access.onManager` confirms the lock before all work on a manager: the run takes the lock as soon as it can, and
 * stops if it has lost it.
 */
import { randomUUID } from 'node:crypto';
import { type EngineApi } from '../../core/docker/engine-api';
import { type MachineEndpoint } from '../../core/swarm/endpoints';
import { type Holder } from '../../core/swarm/lock';
import { mayComeBack, NoManager } from '../no-manager';
import { type FindManager, AcquiredLocks } from './acquired';
import { holderFor } from './holder';
import { type LockContext } from './lease';

/**
 * Runs work with the swarm's lock. Nested and concurrent calls share it.
 * @param what for the messages of other runs, such as `a rollback of shop`. The first call decides.
 * @throws Failure (`lock-taken` or `lock-lost`)
 */
export type WithLock = <T>(what: string, work: () => Promise<T>) => Promise<T>;

interface Manager {
  api: EngineApi;
  swarm: { ID: string };
}

type AskManagers = (managers: MachineEndpoint[], swarmId: string, signal: AbortSignal) => Promise<Manager>;

export class SwarmLock {
  holder: Holder = holderFor(process.pid);
  private acquired?: AcquiredLocks;
  /** The calls of `during` that are running, plus all direct calls of `acquire`. `during` unlocks when this is 0. */
  private users = 0;
  private unlocking?: Promise<void>;
  /** The managers to ask for the lock, by the id of the swarm, and by name. */
  private readonly managers = new Map<string, Map<string, MachineEndpoint>>();
  /** Id of the swarm whose manager has answered last. */
  private lastSwarmId?: string;

  /** @param environment returns the name of the owner or guest whose run this is */
  constructor(
    private readonly askManagers: AskManagers,
    private readonly environment: () => string | undefined = () => undefined,
  ) {}

  get isHeld(): boolean {
    return this.lastSwarmId !== undefined && this.acquired?.has(this.lastSwarmId) === true;
  }

  /** The swarm whose lock this process has, with all managers that have answered for it; undefined without the lock. */
  get heldSwarm(): { clusterId: string; managers: MachineEndpoint[] } | undefined {
    if (this.lastSwarmId === undefined || !this.isHeld) return undefined;
    return { clusterId: this.lastSwarmId, managers: [...(this.managers.get(this.lastSwarmId)?.values() ?? [])] };
  }

  /** Records that one of these managers has answered for a swarm. */
  noteAnswer(swarmId: string, managers: readonly MachineEndpoint[]): void {
    const known = this.managers.get(swarmId) ?? new Map<string, MachineEndpoint>();
    for (const manager of managers) known.set(manager.name, manager);
    this.managers.set(swarmId, known);
    this.lastSwarmId = swarmId;
  }

  /** Implements {@link WithLock}. @param work gets a signal that is aborted if the lock is taken or lost */
  async during<T>(what: string, context: LockContext, work: (failure: AbortSignal) => Promise<T>): Promise<T> {
    try {
      const failure = await this.acquire(what, context);
      // The lock's error wins over the work's result, as the work may hide it, or report it as an interruption.
      return await work(failure).finally(() => {
        failure.throwIfAborted();
      });
    } finally {
      if (--this.users === 0) await this.unlock();
    }
  }

  /**
   * Asks for the lock, and keeps it until {@link unlock}. Takes it at once if a manager has answered before, and still
   * does. Otherwise {@link confirm} takes it before the first work on a manager.
   * @returns a signal that is aborted with a later Failure (`lock-taken` or `lock-lost`)
   * @throws Failure (`lock-taken` or `lock-lost`)
   */
  async acquire(what: string, context: LockContext): Promise<AbortSignal> {
    this.users++;
    await this.unlocking;
    const acquired = (this.acquired ??= new AcquiredLocks(
      { holder: this.holder, what, environment: this.environment(), token: randomUUID() },
      this.findManager,
    ));
    acquired.signal.throwIfAborted();
    const swarmId = this.lastSwarmId;
    if (swarmId === undefined || acquired.has(swarmId)) return acquired.signal;
    try {
      await acquired.confirm(swarmId, await this.findManager(swarmId, context.signal), context);
    } catch (error) {
      // If no manager works, go on without the lock for now.
      if (!(error instanceof NoManager) && !mayComeBack(error)) throw error;
      this.lastSwarmId = undefined;
    }
    return acquired.signal;
  }

  /**
   * Makes sure that this process has the lock of the manager's swarm, if it has asked for the lock at all.
   * @throws Failure (`lock-taken` or `lock-lost`)
   */
  async confirm({ api, swarm }: Manager, context: LockContext): Promise<void> {
    await this.acquired?.confirm(swarm.ID, api, context);
  }

  async unlock(): Promise<void> {
    if (this.acquired) this.unlocking = this.acquired.unlock();
    this.acquired = undefined;
    await this.unlocking;
  }

  private readonly findManager: FindManager = async (swarmId, signal) => {
    const managers = [...(this.managers.get(swarmId)?.values() ?? [])];
    return (await this.askManagers(managers, swarmId, signal)).api;
  };
}

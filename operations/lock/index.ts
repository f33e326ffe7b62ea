/**
 * Lets one run at a time change a swarm, across computers.
 *
 * Work starts without the lock if no manager answers, as it may be the work that forms, unlocks or recovers the swarm. So
 * `Access.onManager` confirms the lock before all work on a manager: the run takes the lock as soon as it can, and stops if
 * it has lost it.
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
  private users = 0;
  private unlocking?: Promise<void>;
  /** By the id of the swarm, and by name. */
  private readonly managers = new Map<string, Map<string, MachineEndpoint>>();
  /** Id of the swarm whose manager has answered last. */
  private answering?: string;

  /** @param environment returns the name of the owner or guest whose run this is */
  constructor(
    private readonly askManagers: AskManagers,
    private readonly environment: () => string | undefined = () => undefined,
  ) {}

  get isHeld(): boolean {
    return this.answering !== undefined && this.acquired?.has(this.answering) === true;
  }

  /** The swarm whose lock this process has, with all managers that have answered for it; undefined without the lock. */
  get heldSwarm(): { clusterId: string; managers: MachineEndpoint[] } | undefined {
    if (this.answering === undefined || !this.isHeld) return undefined;
    return { clusterId: this.answering, managers: [...(this.managers.get(this.answering)?.values() ?? [])] };
  }

  /** Records that one of these managers has answered for a swarm. */
  noteAnswer(swarmId: string, managers: readonly MachineEndpoint[]): void {
    const known = this.managers.get(swarmId) ?? new Map<string, MachineEndpoint>();
    for (const manager of managers) known.set(manager.name, manager);
    this.managers.set(swarmId, known);
    this.answering = swarmId;
  }

  /** Implements {@link WithLock}. @param work gets the signal of {@link acquire} */
  async during<T>(what: string, context: LockContext, work: (failure: AbortSignal) => Promise<T>): Promise<T> {
    try {
      const failure = await this.acquire(what, context);
      // The work may hide the lock's error, or report it as an interruption.
      return await work(failure).finally(() => {
        failure.throwIfAborted();
      });
    } finally {
      if (--this.users === 0) await this.unlock();
    }
  }

  /**
   * Keeps the lock until {@link release}. Takes it at once if a manager has answered before, and still does.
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
    const swarmId = this.answering;
    if (swarmId === undefined || acquired.has(swarmId)) return acquired.signal;
    try {
      await acquired.confirm(swarmId, await this.findManager(swarmId, context.signal), context);
    } catch (error) {
      if (!(error instanceof NoManager) && !mayComeBack(error)) throw error;
      this.answering = undefined;
    }
    return acquired.signal;
  }

  /** Does nothing unless this process has asked for the lock. @throws Failure (`lock-taken` or `lock-lost`) */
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

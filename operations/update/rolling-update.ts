/**
 * Updates the engines of a swarm one at a time and in a safe order, although Pulumi starts with all of them at once.
 *
 * Each node has an entry, whose state goes from `expected` (announced, if at all) through `preparing` and `waiting` to
 * `changing`. After each event, `decide` asks the pure function `nextNode` whether a waiting node may begin. The order
 * depends on each node's rank: `unfinished` (as after an interrupted update), `worker` or `manager`.
 */
import { StepError } from '../../core/errors';
import {
  nextNode,
  nodesBefore,
  type RollingUpdateProgress,
  type UpdateRank,
  type UpdateCandidate,
} from '../../core/swarm/membership/rolling-update';
import { whenAborted } from '../../core/time-limit';
import { Mutex } from '../access/mutex';
import { type StepContext } from '../context';
import { Failures } from '../failures';

type Context = Pick<StepContext, 'signal' | 'status'>;

/** The result of preparing a node. */
interface Prepared {
  rank: UpdateRank;
  /** Undefined if it is unknown. */
  nodeId?: string;
}

/** The update of one node. */
export interface NodeUpdate<Result> {
  /** Name of the machine. */
  machine: string;
  /** As far as it is known before the preparation. */
  rank: UpdateRank;
  /** What the update does, for messages: `changing its engine`. */
  step: string;
  /** Timeout for the wait, which starts again after each finished node. */
  limitSeconds: number;
  /** Does everything that is possible before containers stop. Runs at the same time as other preparations. */
  prepare: () => Promise<Prepared>;
  /** Makes the change. Runs alone. */
  work: () => Promise<Result>;
  /** Returns the node id of the current leader. */
  findLeader: () => Promise<string | undefined>;
}

interface Entry extends UpdateCandidate, Partial<Pick<NodeUpdate<unknown>, 'findLeader'>> {
  nodeId?: string;
  status?: (message: string) => void;
  hasStarted?: boolean;
  /** Ends its wait when aborted. */
  wait?: AbortController;
  timeout?: NodeJS.Timeout;
}

/**
 * The rolling update of one run. The order of the nodes is decided by `nextNode`; the mutex admits only the node that
 * was chosen. After any failure, the nodes that still wait are not changed.
 */
export class RollingUpdate {
  private readonly entries = new Map<string, Entry>();
  private readonly mutex = new Mutex((names) => names.find((name) => this.entries.get(name)?.state === 'changing'));
  private hasBegun = false;
  /** When an entry was last added, in milliseconds since 1970. */
  private arrivedAt = 0;
  /** When an entry was last added, or its update has ended. */
  private progressAt = 0;
  private timer: NodeJS.Timeout | undefined;
  private isDeciding = false;

  constructor(private readonly failures = new Failures()) {}

  /** Announces a node that will be updated, so that nodes which come after it wait for it a while. */
  announce(name: string, rank: UpdateRank): void {
    if (!this.entries.has(name)) this.add({ name, rank, state: 'expected' });
  }

  /** Withdraws the announcement of a node that needs no update or can't be reached. */
  withdraw(name: string): void {
    if (this.entries.get(name)?.state !== 'expected') return;
    this.entries.delete(name);
    void this.decide();
  }

  /**
   * Prepares a node, waits until it is next, and updates it.
   * @throws the errors of the preparation and the work, and StepError if the rolling update has stopped at another node
   */
  async run<Result>(update: NodeUpdate<Result>, { signal, status }: Context): Promise<Result> {
    const { machine: name, rank, findLeader } = update;
    this.assertNotStopped(update);
    const entry: Entry = { name, rank, state: 'preparing', findLeader, status };
    this.add(entry);
    try {
      Object.assign(entry, await this.stopOnFailure(name, update.prepare));
      return await this.runInOrder(entry, update, signal);
    } finally {
      this.remove(name);
    }
  }

  /**
   * Runs work immediately, as it interrupts no service. No other node is updated before it is done, and none at all if
   * it fails.
   */
  async runImmediately<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    this.add({ name, rank: 'unfinished', state: 'preparing' });
    try {
      return await this.stopOnFailure(name, work);
    } finally {
      this.remove(name);
    }
  }

  private async runInOrder<Result>(entry: Entry, update: NodeUpdate<Result>, signal: AbortSignal): Promise<Result> {
    signal.throwIfAborted();
    this.assertNotStopped(update);
    const wait = new AbortController();
    const forget = whenAborted(signal, (reason) => {
      wait.abort(reason);
    });
    const expire = (): void => {
      wait.abort(this.timeoutError(update));
    };
    Object.assign(entry, { state: 'waiting', wait, timeout: setTimeout(expire, update.limitSeconds * 1000) });
    void this.decide();
    const start = (): Promise<Result> => {
      entry.hasStarted = true;
      return this.stopOnFailure(entry.name, update.work);
    };
    try {
      return await this.mutex.run(wait.signal, start, entry.name);
    } catch (error) {
      if (!entry.hasStarted) this.assertNotStopped(update);
      throw error;
    } finally {
      clearTimeout(entry.timeout);
      forget();
    }
  }

  private async stopOnFailure<Result>(name: string, work: () => Promise<Result>): Promise<Result> {
    try {
      return await work();
    } catch (error) {
      this.stop(name);
      throw error;
    }
  }

  private stop(name: string): void {
    this.failures.record('rolling update', name);
    for (const entry of [...this.entries.values()]) {
      if (entry.state === 'expected') this.entries.delete(entry.name);
      entry.wait?.abort();
    }
  }

  private assertNotStopped({ machine, step }: Pick<NodeUpdate<unknown>, 'machine' | 'step'>): void {
    const [stoppedAt] = this.failures.names('rolling update');
    if (stoppedAt === undefined) return;
    throw new StepError({
      subject: machine,
      step,
      cause: `not started: the rolling update stopped at ${stoppedAt}`,
      fix: `fix the error of ${stoppedAt}, then run it again: it continues from there`,
    });
  }

  private timeoutError({ machine, step, limitSeconds }: NodeUpdate<unknown>): StepError {
    const changing = [...this.entries.values()].find(({ state }) => state === 'changing')?.name;
    return new StepError({
      subject: machine,
      step: `waiting for other nodes before ${step}`,
      cause: `no progress for ${limitSeconds} s${changing ? `; ${changing} is being changed` : ''}`,
      fix: 'check what that machine is doing, or raise limits.turnSeconds',
    });
  }

  private add(entry: Entry): void {
    this.entries.set(entry.name, entry);
    this.arrivedAt = this.progressAt = Date.now();
    void this.decide();
  }

  private remove(name: string): void {
    this.entries.delete(name);
    this.progressAt = Date.now();
    for (const { timeout } of this.entries.values()) timeout?.refresh();
    void this.decide();
  }

  /** Starts the next node if possible; otherwise shows the reason to all that wait, and checks again later. */
  private async decide(): Promise<void> {
    if (this.isDeciding) return;
    clearTimeout(this.timer);
    this.isDeciding = true;
    try {
      const leader = await this.leaderIfNeeded();
      const decision = nextNode(this.candidates(), this.progress(), leader);
      if (decision.kind === 'begin') this.begin(decision.name, leader);
      if (decision.kind === 'hold') this.show(decision.reason, leader);
      if (decision.kind === 'hold' && decision.seconds !== undefined) this.decideAfter(decision.seconds);
    } finally {
      this.isDeciding = false;
    }
  }

  /**
   * Returns the name of the leader. Only asks for it if a manager is next, as each update of a manager may change it.
   */
  private async leaderIfNeeded(): Promise<string | undefined> {
    const decision = nextNode(this.candidates(), this.progress());
    const next = decision.kind === 'begin' ? this.entries.get(decision.name) : undefined;
    if (next?.rank !== 'manager') return undefined;
    // If no manager answers, the update itself reports why.
    const leaderId = await next.findLeader?.().catch(() => undefined);
    return [...this.entries.values()].find(({ nodeId }) => nodeId !== undefined && nodeId === leaderId)?.name;
  }

  private begin(name: string, leader: string | undefined): void {
    const entry = this.entries.get(name);
    if (!entry) return;
    entry.state = 'changing';
    this.hasBegun = true;
    this.mutex.admitNext();
    this.show(`${name} is being changed`, leader);
  }

  private show(reason: string, leader: string | undefined): void {
    for (const { name, state, status } of this.entries.values()) {
      if (state !== 'waiting') continue;
      const before = nodesBefore(this.candidates(), name, leader);
      status?.(`restart scheduled: ${reason}; nodes before this one: ${before}`);
    }
  }

  private decideAfter(seconds: number): void {
    this.timer = setTimeout(() => void this.decide(), Math.ceil(seconds * 1000));
  }

  private candidates(): UpdateCandidate[] {
    return [...this.entries.values()];
  }

  private progress(): RollingUpdateProgress {
    const now = Date.now();
    return {
      begun: this.hasBegun,
      sinceArrival: (now - this.arrivedAt) / 1000,
      sinceProgress: (now - this.progressAt) / 1000,
    };
  }
}

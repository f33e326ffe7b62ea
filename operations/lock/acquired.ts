/**
 * Takes a swarm's lock for this process, renews it in the background, and removes it at the end. The lock is a lease:
 * it expires without renewals (core/swarm/lock.ts). `SwarmLock` (index.ts) creates an instance when work first asks for
 * the lock, and calls `confirm` before each piece of work on a manager.
 */
import { type EngineApi } from '../../core/docker/engine-api';
import { hasCode } from '../../core/errors';
import { LEASE_SECONDS, type LockContent, RENEWAL_SECONDS } from '../../core/swarm/lock';
import { untilAborted, within } from '../../core/time-limit';
import { type Lease, type LockContext, renewLease, takeLease } from './lease';

/** After this time without a renewal, as after a laptop's sleep, work on a manager waits for a renewal. */
const TRUST_SECONDS = LEASE_SECONDS / 2;

/** Time limit for one renewal. It leaves time for a second attempt within the lease if a manager hangs. */
const ATTEMPT_SECONDS = 20;

/** Time limit for removing the locks: Pulumi kills a provider 5 s after it has told it to end. */
const UNLOCK_SECONDS = 4;

/** Returns the API of any manager of a swarm that has quorum. */
export type FindManager = (swarmId: string, signal: AbortSignal) => Promise<EngineApi>;

export class AcquiredLocks {
  /** By the id of the swarm: a run may replace its swarm, and a program may deploy to several. */
  private readonly leases = new Map<string, Lease>();
  /** The attempts to take or renew a lease that callers wait for, by the id of the swarm. */
  private readonly attempts = new Map<string, Promise<void>>();
  private readonly timers = new Map<string, NodeJS.Timeout>();
  private readonly failure = new AbortController();
  private readonly ending = new AbortController();
  /** Aborted with a Failure (`lock-taken` or `lock-lost`). */
  readonly signal = this.failure.signal;

  constructor(
    private readonly content: LockContent,
    private readonly findManager: FindManager,
  ) {}

  has(swarmId: string): boolean {
    return this.leases.has(swarmId);
  }

  /**
   * Makes sure that this run has the lock. Returns at once after a recent renewal. Otherwise takes or renews the lock,
   * in one attempt that concurrent callers share.
   * @throws Failure (`lock-taken` or `lock-lost`)
   */
  async confirm(swarmId: string, api: EngineApi, { signal, status }: LockContext): Promise<void> {
    this.signal.throwIfAborted();
    if (Date.now() - (this.leases.get(swarmId)?.renewedAt ?? 0) < TRUST_SECONDS * 1000) return;
    const attempt =
      this.attempts.get(swarmId) ??
      this.takeOrRenew(swarmId, api, { signal: this.ending.signal, status }).finally(() =>
        this.attempts.delete(swarmId),
      );
    this.attempts.set(swarmId, attempt);
    await untilAborted(signal, attempt);
  }

  /**
   * Stops the renewals, and removes the locks, except those that another process of this run has created ("borrowed").
   * Never fails: the swarm may be gone, and a lock that stays expires.
   */
  async unlock(): Promise<void> {
    this.ending.abort();
    for (const timer of this.timers.values()) clearTimeout(timer);
    await within({ seconds: UNLOCK_SECONDS }, async (signal) => {
      await Promise.allSettled(this.attempts.values());
      const removals = [...this.leases].map(async ([swarmId, { configId, isBorrowed }]) => {
        if (!isBorrowed) await (await this.findManager(swarmId, signal)).configRemove(configId, { signal });
      });
      await Promise.allSettled(removals);
    }).catch(() => undefined);
  }

  private async takeOrRenew(swarmId: string, api: EngineApi, context: LockContext): Promise<void> {
    const lease = this.leases.get(swarmId);
    try {
      if (lease) {
        await renewLease(api, lease, context.signal);
      } else {
        this.leases.set(swarmId, await takeLease(api, this.content, context));
        this.scheduleRenewal(swarmId);
      }
    } catch (error) {
      if (hasCode(error, 'lock-taken', 'lock-lost')) this.failure.abort(error);
      throw error;
    }
  }

  private scheduleRenewal(swarmId: string): void {
    if (this.ending.signal.aborted || this.signal.aborted) return;
    const renew = async (): Promise<void> => {
      // A renewal that reaches no manager doesn't end the work, as the work itself may be restarting the managers.
      await within({ seconds: ATTEMPT_SECONDS, signal: this.ending.signal }, async (signal) =>
        this.takeOrRenew(swarmId, await this.findManager(swarmId, signal), { signal, status: () => undefined }),
      ).catch(() => undefined);
      this.scheduleRenewal(swarmId);
    };
    this.timers.set(swarmId, setTimeout(() => void renew(), RENEWAL_SECONDS * 1000).unref());
  }
}

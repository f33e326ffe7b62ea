/**
 * Takes, reads and renews a swarm's lock through one manager. The lock is a config with a fixed name, so only one run
 * can create it. It expires unless that run keeps changing its label (core/swarm/lock.ts).
 */
import { type EngineApi } from '../../core/docker/engine-api';
import { ApiError, isNotFound } from '../../core/docker/engine-client';
import {
  describeWork,
  LEASE_SECONDS,
  type Lock,
  LOCK_NAME,
  lockAmong,
  type LockContent,
  lockLost,
  lockTaken,
  MAX_WAIT_SECONDS,
  mayWaitFor,
} from '../../core/swarm/lock';
import { pause } from '../../core/time-limit';
import { type StepContext } from '../context';
import { stateOf } from './holder';

export type LockContext = Pick<StepContext, 'signal' | 'status'>;

const RETRY_SECONDS = 0.5;

/** A lock that this run has. */
export interface Lease {
  configId: string;
  /** True if another process of this run has created the lock, and will remove it. */
  isBorrowed: boolean;
  /** By this computer's clock, in milliseconds since 1970; 0 if unknown. */
  renewedAt: number;
}

export async function readLock(api: EngineApi, signal: AbortSignal): Promise<Lock | undefined> {
  return lockAmong(await api.configs({ name: [LOCK_NAME] }, { signal }));
}

/**
 * Creates the lock. If it exists already:
 * - a lock of this same run is shared;
 * - an abandoned lock is removed;
 * - another environment's lock is waited for, up to MAX_WAIT_SECONDS;
 * - any other lock is a failure.
 * @throws Failure (`lock-taken`)
 */
export async function takeLease(api: EngineApi, content: LockContent, context: LockContext): Promise<Lease> {
  const { signal } = context;
  const deadline = Date.now() + MAX_WAIT_SECONDS * 1000;
  let announcedLockId: string | undefined;
  for (;;) {
    signal.throwIfAborted();
    const renewedAt = Date.now();
    try {
      // Without the signal, as a cancelled call could leave a lock of which this run doesn't know.
      const configId = await api.configCreate(LOCK_NAME, Buffer.from(JSON.stringify(content)), { [LOCK_NAME]: '0' });
      return { configId, isBorrowed: false, renewedAt };
    } catch (error) {
      if (!(error instanceof ApiError && error.status === 409)) throw error;
    }
    const lock = await readLock(api, signal);
    if (!lock) continue;
    // With the same token, this process has created the lock itself, and only the manager's answer was lost.
    if (lock.holder.run === content.holder.run)
      return { configId: lock.config.ID, isBorrowed: lock.token !== content.token, renewedAt: 0 };
    if (mayWaitFor(lock, content) && Date.now() < deadline) {
      if (announcedLockId !== lock.config.ID) context.status(`waiting for ${lock.environment}: ${describeWork(lock)}`);
      announcedLockId = lock.config.ID;
      if (await isInUse(api, lock, { signal, status: () => undefined })) {
        await pause(RETRY_SECONDS, signal);
        continue;
      }
    } else if (await isInUse(api, lock, context)) throw lockTaken(lock);
    // The lock is abandoned. Remove it by its id, not its name, so that the new lock of a quicker run stays.
    await api.configRemove(lock.config.ID, { signal }).catch((error: unknown) => {
      if (!isNotFound(error)) throw error;
    });
  }
}

/**
 * True if the run that has the lock is still alive. If its process can't be checked on this computer, watches the lock:
 * a renewal means true, and its removal, or LEASE_SECONDS without a renewal, mean false.
 *
 * The lock's time stamp proves nothing: clocks differ, and a run can't renew while the managers reboot. So only the
 * seconds count in which a manager answers.
 */
async function isInUse(api: EngineApi, lock: Lock, { signal, status }: LockContext): Promise<boolean> {
  const state = stateOf(lock.holder);
  if (state !== 'unknown') return state === 'running';
  status(`waiting up to ${LEASE_SECONDS} s to see whether this still runs: ${describeWork(lock)}`);
  for (let second = 0; second < LEASE_SECONDS; second++) {
    await pause(1, signal);
    try {
      const now = await readLock(api, signal);
      if (now?.config.ID !== lock.config.ID) return false;
      if (now.config.Version.Index !== lock.config.Version.Index) return true;
    } catch {
      // The holder may be restarting this manager.
      return true;
    }
  }
  return false;
}

/** @throws Failure (`lock-lost`) */
export async function renewLease(api: EngineApi, lease: Lease, signal: AbortSignal): Promise<void> {
  const begin = Date.now();
  const lock = await readLock(api, signal);
  if (lock?.config.ID !== lease.configId) throw lockLost(lock);
  const { config } = lock;
  await api.configRelabel(config, { [LOCK_NAME]: String(config.Version.Index) }, { signal }).catch((error: unknown) => {
    if (isNotFound(error)) throw lockLost(undefined);
    // Another renewal of this run was quicker.
    if (!String(error).includes('update out of sequence')) throw error;
  });
  lease.renewedAt = begin;
}

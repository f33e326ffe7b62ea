/**
 * Reads and describes Pulumi's lock on a state, which keeps two runs from changing it. The swarm's lock is another one.
 */
import { commandLine } from '../../../core/command-line';
import { withFix } from '../../../core/errors';
import { describeTime } from '../../../core/swarm/lock';
import { formatAge } from '../../../operations/backup/snapshots';
import type { NamedEnvironment } from '../../target';

/** As in Pulumi's lock files. */
export interface StateLock {
  pid: number;
  hostname: string;
  username?: string;
  /** In the format of RFC 3339. */
  timestamp?: string;
}

/** @param error of Pulumi, with a line `… created by ann@laptop (pid 17781) at 2026-12-30T13:21:43Z` for each lock */
function locksIn(error: string): StateLock[] {
  const lines = [...error.matchAll(/created by (.*)@(.*) \(pid (\d+)\)(?: at (\S+))?/g)];
  return lines.map(([, username, hostname = '', pid, timestamp]) => ({
    username,
    hostname,
    pid: Number(pid),
    timestamp,
  }));
}

/** Lists the locks of a state in a folder or a bucket; undefined if the bucket doesn't answer. */
export function readLocks({ project, environment }: NamedEnvironment): StateLock[] | undefined {
  // Pulumi has no command that lists locks, so this renames the stack to its own name. That always fails: with an error
  // that names the locks, or, if there are none, because the name exists already.
  const { stderr } = project.tryPulumi(['stack', 'rename', environment, '--stack', environment]);
  const locks = locksIn(stderr);
  return locks.length > 0 || /already exists|no stack named/.test(stderr) ? locks : undefined;
}

/** Returns `ann on laptop (process 17781) since 2026-12-30 13:21 UTC, 5 min ago`. */
export function describeLock(
  { username = 'a user', hostname, pid, timestamp = '' }: StateLock,
  now = Date.now(),
): string {
  const holder = `${username} on ${hostname} (process ${pid})`;
  const time = Date.parse(timestamp);
  if (Number.isNaN(time)) return holder;
  return `${holder} since ${describeTime(timestamp)}, ${formatAge((now - time) / 1000)}`;
}

/**
 * Rewrites Pulumi's error about a lock, which advises a command that users of the package don't have. Others stay as
 * they are.
 */
export function explainLock(environment: string, error: string): string {
  const holders = error.includes('currently locked') ? locksIn(error).map((lock) => describeLock(lock)) : [];
  if (error.includes('Another update is currently in progress'))
    holders.push('another run; Pulumi Cloud shows whose run it is');
  if (holders.length === 0) return error;
  return withFix(
    `${environment} is locked by ${holders.join(', and by ')}`,
    'wait until that run has ended',
    `if it no longer runs: ${commandLine('state unlock', environment)}`,
  );
}

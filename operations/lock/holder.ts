/** Identifies the process that has a swarm's lock, and finds out whether it still runs. */
import { createHash } from 'node:crypto';
import { readFileSync, readlinkSync } from 'node:fs';
import { hostname, networkInterfaces, userInfo } from 'node:os';
import { type Holder } from '../../core/swarm/lock';

/** The environment variable by which a command shares its lock with the providers of the Pulumi that it starts. */
export const RUN_VARIABLE = 'SWARM_LOCK_RUN';

/** @param pid of a process on this computer */
export function holderFor(pid: number): Holder {
  const computer = thisComputer();
  const start = linuxProcess(pid)?.start;
  const run = process.env[RUN_VARIABLE] ?? [computer, pid, start].join('-');
  // A container may run with a user id that has no name.
  const user = orUndefined(() => userInfo().username) ?? 'a user';
  return { run, user, host: hostname(), pid, computer, start };
}

/**
 * Tells whether the process still runs. That is `unknown` on another computer. It is also `unknown` if the id is in use
 * but the start times can't be compared, as outside Linux: a later process may have got the same id.
 */
export function stateOf({ computer, pid, start }: Holder): 'running' | 'ended' | 'unknown' {
  if (computer !== thisComputer()) return 'unknown';
  const current = linuxProcess(pid);
  if (!current || start === undefined) return exists(pid) ? 'unknown' : 'ended';
  return current.start === start && !current.isZombie ? 'running' : 'ended';
}

/** True for a process of this computer that isn't known to have ended. */
export function mayRunHere(holder: Holder): boolean {
  return holder.computer === thisComputer() && stateOf(holder) !== 'ended';
}

/** True if a process of this computer has this id. */
export function exists(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH';
  }
}

/**
 * Reads the state and the start time of a process; undefined if it doesn't exist, or without /proc.
 * Source: proc_pid_stat(5), fields 3 and 22. Field 2 is a name in brackets, which may have any character.
 */
function linuxProcess(pid: number): { start?: string; isZombie: boolean } | undefined {
  const stat = orUndefined(() => readFileSync(`/proc/${pid}/stat`, 'utf8'));
  const fields = stat?.slice(stat.lastIndexOf(')') + 2).split(' ');
  return fields && { start: fields[19], isZombie: fields[0] === 'Z' };
}

/**
 * Returns an id that two processes share only if they see the same process ids. On Linux, it hashes the host name with
 * the boot id and the PID namespace, which tells containers apart; elsewhere, with the MAC addresses.
 */
function thisComputer(): string {
  const traits =
    orUndefined(() => [readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), readlinkSync('/proc/self/ns/pid')]) ??
    Object.values(networkInterfaces()).map((addresses) => addresses?.[0]?.mac);
  return createHash('sha256')
    .update(JSON.stringify([hostname(), traits]))
    .digest('hex')
    .slice(0, 16);
}

function orUndefined<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Runs programs in the user's terminal, inspects other processes of this computer, and handles Ctrl-C. */
import { execFileSync, spawn, type ChildProcess, type SpawnOptions } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { constants } from 'node:os';

/** The status of a program that Ctrl-C has ended: 128 plus SIGINT. */
export const INTERRUPTED = 130;

/** Ends the command with the status of a program that has printed its own error. */
export class ProgramFailure extends Error {
  constructor(readonly status: number) {
    super(`exit status ${status}`);
  }
}

export interface Exit {
  /** After a signal, 128 plus the signal's number, as in a shell. */
  status: number;
  /** True if the command got SIGINT or SIGTERM meanwhile. It must then start nothing new. */
  isInterrupted: boolean;
}

/**
 * Starts a child and waits for its end, also after SIGINT or SIGTERM.
 * @param onSignal by default passes SIGTERM on to the child, as `make` sends it only to this process. The terminal
 * sends Ctrl-C to the child by itself.
 */
export async function supervise(
  start: () => ChildProcess,
  onSignal = (signal: NodeJS.Signals, child: ChildProcess): unknown => signal === 'SIGTERM' && child.kill(signal),
): Promise<Exit> {
  let isInterrupted = false;
  let child: ChildProcess;
  const listener = (signal: NodeJS.Signals): void => {
    isInterrupted = true;
    onSignal(signal, child);
  };
  // Listens before the child starts, or a signal could end this process and leave the child behind.
  process.on('SIGINT', listener).on('SIGTERM', listener);
  try {
    child = start();
    const [status, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals];
    return { status: status ?? 128 + constants.signals[signal], isInterrupted };
  } finally {
    process.off('SIGINT', listener).off('SIGTERM', listener);
  }
}

/** Runs a program in this terminal. @returns its exit status @throws ProgramFailure if it was interrupted */
export async function runProgram(file: string, args: readonly string[], options: SpawnOptions): Promise<number> {
  return statusUnlessInterrupted(await supervise(() => spawn(file, args, { stdio: 'inherit', ...options })));
}

/** @throws ProgramFailure if the program was interrupted */
export function statusUnlessInterrupted({ status, isInterrupted }: Exit): number {
  if (isInterrupted) throw new ProgramFailure(status === 0 ? INTERRUPTED : status);
  return status;
}

/** Returns the name of a process, or the words of its command line; nothing if it doesn't exist. */
export function describeProcess(pid: number, field: 'comm' | 'cmdline'): string[] {
  try {
    // Some Linux systems have no ps, and macOS has no /proc.
    if (process.platform === 'linux') return readFileSync(`/proc/${pid}/${field}`, 'utf8').split(/[\0\n]/);
    const args = ['-o', field === 'comm' ? 'comm=' : 'args=', '-p', String(pid)];
    return execFileSync('ps', args, { encoding: 'utf8' }).split(/[\s/]/);
  } catch {
    return [];
  }
}

/**
 * True if Pulumi's exit status means that it was killed or has crashed. A Go program crashes with 2, and 129 and above
 * stand for a signal. 255 doesn't count, as older versions of Pulumi report ordinary failures with it.
 */
export function wasKilled(status: number): boolean {
  return status === 2 || (status > 128 && status !== 255);
}

/** Returns a signal that is aborted by Ctrl-C, SIGTERM or one of `others`. */
export function interruption(others: readonly NodeJS.Signals[] = []): AbortSignal {
  const interrupted = new AbortController();
  for (const name of ['SIGINT', 'SIGTERM', ...others]) {
    process.once(name, () => {
      interrupted.abort();
    });
  }
  return interrupted.signal;
}

/**
 * Runs work that changes nothing, so that an interruption needs no message.
 * @throws ProgramFailure with the status 130 after Ctrl-C or SIGTERM, in place of any error
 */
export async function quietlyInterruptible(work: (signal: AbortSignal) => Promise<void>): Promise<void> {
  const signal = interruption();
  try {
    await work(signal);
  } catch (error) {
    if (!signal.aborted) throw error;
  }
  if (signal.aborted) throw new ProgramFailure(INTERRUPTED);
}

/** Lets Ctrl-C and SIGTERM end the process again, after {@link interruption}. */
export function endInterruption(): void {
  process.removeAllListeners('SIGINT').removeAllListeners('SIGTERM');
}

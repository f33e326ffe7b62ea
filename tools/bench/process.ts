/** Runs child processes with a time limit; they never outlive the benchmark. */
import { spawn, type ChildProcess, type ChildProcessByStdio } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { type Readable } from 'node:stream';
import { setTimeout as delay } from 'node:timers/promises';

export interface RunOptions {
  /** Description for messages. */
  title: string;
  cwd?: string;
  /** Additional or changed variables; undefined removes one. */
  env?: Record<string, string | undefined>;
  limitSeconds: number;
  signal?: AbortSignal;
  /** Signal that asks the process to end. Default: SIGTERM. */
  endWith?: NodeJS.Signals;
  /** Seconds until it is killed with all its descendants. Default: 10. */
  graceSeconds?: number;
  onLine?: (line: string) => void;
  onStart?: (pid: number) => void;
}

/** Number of output lines in an error. */
const ERROR_LINES = 12;

/**
 * Runs a command in its own process group, so that Ctrl-C in the terminal only reaches it through the abort signal.
 * @returns seconds from start to exit
 * @throws Error with the last lines of output if it fails, takes too long or is interrupted
 */
export async function run(command: string, args: string[], options: RunOptions): Promise<number> {
  const { title, cwd, env, signal } = options;
  signal?.throwIfAborted();
  const begin = performance.now();
  const stdio: ['ignore', 'pipe', 'pipe'] = ['ignore', 'pipe', 'pipe'];
  const child = spawn(command, args, { cwd, env: { ...process.env, ...env }, stdio, detached: true });
  const closed = new Promise<void>((resolve) => child.once('close', resolve));
  const lines = readLines(child, options.onLine);
  if (child.pid) options.onStart?.(child.pid);
  const limits = new Limits(child, options);
  try {
    const status = await exitOf(child);
    const seconds = (performance.now() - begin) / 1000;
    // Background processes may keep the pipes open, so this only waits for a limited time.
    await Promise.race([closed, delay(500, undefined, { ref: false })]);
    const cause = limits.reason ?? (status === 0 ? undefined : `ended with ${String(status)}`);
    if (signal?.aborted) throw signal.reason;
    if (cause) throw new Error([`${title} ${cause}`, ...lines.slice(-ERROR_LINES)].join('\n  '));
    return seconds;
  } finally {
    limits.remove();
    if (child.pid) kill(-child.pid, 'SIGKILL');
  }
}

/** Returns an array to which each line of output is added. */
function readLines(child: ChildProcessByStdio<null, Readable, Readable>, onLine?: (line: string) => void): string[] {
  const lines: string[] = [];
  for (const stream of [child.stdout, child.stderr]) {
    createInterface(stream).on('line', (line) => {
      lines.push(line);
      onLine?.(line);
    });
  }
  return lines;
}

/** Ends a process after its time limit or when the benchmark is interrupted. */
class Limits {
  /** Why the process was ended. */
  reason?: string;
  private readonly timer: NodeJS.Timeout;
  private readonly interrupt = (): void => {
    this.stop('was interrupted');
  };

  constructor(
    private readonly child: ChildProcess,
    private readonly options: RunOptions,
  ) {
    this.timer = setTimeout(() => {
      this.stop(`didn't finish within ${options.limitSeconds} s`);
    }, options.limitSeconds * 1000);
    options.signal?.addEventListener('abort', this.interrupt, { once: true });
  }

  remove(): void {
    clearTimeout(this.timer);
    this.options.signal?.removeEventListener('abort', this.interrupt);
  }

  private stop(reason: string): void {
    this.reason ??= reason;
    void end(this.child, this.options.endWith ?? 'SIGTERM', this.options.graceSeconds ?? 10);
  }
}

/** @throws Error if it couldn't be started */
async function exitOf(child: ChildProcess): Promise<number | NodeJS.Signals | null> {
  return new Promise((resolve, reject) => {
    child.once('error', reject);
    child.once('exit', (code, signal) => {
      resolve(code ?? signal);
    });
  });
}

async function end(child: ChildProcess, first: NodeJS.Signals, graceSeconds: number): Promise<void> {
  if (!child.pid || hasEnded(child)) return;
  kill(-child.pid, first);
  await delay(graceSeconds * 1000, undefined, { ref: false });
  if (hasEnded(child)) return;
  // Pulumi's plugins have their own process groups.
  for (const pid of [...descendants(child.pid), child.pid]) kill(pid, 'SIGKILL');
}

function hasEnded(child: ChildProcess): boolean {
  return child.exitCode !== null || child.signalCode !== null;
}

function kill(pid: number, signal: NodeJS.Signals): void {
  try {
    if (pid !== 0) process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== 'ESRCH') throw error;
  }
}

/** Lists the ids of all descendants of a process. */
export function descendants(pid: number): number[] {
  const children = childrenOf(pid);
  return [...children, ...children.flatMap(descendants)];
}

/** Lists the children of a process, which /proc has for each of its threads; empty if it has ended. */
function childrenOf(pid: number): number[] {
  try {
    return readdirSync(`/proc/${pid}/task`).flatMap((thread) =>
      readFileSync(`/proc/${pid}/task/${thread}/children`, 'utf8').split(' ').filter(Boolean).map(Number),
    );
  } catch {
    return [];
  }
}

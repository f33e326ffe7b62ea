/** Keeps two commands on this computer from changing the machines of an environment at the same time. */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { readText } from '../../../core/read-text';
import type { Target } from '../../target';
import { describeProcess } from '../../terminal/process';
import { busyError, recover } from './recover';

/** The subcommands that call {@link exclusively}. */
const CLAIMANTS = ['update', 'off', 'volumes', 'restore', 'restart', 'rollback'];

/** Runs `work`, and keeps other changes away meanwhile. @throws Error if `up` or another command changes the environment now */
export async function exclusively<T>(target: Target, work: () => Promise<T>): Promise<T> {
  const { project, environment } = target;
  requireUnclaimed(target);
  recover(target);
  mkdirSync(project.statePath('changing'), { recursive: true });
  writeFileSync(project.statePath('changing', environment), `${process.pid}\n`);
  try {
    return await work();
  } finally {
    rmSync(project.statePath('changing', environment), { force: true });
  }
}

/** @throws Error if another command has claimed the environment. The claim of a killed process has no effect. */
export function requireUnclaimed({ project, environment }: Target): void {
  const read = readText(project.statePath('changing', environment));
  const pid = 'text' in read ? Number(read.text) : process.pid;
  if (pid === process.pid) return;
  const claimant = describeProcess(pid, 'cmdline').find((word) => CLAIMANTS.includes(word));
  if (claimant !== undefined) throw busyError(environment, `command, ${claimant}`, pid);
}

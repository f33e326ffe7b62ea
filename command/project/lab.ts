/**
 * Boots and removes the lab: the User-Mode Linux machines on this computer that maintainers test with (lab/README.md).
 * An environment with `machines.kind: uml` names its lab. Only a clone has the script lab/lab; the npm package doesn't.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { type } from 'node:os';
import * as path from 'node:path';
import { commandLine, home, isPackaged } from '../../core/command-line';
import { Failure } from '../../core/errors';
import type { CommandTarget } from '../target';
import { runProgram, statusUnlessInterrupted, supervise } from '../terminal/process';
import { type Project } from './project';
import { stateExists } from './state/presence';

const LAB_SCRIPT = path.join(home, 'lab/lab');

/** @throws Error if this computer can't run the lab, with the environments that it can run */
export function requireLabSupport({ project, environment }: CommandTarget): void {
  if (isPackaged()) {
    throw new Failure({
      cause: `environment ${environment} needs the lab, which is only part of the pulumi-swarm repository`,
      fix: 'run it in a clone of the repository, or use your own machines (machines.kind: existing)',
    });
  }
  if (type() === 'Linux' && existsSync('/dev/net/tun')) return;
  const cause =
    type() === 'Linux' ? 'has no /dev/net/tun (as root: modprobe tun)' : `must run Linux, but runs ${type()}`;
  const withoutLab = project.environments.filter((name) => labOf(project, name) === '');
  const instead =
    withoutLab.map((name) => commandLine('up', name)).join(', ') || 'write an environment file, see README.md';
  throw new Error(
    `environment ${environment} creates its machines on this computer, which ${cause}; to use your own machines: ${instead}`,
  );
}

/** Returns the name of another environment that has a state and uses the same lab, if there is one. */
export function labSharer({ project, environment }: CommandTarget, lab: string): string | undefined {
  return project.environments.find(
    (other) => other !== environment && labOf(project, other) === lab && stateExists({ project, environment: other }),
  );
}

/** Boots the machines again after a restart of this computer. @returns true if any was off, or has failed to boot */
export async function bootLab(lab: string): Promise<boolean> {
  // The script prints the names of the machines that it has booted.
  let booted = '';
  const exit = await supervise(() => {
    const child = spawn(LAB_SCRIPT, ['up'], {
      env: { ...process.env, LAB: lab },
      stdio: ['inherit', 'pipe', 'inherit'],
    });
    child.stdout.on('data', (chunk: Buffer) => (booted += chunk.toString()));
    return child;
  });
  // A failure is no error here: the script has printed which machine doesn't boot, and `up` still updates the others.
  return statusUnlessInterrupted(exit) !== 0 || booted.trim() !== '';
}

export async function removeLab({ environment }: CommandTarget, lab: string): Promise<void> {
  if (isPackaged() || type() !== 'Linux') return;
  if ((await runProgram(LAB_SCRIPT, ['down'], { env: { ...process.env, LAB: lab } })) === 0) return;
  const fix = `run this again: ${commandLine('down', environment)}`;
  throw new Failure({ cause: "the lab's machines could not be removed, see above", fix });
}

/** Returns the lab of an environment; empty if it has none, or its file is invalid. */
function labOf(project: Project, environment: string): string {
  try {
    return project.fileOf(environment).settings.lab;
  } catch {
    return '';
  }
}

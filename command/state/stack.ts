/** Creates and forgets the Pulumi stack of an environment. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { editFile } from '../edit-file';
import { environmentFile, hasLocalMachines } from '../environment-file';
import { ProgramFailure, runProgram } from '../process';
import type { Project } from '../project';
import { createPassphrase, hasOwnBackend, hasPassphrase } from '../pulumi/settings';
import { missingPassphrase, requireState, stackExists, type Stack } from './presence';
import { saltIn, usesPassphrase, withoutSalt, withSalt } from './salt';

/** Creates and selects the stack if it doesn't exist. @throws Error if it exists in another checkout */
export async function createStack(stack: Stack): Promise<{ isNew: boolean }> {
  const { project, environment } = stack;
  requireState(stack);
  if (stackExists(stack)) {
    takeSalt(stack);
    return { isNew: false };
  }
  const lacksPassphrase = hasOwnBackend(project.folder) && !hasPassphrase(project.folder);
  if (lacksPassphrase && usesPassphrase(project.folder) && !hasLocalMachines(project, environment)) {
    throw missingPassphrase(
      `${environment} needs the passphrase of the other environments, which is not in this checkout`,
    );
  }
  await initStack(stack);
  return { isNew: true };
}

/**
 * Creates and selects an empty stack. Pulumi adds an encryption salt to the environment file, but would also reformat the
 * whole file. So it works on a copy, from which only the salt is taken over.
 * @param options of `pulumi stack init`
 */
export async function initStack(stack: Stack, options: readonly string[] = []): Promise<void> {
  const { project, environment } = stack;
  const file = environmentFile(project, environment);
  const copy = copyOf(stack);
  if (hasOwnBackend(project.folder)) {
    // A salt without a state or secrets may belong to a passphrase that no longer exists.
    editFile(file, withoutSalt);
    createPassphrase(project.folder);
  }
  copyProject(project, file, copy);
  // Pulumi may ask for a passphrase. Standard output is kept free for the JSON of a preview.
  const args = ['stack', 'init', '--cwd', copy, '--no-select', '--stack', environment, ...options];
  const status = await runProgram('pulumi', args, { env: project.variables, stdio: [0, 2, 2] });
  if (status !== 0) throw new ProgramFailure(status);
  takeSalt(stack);
}

/** Completes {@link initStack}, also that of an interrupted run. */
function takeSalt(stack: Stack): void {
  const { project, environment } = stack;
  const [file, copy] = [environmentFile(project, environment), copyOf(stack)];
  if (!existsSync(copy)) return;
  const salt = saltIn(readFileSync(path.join(copy, path.basename(file)), 'utf8'));
  editFile(file, (text) => (salt === undefined || saltIn(text) !== undefined ? text : withSalt(text, salt)));
  rmSync(copy, { recursive: true });
  project.pulumi(['stack', 'select', environment]);
}

function copyOf({ project, environment }: Stack): string {
  return project.statePath(`new-${environment}`);
}

function copyProject({ folder }: Project, environmentPath: string, copy: string): void {
  rmSync(copy, { recursive: true, force: true });
  mkdirSync(copy, { recursive: true, mode: 0o700 });
  for (const name of ['Pulumi.yaml', path.basename(environmentPath)]) {
    copyFileSync(path.join(folder, name), path.join(copy, name));
  }
  // Pulumi.yaml refers to these by relative paths.
  for (const name of ['provider', 'node_modules']) {
    if (existsSync(path.join(folder, name))) symlinkSync(path.join(folder, name), path.join(copy, name));
  }
}

/**
 * Removes the traces of a deleted environment: its records; its salt, unless the file contains encrypted values; and the
 * project's state folder with the passphrase, once no environment uses it any more.
 */
export function forgetState({ project, environment }: Stack): void {
  project.noteFinished(environment);
  editFile(environmentFile(project, environment), withoutSalt);
  if (!hasOwnBackend(project.folder)) return;
  const stacks = project.statePath('.pulumi/stacks');
  const states = existsSync(stacks) ? readdirSync(stacks, { recursive: true, encoding: 'utf8' }) : [];
  if (states.some((name) => /\.json(\.gz|\.zst)?$/.test(name)) || usesPassphrase(project.folder)) return;
  rmSync(project.statePath(), { recursive: true, force: true });
}

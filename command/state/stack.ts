/** Creates and forgets the Pulumi stack of an environment. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { expandHome } from '../../config/file/paths';
import { readText } from '../../core/read-text';
import type { Target } from '../environment';
import { environmentFile } from '../environment-file';
import { ProgramFailure, runProgram } from '../process';
import type { Project } from '../project';
import { backendOf, hasOwnBackend, readProjectFile } from '../pulumi/settings';
import { editFile, saltIn, withoutSalt, withSalt } from './salt';

type Stack = Pick<Target, 'project' | 'environment'>;

/** Returns where a file backend keeps an environment's state and locks; undefined for another backend. */
export function stateFiles({ project, environment }: Stack): { state: string; locks: string } | undefined {
  const place = /^file:\/\/([^]*)/.exec(backendOf(project.folder))?.[1];
  if (place === undefined) return undefined;
  const folder = path.resolve(project.folder, expandHome(place), '.pulumi');
  const { name = '' } = readProjectFile(project.folder);
  return {
    state: path.join(folder, 'stacks', name, `${environment}.json`),
    locks: path.join(folder, 'locks/organization', name, environment),
  };
}

/** Looks at the state file if possible, as running Pulumi takes 0.3 s. @throws Error if the backend doesn't answer */
export function stackExists({ project, environment }: Stack): boolean {
  const files = stateFiles({ project, environment });
  if (files) return existsSync(files.state);
  const { status, stdout, stderr } = project.tryPulumi(['stack', 'ls', '--json']);
  if (status === 0) {
    return (JSON.parse(stdout) as { name: string }[]).some(({ name }) => name.split('/').at(-1) === environment);
  }
  console.error(stderr.trimEnd());
  throw new Error(
    `can't find out whether environment ${environment} exists, see above\n` +
      '  fix: check the connection to the Pulumi backend (pulumi whoami --verbose), then run this again',
  );
}

/**
 * Creates and selects the stack if it doesn't exist. Pulumi adds an encryption salt to the environment file, but would also
 * reformat the whole file. So it works on a copy, from which only the salt is taken over. An interrupted run is completed
 * by the next one.
 */
export async function createStack({ project, environment }: Stack): Promise<{ isNew: boolean }> {
  const file = environmentFile(project, environment);
  const copy = project.statePath(`new-${environment}`);
  const isNew = !stackExists({ project, environment });
  if (isNew) {
    // A salt without a state belongs to a passphrase that no longer exists.
    if (hasOwnBackend(project.folder)) editFile(file, withoutSalt);
    copyProject(project, file, copy);
    // Pulumi may ask for a passphrase. Standard output is kept free for the JSON of a preview.
    const args = ['stack', 'init', '--cwd', copy, '--no-select', '--stack', environment];
    const status = await runProgram('pulumi', args, { env: project.variables, stdio: [0, 2, 2] });
    if (status !== 0) throw new ProgramFailure(status);
  }
  if (!existsSync(copy)) return { isNew };
  const salt = saltIn(readFileSync(path.join(copy, path.basename(file)), 'utf8'));
  editFile(file, (text) => (salt === undefined || saltIn(text) !== undefined ? text : withSalt(text, salt)));
  rmSync(copy, { recursive: true });
  project.pulumi(['stack', 'select', environment]);
  return { isNew };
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
  const hasSalt = (name: string): boolean => {
    const read = readText(environmentFile(project, name));
    return 'text' in read && /^encryptionsalt:|"encryptionsalt":/m.test(read.text);
  };
  if (states.some((name) => /\.json(\.gz|\.zst)?$/.test(name)) || project.environments.some(hasSalt)) return;
  rmSync(project.statePath(), { recursive: true, force: true });
}

/** Finds out whether an environment's state is here, and says how to get it if it is somewhere else. */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs';
import * as path from 'node:path';
import { expandHome } from '../../../config/file/paths';
import { commandLine, page } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { type NamedEnvironment } from '../../target';
import { backendOf, hasOwnBackend, hasPassphrase, ownBackend, readProjectFile } from '../pulumi/settings';
import { isPulumiCloud } from './backend-url';
import { hasEncryptedValues, hasSalt, needsKeyOfState } from './salt';

/** Returns where a file backend keeps an environment's state, locks and history; undefined for another backend. */
export function stateFiles(
  { project, environment }: NamedEnvironment,
  backend = backendOf(project.folder),
): { state: string; locks: string; history: string } | undefined {
  const place = /^file:\/\/([^]*)/.exec(backend)?.[1];
  if (place === undefined) return undefined;
  const folder = path.resolve(project.folder, expandHome(place), '.pulumi');
  const { name = '' } = readProjectFile(project.folder);
  return {
    state: path.join(folder, 'stacks', name, `${environment}.json`),
    locks: path.join(folder, 'locks/organization', name, environment),
    history: path.join(folder, 'history', name, environment),
  };
}

/**
 * Pulumi replaces a state file in one step, but rewrites the file of attributes beside it in place. If a kill leaves that file
 * empty, every command fails with `failed to load checkpoint: EOF`. Pulumi doesn't need it.
 */
export function removeEmptyAttributes(stack: NamedEnvironment): void {
  const files = stateFiles(stack);
  const attributes = files && `${files.state}.attrs`;
  if (attributes && statSync(attributes, { throwIfNoEntry: false })?.size === 0) rmSync(attributes, { force: true });
}

/** Returns the file that has an environment's state if that is in the project's folder. */
export function ownStateFile(stack: NamedEnvironment): string {
  return stateFiles(stack, ownBackend(stack.project.folder))?.state ?? '';
}

/** @throws Error if the backend doesn't answer, or only has the stack in an organization that Pulumi wouldn't use */
export function stackExists(stack: NamedEnvironment): boolean {
  const { project, environment } = stack;
  const { exists, otherOrganizations: others } = findStack(stack);
  if (exists || others.length === 0 || project.fileOf(environment).settings.machines.isLocal) return exists;
  throw new Failure({
    cause: `the state of ${environment} is in the organization ${others.join(' or ')} of Pulumi Cloud, which is not your default`,
    fix: [
      `run: pulumi org set-default ${others[0] ?? ''}`,
      `if that is another project of the same name: ${commandLine('state new', environment)}`,
    ],
  });
}

/** Checks for the state file if possible, as running Pulumi takes 0.3 s. @throws Error if the backend doesn't answer */
export function findStack({ project, environment }: NamedEnvironment): {
  exists: boolean;
  otherOrganizations: string[];
} {
  const files = stateFiles({ project, environment });
  if (files) return { exists: existsSync(files.state), otherOrganizations: [] };
  const { status, stdout, stderr } = project.tryPulumi(['stack', 'ls', '--json']);
  if (status === 0) {
    const names = (JSON.parse(stdout) as { name: string }[]).map(({ name }) => name.split('/'));
    const found = names.filter((parts) => parts.at(-1) === environment);
    // Pulumi writes `organization/stack` unless the organization is the default one.
    const otherOrganizations = found.flatMap((parts) => (parts.length === 2 ? parts.slice(0, 1) : []));
    return { exists: found.length > otherOrganizations.length, otherOrganizations };
  }
  console.error(stderr.trimEnd());
  throw new Failure({
    cause: `can't find out whether environment ${environment} exists, see above`,
    fix: 'check the connection to the Pulumi backend (pulumi whoami --verbose), then run this again',
  });
}

/** @throws Error if the environment has a state or a passphrase that this checkout lacks, or doesn't use */
export function requireState(stack: NamedEnvironment): void {
  const { project, environment } = stack;
  const file = project.fileOf(environment).path;
  // A program that uses the library needs no file in Pulumi Cloud.
  if (!existsSync(file)) return;
  removeEmptyAttributes(stack);
  // Pulumi writes `encryptionsalt` into the file when it creates a state. In Pulumi Cloud, a state needs none.
  const isSalted = hasSalt(file);
  const isInCloud = isPulumiCloud(backendOf(project.folder));
  const mayHaveState = isSalted || isInCloud;
  // With machines on this computer, everybody begins a state of their own.
  if (mayHaveState && !isKnownAsLocal(stack)) {
    if (hasOwnBackend(project.folder)) requireOwnState(stack);
    else refuseUnmovedState(stack);
    if (isInCloud) requireCloudStack(stack, isSalted);
  }
  requirePassphrase(stack);
}

/** False for a file that is being edited and isn't valid: commands that only need the state have to work meanwhile. */
function isKnownAsLocal({ project, environment }: NamedEnvironment): boolean {
  try {
    return project.fileOf(environment).settings.machines.isLocal;
  } catch {
    return false;
  }
}

/** @throws Error if the environment has encrypted values, in its file or its state, and there is no passphrase */
export function requirePassphrase(stack: NamedEnvironment): void {
  const { project, environment } = stack;
  if (hasPassphrase(project.folder) || !hasSalt(project.fileOf(environment).path)) return;
  const hasNoStateYet = hasOwnBackend(project.folder) && !existsSync(ownStateFile(stack));
  if (hasNoStateYet && !hasEncryptedValues(project.fileOf(environment).document)) return;
  throw missingPassphrase(`the passphrase of ${environment} is not in this checkout`);
}

export function missingPassphrase(cause: string): Error {
  return new Failure({
    cause,
    fix: `copy .state/passphrase from a checkout that has it, or set PULUMI_CONFIG_PASSPHRASE: ${page('teams.md#state-and-outputs')}`,
  });
}

function requireOwnState(stack: NamedEnvironment): void {
  const file = ownStateFile(stack);
  // `down` leaves the salt of a file with secrets. Pulumi then keeps the deleted state under this name.
  if (existsSync(file) || existsSync(`${file}.bak`)) return;
  const { environment } = stack;
  throw new Failure({
    cause: `the state of ${environment} is not in this checkout; it is in the folder .state of the checkout that created it`,
    fix: [
      `share it from there, and commit Pulumi.yaml: ${commandLine('state move <url>')}`,
      `or copy that folder here. If it is lost, see ${page('teams.md#if-the-state-is-lost')}`,
    ],
  });
}

/** Refuses to begin a second state in a backend that was set while the first one is still in the project's folder. */
function refuseUnmovedState(stack: NamedEnvironment): void {
  const file = ownStateFile(stack);
  if (!existsSync(file) || !readFileSync(file).includes('"swarm:index:') || stackExists(stack)) return;
  throw new Failure({
    cause: `the state of ${stack.environment} is in the folder .state, but the project is set to use another backend`,
    fix: `move it there: ${commandLine('state move')}`,
  });
}

/** Refuses to begin a second state for a login that doesn't see the first one, of which the file shows traces. */
function requireCloudStack(stack: NamedEnvironment, isSalted: boolean): void {
  const { project, environment } = stack;
  if (stackExists(stack) || !(isSalted || hasEncryptedValues(project.fileOf(environment).document))) return;
  const lost = needsKeyOfState(project.fileOf(environment).document)
    ? `so is the key for the file's encrypted values: ${page('teams.md#state-and-outputs')}`
    : `begin an empty state: ${commandLine('state new', environment)}`;
  throw new Failure({
    cause: `${environment} has had a state, but your login to Pulumi Cloud sees none`,
    fix: ['get access to its organization; pulumi whoami --verbose lists yours', `if the state is deleted, ${lost}`],
  });
}

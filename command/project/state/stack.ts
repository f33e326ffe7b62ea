/** Creates and removes an environment's state. In this file, "stack" is Pulumi's word for that, and no Docker stack. */
import { copyFileSync, existsSync, mkdirSync, readdirSync, rmSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { requireText } from '../../../core/read-text';
import { type NamedEnvironment } from '../../target';
import { print } from '../../terminal/print';
import { ProgramFailure } from '../../terminal/process';
import { type Project, removeRecord } from '../project';
import { backendOf, createPassphrase, hasOwnBackend, hasPassphrase } from '../pulumi/settings';
import { exportState, importState } from '../pulumi/state';
import { isPulumiCloud } from './backend-url';
import { missingPassphrase, requireState, stateExists } from './presence';
import { hasEncryptedValues, needsKeyOfState, usesPassphrase, withEncryptionOf, withoutSalt } from './salt';

/**
 * Creates and selects the Pulumi stack, unless it exists.
 * @throws Error if its state, or the passphrase of the project's other environments, is only in another checkout
 */
export async function createState(stack: NamedEnvironment): Promise<{ isNew: boolean }> {
  const { project, environment } = stack;
  requireState(stack);
  if (stateExists(stack)) {
    takeSalt(stack);
    return { isNew: false };
  }
  const lacksPassphrase = !hasPassphrase(project.folder) && secretsProviderOf(stack) === undefined;
  if (lacksPassphrase && usesPassphrase(project.folder) && !project.fileOf(environment).settings.machines.isLocal) {
    throw missingPassphrase(
      `${environment} needs the passphrase of the other environments, which is not in this checkout`,
    );
  }
  await initState(stack);
  return { isNew: true };
}

/**
 * Creates and selects an empty stack. Pulumi adds an encryption salt to the environment file, but would also reformat
 * the whole file. So it works on a copy, from which only the salt is taken over.
 */
export async function initState(stack: NamedEnvironment): Promise<void> {
  const { project, environment } = stack;
  const file = project.fileOf(environment);
  const copy = copyOf(stack);
  if (hasOwnBackend(project.folder)) {
    // Drop an old salt: without a state or secrets, it may belong to a passphrase that no longer exists.
    file.edit(withoutSalt);
    createPassphrase(project.folder);
  }
  copyProject(project, file.path, copy);
  const args = ['stack', 'init', '--cwd', copy, '--no-select', '--stack', environment, ...encryptionOptions(stack)];
  if (hasPassphrase(project.folder)) project.pulumi(args);
  else {
    // Pulumi runs in the terminal, as it may ask for a passphrase. Its output goes to standard error (2), which keeps
    // standard output free for the JSON of a preview.
    const status = await project.showPulumi(args, 2);
    if (status !== 0) throw new ProgramFailure(status);
  }
  takeSalt(stack);
}

/**
 * Chooses the secrets provider: the one that the file names, or else the passphrase if there is one. With a shared
 * backend, that has to be asked for. The default of Pulumi Cloud has a key that is lost with the stack, and is in no
 * backup.
 */
function encryptionOptions(stack: NamedEnvironment): string[] {
  const { project } = stack;
  const named = secretsProviderOf(stack);
  if (named !== undefined) return ['--secrets-provider', named];
  // A CI job sets the variable to an empty text if the repository has no such secret.
  const isUsable = hasPassphrase(project.folder) && process.env.PULUMI_CONFIG_PASSPHRASE !== '';
  return isUsable && !hasOwnBackend(project.folder) ? ['--secrets-provider', 'passphrase'] : [];
}

function secretsProviderOf({ project, environment }: NamedEnvironment): string | undefined {
  const { secretsprovider: named } = project.fileOf(environment).document;
  return typeof named === 'string' ? named : undefined;
}

/**
 * The second half of {@link initState}: moves the salt from the copy into the environment file, and selects the stack.
 * If an interrupted run has left a copy, this completes that run; without a copy, it does nothing.
 */
function takeSalt(stack: NamedEnvironment): void {
  const { project, environment } = stack;
  const [file, copy] = [project.fileOf(environment), copyOf(stack)];
  if (!existsSync(copy)) return;
  const written = requireText(path.join(copy, path.basename(file.path)));
  file.edit((text) => withEncryptionOf(text, written));
  rmSync(copy, { recursive: true });
  project.pulumi(['stack', 'select', environment]);
}

/** Returns the folder for the temporary copy of the project, in which `pulumi stack init` runs. */
function copyOf({ project, environment }: NamedEnvironment): string {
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
 * Removes an environment's state, and changes nothing on machines. If the file has encrypted values, an empty Pulumi
 * stack stays in two cases: when the stack has the key for these values, and in Pulumi Cloud.
 * @param force true to remove a state that still has resources
 */
export function removeState(stack: NamedEnvironment, { force }: { force: boolean }): void {
  const { project, environment } = stack;
  const { document } = project.fileOf(environment);
  const stateHasKey = needsKeyOfState(document);
  // In Pulumi Cloud, a removed stack looks like one that the login can't see, so requireCloudStack would refuse `up`.
  const mustStay = stateHasKey || (isPulumiCloud(backendOf(project.folder)) && hasEncryptedValues(document));
  if (mustStay) {
    if (force) emptyState(stack);
    const reason = stateHasKey
      ? `has the key for the encrypted values in Pulumi.${environment}.yaml`
      : 'is for the next up';
    print(`The empty Pulumi stack ${environment} stays: it ${reason}.`);
  } else {
    const args = ['stack', 'rm', environment, '--yes', '--preserve-config', ...(force ? ['--force'] : [])];
    project.pulumi(args);
  }
  forgetState(stack);
  if (hasOwnBackend(project.folder) && existsSync(project.statePath('passphrase'))) {
    print('The passphrase stays in .state/passphrase: encrypted values or other environments need it.');
  }
}

function emptyState(stack: NamedEnvironment): void {
  const state = exportState(stack);
  importState(stack, { ...state, deployment: { ...state.deployment, resources: [], pending_operations: [] } });
}

/**
 * Removes the traces of a deleted environment: its records; its salt, unless the file contains encrypted values; and
 * the project's state folder with the passphrase, once no environment uses it any more.
 */
export function forgetState({ project, environment }: NamedEnvironment): void {
  project.noteFinished(environment);
  // `advice` has the advice that `up` has shown already, and `notes` the notes that were too many for its screen.
  for (const folder of ['advice', 'notes']) removeRecord(project.statePath(folder, environment));
  project.fileOf(environment).edit(withoutSalt);
  if (!hasOwnBackend(project.folder)) return;
  const stacks = project.statePath('.pulumi/stacks');
  const states = existsSync(stacks) ? readdirSync(stacks, { recursive: true, encoding: 'utf8' }) : [];
  if (states.some((name) => /\.json(\.gz|\.zst)?$/.test(name)) || usesPassphrase(project.folder)) return;
  rmSync(project.statePath(), { recursive: true, force: true });
}

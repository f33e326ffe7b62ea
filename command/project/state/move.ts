/**
 * `state move`: moves the states of all environments from the project's folder `.state` to a backend that a team can
 * share. PULUMI_BACKEND_URL decides which backend each call of Pulumi uses, so this file switches it back and forth.
 */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { withValue } from '../../../config/file/edit';
import { commandLine } from '../../../core/command-line';
import { Failure, usageError } from '../../../core/errors';
import { resourcesIn, type StoredResource, type ExportedState } from '../../../core/state/exported';
import { type NamedEnvironment } from '../../target';
import { editFile } from '../edit-file';
import { type Project } from '../project';
import { ownBackend } from '../pulumi/settings';
import { exportState, importState } from '../pulumi/state';
import { requireCompleteState } from './journal';
import { isBoundToBackend } from './old-formats';
import { ownStateFile, requirePassphrase, requireState, stateExists } from './presence';
import { recover } from './recover';
import { initState } from './stack';

/** Copies all states, and only then names the backend in Pulumi.yaml, so that it can be run again after a failure. */
export async function moveStates(project: Project, backend: string): Promise<void> {
  const environments = project.environments.map((environment) => ({ project, environment }));
  const inThisCheckout = environments.filter((target) => existsSync(ownStateFile(target)));
  process.env.PULUMI_BACKEND_URL = backend;
  // The environments with a state in this checkout, and those that the new backend doesn't have either.
  const unmoved = environments.filter((target) => inThisCheckout.includes(target) || !stateExists(target));
  process.env.PULUMI_BACKEND_URL = ownBackend(project.folder);
  // Refuse if an environment has its state in another checkout: after the switch, nothing would show that.
  for (const target of unmoved) requireState(target);
  const states = inThisCheckout.map(readForMove);
  process.env.PULUMI_BACKEND_URL = backend;
  for (const state of states) await writeToBackend(state);
  editFile(path.join(project.folder, 'Pulumi.yaml'), (text) => withValue(text, ['backend', 'url'], backend));
  if (inThisCheckout.length === 0) return;
  const former = project.statePath('before-move');
  rmSync(former, { recursive: true, force: true });
  mkdirSync(former);
  renameSync(project.statePath('.pulumi'), path.join(former, '.pulumi'));
  console.log('.state/before-move has the former state, which is no longer used.');
}

interface MovedState {
  target: NamedEnvironment;
  /** Secrets stay encrypted, with the same passphrase. */
  state: ExportedState;
  /** With decrypted secrets, to compare the copy with the original. */
  resources: StoredResource[];
}

function readForMove(target: NamedEnvironment): MovedState {
  const { environment } = target;
  const withoutOptions = { ...target, options: [] };
  requireCompleteState(withoutOptions);
  recover(withoutOptions);
  const resources = storedResources(target);
  if (isBoundToBackend(resources)) {
    throw new Failure({
      cause: `the state of ${environment} is of an earlier version`,
      fix: `update it first: ${commandLine('up', environment)}`,
    });
  }
  return { target, state: exportState(target), resources };
}

async function writeToBackend({ target, state, resources }: MovedState): Promise<void> {
  const { environment } = target;
  requirePassphrase(target);
  if (!stateExists(target)) await initState(target);
  const present = storedResources(target);
  // Never overwrite a different state. Values are compared too: an outdated copy of .state has the same resources as
  // the shared state, with other values.
  if (present.length > 0 && !isDeepStrictEqual(present, resources)) {
    throw usageError(
      `that backend has another state of ${environment} already`,
      'choose another bucket or folder in it, or another project name',
    );
  }
  importState(target, state);
  if (!isDeepStrictEqual(storedResources(target), resources)) {
    throw new Error(`the backend has not stored the whole state of ${environment}`);
  }
  console.log(`copied the state of ${environment}: ${resources.length} resources`);
}

/** Returns the resources for a comparison. Secrets are decrypted, as their encrypted texts differ in each copy. */
function storedResources(target: NamedEnvironment): StoredResource[] {
  const exported = exportState(target, { withSecrets: true });
  return resourcesIn(exported).map(({ urn, type, id, inputs, outputs }) => ({ urn, type, id, inputs, outputs }));
}

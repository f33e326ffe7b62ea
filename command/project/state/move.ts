/** Moves the states of a project from its folder to a backend that a team can share. */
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
import { ownStateFile, requirePassphrase, requireState, stackExists } from './presence';
import { recover } from './recover';
import { initStack } from './stack';

/** Copies all states, and only then switches the project, so that it can be run again after a failure. */
export async function moveStates(project: Project, backend: string): Promise<void> {
  const stacks = project.environments.map((environment) => ({ project, environment }));
  const here = stacks.filter((stack) => existsSync(ownStateFile(stack)));
  process.env.PULUMI_BACKEND_URL = backend;
  const unmoved = stacks.filter((stack) => here.includes(stack) || !stackExists(stack));
  process.env.PULUMI_BACKEND_URL = ownBackend(project.folder);
  // After the switch, nothing would show that an environment has a state in another checkout.
  for (const stack of unmoved) requireState(stack);
  const states = here.map(readForMove);
  process.env.PULUMI_BACKEND_URL = backend;
  for (const state of states) await writeToBackend(state);
  editFile(path.join(project.folder, 'Pulumi.yaml'), (text) => withValue(text, ['backend', 'url'], backend));
  if (here.length === 0) return;
  const former = project.statePath('before-move');
  rmSync(former, { recursive: true, force: true });
  mkdirSync(former);
  renameSync(project.statePath('.pulumi'), path.join(former, '.pulumi'));
  console.log('.state/before-move has the former state, which is no longer used.');
}

interface MovedState {
  stack: NamedEnvironment;
  /** Secrets stay encrypted, with the same passphrase. */
  state: ExportedState;
  resources: StoredResource[];
}

function readForMove(stack: NamedEnvironment): MovedState {
  const { environment } = stack;
  const target = { ...stack, options: [] };
  requireCompleteState(target);
  recover(target);
  const resources = storedResources(stack);
  if (isBoundToBackend(resources)) {
    throw new Failure({
      cause: `the state of ${environment} is of an earlier version`,
      fix: `update it first: ${commandLine('up', environment)}`,
    });
  }
  return { stack, state: exportState(stack), resources };
}

async function writeToBackend({ stack, state, resources }: MovedState): Promise<void> {
  const { environment } = stack;
  requirePassphrase(stack);
  if (!stackExists(stack)) await initStack(stack);
  const present = storedResources(stack);
  // An outdated copy of .state has the same resources as the shared state, with other values.
  if (present.length > 0 && !isDeepStrictEqual(present, resources)) {
    throw usageError(
      `that backend has another state of ${environment} already`,
      'choose another bucket or folder in it, or another project name',
    );
  }
  importState(stack, state);
  if (!isDeepStrictEqual(storedResources(stack), resources)) {
    throw new Error(`the backend has not stored the whole state of ${environment}`);
  }
  console.log(`copied the state of ${environment}: ${resources.length} resources`);
}

/** Returns the resources with their secrets, whose encrypted texts differ in each copy. */
function storedResources(stack: NamedEnvironment): StoredResource[] {
  const exported = exportState(stack, { withSecrets: true });
  return resourcesIn(exported).map(({ urn, type, id, inputs, outputs }) => ({ urn, type, id, inputs, outputs }));
}

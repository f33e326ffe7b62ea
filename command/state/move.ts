/** Moves the states of a project from its folder to a backend that a team can share. */
import { existsSync, mkdirSync, renameSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { withValue } from '../../config/file/edit';
import { subcommandLine } from '../../core/command-line';
import { editFile } from '../edit-file';
import { UsageError, type Project } from '../project';
import { ownBackend } from '../pulumi/settings';
import { requireUnclaimed } from './exclusive';
import { requireCompleteState } from './journal';
import { ownStateFile, requirePassphrase, requireState, stackExists, type Stack } from './presence';
import { recover } from './recover';
import { initStack } from './stack';

interface Exported {
  deployment?: { resources?: { urn: string; id?: string; type: string; inputs?: object }[] };
}

/** Copies all states, and only then switches the project, so that it can be run again after a failure. */
export async function moveStates(project: Project, backend: string): Promise<void> {
  const stacks = project.environments.map((environment) => ({ project, environment }));
  const here = stacks.filter((stack) => existsSync(ownStateFile(stack)));
  process.env.PULUMI_BACKEND_URL = backend;
  const unmoved = stacks.filter((stack) => here.includes(stack) || !stackExists(stack));
  process.env.PULUMI_BACKEND_URL = ownBackend(project.folder);
  // After the switch, nothing would show that an environment has a state in another checkout.
  for (const stack of unmoved) requireState(stack);
  const states = here.map((stack) => ({ stack, state: exportState(stack) }));
  process.env.PULUMI_BACKEND_URL = backend;
  for (const { stack, state } of states) await importState(stack, state);
  editFile(path.join(project.folder, 'Pulumi.yaml'), (text) => withValue(text, ['backend', 'url'], backend));
  if (here.length === 0) return;
  const former = project.statePath('before-move');
  rmSync(former, { recursive: true, force: true });
  mkdirSync(former);
  renameSync(project.statePath('.pulumi'), path.join(former, '.pulumi'));
  console.log('.state/before-move has the former state, which is no longer used.');
}

function exportState(stack: Stack): string {
  const { project, environment } = stack;
  const target = { ...stack, options: [] };
  requireUnclaimed(target);
  requireCompleteState(target);
  recover(target);
  // Secrets stay encrypted, with the same passphrase.
  const state = project.pulumi(['stack', 'export', '--stack', environment]);
  const resources = resourcesIn(state);
  // Only a folder or a bucket lets the provider read the managers of these nodes: docs/state.md.
  if (resources.some(({ type, inputs = {} }) => type === 'swarm:index:Node' && !('managers' in inputs))) {
    throw new Error(
      `the state of ${environment} is of an earlier version\n  fix: update it first: ${subcommandLine('up', environment)}`,
    );
  }
  return state;
}

async function importState(stack: Stack, state: string): Promise<void> {
  const { project, environment } = stack;
  requirePassphrase(stack);
  if (!stackExists(stack)) await initStack(stack, ['--secrets-provider', 'passphrase']);
  const stored = (): string => identitiesIn(project.pulumi(['stack', 'export', '--stack', environment]));
  if (!['', identitiesIn(state)].includes(stored())) {
    throw new UsageError(
      `that backend has another state of ${environment} already\n  fix: choose another bucket or folder in it, or another project name`,
    );
  }
  project.pulumi(['stack', 'import', '--stack', environment], state);
  if (stored() !== identitiesIn(state)) throw new Error(`the backend has not stored the whole state of ${environment}`);
  console.log(`copied the state of ${environment}: ${resourcesIn(state).length} resources`);
}

function resourcesIn(state: string): NonNullable<NonNullable<Exported['deployment']>['resources']> {
  return (JSON.parse(state) as Exported).deployment?.resources ?? [];
}

function identitiesIn(state: string): string {
  return resourcesIn(state)
    .map(({ urn, id = '' }) => `${urn} ${id}`)
    .join('\n');
}

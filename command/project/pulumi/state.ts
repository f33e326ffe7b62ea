/** Reads and writes Pulumi's state. No other file of the command does. */
import { readFileSync } from 'node:fs';
import { commandLine } from '../../../core/command-line';
import { Failure, messageOf } from '../../../core/errors';
import { exportArguments, type ExportedState, resourcesIn, type StoredResource } from '../../../core/state/exported';
import { ofOneSwarm } from '../../stored';
import { type NamedEnvironment } from '../../target';
import { requireState, stateFiles } from '../state/presence';

/** The format of Pulumi's state files. Source: pulumi/pulumi, apitype.DeploymentSchemaVersionCurrent. */
const STATE_VERSION = 3;

/** Runs `pulumi stack export`. Secrets stay encrypted by default. @throws Error with Pulumi's message */
export function exportState(
  { project, environment }: NamedEnvironment,
  options?: { withSecrets: boolean },
): ExportedState {
  return JSON.parse(project.pulumi(exportArguments(environment, options))) as ExportedState;
}

/** Replaces the state. Pulumi drops its pending operations. @throws Error with Pulumi's message */
export function importState({ project, environment }: NamedEnvironment, state: ExportedState): void {
  project.pulumi(['stack', 'import', '--stack', environment], JSON.stringify(state));
}

/** Returns the state with its secrets. @throws Error with a fix if the environment has no state in this checkout */
export function decryptedState(target: NamedEnvironment): ExportedState {
  const { project, environment } = target;
  requireState(target);
  try {
    return exportState(target, { withSecrets: true });
  } catch (error) {
    if (!messageOf(error).startsWith('no stack named')) throw error;
    project.fileOf(environment).assertExists();
    throw new Failure(
      { cause: `${environment} is not deployed`, fix: commandLine('up', environment) },
      { cause: error },
    );
  }
}

/** Returns the state with its secrets, without blocking this process. @throws Error if Pulumi fails */
export async function decryptInBackground(
  { project, environment }: NamedEnvironment,
  signal: AbortSignal,
): Promise<ExportedState> {
  const text = await project.pulumiInBackground(exportArguments(environment, { withSecrets: true }), signal);
  return JSON.parse(text) as ExportedState;
}

/** Returns the current resources with their secrets. */
export function allResourcesOf(target: NamedEnvironment): StoredResource[] {
  return resourcesIn(decryptedState(target));
}

/**
 * Returns the resources of the environment's swarm. If a program has several swarms, that is the one named after the
 * environment.
 * @throws Error if there are several, and none has that name
 */
export function resourcesOf(target: NamedEnvironment, exported = decryptedState(target)): StoredResource[] {
  const resources = ofOneSwarm(resourcesIn(exported), target.environment);
  if (resources) return resources;
  throw new Failure({
    cause: `the program of ${target.environment} has several swarms, and none is named ${target.environment}`,
    fix: 'use docker on a manager of the swarm that you mean; or give each swarm a Pulumi stack of its own',
  });
}

/** Returns the state with its secrets encrypted; undefined if Pulumi can't read it. */
export function tryExportState(target: NamedEnvironment): ExportedState | undefined {
  try {
    return exportState(target);
  } catch {
    return undefined;
  }
}

/** Returns the resources with their secrets encrypted, including replaced ones; none if the state can't be read. */
export function encryptedResourcesOf(target: NamedEnvironment): StoredResource[] {
  return (stateInFile(target) ?? tryExportState(target))?.deployment?.resources ?? [];
}

/**
 * Reads the state directly from its file, which saves a start of Pulumi. Its secrets stay encrypted. Returns undefined
 * if the backend is no folder, or the file can't be read or has an unknown format.
 */
export function stateInFile(target: NamedEnvironment): ExportedState | undefined {
  const files = stateFiles(target);
  try {
    const { version, checkpoint } = JSON.parse(files ? readFileSync(files.state, 'utf8') : '{}') as {
      version?: number;
      checkpoint?: { latest?: ExportedState['deployment'] };
    };
    return version === STATE_VERSION && checkpoint?.latest?.resources ? { deployment: checkpoint.latest } : undefined;
  } catch {
    // An export may still work, or says what is wrong.
    return undefined;
  }
}

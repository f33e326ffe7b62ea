/** Reads the settings that the command needs before Pulumi runs. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import {
  wantsConfirmation,
  CONFIG_KEY,
  environmentIn,
  EnvironmentFileError,
  parseEnvironmentFile,
} from '../../config/file/environment-file';
import { filesIn, MergedSettings, SharedFileError } from '../../config/file/shared';
import { umlMachines } from '../../config/schema/machines';
import { messageOf, withFix } from '../../core/errors';
import { readSource } from '../../core/read-text';
import { isRecord } from '../../core/records';
import type { Project } from './project';

export interface CommandSettings {
  /** Kind of machines; empty if it isn't set. */
  kind: string;
  /** Name of the lab; empty for other kinds of machines. */
  lab: string;
  autolock: boolean;
  /** False if the state is only written at the end of a run. */
  checkpoints: boolean;
  confirm: boolean;
}

/** Maximum size of an environment variable on Linux, including its name. Source: execve(2), MAX_ARG_STRLEN. */
export const MAX_VARIABLE_BYTES = 128 * 1024;

/**
 * Checks the size of the environment: Pulumi passes it to the program as one variable, and only reports "argument list
 * too long".
 * @throws EnvironmentFileError
 */
function assertFits(environment: unknown): void {
  const variable = `PULUMI_CONFIG=${JSON.stringify({ [CONFIG_KEY]: JSON.stringify(environment) })}`;
  const kilobytes = Math.ceil(Buffer.byteLength(variable) / 1024);
  if (process.platform !== 'linux' || kilobytes * 1024 < MAX_VARIABLE_BYTES) return;
  throw new EnvironmentFileError(
    `${CONFIG_KEY} has ${kilobytes} KB, but Pulumi can only pass on less than 128 KB; remove host keys that are in ` +
      'known_hosts, and addresses that can be detected',
  );
}

/**
 * Returns the settings in the text of an environment file, with those of its shared files.
 * @param file path of the environment file, beside which shared files are looked for
 * @throws EnvironmentFileError, SharedFileError
 */
export function mergedSettingsIn(text: string, file: string): MergedSettings {
  const own = environmentIn(parseEnvironmentFile(text));
  return new MergedSettings(path.basename(file), own, filesIn(path.dirname(file)));
}

/** @throws EnvironmentFileError, SharedFileError */
export function settingsIn(text: string, file: string): CommandSettings {
  const { own, value: environment } = mergedSettingsIn(text, file);
  assertFits(own);
  const section = (name: string): Record<string, unknown> => {
    const value = isRecord(environment) ? environment[name] : undefined;
    return isRecord(value) ? value : {};
  };
  const { kind } = section('machines');
  const lab = umlMachines.shape.lab.safeParse(section('machines').lab);
  return {
    kind: typeof kind === 'string' ? kind : '',
    lab: kind === 'uml' && lab.success ? lab.data : '',
    autolock: section('cluster').autolock === true,
    checkpoints: !isRecord(environment) || environment.checkpoints !== false,
    confirm: wantsConfirmation(environment),
  };
}

/**
 * Lists the parts of an environment that a run removes from the machines when they leave the file, such as `node n1`.
 * @throws EnvironmentFileError, SharedFileError
 */
export function removablePartsIn(text: string, file: string): string[] {
  const environment = mergedSettingsIn(text, file).value;
  const { nodes, stacks, backup } = isRecord(environment) ? environment : {};
  return [
    ...(Array.isArray(nodes) ? nodes : []).filter(isRecord).map(({ name }) => `node ${String(name)}`),
    ...Object.keys(isRecord(stacks) ? stacks : {}).map((name) => `stack ${name}`),
    ...(backup ? ['backup'] : []),
  ];
}

export function environmentFile(project: Project, environment: string): string {
  return path.join(project.folder, `Pulumi.${environment}.yaml`);
}

/** Reads and parses an environment's file. @throws Error if there is none, or it is invalid */
export function readEnvironment<T>(project: Project, environment: string, parse: (text: string, file: string) => T): T {
  const file = environmentFile(project, environment);
  if (!existsSync(file)) {
    throw new Error(
      withFix(
        `there is no environment '${environment}' (no file Pulumi.${environment}.yaml)`,
        `use one of: ${project.environments.join(' ')}; or create that file`,
      ),
    );
  }
  try {
    const read = readSource(file);
    if ('failure' in read) throw new EnvironmentFileError(read.failure);
    return parse(read.text, file);
  } catch (error) {
    if (error instanceof SharedFileError) throw error;
    const fix = 'correct the file, then run this again';
    throw new Error(withFix(`Pulumi.${environment}.yaml: ${messageOf(error)}`, fix), { cause: error });
  }
}

/** Returns true if an environment's machines run on this computer. */
export function hasLocalMachines(project: Project, environment: string): boolean {
  return ['containers', 'uml', 'virtualbox'].includes(readEnvironment(project, environment, settingsIn).kind);
}

/** Returns the lab of an environment; empty if it has none, or its file is invalid. */
export function labOf(project: Project, environment: string): string {
  try {
    return readEnvironment(project, environment, settingsIn).lab;
  } catch {
    return '';
  }
}

/**
 * The command's access to an environment file, `Pulumi.<name>.yaml`. The file is read and parsed once, and again only
 * after an edit. Its settings aren't validated here; the Pulumi program does that.
 */
import { existsSync, readdirSync } from 'node:fs';
import * as path from 'node:path';
import {
  CONFIG_KEY,
  environmentIn,
  environmentsAmong,
  parseEnvironmentFile,
  wantsConfirmation,
} from '../../config/file/environment-file';
import { filesIn, MergedSettings } from '../../config/file/shared';
import { type MachineTraits, traitsOf } from '../../config/machines/kinds';
import { umlMachines } from '../../config/schema/machines';
import { Failure, hasCode } from '../../core/errors';
import { readSource } from '../../core/read-text';
import { isRecord } from '../../core/records';
import { editFile } from './edit-file';

/** The settings that the command needs before Pulumi runs. */
export interface CommandSettings {
  /** Kind of machines; empty if it isn't set. */
  kind: string;
  machines: MachineTraits;
  /** Name of the lab; empty for other kinds of machines. */
  lab: string;
  autolock: boolean;
  /** False if the state is only written at the end of a run. */
  checkpoints: boolean;
  confirm: boolean;
}

/** Its getters throw an error with the fix if the file is missing, or too invalid for what they return. */
export class SettingsFile {
  readonly path: string;
  private cache: { document?: Record<string, unknown>; merged?: MergedSettings } = {};

  constructor(
    private readonly folder: string,
    private readonly environment: string,
  ) {
    this.path = path.join(folder, `Pulumi.${environment}.yaml`);
  }

  /** @throws Error that lists the project's environments if this one has no file */
  assertExists(): void {
    if (existsSync(this.path)) return;
    const others = environmentsAmong(readdirSync(this.folder)).sort();
    throw new Failure({
      cause: `there is no environment '${this.environment}' (no file ${this.name})`,
      fix: others.length > 0 ? `use one of: ${others.join(' ')}; or create that file` : 'create that file',
    });
  }

  /** The whole parsed file, with Pulumi's own keys such as `encryptionsalt`. */
  get document(): Record<string, unknown> {
    return (this.cache.document ??= this.withName(() => parseEnvironmentFile(this.readText())));
  }

  /** The value of `swarm:environment`, merged with the shared files that it `extends`. */
  get merged(): MergedSettings {
    return (this.cache.merged ??= new MergedSettings(this.name, environmentIn(this.document), filesIn(this.folder)));
  }

  get settings(): CommandSettings {
    const { own, value } = this.merged;
    this.withName(() => {
      assertFits(own);
    });
    return commandSettingsOf(value);
  }

  /** Changes the file's text, and forgets what was read. @throws Error if `change` can't be done */
  edit(change: (text: string) => string): void {
    editFile(this.path, change);
    this.cache = {};
  }

  private get name(): string {
    return path.basename(this.path);
  }

  private readText(): string {
    this.assertExists();
    const read = readSource(this.path);
    if ('failure' in read) throw new Failure({ code: 'environment-file', cause: read.failure });
    return read.text;
  }

  /** Runs `read`, and adds the file's name and a fix to an error about the file's content. */
  private withName<T>(read: () => T): T {
    try {
      return read();
    } catch (error) {
      if (!hasCode(error, 'environment-file')) throw error;
      const fix = 'correct the file, then run this again';
      throw new Failure({ cause: `${this.name}: ${error.message}`, fix }, { cause: error });
    }
  }
}

/** @param environment the value of `swarm:environment`, not validated */
export function commandSettingsOf(environment: unknown): CommandSettings {
  const section = (name: string): Record<string, unknown> => {
    const value = isRecord(environment) ? environment[name] : undefined;
    return isRecord(value) ? value : {};
  };
  const { kind, lab } = section('machines');
  const machines = traitsOf(kind);
  return {
    kind: typeof kind === 'string' ? kind : '',
    machines,
    lab: (machines.needsLab ? umlMachines.shape.lab.safeParse(lab).data : undefined) ?? '',
    autolock: section('cluster').autolock === true,
    checkpoints: !isRecord(environment) || environment.checkpoints !== false,
    confirm: wantsConfirmation(environment),
  };
}

/** Maximum size of an environment variable on Linux, including its name. Source: execve(2), MAX_ARG_STRLEN. */
export const MAX_VARIABLE_BYTES = 128 * 1024;

/**
 * Checks the size of the environment: Pulumi passes it to the program as one variable, and only reports "argument list
 * too long".
 * @throws Failure (`environment-file`)
 */
export function assertFits(
  environment: unknown,
  fix = 'remove host keys that are in known_hosts, and addresses that can be detected',
): void {
  const variable = `PULUMI_CONFIG=${JSON.stringify({ [CONFIG_KEY]: JSON.stringify(environment) })}`;
  const kilobytes = Math.ceil(Buffer.byteLength(variable) / 1024);
  if (process.platform !== 'linux' || kilobytes * 1024 < MAX_VARIABLE_BYTES) return;
  throw new Failure({
    code: 'environment-file',
    cause: `${CONFIG_KEY} has ${kilobytes} KB, but Pulumi can only pass on less than 128 KB; ${fix}`,
  });
}

/**
 * The first steps of reading the settings of an environment or an application: {@link OpenedSource} merges them with
 * their shared files and notes which values are secret, and its `validate` checks them against their schema.
 */
import type * as z from 'zod';
import { namesFiles } from '../components/deferred';
import type { Path } from '../core/compose/yaml/source';
import { hasCode } from '../core/errors';
import type { Problem } from '../core/problem';
import { maskOf } from '../core/text/mask';
import { addedVariables, misplacedSecrets } from './esc';
import { withDatesAsWritten } from './file/dates';
import { asMissingSecret, encryptedPaths, encryptedProblems } from './file/encrypted';
import { environmentIn, parseEnvironmentFile } from './file/environment-file';
import { namesTarget, withEnvironmentName } from './file/environment-name';
import { withPassedValues } from './file/passed-values';
import { withHomeFolder } from './file/paths';
import { locationIn } from './file/locations';
import { MergedSettings } from './file/shared';
import { EnvironmentError, schemaProblems } from './problems';
import type { EnvironmentFile } from './schema';
import { NO_PATH } from './schema/stack';
import { composeLoader, type LoadCompose } from './stacks/files';
import { withUnknownValues } from './stacks/unknown-values';
import { findOutputs, type OutputSettings, type SettingsWithOutputs, withTexts } from './stand-ins';

/** The value of `swarm:environment`, and where it comes from. */
export interface EnvironmentSource {
  /** Name of the environment. */
  name: string;
  /**
   * The name of the environment file for messages, or `environment <name>` if a program passes the environment itself.
   */
  file: string;
  /** Text of the file on disk, with encrypted values; undefined if the environment isn't in a file. */
  fileText?: string;
  value: unknown;
  /** True for the arguments of a program, which marks its secrets itself. Default: false. */
  isArguments?: boolean;
}

/** Settings that fit their schema, with their defaults and the values of `fromEnvironment`. */
export interface ValidSettings<File> {
  source: OpenedSource;
  /** The settings themselves. */
  written: File;
  /** The host names and addresses that are outputs. `written` has a stand-in text for each (stand-ins.ts). */
  outputs: OutputSettings;
  load: LoadCompose;
  /** Paths of the values that are encrypted, or passed as secrets. */
  secretPaths: readonly Path[];
  /** Hides the passed secrets in a message. Pulumi masks only the secrets that it has decrypted itself. */
  mask: (text: string) => string;
}

/** Settings that are merged with their shared files, but not validated yet. It also formats their problems. */
export class OpenedSource {
  readonly name: string;
  readonly isArguments: boolean;
  /** True if the settings are in the environment's file on disk, where `secret set` can write. */
  readonly isInFile: boolean;
  readonly settings: MergedSettings;
  /** Paths of the encrypted values; undefined if they are unknown, as when `--config-file` names another file. */
  readonly encrypted?: readonly Path[];

  /** @throws EnvironmentError */
  constructor({ name, file, fileText, value, isArguments = false }: EnvironmentSource) {
    this.name = name;
    this.isArguments = isArguments;
    this.isInFile = fileText !== undefined;
    const parsed = fileText === undefined ? {} : parseFile(file, fileText);
    const onDisk = environmentIn(parsed);
    // Values that Pulumi passes, but that the file lacks, come from Pulumi ESC. Such variables count as secret.
    const added = this.isInFile ? addedVariables(value, onDisk) : [];
    // Under `environment`, a file imports environments of Pulumi ESC.
    if (parsed.environment !== undefined) added.push(...misplacedSecrets(value, onDisk));
    this.settings = withSharedFiles(file, withDatesAsWritten(value, onDisk));
    const encrypted = [...encryptedPaths(onDisk), ...added];
    if (this.isInFile || isArguments) this.encrypted = this.isGuest ? withEnvironmentName(encrypted, file) : encrypted;
  }

  /** True for an environment that has a `target` in place of machines. */
  get isGuest(): boolean {
    return namesTarget(this.settings.value);
  }

  /**
   * Formats the problem of a missing secret. It always names the environment's own file, where the secret belongs, even
   * if the keys above the secret are in a shared file.
   */
  readonly secretLine = ({ path, message }: Problem): string => `${locationIn(this.settings.source, path)}: ${message}`;

  /** Formats a problem as one line with its file. A missing password or key gets the command that sets it. */
  readonly lineOf = (problem: Problem): string => {
    const secret = this.isInFile ? asMissingSecret(this.name, problem) : undefined;
    return secret ? this.secretLine(secret) : this.settings.problemLine(problem);
  };

  /**
   * Checks the settings against the schema, and fills in defaults and the values of `fromEnvironment`.
   * @throws EnvironmentError
   */
  validate<File extends Pick<EnvironmentFile, 'stacks' | 'images'> & SettingsWithOutputs>(
    schema: z.ZodType<File>,
  ): ValidSettings<File> {
    const { encrypted = [], settings } = this;
    this.refuse([...schemaProblems(schema, settings.value), ...encryptedProblems(encrypted)]);
    const passed = withPassedValues(settings.value, process.env);
    this.refuse(passed.problems);
    const load = composeLoader();
    const parsed = withUnknownValues(withHomeFolder(schema.parse(passed.settings)), passed.unknown, load);
    const outputs = findOutputs(parsed, (problem) => new EnvironmentError([this.lineOf(problem)]));
    const written = withTexts(parsed, [...outputs.ofSites, ...outputs.ofFirewall]);
    // Only a program may pass a compose object. In a file, `compose` has to be a path.
    const objects = Object.entries(written.stacks).filter(([, { compose }]) => !namesFiles(compose));
    if (!this.isArguments)
      this.refuse(objects.map(([stack]) => ({ path: `stacks.${stack}.compose`, message: NO_PATH })));
    return {
      source: this,
      written,
      outputs,
      load,
      secretPaths: [...encrypted, ...passed.secrets.map(({ keys }) => keys)],
      mask: maskOf(passed.secrets.map((secret) => secret.value)),
    };
  }

  /** @throws EnvironmentError if there are problems */
  refuse(problems: readonly Problem[]): void {
    if (problems.length > 0) throw new EnvironmentError(problems.map(this.lineOf));
  }
}

function withSharedFiles(file: string, value: unknown): MergedSettings {
  try {
    return new MergedSettings(file, value);
  } catch (error) {
    throw hasCode(error, 'shared-file') ? new EnvironmentError([error.message]) : error;
  }
}

function parseFile(file: string, fileText: string): Record<string, unknown> {
  try {
    return parseEnvironmentFile(fileText);
  } catch (error) {
    if (hasCode(error, 'environment-file')) throw new EnvironmentError([`${file}: ${error.message}`]);
    throw error;
  }
}

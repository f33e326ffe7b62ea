/**
 * Finds the passwords that a new stack takes from files on this computer, such as `.env`. Each checkout would deploy
 * its own copy of such a file, so `add` offers to move the values into the environment file, encrypted, and prints
 * notes.
 */
import * as path from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { secretSetLine } from '../../../../config/file/secret-names';
import { page } from '../../../../core/command-line';
import { modelPathsOf } from '../../../../core/compose/flow';
import { looksSecret } from '../../../../core/compose/from-swarm/variables';
import { isPublic } from '../../../../core/compose/hidden-values';
import { parseDotenv } from '../../../../core/compose/load/dotenv';
import { PROFILES_VARIABLE } from '../../../../core/compose/load/profiles';
import { textsOf } from '../../../../core/compose/load/reading';
import type { ParsedCompose } from '../../../../core/compose/parse';
import { section } from './notes';
import { SECRET_NAME } from './variables';

/** The values that a stack takes from its `.env` file. */
export interface DotenvValues {
  /** Names of the values that look like passwords. */
  passwords: string[];
  /** Images, ports and settings such as `production`, which previews and logs show anyway. */
  plain: Record<string, string>;
  /** All other values, as any of them may be a password. */
  secret: Record<string, string>;
}

export interface Passwords {
  /** The values to move from `.env` into the environment file. Absent if none is a password, or if `.env` must stay. */
  dotenv?: DotenvValues;
  /** Other files with passwords, such as an `env_file`, relative to the compose file's folder. */
  files: string[];
}

/**
 * Finds the passwords of a stack. The values of `.env` can only be moved if the stack is the same with them as
 * variables, and no service gets the file itself.
 * @param parsed the stack with its `.env` file
 * @param parseWith parses the stack with the given variables in place of `.env`
 */
export function findPasswords(
  parsed: ParsedCompose,
  parseWith: (variables: Record<string, string>) => ParsedCompose,
): Passwords {
  const values = dotenvValues(parsed);
  const withoutDotenv = parseWith({ ...values.plain, ...values.secret });
  const isReplaceable = isDeepStrictEqual(withoutDotenv.model, parsed.model) && !readsDotenv(withoutDotenv);
  if (!isReplaceable) return { files: filesWithPasswords(parsed) };
  return { ...(values.passwords.length > 0 && { dotenv: values }), files: filesWithPasswords(withoutDotenv) };
}

/**
 * Sorts the values of `.env` that the stack uses. A value stays plain if it is empty, names an image, a port, a number
 * of replicas or the profiles, or is a harmless setting that contains no password. All others are secret.
 */
function dotenvValues({ root, readable }: ParsedCompose): DotenvValues {
  const { uses } = root.source;
  const { variables, origins } = root.scope;
  const inPublicKeys = uses.filter((use) => modelPathsOf(use).some(isPublic)).flatMap(({ names }) => names);
  const publicNames = new Set([...inPublicKeys, PROFILES_VARIABLE]);
  const used = new Set([...uses.flatMap(({ names }) => names), ...publicNames]);
  // `origins` has the variables that come from `.env`.
  const values = [...origins.keys()]
    .filter((name) => used.has(name))
    .map((name) => [name, variables[name] ?? ''] as const);
  const passwords = values.filter(([name, value]) => !publicNames.has(name) && isPassword(name, value));
  // `readable.settings` has the values that are never masked, such as `true` or `production`.
  const isSetting = (value: string): boolean =>
    readable.settings.includes(value) && !passwords.some(([, password]) => value.includes(password));
  const isPlain = ([name, value]: readonly [string, string]): boolean =>
    publicNames.has(name) || value === '' || isSetting(value);
  return {
    passwords: passwords.map(([name]) => name),
    plain: Object.fromEntries(values.filter(isPlain)),
    secret: Object.fromEntries(values.filter((one) => !isPlain(one))),
  };
}

/** True if a service gets the file itself: as an `env_file`, a mount, a config or a secret. */
function readsDotenv({ referenced, model }: ParsedCompose): boolean {
  const contents = [model?.configs, model?.secrets].flatMap((all) => Object.values(all ?? {}));
  const files = [
    ...Object.keys({ ...referenced.envFiles, ...referenced.mounted }),
    ...contents.flatMap(({ file }) => file ?? []),
  ];
  return files.some((file) => path.normalize(file) === '.env');
}

function filesWithPasswords({ referenced }: ParsedCompose): string[] {
  const withPasswords = Object.entries(textsOf(referenced.envFiles)).filter(([, text]) =>
    parseDotenv(text).some((entry) => 'name' in entry && isPassword(entry.name, entry.template)),
  );
  return [...new Set(withPasswords.map(([file]) => path.normalize(file)))];
}

function isPassword(name: string, value: string): boolean {
  if (/^(|true|false)$/i.test(value)) return false;
  return SECRET_NAME.test(name) || looksSecret(name) || looksSecret(value);
}

/** What `add` has done with the passwords of a stack. */
export interface PasswordReport extends Passwords {
  environment: string;
  stack: string;
  isEncrypted: boolean;
  /** Returns the path of a file in the project. */
  inProject: (file: string) => string;
}

export function passwordNotes({ dotenv, files, environment, stack, isEncrypted, inProject }: PasswordReport): string[] {
  const [file, manual] = [inProject('.env'), page('stacks.md#files-with-secrets')];
  const heading = isEncrypted
    ? `${environment} has the passwords of ${file}, encrypted, and doesn't read that file. To set other passwords, run before the first up:`
    : `${file} has passwords. ${environment} gets the passwords of whichever checkout runs up. To set encrypted passwords instead (${manual}):`;
  return [
    ...section(
      heading,
      (dotenv?.passwords ?? []).map((name) => secretSetLine(environment, ['stacks', stack, 'variables', name])),
    ),
    ...section(
      `These files have passwords. ${environment} gets the passwords of whichever checkout runs up, unless you encrypt them with secret set (${manual}):`,
      files.map(inProject),
    ),
  ];
}

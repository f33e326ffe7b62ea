import { Cursor } from '../yaml/cursor';
import { interpolate } from '../yaml/interpolate';
import { type Scope, Source } from '../yaml/source';
import { parseDotenv } from './dotenv';
import { envFileName, type Reading } from './reading';

/** A `.env` file, by its path from the folder of the first compose file. */
export interface VariableFile {
  path: string;
  /** The value that names it, for problems. */
  at: Cursor;
  /** False if it may be missing. */
  required: boolean;
}

/** Without the name of the variable, which may be a part of a password. */
export const NO_VALUE =
  'a variable in the value is not set, or not valid; put the value in single quotes if its $ is text';

/** Adds the variables of files to a scope. Its own variables take precedence, then those of later files. */
export function withVariableFiles(scope: Scope, files: readonly VariableFile[], reading: Reading): Scope {
  const texts = files.flatMap(({ path, at, required }) => {
    const read = reading.envFile(path);
    if (!read) reading.isUnknown = true;
    else if ('failure' in read && (required || read.kind === undefined))
      reading.failAt(
        at,
        `${reading.nameOf(path)}: ${read.failure}`,
        read.kind === 'missing' ? 'missing-env-file' : undefined,
      );
    return read && 'text' in read ? [{ path, text: read.text }] : [];
  });
  if (texts.length === 0) return scope;
  const variables: Record<string, string> = Object.assign(Object.create(null) as object, scope.variables);
  const origins = new Map(scope.origins);
  for (const { path, text } of texts) {
    const source = reading.add(new Source(reading.nameOf(path), scope));
    const at = new Cursor(source, [], null);
    for (const { line, ...entry } of reading.variablesIn(at, text, parseDotenv)) {
      if ('problem' in entry) reading.fail(source, entry.problem, line);
      if ('problem' in entry || Object.hasOwn(scope.variables, entry.name)) continue;
      const { text: value, errors, names } = interpolate(entry.template, variables);
      if (errors.length > 0) reading.fail(source, NO_VALUE, line);
      const from = new Set([envFileName(path), ...names.flatMap((name) => origins.get(name) ?? [name])]);
      reading.budget.spend(at, from.size - 1, value.length);
      variables[entry.name] = value;
      origins.set(entry.name, [...from]);
    }
  }
  return { ...scope, variables, origins };
}

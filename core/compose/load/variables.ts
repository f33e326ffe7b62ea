/** Reads the `.env` files that give values to the `${...}` of compose files. */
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

/** The problem of a value with an unset variable. It doesn't name the variable, which may be a piece of a password. */
export const NO_VALUE =
  'a variable in the value is not set, or not valid; put the value in single quotes if its $ is text';

/**
 * Adds the variables of files to a scope. The scope's own variables take precedence, then those of later files. A value
 * may use earlier variables. `origins` records the files and variables that each value comes from.
 */
export function withVariableFiles(scope: Scope, files: readonly VariableFile[], reading: Reading): Scope {
  const texts: { path: string; text: string }[] = [];
  for (const { path, at, required } of files) {
    const read = reading.envFile(path);
    if (!read) {
      // The file's content is unknown in this preview.
      reading.isUnknown = true;
    } else if ('text' in read) {
      texts.push({ path, text: read.text });
    } else if (required || (read.kind !== 'missing' && read.kind !== 'folder')) {
      // An optional `.env` may be a folder, such as a virtual environment of Python.
      const code = read.kind === 'missing' ? 'missing-env-file' : undefined;
      reading.failAt(at, `${reading.nameOf(path)}: ${read.failure}`, code);
    }
  }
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
      const valueOrigins = new Set([envFileName(path), ...names.flatMap((name) => origins.get(name) ?? [name])]);
      reading.budget.spend(at, valueOrigins.size - 1, value.length);
      variables[entry.name] = value;
      origins.set(entry.name, [...valueOrigins]);
    }
  }
  return { ...scope, variables, origins };
}

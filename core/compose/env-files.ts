/**
 * Reads the `env_file` of services, with the rules of docker compose, or on request (`raw`) with those of
 * `docker stack deploy`. For each variable, it also records which files and other variables the value comes from, so
 * that the value counts as secret or unknown if one of those is.
 */
import { grouped, isRecord, ownValue } from '../records';
import { asTemplate } from '../text/templates';
import { parseWithBareNames } from './load/dotenv';
import { ANY_FILE, envFileName, type Reading } from './load/reading';
import { NO_VALUE } from './load/variables';
import { type Layer, layBeneath } from './merge';
import { leaf, type Tree, treeOf } from './merge/tree';
import { alsoAt } from './repeated';
import { ENV_FILE_KEYS } from './support/parts';
import { Cursor, present } from './yaml/cursor';
import { interpolate } from './yaml/interpolate';
import type { Scope } from './yaml/source';

/** An env file that a service refers to. */
interface EnvFileReference {
  at: Cursor;
  path: string;
  /** True if a missing file is a problem. */
  required: boolean;
  /** True for `format: raw`. Values are then literal. */
  raw: boolean;
}

/** Lists the env files of a service. Later ones take precedence. */
export function envFileReferences(service: Cursor): EnvFileReference[] {
  const files = service.at('env_file');
  if (!files.present) return [];
  if (isRecord(files.value)) {
    files.report('must be a path, or a list');
    return [];
  }
  const entries = Array.isArray(files.value) ? files.items() : [files];
  return present(entries.map(readReference));
}

function readReference(at: Cursor): EnvFileReference | undefined {
  if (!isRecord(at.value)) {
    const path = at.file();
    return path === undefined ? undefined : { at, path, required: true, raw: false };
  }
  at.support(ENV_FILE_KEYS);
  const path = at.checked(at.at('path').file(), 'path is missing');
  const required = at.at('required').flag() ?? true;
  const raw = at.at('format').oneOf(['raw']) !== undefined;
  return path === undefined ? undefined : { at, path, required, raw };
}

/**
 * Adds the variables of env files to the services' `environment`, which takes precedence. Docker does so in each
 * compose file separately, before it merges them (docker/cli, cli/compose/loader, resolveEnvironment).
 */
export function withEnvFiles(layer: Layer, reading: Reading): Layer {
  const { source, value } = layer;
  const services = new Cursor(source, [], value).at('services');
  const trees = services.records().flatMap(([name, service]): [string, Tree][] => {
    const variables = readVariables(service, reading);
    if (variables.length === 0) return [];
    const overridden = namesInEnvironment(service.at('environment'));
    // `source.use` records what the value at a path of the compose file comes from.
    for (const { name: key, names, scope } of variables.filter((variable) => !overridden.has(variable.name)))
      source.use([...service.path, 'environment', key], names, undefined, scope);
    const entries = variables.map((variable): [string, Tree] => [variable.name, variable.tree]);
    return [[name, treeOf(service, { environment: treeOf(service, entries) })]];
  });
  return trees.length === 0 ? layer : layBeneath(treeOf(services, { services: treeOf(services, trees) }), layer);
}

/** Returns the names of variables in the service's `environment`. */
function namesInEnvironment(environment: Cursor): ReadonlySet<string> {
  const { value } = environment;
  if (isRecord(value)) return new Set(Object.keys(value));
  const pairs = Array.isArray(value) ? environment.items().map((item) => item.text() ?? '') : [];
  return new Set(pairs.map((pair) => pair.split('=', 1)[0] ?? ''));
}

/** A variable from an env file. */
interface EnvVariable {
  name: string;
  value: string;
  tree: Tree;
  /** Names of the variables and files that its value depends on. */
  names: string[];
  /** The stack's variables as the compose file that names the env file sees them: an included file has its own. */
  scope: Scope;
}

/** A line of an env file: a variable, with the names of the variables in its value, or what is wrong with it. */
type ReadLine = { line: number } & ({ name: string; value: string; names: string[] } | { problem: string });

/** Reads the env files of a service. A later value of a variable replaces an earlier one. */
function readVariables(service: Cursor, reading: Reading): EnvVariable[] {
  const earlier = new Map<string, EnvVariable>();
  for (const reference of envFileReferences(service)) {
    const { at, path, required, raw } = reference;
    const file = envFileName(path);
    const read = reading.envFile(path);
    const { scope } = at;
    if (!read) {
      // In a preview, the content of this file or of all env files may be unknown. So is the service's `env_file` then.
      at.source.use(at.path, [file, ANY_FILE.envFiles]);
      continue;
    }
    if ('failure' in read) {
      const isMissing = read.kind === 'missing';
      if (required || !isMissing) at.report(`${path}: ${read.failure}`, isMissing ? 'missing-env-file' : undefined);
      continue;
    }
    const lines =
      raw || scope.envFileFormat === 'raw'
        ? rawLines(reference, read.text, reading)
        : composeLines(at, read.text, reading, earlier);
    reportLines(at, path, lines);
    for (const { name, value, names } of lines.filter((line) => 'name' in line)) {
      const tree = leaf(at.source, at.path, asTemplate(value));
      earlier.set(name, { name, value, tree, names: [file, ...names], scope });
    }
  }
  return [...earlier.values()];
}

/** Reports each kind of problem once. */
function reportLines(at: Cursor, path: string, lines: readonly ReadLine[]): void {
  const broken = lines.filter((line) => 'problem' in line);
  for (const [message, [first, ...others]] of grouped(broken, ({ problem }) => problem))
    at.report(`${path}:${first.line}: ${message}${alsoAt(others.map(({ line }) => `${path}:${line}`))}`);
}

const AS_RAW = 'or, to take all after = as it is, list the file with format: raw';

/**
 * Reads a file as docker compose does. A value may use the stack's variables, which take precedence, and the values of
 * earlier lines and files. A name alone takes the stack's variable of that name, and is left out if there is none.
 */
function composeLines(
  at: Cursor,
  text: string,
  reading: Reading,
  earlier: ReadonlyMap<string, EnvVariable>,
): ReadLine[] {
  const { variables: stackVariables, origins } = at.scope;
  const variables: Record<string, string> = Object.create(null) as Record<string, string>;
  const dependenciesOf = new Map([...earlier].map(([name, { names }]) => [name, names]));
  for (const { name, value } of earlier.values()) variables[name] = value;
  Object.assign(variables, stackVariables);
  return reading.variablesIn(at, text, parseWithBareNames).flatMap((entry): ReadLine[] => {
    if ('problem' in entry) return [entry];
    const { line, name, template, isBare } = entry;
    if (isBare)
      return Object.hasOwn(stackVariables, name)
        ? [{ line, name, value: stackVariables[name] ?? '', names: [name] }]
        : [];
    const { text: value, errors, names: used } = interpolate(template, variables);
    if (errors.length > 0) return [{ line, problem: `${NO_VALUE}; ${AS_RAW}` }];
    // With `URL=${HOST}`, URL depends on HOST and on whatever HOST comes from: a `.env` file of the stack (`origins`),
    // or an earlier line of an env file (`dependenciesOf`).
    const names = [
      ...new Set(used.flatMap((other) => [other, ...(origins.get(other) ?? dependenciesOf.get(other) ?? [])])),
    ];
    // Lines that repeat earlier values can double in size each. This throws once the stack has expanded too far.
    reading.budget.spend(at, names.length, value.length);
    if (!Object.hasOwn(stackVariables, name)) variables[name] = value;
    dependenciesOf.set(name, names);
    return [{ line, name, value, names }];
  });
}

/** Reads a file as docker stack deploy does: values are literal. A name alone needs a variable of the stack. */
function rawLines({ at, path }: EnvFileReference, text: string, reading: Reading): ReadLine[] {
  const lineWithReturn = text.split('\n').findIndex((line) => /\r[^\r]/.test(line));
  if (lineWithReturn !== -1)
    at.warn(
      `${path}:${lineWithReturn + 1}: a carriage return alone doesn’t end a line, so the text after it isn’t read as a variable; ` +
        'save the file with LF or CRLF line endings',
    );
  return reading.variablesIn(at, text, parseEnvFile).map(({ line, ...entry }): ReadLine => {
    if ('problem' in entry) return { line, problem: entry.problem };
    const value = entry.value ?? ownValue(at.scope.variables, entry.name);
    // Without the name, which may be a line of a multi-line secret.
    if (value === undefined) return { line, problem: 'no value; add one after =, or set a variable of that name' };
    return { line, name: entry.name, value, names: entry.value === undefined ? [entry.name] : [] };
  });
}

/** A line of an env file, counted from 1. Without `value` if the line is only a name. */
export type EnvLine = { line: number } & ({ name: string; value?: string } | { problem: string });

/**
 * Parses the lines of an env file. Everything after the first = is the value, including quotes, variables and comments.
 * Source: docker/cli, pkg/kvfile. A quoted value over several lines is a problem: its other lines, which may be part of
 * a private key, would be read as names.
 */
export function parseEnvFile(text: string): EnvLine[] {
  const lines = text.split('\n').map((written) => written.replace(/\r$/, '').replace(/^\p{White_Space}+/u, ''));
  const parsed: EnvLine[] = [];
  for (let index = 0; index < lines.length; index++) {
    const line = lines[index] ?? '';
    const end = endOfQuoted(lines, index);
    if (end > index)
      parsed.push({ line: index + 1, problem: `the value continues until line ${end + 1}, but must be on one line` });
    else if (line !== '' && !line.startsWith('#')) parsed.push({ line: index + 1, ...parseLine(line) });
    index = end;
  }
  return parsed;
}

/** Maximum length of a quoted value in lines: more than any key or certificate has. */
const MAX_LINES = 200;

/** A line with a name and a value. The last line of a base64-encoded key can contain = too, but only at its end. */
const ASSIGNMENT = /^[A-Za-z_]\w*=["']?[^"'=]/;

/** Returns the index of the line where a quoted value ends, or `index` if it is on one line or has no end. */
function endOfQuoted(lines: readonly string[], index: number): number {
  // Matches a quote after the first = that isn't closed on this line, as in `KEY="-----BEGIN`.
  const quote = /^[^#=]*=(["'])(?!.*\1)/.exec(lines[index] ?? '')?.[1];
  if (quote === undefined) return index;
  const length = lines.slice(index + 1, index + MAX_LINES).findIndex((line) => line.includes(quote));
  if (length === -1) return index;
  const end = index + 1 + length;
  const last = lines[end] ?? '';
  // A line such as `B="text"` ends in a quote too, but is a variable of its own.
  const closesValue = last.trimEnd().endsWith(quote) && !ASSIGNMENT.test(last);
  return closesValue ? end : index;
}

function parseLine(line: string): { name: string; value?: string } | { problem: string } {
  const equals = line.indexOf('=');
  const name = equals === -1 ? line : line.slice(0, equals);
  if (name === '') return { problem: 'the name before = is missing' };
  if (/[ \t]/.test(name)) return { problem: 'a name must not contain spaces; remove export, and spaces before =' };
  return { name, ...(equals !== -1 && { value: line.slice(equals + 1) }) };
}

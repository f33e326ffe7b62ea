/** Parses an environment file, for information that Pulumi doesn't pass on and for scripts that run before Pulumi. */
import { type Document, isAlias, isMap, isNode, isScalar, isSeq, type Scalar, type YAMLMap } from 'yaml';
import { Failure } from '../../core/errors';
import { isRecord, isRecordOrList } from '../../core/records';
import { parseYaml, YamlError, type ParsedYaml } from '../../core/yaml-documents';
import { asTrigger } from './dates';

/** The one key of an environment file that the project reads. */
export const CONFIG_KEY = 'swarm:environment';

/** Lists the environments whose files are among these. */
export function environmentsAmong(files: readonly string[]): string[] {
  return files.flatMap((file) => /^Pulumi\.(.+)\.yaml$/.exec(file)?.[1] ?? []);
}

/**
 * Parses the text of an environment file.
 * @throws Failure (`environment-file`) with the line number, but no content, which may be secret
 */
export function parseEnvironmentFile(text: string): Record<string, unknown> {
  return parseEnvironmentDocument(text).value;
}

export interface EnvironmentDocument {
  document?: Document;
  value: Record<string, unknown>;
  /** Returns the line of a key or an item; if the text lacks it, the line of its nearest parent. */
  lineOf: (keys: readonly (string | number)[]) => number;
}

/**
 * Parses the text of an environment file or a shared file, also to a document that can be changed.
 * @throws Failure (`environment-file`) with the line number, but no content
 */
export function parseEnvironmentDocument(text: string): EnvironmentDocument {
  try {
    // Merges keys as Pulumi does.
    const parsed = parseYaml(text, { merge: true });
    const { documents, slip: commonMistake, lineOf } = parsed;
    // A mistake such as a tab for indentation has a clearer message than the parser's own errors.
    if (commonMistake) throw commonMistake;
    const [error] = documents.flatMap(({ errors }) => errors);
    if (error) throw new YamlError(`not valid YAML (${error.code})`, lineOf(error.pos[0]));
    const [first, second] = documents;
    if (second) throw new YamlError(SECOND_DOCUMENT, lineOf(second.range?.[0] ?? 0));
    const value = valueOf(first?.contents, parsed);
    return {
      document: first,
      value: isRecord(value) ? value : {},
      lineOf: (keys) => lineOf(offsetOf(first?.contents, keys, parsed) ?? 0),
    };
  } catch (error) {
    throw error instanceof YamlError
      ? new Failure({ code: 'environment-file', cause: `line ${error.line}: ${error.message}` })
      : error;
  }
}

const SECOND_DOCUMENT = 'a second YAML document begins here; an environment file must have only one';

/** Returns the value of `swarm:environment` from a parsed file. */
export function environmentIn(file: Record<string, unknown>): unknown {
  return isRecord(file.config) ? file.config[CONFIG_KEY] : undefined;
}

/** Returns true for what `secret set` and `pulumi config set --secret` write in place of a value. */
export function isEncrypted(value: unknown): boolean {
  return isRecord(value) && Object.keys(value).length === 1 && typeof value.secure === 'string';
}

/**
 * Returns the value of a YAML node.
 * @param key the key under which the node stands, as it decides how a date is read
 * @throws YamlError if an alias has no anchor
 */
function valueOf(node: unknown, yaml: ParsedYaml, key = ''): unknown {
  if (isAlias(node)) {
    const target = yaml.targets.get(node);
    if (target) return valueOf(target, yaml, key);
    const message = 'an alias has no anchor before it; put text that begins with * in quotes';
    throw new YamlError(message, yaml.lineOf(node.range?.[0] ?? 0));
  }
  if (isMap(node)) return mapping(node, yaml);
  if (isSeq(node)) return node.items.map((item) => valueOf(item, yaml));
  return isScalar(node) ? scalarOf(node, key) : node;
}

/**
 * Reads a scalar as the program gets it from Pulumi. Pulumi's parser (go-yaml v3) also knows the numbers of YAML 1.1,
 * so `1_000` is 1000, and `0644` is octal.
 */
function scalarOf({ type, tag, source = '', value }: Scalar, key: string): unknown {
  if (type !== 'PLAIN' || tag !== undefined || !/^[-+\d]/.test(source)) return value;
  const digits = source
    .replaceAll('_', '')
    .replace(/^[-+]/, '')
    .replace(/^0(?=[0-7]+$)/, '0o');
  if (!NUMBER.test(digits)) return asTrigger(key, source) ?? value;
  return source.startsWith('-') ? 0 - Number(digits) : Number(digits);
}

const NUMBER = /^(0b[01]+|0o[0-7]+|0x[\da-f]+|(\.\d+|\d+(\.\d*)?)(e[-+]?\d+)?)$/i;

function mapping({ items }: YAMLMap, yaml: ParsedYaml): Record<string, unknown> {
  const values = new Map<string, unknown>();
  for (const { key, value } of items) {
    const name = valueOf(key, yaml);
    // The parser represents a merge key (`<<`) as a symbol.
    if (typeof name === 'symbol') {
      const merged = [valueOf(value, yaml)].flat().filter(isRecord);
      for (const [mergedKey, mergedValue] of merged.flatMap(Object.entries)) {
        if (!values.has(mergedKey)) values.set(mergedKey, mergedValue);
      }
    } else {
      const keyText = isRecordOrList(name) ? '' : String(name);
      values.set(keyText, valueOf(value, yaml, typeof name === 'string' ? name : ''));
    }
  }
  return Object.fromEntries(values);
}

/**
 * Returns the offset in the text of the innermost of these keys that exists, following aliases and merge keys.
 * Undefined if even the first key is missing.
 */
function offsetOf(parent: unknown, keys: readonly (string | number)[], yaml: ParsedYaml): number | undefined {
  const [key, ...rest] = keys;
  if (key === undefined) return undefined;
  const resolved = (node: unknown): unknown => (isAlias(node) ? yaml.targets.get(node) : node);
  const offsetWithin = (start: unknown, value: unknown): number | undefined =>
    offsetOf(value, rest, yaml) ?? (isNode(start) ? start.range?.[0] : undefined);
  const node = resolved(parent);
  if (isSeq(node)) return offsetWithin(node.items[Number(key)], node.items[Number(key)]);
  const pairs = isMap(node) ? node.items : [];
  const pair = pairs.find((entry) => String(valueOf(entry.key, yaml)) === key);
  if (pair) return offsetWithin(pair.key, pair.value);
  // The mapping lacks the key itself, so search the mappings that it merges with `<<`.
  return pairs
    .filter((entry) => typeof valueOf(entry.key, yaml) === 'symbol')
    .map(({ value }) => resolved(value))
    .flatMap((merged) => (isSeq(merged) ? merged.items : [merged]))
    .map((merged) => offsetOf(merged, keys, yaml))
    .find((offset) => offset !== undefined);
}

/**
 * Returns true if commands ask before they remove or stop something, which they do unless the file has
 * `confirm: false`. `down` and `off` don't validate the file, so a mistyped value counts as true.
 * @param environment the value of `swarm:environment`; undefined if a program has the settings
 */
export function wantsConfirmation(environment: unknown): boolean {
  return !isRecord(environment) || environment.confirm !== false;
}

/**
 * Sets and removes keys in the text of a YAML file. Comments, layout and all other lines stay as they are.
 *
 * Each edit builds candidates for the new text, and takes the first one that parses to exactly the wanted value. The
 * file also has helpers for parsed values: `valueAt`, `changedAt` and `pathsWhere`.
 */
import { isDeepStrictEqual } from 'node:util';
import { Document, isCollection, isMap, isNode, isPair, isScalar, isSeq, type Pair, visit, type YAMLMap } from 'yaml';
import { isRecord, isRecordOrList, ownValue } from '../../core/records';
import { parseEnvironmentDocument, parseEnvironmentFile } from './environment-file';

/** Keys of mappings and indices of lists. */
export type Keys = readonly (string | number)[];

/** Lists the paths of all nested values that match. Doesn't look further inside a value that matches. */
export function pathsWhere(value: unknown, matches: (content: unknown) => boolean, keys: Keys = []): Keys[] {
  if (matches(value)) return [keys];
  if (!isRecordOrList(value)) return [];
  return Object.entries(value).flatMap(([key, child]) =>
    pathsWhere(child, matches, [...keys, Array.isArray(value) ? Number(key) : key]),
  );
}

/** Returns the value at these keys; undefined if there is none. */
export function valueAt(value: unknown, keys: Keys): unknown {
  return keys.reduce<unknown>((at, key) => (isRecordOrList(at) ? ownValue(at, key) : undefined), value);
}

/**
 * Sets a key, and creates the mappings above it.
 * @throws RangeError if that would change anything else, as it does inside of an anchor that is used elsewhere
 */
export function withValue(text: string, keys: Keys, value: unknown): string {
  const { document, value: before } = parseEnvironmentDocument(text);
  const wanted = changedAt(before, keys, value);
  const candidates = document
    ? candidatesToSet(text, document.contents, keys, value)
    : [appended(text, text.length, 0, wanted)];
  return firstCorrect(candidates, wanted, `set ${keys.join('.')}`);
}

/**
 * Appends an item to a list, and creates the list if there is none.
 * @throws RangeError if that would change anything else
 */
export function withItem(text: string, keys: Keys, item: unknown): string {
  const { document, value: before } = parseEnvironmentDocument(text);
  const present = valueAt(before, keys);
  const items = [...(Array.isArray(present) ? (present as unknown[]) : []), item];
  const { map, rest } = deepestMap(document?.contents, keys);
  const list = rest.length === 1 ? pairIn(map, rest[0])?.value : undefined;
  if (!isSeq(list) || list.items.length === 0) return withValue(text, keys, items);
  const end = endOf(text, list.items.at(-1));
  const candidate = list.flow
    ? spliced(text, end, end, `, ${inFlowStyle([item])}`)
    : appended(text, endOfLine(text, end), columnOf(text, startOf(list)), [item]);
  return firstCorrect([candidate], changedAt(before, keys, items), `add to ${keys.join('.')}`);
}

/**
 * Removes a key, and the mappings above it that have no other key.
 * @throws RangeError if that would change anything else
 */
export function withoutKey(text: string, keys: Keys): string {
  const { document, value: before } = parseEnvironmentDocument(text);
  if (valueAt(before, keys) === undefined) return text;
  const above = keys.slice(0, -1);
  const isOnlyKey = Object.keys(valueAt(before, above) as object).length === 1;
  // An emptied mapping is removed if it stands under a key. One that is an item of a list stays, as `{}`.
  if (isOnlyKey && typeof above.at(-1) === 'string') return withoutKey(text, above);
  const { map, rest } = deepestMap(document?.contents, keys);
  const pair = rest.length === 1 ? pairIn(map, rest[0]) : undefined;
  const candidates = map && pair ? [removed(text, map, pair)] : [];
  return firstCorrect(candidates, changedAt(before, keys, undefined), `remove ${keys.join('.')}`);
}

/**
 * Returns the first candidate that parses to the wanted value.
 * @param task for the error, such as `set stacks.shop`
 */
function firstCorrect(candidates: readonly string[], wanted: unknown, task: string): string {
  const correct = candidates.find((candidate) => {
    try {
      // As JSON, because the parser's objects and those of `changedAt` have different prototypes.
      return isDeepStrictEqual(...([parseEnvironmentFile(candidate), wanted].map(asJson) as [unknown, unknown]));
    } catch {
      return false;
    }
  });
  if (correct !== undefined) return correct;
  throw new RangeError(`can't ${task} without changing other values, such as those that share an anchor with it`);
}

function asJson(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value));
}

/** Returns a copy with another value at these keys. */
export function changedAt(at: unknown, [key, ...rest]: Keys, value: unknown): unknown {
  if (key === undefined) return value;
  const inner = changedAt(valueAt(at, [key]), rest, value);
  if (Array.isArray(at)) return at.map((item: unknown, index) => (index === key ? inner : item));
  return { ...(isRecord(at) && at), [key]: inner };
}

/**
 * Follows the keys, and returns the innermost mapping on the way that the text has. `rest` has the keys from that
 * mapping on: `[shop, compose]` for `[stacks, shop, compose]` if `stacks` has no `shop`.
 */
function deepestMap(root: unknown, keys: Keys): { map?: YAMLMap; rest: Keys } {
  let deepest: { map?: YAMLMap; rest: Keys } = { rest: keys };
  let node = root;
  for (const [index, key] of keys.entries()) {
    if (isMap(node)) deepest = { map: node, rest: keys.slice(index) };
    node = isSeq(node) ? node.items[Number(key)] : pairIn(node, key)?.value;
  }
  return deepest;
}

function pairIn(map: unknown, wanted: string | number | undefined): Pair | undefined {
  return isMap(map) ? map.items.find(({ key }) => isScalar(key) && String(key.value) === wanted) : undefined;
}

/**
 * Returns texts in which the key is set. An existing entry is replaced. A new entry goes to the end of its mapping, or
 * as a second choice to its beginning.
 */
function candidatesToSet(text: string, root: unknown, keys: Keys, value: unknown): string[] {
  const { map, rest } = deepestMap(root, keys);
  if (!map) return [];
  const entry = changedAt(undefined, rest, value);
  const column = columnOf(text, startOf(map.items[0] ?? map));
  const written = map.flow ? inFlowStyle(entry) : inBlockStyle(text, column, entry);
  const existing = pairIn(map, rest[0]);
  if (existing) return [spliced(text, startOf(existing), endOf(text, existing), written)];
  const [first, last] = [map.items[0], map.items.at(-1)];
  if (!first || !last) return [spliced(text, startOf(map) + 1, startOf(map) + 1, ` ${written} `)];
  const end = endOf(text, last);
  if (map.flow) return [spliced(text, end, end, `, ${written}`)];
  return [
    appended(text, endOfLine(text, end), column, entry),
    // For a file that ends in a multi-line text without a line break: appending would add one to that text.
    spliced(text, startOf(first), startOf(first), `${written}${newlineOf(text)}${' '.repeat(column)}`),
  ];
}

/**
 * Inserts an entry as whole lines, indented to `column`.
 * @param at beginning of a line, or the end of the text
 */
function appended(text: string, at: number, column: number, entry: unknown): string {
  const newline = newlineOf(text);
  const before = at === 0 || text[at - 1] === '\n' ? '' : newline;
  return spliced(text, at, at, `${before}${' '.repeat(column)}${inBlockStyle(text, column, entry)}${newline}`);
}

/** Removes a pair: with its whole lines if it begins a line of a block mapping, else with its separator. */
function removed(text: string, map: YAMLMap, pair: Pair): string {
  const index = map.items.indexOf(pair);
  const [previous, next] = [map.items[index - 1], map.items[index + 1]];
  const [start, end] = [startOf(pair), endOf(text, pair)];
  const lineStart = start - columnOf(text, start);
  if (!map.flow && text.slice(lineStart, start).trim() === '') return spliced(text, lineStart, endOfLine(text, end));
  if (previous) return spliced(text, endOf(text, previous), end);
  if (next) return spliced(text, start, startOf(next));
  return spliced(text, start, end, map.flow ? '' : '{}');
}

function inBlockStyle(text: string, column: number, entry: unknown): string {
  const document = new Document(entry, { version: '1.1' });
  // Texts of several lines get double quotes. In single quotes, Pulumi would rewrite them when it adds its salt to the
  // file, in a form that our parser refuses.
  visit(document, {
    Scalar: (_, scalar) => {
      if (String(scalar.value).includes('\n')) scalar.type = 'QUOTE_DOUBLE';
    },
  });
  const lines = document.toString({ lineWidth: 0, singleQuote: true, doubleQuotedAsJSON: true }).trimEnd();
  return lines.replaceAll('\n', `${newlineOf(text)}${' '.repeat(column)}`);
}

/** Returns JSON without the outer braces, so that a file in JSON stays one. */
function inFlowStyle(entry: unknown): string {
  return JSON.stringify(entry, undefined, 1).replaceAll(/\n */g, ' ').slice(2, -2);
}

function startOf(item: unknown): number {
  if (isPair(item)) return startOf(item.key);
  return isNode(item) ? (item.range?.[0] ?? 0) : 0;
}

/** Returns the end of an item's last value, before the comments and line breaks that follow it. */
function endOf(text: string, item: unknown): number {
  if (isPair(item)) return endOf(text, item.value ?? item.key);
  if (isCollection(item) && !item.flow) return endOf(text, item.items.at(-1));
  let end = isNode(item) ? (item.range?.[1] ?? 0) : 0;
  while (/\s/.test(text[end - 1] ?? '')) end--;
  return end;
}

/** Returns the offset after the line break that follows `at`. */
function endOfLine(text: string, at: number): number {
  const end = text.indexOf('\n', at);
  return end === -1 ? text.length : end + 1;
}

function columnOf(text: string, at: number): number {
  return at === 0 ? 0 : at - text.lastIndexOf('\n', at - 1) - 1;
}

function newlineOf(text: string): string {
  return text.includes('\r\n') ? '\r\n' : '\n';
}

function spliced(text: string, start: number, end: number, inserted = ''): string {
  return text.slice(0, start) + inserted + text.slice(end);
}

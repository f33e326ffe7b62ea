/** Merges the settings of several files, and finds the files that a merged setting comes from. */
import { isRecord, isRecordOrList, ownValue } from '../../core/records';
import type { Keys } from './edit';
import { isEncrypted } from './environment-file';
import { isReference } from './references';

/**
 * Merges each value over those before it: mappings key by key, and anything else replaces. Keys are sorted, as Pulumi
 * passes them, so that it makes no difference which file has a setting.
 */
export function merge(values: readonly unknown[]): unknown {
  const last = values.at(-1);
  if (Array.isArray(last)) return last.map((item) => merge([item]));
  if (!isMapping(last)) return last;
  const mappings = inEffect(values, (value) => value).filter(isMapping);
  const keys = [...new Set(mappings.flatMap((mapping) => Object.keys(mapping)))].sort();
  const valuesOf = (key: string): unknown[] =>
    mappings.map((mapping) => ownValue(mapping, key)).filter((value) => value !== undefined);
  return Object.fromEntries(keys.map((key) => [key, merge(valuesOf(key))]));
}

/**
 * Lists the indices of the values that contribute to the setting at `keys` after {@link merge}. A mapping can come from
 * several values; any other setting comes from one.
 */
export function sourcesOf(values: readonly unknown[], keys: Keys): number[] {
  let sources = values.map((value, index) => ({ value, index }));
  for (const key of keys) {
    const inner = sources.flatMap(({ value, index }) => {
      const child = isRecordOrList(value) ? ownValue(value, key) : undefined;
      return child === undefined ? [] : [{ value: child, index }];
    });
    sources = inEffect(inner, ({ value }) => value);
  }
  return sources.map(({ index }) => index);
}

/** Returns a copy without the key at this path. */
export function omit(value: unknown, [key, ...rest]: Keys): unknown {
  if (!isMapping(value)) return value;
  const kept = Object.entries(value).filter(([name]) => name !== key || rest.length > 0);
  return Object.fromEntries(kept.map(([name, child]) => [name, name === key ? omit(child, rest) : child]));
}

/**
 * Splits a path such as `https.sites.example.org.names[0]` into the keys that exist in `value`. A key may contain dots,
 * so the longest matching key wins. A key may also be written as `["example.org"]`.
 * @returns in `rest` the end of the path that doesn't exist in `value`
 */
export function follow(value: unknown, path: string): { keys: Keys; rest: string } {
  // Give the first key a dot like all others: `https.sites` becomes `.https.sites`.
  const text = /^[.[]|^$/.test(path) ? path : `.${path}`;
  const candidates: [string | number, string][] = Array.isArray(value)
    ? value.map((_, index) => [index, `[${index}]`])
    : Object.keys(isMapping(value) ? value : {}).flatMap((key): [string, string][] => [
        [key, `.${key}`],
        [key, `["${key}"]`],
      ]);
  // A key only matches if a dot, a bracket or the end follows it: `.shop` doesn't match `.shop2`.
  const [longestMatch] = candidates
    .filter(([, written]) => text.startsWith(written) && /^[.[]?$/.test(text.charAt(written.length)))
    .sort(([, one], [, other]) => other.length - one.length);
  if (!longestMatch || !isRecordOrList(value)) return { keys: [], rest: text.replace(/^\./, '') };
  const [key, written] = longestMatch;
  const { keys, rest } = follow(value[key], text.slice(written.length));
  return { keys: [key, ...keys], rest };
}

/**
 * Returns the items that count in a merge: the run of mappings at the end of the list, or only the last item if it is
 * no mapping. All earlier items are replaced.
 */
function inEffect<Item>(items: readonly Item[], valueOf: (item: Item) => unknown): Item[] {
  const lastNonMapping = items.findLastIndex((item) => !isMapping(valueOf(item)));
  return items.slice(Math.min(lastNonMapping + 1, items.length - 1));
}

/**
 * True for a plain mapping. Encrypted values, references, outputs and promises are objects too, but aren't merged key
 * by key.
 */
function isMapping(value: unknown): value is Record<string, unknown> {
  if (!isRecord(value) || isEncrypted(value) || isReference(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * The form that values have while compose files are merged. Each remembers in `from` the file and path where it was
 * written, so that problems in the merged document can name the right line.
 */
import type { YamlValue } from '../yaml/value';
import { keyOf, type Path, type Source } from '../yaml/source';
import { LayeredSource, type MergedOrigin, type UseIn, usesIn, type ValueOrigin } from './layered-source';

/** A value during the merge: taken from one file, or a mapping or list of such values. */
export type Tree = { from: ValueOrigin } & (
  { value: YamlValue } | { entries: ReadonlyMap<string, Tree> } | { items: Tree[] }
);

/** Wraps the value at a path in a file. It may be a whole mapping or list. */
export function leaf(source: Source, path: Path, value: YamlValue): Tree {
  return { from: { source, path }, value };
}

/** Returns a mapping that counts as written at the given file and path. */
export function treeOf({ source, path }: ValueOrigin, entries: [string, Tree][] | Record<string, Tree>): Tree {
  return { from: { source, path }, entries: new Map(Array.isArray(entries) ? entries : Object.entries(entries)) };
}

/** Returns a mapping with some entries added or replaced. */
export function withEntries(tree: Tree, entries: readonly [string, Tree][]): Tree {
  return treeOf(tree.from, [...(entriesOf(tree) ?? []), ...entries]);
}

function inside({ from: { source, path } }: Tree, key: string | number, value: YamlValue): Tree {
  return leaf(source, [...path, key], value);
}

export function isEmpty(tree: Tree | undefined): boolean {
  return tree === undefined || ('value' in tree && tree.value === null);
}

/** Returns the entries of a mapping; undefined if the value isn't a mapping. */
export function entriesOf(tree: Tree): ReadonlyMap<string, Tree> | undefined {
  if ('entries' in tree) return tree.entries;
  if (isEmpty(tree)) return new Map();
  if ('items' in tree || typeof tree.value !== 'object' || Array.isArray(tree.value)) return undefined;
  return new Map(Object.entries(tree.value ?? {}).map(([key, value]) => [key, inside(tree, key, value)]));
}

/** Returns the entries of a list. A single value counts as a list with one entry. */
export function itemsOf(tree: Tree): Tree[] {
  if ('items' in tree) return tree.items;
  if (isEmpty(tree)) return [];
  if ('entries' in tree || !Array.isArray(tree.value)) return [tree];
  return tree.value.map((value, index) => inside(tree, index, value));
}

export function isList(tree: Tree): boolean {
  return 'items' in tree || ('value' in tree && Array.isArray(tree.value));
}

/** Returns a scalar value as text; undefined for a mapping, a list or nothing. */
export function textOf(tree: Tree | undefined): string | undefined {
  if (tree === undefined || !('value' in tree) || tree.value === null || typeof tree.value === 'object')
    return undefined;
  return String(tree.value);
}

/** Counts the values of a tree, and the characters of their keys and texts. */
export function sizeOf(tree: Tree, size = { values: 0, characters: 0 }): typeof size {
  size.values += 1;
  size.characters += textOf(tree)?.length ?? 0;
  for (const [key, child] of (isList(tree) ? itemsOf(tree).entries() : entriesOf(tree)) ?? []) {
    size.characters += String(key).length;
    sizeOf(child, size);
  }
  return size;
}

/**
 * Converts a tree to a plain value, and a source that knows where each value in it was written.
 * @param uses of variables; those of values that aren't in the tree are left out
 */
export function toDocument(
  tree: Tree,
  layers: readonly Source[],
  uses: readonly UseIn[] = usesIn(layers),
): { value: YamlValue; source: Source } {
  const origins = new Map<string, MergedOrigin>();
  const valueOf = (subtree: Tree, path: Path): YamlValue => {
    const assembledKind = 'items' in subtree ? 'list' : 'mapping';
    origins.set(keyOf(path), { ...subtree.from, kind: 'value' in subtree ? 'whole' : assembledKind });
    if ('value' in subtree) return subtree.value;
    if ('items' in subtree) return subtree.items.map((item, index) => valueOf(item, [...path, index]));
    return Object.fromEntries([...subtree.entries].map(([key, entry]) => [key, valueOf(entry, [...path, key])]));
  };
  return { value: valueOf(tree, []), source: new LayeredSource(layers, origins, tree.from.source, uses) };
}

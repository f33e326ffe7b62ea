import { grouped } from '../../records';
import type { Path } from '../yaml/source';
import { entriesOf, isList, itemsOf, textOf, type Tree } from './tree';

/**
 * Returns a value of a compose file without the values at the given paths, as for `!reset`. In a list, the last key of
 * a path removes the entries `KEY`, `KEY=value` and `KEY:address`: so `['environment', 'DEBUG']` removes `DEBUG=1`. A
 * path with a list index removes nothing.
 */
export function without(tree: Tree, paths: readonly Path[]): Tree {
  const byKey = grouped(
    paths.filter(([key]) => typeof key === 'string'),
    ([key]) => String(key),
  );
  if (byKey.size === 0) return tree;
  const isRemoved = (key = ''): boolean => byKey.get(key)?.some(({ length }) => length === 1) ?? false;
  if (isList(tree))
    return { from: tree.from, items: itemsOf(tree).filter((item) => !isRemoved(textOf(item)?.split(/[=:]/, 1)[0])) };
  const entries = entriesOf(tree);
  if (!entries?.size) return tree;
  const kept = [...entries]
    .filter(([key]) => !isRemoved(key))
    .map(([key, entry]): [string, Tree] => [key, without(entry, byKey.get(key)?.map((path) => path.slice(1)) ?? [])]);
  return { from: tree.from, entries: new Map(kept) };
}

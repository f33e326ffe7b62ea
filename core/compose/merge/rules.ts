/**
 * Rules for merging a value of an earlier compose file (`base`) with that of a later one (`over`). index.ts and
 * inherit.ts choose a rule for each key. If one of the values has the wrong type, the rule returns that value, so that
 * the problem is reported when the merged file is read. "Empty" means YAML's null.
 */
import { ownValue } from '../../records';
import type { YamlValue } from '../yaml/value';
import { entryOfPair } from './entry-keys';
import { entriesOf, isEmpty, isList, itemsOf, textOf, type Tree } from './tree';

/** Merges the value of an earlier file with that of a later one. */
export type Rule = (base: Tree, over: Tree) => Tree;

/** Takes the later value, even if it is empty. */
export const later: Rule = (_, over) => over;

/** Takes the later value, unless it is empty. */
export const whole: Rule = (base, over) => (isEmpty(over) ? base : over);

/** Joins both lists. A single value counts as a list with one entry. */
export const append: Rule = (base, over) => {
  const wrong = [base, over].find((tree) => !isList(tree) && entriesOf(tree)?.size);
  return wrong ?? { from: (isEmpty(over) ? base : over).from, items: [...itemsOf(base), ...itemsOf(over)] };
};

/** Merges mappings by key, appends lists, and replaces everything else. */
export const plain: Rule = (base, over) => {
  if (isEmpty(base) || isEmpty(over)) return whole(base, over);
  if (isList(base) && isList(over)) return append(base, over);
  return entriesOf(base) && entriesOf(over) ? mapping({})(base, over) : over;
};

/** Merges mappings by key and replaces everything else. Messages locate a merged mapping in the earlier file. */
export const replacing: Rule = (base, over) =>
  entriesOf(base) && entriesOf(over) ? { ...mapping({}, replacing)(base, over), from: base.from } : over;

/**
 * Merges mappings by key. A key that only one of them has is taken as it is.
 * @param rules the rules for keys that both have
 * @param other the rule for such a key if `rules` has none
 * @param view reads a value as a mapping; it returns undefined for a value of the wrong type
 */
export function mapping(rules: Readonly<Record<string, Rule>>, other: Rule = plain, view = entriesOf): Rule {
  return (base, over) => {
    const [below, above] = [view(base), view(over)];
    if (!below) return base;
    if (!above) return over;
    const entries = new Map(below);
    for (const [key, value] of above) {
      const earlier = below.get(key);
      const rule = ownValue(rules, key);
      entries.set(key, earlier ? (rule ?? other)(earlier, value) : value);
    }
    return { from: (isEmpty(over) ? base : over).from, entries };
  };
}

/** Reads a list as a mapping, if `entryOf` returns a key for each entry. */
function listed(entryOf: (item: Tree) => [string, Tree] | undefined): typeof entriesOf {
  return (tree) => {
    if (!isList(tree)) return entriesOf(tree);
    const entries = itemsOf(tree).map(entryOf);
    const known = entries.filter((entry) => entry !== undefined);
    return known.length === entries.length ? new Map(known) : undefined;
  };
}

/** Accepts a list with `A=1` as a mapping with `A: 1`. */
export function pairs(rule: Rule): Rule {
  return mapping({}, rule, listed(entryOfPair));
}

/** Accepts a list with `front` as a mapping with `front: value`. */
export function named(rule: Rule, value: YamlValue): Rule {
  const entryOf = (item: Tree): [string, Tree] | undefined => {
    const name = textOf(item);
    return name === undefined ? undefined : [name, { from: item.from, value }];
  };
  return mapping({}, rule, listed(entryOf));
}

/** Merges `logging` by key, unless the files name different drivers. Then the later value replaces the earlier one. */
export const logging: Rule = (base, over) => {
  const [below, above] = [base, over].map((tree) => textOf(entriesOf(tree)?.get('driver')));
  const isAnotherDriver = below !== undefined && above !== undefined && below !== above;
  return isAnotherDriver ? over : mapping({ options: pairs(whole) })(base, over);
};

/** Accepts `build: folder` as `build: { context: folder }`. */
export function building(rules: Readonly<Record<string, Rule>>): Rule {
  return mapping(rules, plain, (tree) => (textOf(tree) === undefined ? entriesOf(tree) : new Map([['context', tree]])));
}

/** Merges lists by key: an entry of the later file replaces the earlier entries with the same key. */
export function keyed(
  keyOf: (entry: Tree) => string | undefined,
  unfold: (entry: Tree) => Tree[] = (entry) => [entry],
): Rule {
  return (base, over) => {
    const wrong = [base, over].find((tree) => !isList(tree) && !isEmpty(tree));
    if (wrong) return wrong;
    const [below, above] = [itemsOf(base).flatMap(unfold), itemsOf(over).flatMap(unfold)];
    const taken = new Set(above.map(keyOf));
    const kept = below.filter((entry) => {
      const key = keyOf(entry);
      return key === undefined || !taken.has(key);
    });
    return { from: (isEmpty(over) ? base : over).from, items: [...kept, ...above] };
  };
}

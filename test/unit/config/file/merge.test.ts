import * as fc from 'fast-check';
import { pathsWhere, valueAt } from '../../../../config/file/edit';
import { follow, merge, omit, sourcesOf } from '../../../../config/file/merge';
import { pathText } from '../../../../config/file/locations';
import { isRecord } from '../../../../core/records';

const RUNS = { seed: 44, numRuns: 300 };

/** Few keys, so that files often have the same ones. */
const key = fc.constantFrom('a', 'b', 'constructor', 'x.org');
const { settings } = fc.letrec<{ settings: Record<string, unknown>; value: unknown }>((tie) => ({
  settings: fc.dictionary(key, tie('value'), { maxKeys: 3, noNullPrototype: true }),
  value: fc.oneof({ maxDepth: 3 }, fc.nat(), fc.constant(null), fc.array(fc.nat(), { maxLength: 2 }), {
    arbitrary: tie('settings'),
    weight: 4,
  }),
}));
const files = fc.array(settings, { minLength: 1, maxLength: 4 });
const leavesOf = (value: unknown) => pathsWhere(value, (one) => !isRecord(one));

it('mappings are merged, and lists, texts and encrypted values replace', () => {
  const shared = { map: { a: 1, b: 2 }, list: [1, 2], text: 'a', secret: { a: 1 }, site: 'web:80' };
  const own = { map: { b: 3 }, list: [3], text: 'b', secret: { secure: 'v1' }, site: { service: 'api:80' } };
  expect(merge([shared, own])).toEqual({ ...own, map: { a: 1, b: 3 } });
});

it('a promise of a program stays the same object', () => {
  const password = Promise.resolve('x');
  expect(valueAt(merge([{ password: { a: 1 } }, { password }]), ['password'])).toBe(password);
});

it('merging all files at once equals merging each over the result before it', async () => {
  await fc.assert(
    fc.property(files, (all) => {
      expect(merge(all)).toEqual(all.reduce<unknown>((below, file) => merge([below, file]), {}));
    }),
    RUNS,
  );
});

it('every value of the last file holds, and no file is changed', async () => {
  await fc.assert(
    fc.property(files, (all) => {
      const before = JSON.stringify(all);
      const merged = merge(all);
      for (const keys of leavesOf(all.at(-1))) expect(valueAt(merged, keys)).toEqual(valueAt(all.at(-1), keys));
      expect(JSON.stringify(all)).toBe(before);
    }),
    RUNS,
  );
});

it('moving a value to a shared file changes nothing, not even the order of keys', async () => {
  await fc.assert(
    fc.property(settings, (whole) => {
      for (const keys of leavesOf(whole)) {
        const shared = keys.reduceRight((inner, name) => ({ [name]: inner }), valueAt(whole, keys));
        expect(valueAt(omit(whole, keys), keys)).toBeUndefined();
        expect(JSON.stringify(merge([shared, omit(whole, keys)]))).toBe(JSON.stringify(merge([whole])));
      }
    }),
    RUNS,
  );
});

it('the path of every value leads to the one file that it comes from', async () => {
  await fc.assert(
    fc.property(files, (all) => {
      const merged = merge(all);
      for (const keys of leavesOf(merged)) {
        expect(follow(merged, pathText(keys))).toEqual({ keys, rest: '' });
        expect(sourcesOf(all, keys)).toEqual([all.findLastIndex((file) => valueAt(file, keys) !== undefined)]);
      }
    }),
    RUNS,
  );
});

it.each([
  ['sites.a.org.uk', ['sites', 'a.org.uk'], ''],
  ['sites["a.org"].names[0]', ['sites', 'a.org', 'names', 0], ''],
  ['sites.a.org.users.ada', ['sites', 'a.org'], 'users.ada'],
  ['sitesmore', [], 'sitesmore'],
])('the path %s is followed as far as it exists', (path, keys, rest) => {
  expect(follow({ sites: { 'a.org': { names: ['b'] }, 'a.org.uk': 1 } }, path)).toEqual({ keys, rest });
});

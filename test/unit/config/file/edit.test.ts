import * as fc from 'fast-check';
import { stringify } from 'yaml';
import { changedAt, valueAt, withItem, withoutKey, withValue } from '../../../../config/file/edit';
import { parseEnvironmentFile } from '../../../../config/file/environment-file';
import { keysOfSecret, nameOfSecret } from '../../../../config/file/secret-names';

const RUNS = { seed: 31, numRuns: 300 };

describe('withItem', () => {
  it.each([
    [
      'after the last one, whose comments stay',
      'a:\n  # first\n  - x: 1 # one\nz: 2\n',
      'a:\n  # first\n  - x: 1 # one\n  - b: v\nz: 2\n',
    ],
    ['to a list without indentation', 'a:\r\n- 1', 'a:\r\n- 1\r\n- b: v\r\n'],
    ['into brackets', 'a: [1] # one\n', 'a: [1, { "b": "v" }] # one\n'],
    ['to an empty list', 'a: []\n', 'a:\n  - b: v\n'],
    ['to a new list', 'z: 2\n', 'z: 2\na:\n  - b: v\n'],
  ])('adds an item %s', (_, before, after) => {
    expect(withItem(before, ['a'], { b: 'v' })).toBe(after);
  });

  it('refuses a list that another key shares', () => {
    expect(() => withItem('a: &list [1]\nz: *list\n', ['a'], 2)).toThrow("can't add to a without changing");
  });
});

describe('withValue', () => {
  it.each([
    [
      'after the last key, before the comment of the next',
      'a:\n  x: 1 # one\n# next\nz: 2\n',
      'a:\n  x: 1 # one\n  b: v\n# next\nz: 2\n',
    ],
    ['in place of a value, whose comment stays', 'a:\n  b: old # why\n', 'a:\n  b: v # why\n'],
    ['into a key without a value', 'a:\nz: 2\n', 'a:\n  b: v\nz: 2\n'],
    ['into braces', 'a: { x: 1 } # one\n', 'a: { x: 1, "b": "v" } # one\n'],
    ['into empty braces', 'a: {}\n', 'a: { "b": "v" }\n'],
    ['with the indentation and line breaks of the file', 'a:\r\n    x: 1\r\n', 'a:\r\n    x: 1\r\n    b: v\r\n'],
    [
      'after a text of several lines',
      'a:\n  x: |\n    one\n    two\nz: 2\n',
      'a:\n  x: |\n    one\n    two\n  b: v\nz: 2\n',
    ],
    ['into a file that has only a comment', '# empty\n', '# empty\na:\n  b: v\n'],
    ['beside a merged anchor', 'c: &c { x: 1 }\na:\n  <<: *c\n', 'c: &c { x: 1 }\na:\n  <<: *c\n  b: v\n'],
  ])('sets a key %s', (_, before, after) => {
    expect(withValue(before, ['a', 'b'], 'v')).toBe(after);
  });

  it('sets and removes keys of an item in a list', () => {
    const text = 'nodes:\n  - name: a\n  - password: x\n    name: b\n';
    expect(withValue(text, ['nodes', 0, 'user'], 'u')).toContain('- name: a\n    user: u\n  - ');
    expect(withoutKey(text, ['nodes', 1, 'password'])).toBe('nodes:\n  - name: a\n  - name: b\n');
  });

  it.each([
    ['an anchor that is used elsewhere', 'a: &a\n  x: 1\nz: *a\n'],
    ['an alias', 'z: &z\n  x: 1\na: *z\n'],
  ])('refuses to change %s', (_, text) => {
    expect(() => withValue(text, ['a', 'b'], 'v')).toThrow("can't set a.b without changing other values");
  });
});

describe('for any file', () => {
  const key = fc.constantFrom('a', 'b', 'c.d', 'swarm:environment');
  const leaf = fc.oneof(fc.string(), fc.constantFrom('one\ntwo\n', '1.10', 'no', '2026-12-26'), fc.integer());
  const tree = fc.letrec((tie) => ({
    map: fc.dictionary(key, fc.oneof({ maxDepth: 3 }, leaf, fc.array(leaf), tie('map')), {
      minKeys: 1,
      noNullPrototype: true,
    }),
  })).map;
  const style = fc.record({ indent: fc.constantFrom(2, 4), collectionStyle: fc.constantFrom('block', 'flow') });
  const file = fc
    .tuple(tree, style, fc.constantFrom('\n', '\r\n'))
    .map(([value, options, newline]) => `# top\n${stringify(value, options)}`.replaceAll('\n', newline));

  it('withValue sets that key, and no other', async () => {
    await fc.assert(
      fc.property(file, fc.array(key, { minLength: 1, maxLength: 4 }), leaf, (text, keys, value) => {
        const before = parseEnvironmentFile(text);
        fc.pre(keys.every((_, index) => !Array.isArray(valueAt(before, keys.slice(0, index)))));
        expect(parseEnvironmentFile(withValue(text, keys, value))).toEqual(changedAt(before, keys, value));
      }),
      RUNS,
    );
  });

  it('withoutKey gives back the text from before a new key was set', async () => {
    await fc.assert(
      fc.property(file, fc.array(key, { maxLength: 2 }), leaf, (text, below, value) => {
        const keys = ['new', ...below];
        expect(withoutKey(withValue(text, keys, value), keys)).toBe(text);
      }),
      RUNS,
    );
  });
});

describe('the name of a secret', () => {
  const environment = { nodes: [{ name: 'alpha' }, { name: 'b.lan' }] };

  it.each([
    ['shop/tls.key', ['stacks', 'shop', 'secrets', 'tls.key']],
    ['backup.credentials.AWS_ACCESS_KEY_ID', ['backup', 'credentials', 'AWS_ACCESS_KEY_ID']],
    ['registries["a.lan:5000"].password', ['registries', 'a.lan:5000', 'password']],
    ['nodes.alpha.sudoPassword', ['nodes', 0, 'sudoPassword']],
    ['nodes["b.lan"].password', ['nodes', 1, 'password']],
  ])('%s stands for %j', (name, keys) => {
    expect([keysOfSecret(name, environment), nameOfSecret(keys, environment)]).toEqual([keys, name]);
  });

  it('is either refused, or means the same keys after it is written again', async () => {
    const name = fc.string({ unit: fc.constantFrom('a', 'nodes', '.', '/', '[', ']', '"', '0', ' ', '["', '"]') });
    await fc.assert(
      fc.property(name, (text) => {
        const keys = keysOfSecret(text, environment);
        expect(keys && keysOfSecret(nameOfSecret(keys, environment), environment)).toEqual(keys);
      }),
      { ...RUNS, numRuns: 2000 },
    );
  });
});

it('writes a text of several lines in one line, which Pulumi keeps when it adds its salt', () => {
  expect(withValue('a: 1\n', ['key'], 'first\nsecond\n')).toBe('a: 1\nkey: "first\\nsecond\\n"\n');
});

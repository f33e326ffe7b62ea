import { encryptedPaths } from '../../../../config/file/encrypted';
import { environmentIn, parseEnvironmentFile } from '../../../../config/file/environment-file';
import { lines } from '../../../support/compose/extremes';
import { timed } from '../../../support/timed';

const value = (text: string): unknown => environmentIn(parseEnvironmentFile(text));

test('an environment is read however its YAML is written', () => {
  expect(value('config:\n  swarm:environment:\n    nodes: []\n')).toEqual({ nodes: [] });
  expect(value('{"config": {"swarm:environment": {"nodes": []}}}')).toEqual({ nodes: [] });
  expect(value('# why\rconfig:\r  swarm:environment:\r    nodes: []\r')).toEqual({ nodes: [] });
  expect(value('')).toBeUndefined();
  expect(value('config:\n  swarm:environment: { nodes: [] }\n---\n')).toEqual({ nodes: [] });
});

test.each([
  [
    'config: {}\n---\nnotes: [one]\n',
    'line 2: a second YAML document begins here; an environment file must have only one',
  ],
  ['config:\n  password: hunter2\n  password: hunter3\n', 'line 3: not valid YAML (DUPLICATE_KEY)'],
  [
    'config:\n  password: *hunter2\n',
    /^line 2: an alias has no anchor before it; put text that begins with \* in quotes$/,
  ],
  ['a: &a {<<: *a}\n', 'line 1: an alias refers to a value that contains it'],
  ['config:\n\ta: 1\n', 'line 2: not valid YAML: indent with spaces instead of tabs'],
  ['config:\u00a0{}\nb: 1\n', 'line 1: not valid YAML: a no-break space follows the colon'],
  ['```yaml\nconfig: {}\n```\n', 'line 1: not valid YAML: remove the lines with ```'],
  ['config:\n  password: "hunter2\n', /^line \d: not valid YAML \([A-Z_]+\)$/],
])('%j is refused with its line number, and nothing of it is quoted', (text, message) => {
  expect(() => parseEnvironmentFile(text)).toThrow(message);
});

test.each([
  [
    'aliases',
    lines(10, (n) => `x${n}: &a${n} [${(n === 0 ? 'a,' : `*a${n - 1},`).repeat(9)}]`),
    'line 6: aliases expand to more than',
  ],
  ['levels', '['.repeat(10_000), 'line 1: nested deeper than the limit of 100 levels'],
  ['bytes', '#'.repeat(3_000_000), 'line 1: larger than the limit of 2 MB'],
])('a file with too many %s is refused', (_, text, message) => {
  expect(() => parseEnvironmentFile(text)).toThrow(message);
});

test('encrypted values that come by a merge key are found where they are used', () => {
  const shared = 'x: &x\n  PASSWORD:\n    secure: v1:abc\n';
  const stack = '{ web: { variables: { <<: *x } } }';
  expect(encryptedPaths(value(`${shared}config:\n  swarm:environment:\n    stacks: ${stack}\n`))).toEqual([
    ['stacks', 'web', 'variables', 'PASSWORD'],
  ]);
});

describe('a long file', () => {
  const timeFor = (text: string): number => timed(() => parseEnvironmentFile(text)).milliseconds;

  it.each<[string, (count: number) => string]>([
    ['keys', (count) => lines(count, (index) => `key${index}: value`)],
    [
      'nodes with shared labels',
      (count) => `x: &x { a: 1 }\nnodes:\n${lines(count, () => '  - { labels: *x, <<: *x }')}`,
    ],
  ])('takes four times as long for four times as many %s, not sixteen', (_, text) => {
    timeFor(text(1000));
    expect(timeFor(text(12_000))).toBeLessThan(10 * timeFor(text(3000)));
  });
});

// The results are those that a program gets from Pulumi 3.259.
test.each([
  [
    'a',
    '[0755, 0o755, 0x1F, 0X1f, 0b11, -017, 089, 1_000, 1_0.5, 1e3]',
    [493, 493, 31, 31, 3, -15, 89, 1000, 10.5, 1000],
  ],
  ['a', '[22:22, _1, "010", !!str 010, yes, off, True]', ['22:22', '_1', '010', '010', 'yes', 'off', true]],
  ['pull', '2026-1-2', '2026-01-02 00:00:00 +0000 UTC'],
  ['pull', '2026-11-21T10:00:00Z', '2026-11-21 10:00:00 +0000 UTC'],
  ['pull', '2026-11-21 10:00:00', '2026-11-21 10:00:00 +0000 UTC'],
  ['pull', '2026-11-21t10:00:00.50+02:00', '2026-11-21 10:00:00.5 +0200 +0200'],
  ['pull', '"2026-11-21"', '2026-11-21'],
])('%s: %s is read as Pulumi reads it', (key, text, expected) => {
  expect(parseEnvironmentFile(`${key}: ${text}`)).toEqual({ [key]: expected });
});

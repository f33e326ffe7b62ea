import * as fc from 'fast-check';
import { isNearlyFull, parseUsage, usageCells } from '../../../core/hosts/usage';

const ASKED = { begin: 1_000_000, end: 1_002_500 };
const GB = 1e9;

describe('the usage of a machine', () => {
  it('has the disk that is nearly full, although a large one has a greater share in use', () => {
    const text = 'disk=990000000 10000000 1% /\ndisk= 9200000 800000 - /mnt/docker data\n';
    expect(parseUsage(text, ASKED).disk?.path).toBe('/mnt/docker data');
  });

  it.each([
    [1001, 0],
    [1062, 60],
    [940, -60],
  ])('doesn’t count the time of the answer for a clock at %i', (clock, ahead) => {
    expect(parseUsage(`clock=${clock}\n`, ASKED).clockAheadSeconds).toBe(ahead);
  });

  it('has no default for logs if the engine’s settings can’t be read', () => {
    expect(parseUsage('logs=Permission denied \n', ASKED).logDefault).toBeUndefined();
  });

  it('has no figure that isn’t a number, whatever the machine prints', async () => {
    const keys = ['clock=', 'load=', 'processors=', 'MemTotal:', 'MemAvailable:', 'disk='];
    const words = fc.string({ unit: fc.constantFrom('0', '7 ', '0 ', '1.5 ', '9% ', '- ', '/', 'x', '9'.repeat(400)) });
    const line = fc.tuple(fc.constantFrom(...keys), words).map((parts) => parts.join(''));
    const property = fc.property(fc.array(line), (lines) => {
      expect(usageCells(parseUsage(lines.join('\n'), ASKED)).join(' ')).not.toMatch(/NaN|Infinity|undefined/);
    });
    await fc.assert(property, { seed: 45, numRuns: 2000 });
  });
});

it.each([
  ['a small disk with little room', { used: 3.7 * GB, free: 0.3 * GB }, true],
  ['a small disk that is half empty', { used: 2 * GB, free: 2 * GB }, false],
  ['a large disk with a twentieth left', { used: 950 * GB, free: 50 * GB }, false],
  ['an empty disk without inodes', { used: GB, free: 50 * GB, inodesUsed: 0.99 }, true],
])('nearly full: %s', (_, disk, expected) => {
  expect(isNearlyFull({ path: '/', inodesUsed: 0, ...disk })).toBe(expected);
});

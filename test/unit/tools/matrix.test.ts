import * as fc from 'fast-check';
import { testFiles } from '../../../tools/matrix/files';
import { choose, divide, estimate, longestFirst, remaining } from '../../../tools/matrix/plan';
import { labAddressOf } from '../../support/story/addresses';

const ALL = ['dev', 'quorum', 'storage'];

describe('the test files of make test-all', () => {
  it('have a name each: of two with the same name, only one would run', () => {
    expect(testFiles().get('database')).toBe('test/matrix/data/database.test.ts');
    expect(() => testFiles(['test/e2e', 'test/e2e'])).toThrow('have the same name');
  });

  it.each(['name', 'subnet'] as const)('have labs with a %s of their own, as two run at the same time', (part) => {
    const values = [...testFiles().values()].map((file) => labAddressOf(file)[part]);
    expect(values.filter((value, index) => values.indexOf(value) !== index)).toEqual([]);
  });

  it('are all, or those asked for; an unknown name is refused with the names there are', () => {
    expect(choose(ALL, [])).toEqual(ALL);
    expect(choose(ALL, ['storage', 'quorum'])).toEqual(['quorum', 'storage']);
    expect(() => choose(ALL, ['quorom'])).toThrow('unknown test file quorom; available: dev quorum storage');
  });

  it('include those with emulated processors only on request', () => {
    expect(choose([...ALL, 'odroid'], [])).toEqual(ALL);
    expect(choose([...ALL, 'odroid'], ['odroid'])).toEqual(['odroid']);
  });

  it('are those that have not passed yet, and all again once all have', () => {
    expect(remaining(ALL, ['dev'])).toEqual(['quorum', 'storage']);
    expect(remaining(ALL, ALL)).toEqual(ALL);
  });

  it('begin with the longest; one that was never measured counts two minutes', () => {
    expect(longestFirst(ALL, { dev: 30, storage: 600 })).toEqual(['storage', 'quorum', 'dev']);
  });

  it('run at the same time, except those that assert how long something takes', () => {
    expect(divide(['incidents', ...ALL])).toEqual({ together: ALL, alone: ['incidents'] });
  });

  it('take at least their share of the time, and no longer than one after the other', async () => {
    const durations = fc.dictionary(fc.constantFrom('a', 'b', 'c', 'd', 'e'), fc.integer({ min: 1, max: 900 }));
    const check = (seconds: Record<string, number>, atOnce: number): void => {
      const total = Object.values(seconds).reduce((sum, one) => sum + one, 0);
      const expected = estimate(longestFirst(Object.keys(seconds), seconds), seconds, atOnce);
      expect(expected).toBeGreaterThanOrEqual(Math.max(total / atOnce, ...Object.values(seconds)));
      expect(expected).toBeLessThanOrEqual(total);
    };
    await fc.assert(fc.property(durations, fc.integer({ min: 1, max: 4 }), check), { seed: 1, numRuns: 100 });
  });
});

/** Drawing, writing and shrinking histories. */
import * as fc from 'fast-check';
import { LAYOUTS } from '../support/histories/database';
import {
  FIRST_SEED_WITH_GUEST,
  formatHistory,
  type History,
  historyOf,
  parseHistory,
  shrink,
} from '../support/histories/history';
import { KINDS, Situation } from '../support/histories/steps';

const from = (first: number, length: number): History[] =>
  Array.from({ length }, (_, index) => historyOf(first + index));
const [alone, withGuest] = [from(0, 300), from(FIRST_SEED_WITH_GUEST, 50)];
const histories = [...alone, ...withGuest];

it('a seed always gives the same history', () => {
  expect(historyOf(7)).toEqual(histories[7]);
  expect(new Set(histories.map(formatHistory)).size).toBe(histories.length);
});

it('histories have one to five nodes, 10 to 30 steps, and every kind of step', () => {
  const lengths = histories.map(({ steps }) => steps.length);
  expect([Math.min(...lengths), Math.max(...lengths)]).toEqual([10, 30]);
  expect(new Set(histories.map(({ managers, workers }) => managers + workers))).toEqual(new Set([1, 2, 3, 4, 5]));
  const kinds = histories.flatMap(({ steps }) => steps.map((step) => step.split(' ')[0]));
  expect(new Set(kinds)).toEqual(new Set(Object.keys(KINDS)));
});

it('only the upper half of the seeds gives histories with a guest', () => {
  expect(alone.map(formatHistory).join()).not.toMatch(/guest|preview/);
  expect(new Set(withGuest.map(({ steps }) => steps[0]))).toEqual(new Set(['guest-up']));
});

it('histories have every layout of the database, and no other', () => {
  expect(new Set(histories.map(({ layout }) => layout))).toEqual(new Set(Object.keys(LAYOUTS)));
  expect(() => parseHistory('1+0 below: up')).toThrow(
    'below is none of the layouts: plain, exact, above, unmounted, folder, compose',
  );
});

it('the files always have an odd number of managers, and an active node', () => {
  for (const { steps, ...start } of histories) {
    const now = new Situation(start);
    for (const step of steps) {
      now.take(step);
      expect(now.files.nodes.filter(({ role }) => role === 'manager').length % 2).toBe(1);
      expect(now.files.nodes.some(({ availability }) => availability === 'active')).toBe(true);
    }
  }
});

it('a history is read as it was written', () => {
  expect(histories.map(formatHistory).map(parseHistory)).toEqual(histories);
});

it('a step that isn’t possible is refused', async () => {
  expect(() => parseHistory('1+0: source, off node2')).toThrow('step 2 isn’t possible there: off node2');
  const word = fc.oneof(fc.string(), fc.constantFrom('constructor', '__proto__', 'up now'));
  await fc.assert(
    fc.property(
      word.filter((text) => /^[^,]*[^,\s][^,]*$/.test(text) && !Object.hasOwn(KINDS, text.trim())),
      (text) => {
        expect(() => parseHistory(`1+0: ${text}`)).toThrow(RangeError);
      },
    ),
    { seed: 1 },
  );
});

it('shrinking keeps only the steps and nodes that the failure needs', async () => {
  const long = parseHistory(
    '3+2 above: secret, add-stack, up, off node2, prune, drain node4, break blog, source, status, up',
  );
  const fails = (history: History) => Promise.resolve(/off node2.*break blog.*up$/.test(formatHistory(history)));
  expect(formatHistory(await shrink(long, fails))).toBe('1+1: add-stack, off node2, break blog, up');
});

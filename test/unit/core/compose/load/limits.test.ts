import { BEYOND, GROWING } from '../../../../support/compose/extremes';
import { parseApplication, problemsIn } from '../../../../support/compose/judge';
import { timed } from '../../../../support/timed';
import { problemsOf, serviceWith } from '../fixtures/read';

it.each(Object.entries(BEYOND))(
  'a stack with %s is refused within two seconds, by one problem',
  (_, [make, message]) => {
    const application = make();
    const { result, milliseconds } = timed(() => problemsIn(application));
    expect(result).toEqual([expect.stringMatching(message)]);
    expect(milliseconds).toBeLessThan(2000);
  },
);

it.each(Object.entries(GROWING))('eight times as many %s take far less than 64 times as long', (_, make) => {
  const timeFor = (count: number): number => {
    const application = make(count);
    const { result, milliseconds } = timed(() => {
      const { problems, dependents } = parseApplication(application);
      dependents(['A']);
      return problems;
    });
    expect(result).toEqual([]);
    return milliseconds;
  };
  // The smaller size four times, as a single run is too short to measure.
  const small = [200, 200, 200, 200].map(timeFor).reduce((sum, time) => sum + time) / 4;
  expect(timeFor(1600)).toBeLessThan(24 * small);
});

it.each([
  ['the name of a service', `services:\n  ${'a'.repeat(60)}.: {image: a}`],
  ['a constraint', serviceWith(`deploy: {placement: {constraints: ["a${' '.repeat(50_000)}b"]}}`)],
  ['a mount', serviceWith(`volumes: ["a:${'/'.repeat(100_000)}b"]`)],
  ['a key', serviceWith(`? ${'a'.repeat(500_000)}`)],
])('a long text as %s is refused at once', (_, text) => {
  const { result, milliseconds } = timed(() => problemsOf(text));
  expect(result).toHaveLength(1);
  expect(milliseconds).toBeLessThan(2000);
});

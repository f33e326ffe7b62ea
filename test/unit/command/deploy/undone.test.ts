import { causeIn, recordAfter } from '../../../../command/deploy/undone';

const urn = (name: string): string => `urn:pulumi:home::swarm::swarm:index:Stack::${name}`;
const stored = { time: '2026-01-01T00:00:00Z', steps: [{ urn: urn('shop'), error: 'old' }, { urn: urn('blog') }] };
const failure = { undone: [{ urn: urn('shop'), error: 'new' }], isThrough: true };

it.each<[string, string[], typeof failure | undefined, object[] | undefined]>([
  ['a whole run that succeeds', ['--refresh'], undefined, undefined],
  ['a run for one stack', ['--exclude', `*${urn('blog')}`], undefined, [{ urn: urn('blog') }]],
  ['a run for one stack, with nothing else left to change', ['--exclude', urn('other')], undefined, undefined],
  ['a run with a target', ['--target', urn('shop')], undefined, [{ urn: urn('blog') }]],
  ['a failure after which all else was done', [], failure, failure.undone],
  [
    'a failure that has stopped the run',
    [],
    { ...failure, isThrough: false },
    [...failure.undone, { urn: urn('blog') }],
  ],
])('the record of what is undone follows %s', (_, options, outcome, steps) => {
  expect(recordAfter(stored, options, outcome)?.steps).toEqual(steps);
});

it('an interruption stays on record until a whole run succeeds', () => {
  const interrupted = recordAfter(undefined, [], { undone: [], isThrough: false });
  expect(interrupted?.steps).toEqual([]);
  expect([recordAfter(interrupted, ['--exclude', urn('blog')]), recordAfter(interrupted, [])]).toEqual([
    interrupted,
    undefined,
  ]);
});

it('the cause of a failure is one printable line', () => {
  expect(causeIn('\x1b[31mnode2: building failed: \x07exit code 2\n  fix: correct it\x1b[0m')).toBe(
    'node2: building failed: \\u0007exit code 2',
  );
  expect(causeIn('x'.repeat(5000))).toHaveLength(401);
});

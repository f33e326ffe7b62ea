import { recordAfter } from '../../../../command/deploy/unfinished-steps';
import { recordedFailure, stillUnfinished, withoutStep, withSteps } from '../../../../core/swarm/releases/unfinished';

const urn = (name: string): string => `urn:pulumi:home::swarm::swarm:index:Stack::${name}`;
const stored = { time: '2026-01-01T00:00:00Z', steps: [{ urn: urn('shop'), error: 'old' }, { urn: urn('blog') }] };
const failure = { unfinishedSteps: [{ urn: urn('shop'), error: 'new' }], hasFinishedOtherSteps: true };

it.each<[string, string[], typeof failure | undefined, object[] | undefined]>([
  ['a whole run that succeeds', ['--refresh'], undefined, undefined],
  ['a run for one stack', ['--exclude', `*${urn('blog')}`], undefined, [{ urn: urn('blog') }]],
  ['a run for one stack, with nothing else left to change', ['--exclude', urn('other')], undefined, undefined],
  ['a run with a target', ['--target', urn('shop')], undefined, [{ urn: urn('blog') }]],
  ['a failure after which all else was done', [], failure, failure.unfinishedSteps],
  [
    'a failure that has stopped the run',
    [],
    { ...failure, hasFinishedOtherSteps: false },
    [...failure.unfinishedSteps, { urn: urn('blog'), time: stored.time }],
  ],
])('the record of what is undone follows %s', (_, options, outcome, steps) => {
  expect(recordAfter(stored, options, outcome)?.steps).toEqual(steps);
});

it('a stack keeps the cause of its failure while a failed build keeps the next run from it', () => {
  const image = { urn: urn('image'), error: 'no such file' };
  const outcome = { unfinishedSteps: [image, { urn: urn('shop') }], hasFinishedOtherSteps: true };
  expect(recordAfter(stored, [], outcome)?.steps).toEqual([
    image,
    { urn: urn('shop'), error: 'old', time: stored.time },
  ]);
});

it('an interruption stays on record until a whole run succeeds', () => {
  const interrupted = recordAfter(undefined, [], { unfinishedSteps: [], hasFinishedOtherSteps: false });
  expect(interrupted?.steps).toEqual([]);
  expect([recordAfter(interrupted, ['--exclude', urn('blog')]), recordAfter(interrupted, [])]).toEqual([
    interrupted,
    undefined,
  ]);
});

it('a new failure doesn’t bring back the steps that a run without changes has repaired', () => {
  const wiki = { urn: urn('wiki'), error: 'new' };
  const record = withSteps(stored, [wiki]);
  const wasDeployedSince = (time: string): boolean => time === stored.time;
  expect(stillUnfinished(record, () => false)?.steps).toHaveLength(3);
  expect(stillUnfinished(record, wasDeployedSince)?.steps).toEqual([wiki]);
  expect(stillUnfinished(withoutStep(record, wiki.urn), wasDeployedSince)).toBeUndefined();
});

const causeIn = (text: string, summary?: string): string => recordedFailure(text, { summary }).error;

it('the cause of a failure is one printable line', () => {
  expect(causeIn('\x1b[31mnode2: building failed: \x07exit code 2\n  fix: correct it\x1b[0m')).toBe(
    'node2: building failed: \\u0007exit code 2',
  );
  expect(causeIn('x'.repeat(5000))).toHaveLength(401);
  expect(causeIn('this run would change services\n  stack app')).toBe('this run would change services\nstack app');
});

it('the cause of a failed release keeps its lines, and its end however long it is', () => {
  const causeWith = (log: string): string => causeIn('the whole error', `shop_db has failed\n${log}rolled back`);
  expect(causeWith('  no table\n  \n')).toBe('shop_db has failed\n  no table\nrolled back');
  expect(causeWith('  x\n'.repeat(99))).toMatch(/^shop_db has failed\n(.*\n){19}rolled back$/);
});

it('an interrupted run forgets the earlier failure of a stack that it has released', () => {
  const record = recordAfter(stored, [], { ...failure, hasFinishedOtherSteps: false }, new Set([urn('blog')]));
  expect(record?.steps).toEqual(failure.unfinishedSteps);
});

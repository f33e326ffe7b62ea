import { deploymentsAmong, type Update } from '../../../command/project/state/history';

/** @param digit all digits of its commit */
function update(digit: string, { environment, ...others }: Partial<Update> = {}): Update {
  return {
    kind: 'update',
    result: 'succeeded',
    startTime: 1,
    resourceChanges: { update: 1 },
    environment: { 'git.head': digit.repeat(40), ...environment },
    ...others,
  };
}

const FAILED = { result: 'failed' };
const ONLY = { environment: { 'pulumi.flag.exclude': 'set' } };

it.each<[string, Update[], string]>([
  ['none for a new environment', [], ''],
  ['that of the last update, even without changes', [update('2', { resourceChanges: { same: 9 } }), update('1')], '2'],
  ['not that of a refresh', [update('2', { kind: 'refresh' }), update('1')], '1'],
  ['not that of a failure without changes', [update('2', { ...FAILED, resourceChanges: null }), update('1')], '1'],
  ['also that of a failure with changes', [update('2', FAILED), update('1')], '21'],
  ['that of a first update that has failed', [update('1', FAILED)], '1'],
  ['also that of the last run with --only', [update('3', ONLY), update('2', ONLY), update('1')], '31'],
  ['none after a destroy', [update('2', { kind: 'destroy' }), update('1')], ''],
  ['none after an update from a folder without git', [{ ...update('2'), environment: null }, update('1')], ''],
  ['nothing that is no hash', [update('-')], ''],
])('the deployed commits are %s', (_, updates, digits) => {
  expect(
    deploymentsAmong(updates)
      .map(({ commit }) => commit[0])
      .join(''),
  ).toBe(digits);
});

it('reads the time from Pulumi’s files and from its output', () => {
  const times = [90, '1970-01-01T00:01:30.000Z'].map((startTime) => deploymentsAmong([update('1', { startTime })]));
  expect(times).toMatchObject([[{ startTime: 90 }], [{ startTime: 90 }]]);
});

import { ApiError } from '../../../../core/docker/engine-api';
import { type FailureCode, StepError } from '../../../../core/errors';
import { TimeLimitError } from '../../../../core/time-limit';
import { mayComeBack, NoManager } from '../../../../operations/no-manager';

const managers = ['a', 'b'].map((name) => ({ name, address: name, connection: { host: name } }));
const failure = (kind: FailureCode): StepError =>
  new StepError({ subject: 'a', step: 'x', code: kind, cause: 'no', fix: `fix of ${kind}` });

describe('a swarm without a working manager', () => {
  it.each<FailureCode>(['login', 'credentials', 'host-key'])(
    'gets the advice for a refusal (%s), and no further attempt',
    (kind) => {
      const error = new NoManager(managers, [failure(kind), failure(kind)]);
      expect([error.parts.fix, mayComeBack(error)]).toEqual([`fix of ${kind}`, false]);
    },
  );

  it('is waited for if one manager is down, with the fix for another that refuses the login', () => {
    const error = new NoManager(managers, [failure('unreachable'), failure('login')]);
    expect([error.parts.fix, mayComeBack(error)]).toEqual(['fix of login', true]);
  });

  it('gets no message about quorum if its only manager is off', () => {
    const { message } = new NoManager(managers.slice(0, 1), [failure('unreachable')]);
    expect(message).toContain('fix: start the machine, or Docker on it');
    expect(message).not.toContain('quorum');
  });

  it('gets the fix to start its managers if it has no leader, even if one refuses the login', () => {
    const error = new NoManager(managers, [failure('login'), new ApiError('b', 'x', 500, 'no leader')]);
    expect(error.parts.fix).toContain('start the managers that are down');
  });
});

it('managers count as off if their logins reach the time limit, but not if one is refused', () => {
  const areAllOff = (second: Error): boolean => new NoManager(managers, [new TimeLimitError(15), second]).areAllOff;
  expect([areAllOff(new TimeLimitError(15)), areAllOff(failure('login'))]).toEqual([true, false]);
});

import { ApiError } from '../../../core/docker/engine-api';
import { type FailureKind, StepError } from '../../../core/errors';
import { mayComeBack, NoManager } from '../../../provider/shared/no-manager';

const managers = ['a', 'b'].map((name) => ({ name, address: name, connection: { host: name } }));
const failure = (kind: FailureKind): StepError =>
  new StepError({ machine: 'a', step: 'x', kind, cause: 'no', fix: `fix of ${kind}` });

describe('a swarm without a manager that works', () => {
  it.each<FailureKind>(['login', 'credentials', 'host-key'])(
    'gets the advice for a refusal (%s), and no further attempt',
    (kind) => {
      const error = new NoManager(managers, [failure(kind), failure(kind)]);
      expect([error.parts.fix, mayComeBack(error)]).toEqual([`fix of ${kind}`, false]);
    },
  );

  it('is waited for if one manager is down, with the advice for the one that refuses', () => {
    const error = new NoManager(managers, [failure('unreachable'), failure('login')]);
    expect([error.parts.fix, mayComeBack(error)]).toEqual(['fix of login', true]);
  });

  it('needs its managers started if it has no leader, whoever else refuses', () => {
    const error = new NoManager(managers, [failure('login'), new ApiError('b', 'x', 500, 'no leader')]);
    expect(error.parts.fix).toContain('start the managers that are down');
  });
});

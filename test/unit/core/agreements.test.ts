import { withAgreement } from '../../../core/agreements';

afterEach(() => {
  jest.restoreAllMocks();
});

it.each([
  [{ SWARM_TAKE_FROM: 'shop/prod' }, 'SWARM_ALLOW_TAKEOVER'],
  [{ SWARM_ALLOW_TAKEOVER: 'live', SWARM_ALLOW_VOLUME_LOSS: 'another environment' }, { takeFrom: 'shop/prod' }],
] as const)('a printed fix keeps the agreements of a run with %j', (variables, added) => {
  jest.replaceProperty(process, 'env', variables);
  expect(withAgreement(added, 'live', 'up')).toBe('SWARM_TAKE_FROM=shop/prod SWARM_ALLOW_TAKEOVER=live up');
});

import { Agreements } from '../../../core/agreements';

it.each([
  [{ SWARM_TAKE_FROM: 'shop/prod' }, 'SWARM_ALLOW_TAKEOVER'],
  [{ SWARM_ALLOW_TAKEOVER: 'live', SWARM_ALLOW_VOLUME_LOSS: 'another environment' }, { takeFrom: 'shop/prod' }],
] as const)('a printed fix keeps the agreements of a run with %j', (variables, added) => {
  const fix = new Agreements('live', variables).commandWith(added, 'up');
  expect(fix).toBe('SWARM_TAKE_FROM=shop/prod SWARM_ALLOW_TAKEOVER=live up');
});

it.each([
  ['live', true],
  ['live:shop_files,shop_data', true],
  ['live:shop_files', false],
  ['staging', false],
  ['staging:shop_data', false],
  [undefined, false],
])('SWARM_ALLOW_EMPTY_VOLUMES=%s lets live start without shop_data: %s', (value, isAllowed) => {
  expect(new Agreements('live', { SWARM_ALLOW_EMPTY_VOLUMES: value }).allowsStartWithout('shop_data')).toBe(isAllowed);
});

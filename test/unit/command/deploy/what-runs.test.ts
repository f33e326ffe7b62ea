import { describeStackNow, type StackNow } from '../../../../command/deploy/summary/what-runs';
import { type Health } from '../../../../operations/health/verdict';

const services = [
  { Name: 'shop_web', Mode: { Replicated: {} } },
  { Name: 'shop_migrate', Mode: { ReplicatedJob: {} } },
];
const SHOP = { name: 'shop', release: { number: 7, commit: '3f2a90c Fix it', services }, urls: ['https://a.org/'] };

function line(stack: Partial<StackNow>, running = 2, findings: object[] = []): string {
  const web = { name: 'shop_web', stack: 'shop', running, desired: 2 };
  const health = { services: [web, { name: 'shop_migrate', stack: 'shop', running: 0, desired: 1 }], findings };
  return describeStackNow({ ...SHOP, ...stack } as StackNow, health as Health);
}

it('a release is live at its sites, also beside the failed migration of the next release', () => {
  expect(line({})).toBe('shop: release 7 (3f2a90c) is live at https://a.org/');
  expect(line({ isOld: true })).toBe('shop: release 7 (3f2a90c) is still live at https://a.org/');
});

it('a release is not called live if a service lacks tasks, can’t be reached, or was not rolled back', () => {
  expect(line({}, 1)).toMatch(/is deployed; not working fully: shop_web \(1\/2\)$/);
  expect(line({}, 2, [{ severity: 'problem', services: ['shop_web'] }])).toMatch(/not working fully: shop_web$/);
  expect(line({ isOld: true, differing: ['shop_web'] })).toMatch(
    /the last good one; not back at that release: shop_web$/,
  );
});

it('a stack whose first deployment has failed lists what runs', () => {
  expect(line({ release: undefined })).toBe('shop: has no release yet; running: shop_web');
  expect(line({ release: undefined }, 0)).toBe('shop: has no release yet; none of its services runs');
});

it('a stack that isn’t in the state lists what runs too', () => {
  const health = {
    services: [
      { name: 'shop_db', running: 1 },
      { name: 'shopping_db', running: 1 },
    ],
  } as Health;
  expect(describeStackNow({ name: 'shop', urls: [] }, health)).toBe('shop: has no release yet; running: shop_db');
});

import { mayBePublic } from '../../../core/hosts/public-hosts';

it.each(['198.51.100.7', '2001:db8::7', '172.32.0.1', '100.128.0.1', 'alpha', 'lan.example.org'])(
  '%s may be public',
  (host) => {
    expect(mayBePublic(host)).toBe(true);
  },
);

it.each([
  '10.0.0.1',
  '172.16.0.1',
  '192.168.0.1',
  '100.64.0.1',
  'fd7a:115c:a1e0::1',
  'fe80::1%eth0',
  'a.local',
  'b.home.arpa',
  'c.tail1234.ts.net',
])('%s is in a private network', (host) => {
  expect(mayBePublic(host)).toBe(false);
});

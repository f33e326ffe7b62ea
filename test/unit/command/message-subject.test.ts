import { withoutHashes, withSubject } from '../../../command/screen/messages';

it.each([
  ['creates services traefik, whoami', 'traefik: creates services traefik, whoami'],
  ['traefik_whoami pauses', 'traefik_whoami pauses'],
])('the note "%s" names its stack once', (text, line) => {
  expect(withSubject({ urn: 'urn:pulumi:dev::swarm::swarm:index:Stack::traefik', severity: 'info', text })).toBe(line);
});

it.each([
  ['', '', 'new build'],
  ['', '-from-staging', 'new image from staging'],
  ['-from-staging', '', 'new build'],
])('the change from a hash with "%s" to one with "%s" is called "%s"', (before, after, words) => {
  const image = (digit: string): string => `localhost:0/shop-web:${digit.repeat(16)}`;
  expect(withoutHashes(`image: ${image('a')}${before} => ${image('b')}${after} (…)`)).toBe(`image: ${words} (…)`);
});

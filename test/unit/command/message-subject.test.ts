import { withSubject } from '../../../command/screen/messages';

it.each([
  ['creates services traefik, whoami', 'traefik: creates services traefik, whoami'],
  ['traefik_whoami pauses', 'traefik_whoami pauses'],
])('the note "%s" names its stack once', (text, line) => {
  expect(withSubject({ urn: 'urn:pulumi:dev::swarm::swarm:index:Stack::traefik', severity: 'info', text })).toBe(line);
});

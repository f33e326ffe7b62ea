/** What swarm, or the engines of an environment, don't take of a stack. */
import { complaints, lab, type Keys } from '../../../support/complaints';
import { makeHome, removeHome } from '../../../support/environment-file';

const web = (more = ''): string => `services: { web: { image: 'web:1'${more} } }\n`;

let home: string;
beforeAll(() => {
  home = makeHome({
    'inline.yaml': `${web()}configs: { none: { content: '\${TEXT}' } }\nsecrets: { key: {}, other: {} }\n`,
    'subpath.yaml':
      web(', volumes: [{ type: volume, source: v, target: /v, volume: { subpath: a } }]') + 'volumes: { v: }\n',
  });
});
afterAll(() => {
  removeHome(home);
});

const complain = (fields: string, more: Keys = {}): string[] =>
  complaints(lab({ ...more, stacks: `{ home: { ${fields} } }` }), home);

it('a config that a variable leaves empty, and an empty secret of the environment, are refused', () => {
  expect(complain('compose: HOME/inline.yaml, variables: { TEXT: "" }, secrets: { key: "", other: x }')).toEqual([
    'Pulumi.test.yaml: swarm:environment.stacks.home.secrets.key: is empty, but swarm needs at least one byte',
    'HOME/inline.yaml:2: configs.none.content: is empty, but swarm needs at least one byte',
  ]);
});

it('a compose key that the pinned Docker version ignores is refused', () => {
  const withEngine = (version: string): string[] =>
    complain('compose: HOME/subpath.yaml', { engine: `{ version: '${version}' }` });
  expect(withEngine('5:26.0.2-1~debian.12~bookworm')).toEqual([
    'HOME/subpath.yaml:1: services.web.volumes: Docker 5:26.0.2-1~debian.12~bookworm ignores subpath, which needs 26.1 or later: ' +
      'set a newer engine.version, or remove the key',
  ]);
  expect(withEngine('28')).toEqual([]);
  expect(complain('compose: HOME/subpath.yaml')).toEqual([]);
});

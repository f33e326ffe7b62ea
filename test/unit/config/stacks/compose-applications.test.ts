/** Stacks of an environment with `include`, `profiles` and `.env` files. */
import * as path from 'node:path';
import type { ParsedEnvironment } from '../../../../config';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'tag/compose.yaml': 'services:\n  app: {image: "app:${TAG:-latest}"}\n  debug: {image: debug, profiles: [debug]}\n',
    'tag/.env': 'TAG=1.4\nOTHER=other\n',
    'same/compose.yaml': 'services: {app: {image: "app:${TAG:-1.4}"}}',
    'same/.env': 'TAG=1.4\n',
    'needed/compose.yaml': 'services: {app: {image: "app:${TAG}"}}',
    'needed/.env': 'TAG=1.4\n',
    'word/a.yaml': 'services: {app: {image: app, dns: $WORD}}',
    'word/b.yaml': 'services: {app: {image: app, deploy: {placement: {constraints: [node.labels.a == $WORD]}}}}',
    'word/.env': 'WORD=hunter2\n',
    'lacking/env-file.yaml': 'services: {app: {image: app, env_file: app.env}}',
    'lacking/secret.yaml': 'services: {app: {image: app, secrets: [token]}}\nsecrets: {token: {file: token}}',
    'shop/compose.yaml': 'include: [../parts/web.yaml]',
    'parts/web.yaml': 'services: {web: {image: "web:${TAG}", build: {args: {A: "${A}"}}, ports: ["81:80"]}}',
    'parts/.env': 'TAG=2\nA=hunter2\n',
    'parts/Dockerfile': 'FROM scratch\n',
  });
});
afterAll(() => {
  removeHome(home);
});

const read = (stack: string, more = ''): ParsedEnvironment =>
  readYaml(
    `machines: { kind: existing }
ssh: { agentSocketPath: /run/agent }
nodes: [{ name: node1, role: manager, address: 10.0.0.1 }]
stacks: { app: { ${stack} } }
${more}`,
    home,
  );
const warningsOf = (stack: string): string[] =>
  read(stack)
    .warnings.filter((line) => line.includes('stacks.app'))
    .map((line) => line.replaceAll(home, 'HOME').replace(/^.*?stacks\./, ''));

describe('a .env file beside a compose file', () => {
  it('is refused with the variables that it would set, and both choices', () => {
    expect(() => read('compose: HOME/tag')).toThrow(
      `stacks.app: ${home}/tag/.env sets TAG, but isn't read; to use its values, also in running services, set \`variablesFrom: ${home}/tag/.env\`; ` +
        'to go without them, `variablesFrom: []`',
    );
  });

  it.each([
    ['it is read', 'compose: HOME/tag, variablesFrom: HOME/tag/.env'],
    ['it is declined', 'compose: HOME/tag, variablesFrom: []'],
    ['the stack sets the variable', 'compose: HOME/tag, variables: { TAG: "2" }'],
    ['it would change nothing', 'compose: HOME/same'],
  ])('is accepted if %s', (_, stack) => {
    expect(warningsOf(stack)).toEqual([]);
  });

  it('is named beside the problem of a missing variable', () => {
    expect(() => read('compose: HOME/needed')).toThrow(/\.env sets TAG, but isn't read[^]*variable TAG has no value/);
  });
});

it('a missing .env file is a problem of the environment file', () => {
  expect(() => read('compose: HOME/needed, variablesFrom: HOME/none.env')).toThrow(
    new RegExp(
      `^[^\\n]*stacks.app.variablesFrom: ${home}/none.env: no such file\\n  fix: [^\\n]*\\n {7}or let CI pass [^\n]*fromEnvironment[^\n]*\n {7}or copy [^\\n]*$`,
    ),
  );
});

it.each([
  ['variablesFrom', 'compose: HOME/needed, variablesFrom: HOME/none.env', 'stacks.app.variables.NAME'],
  ['env_file', 'compose: HOME/lacking/env-file.yaml', 'stacks.app.variables.NAME'],
  ['a secret', 'compose: HOME/lacking/secret.yaml', 'app/token'],
])('a missing file of %s leads to secret set', (_, stack, name) => {
  expect(() => read(stack)).toThrow(new RegExp(`no such file\\n  fix: encrypt .* secret set test ${name}\\n`));
});

it.each(['a.yaml', 'b.yaml'])('a value of a .env file is masked in the problems of %s', (file) => {
  expect(() => read(`compose: HOME/word/${file}, variablesFrom: HOME/word/.env`)).toThrow(
    /^(?![^]*hunter2)[^]*\[secret\]/,
  );
});

it('a profile that no service has gets a warning', () => {
  expect(warningsOf('compose: HOME/tag, variablesFrom: [], profiles: [debug, debgu]')).toEqual([
    'app.profiles: debgu has no effect: no service has this profile (did you mean "debug"?)',
  ]);
});

describe('an included service with build', () => {
  const BUILD = 'build: { registry: registry.lan:5000, platforms: { linux/amd64: node1 } }';

  it('is built in the folder of its file, with the tag of its .env file, and gets its port opened', () => {
    const { images, preflight } = read('compose: HOME/shop, variables: { A: a }', BUILD);
    expect(images).toMatchObject([{ name: 'app.web', context: path.join(home, 'parts'), tag: '2', args: { A: 'a' } }]);
    expect(preflight.publishedPorts).toEqual(['tcp/81']);
  });

  it('is refused if an argument comes from a .env file', () => {
    expect(() => read('compose: HOME/shop', BUILD)).toThrow(
      'parts/web.yaml:1: services.web.build: args contains a variable of a .env file',
    );
  });
});

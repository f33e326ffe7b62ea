/** `{ fromEnvironment: NAME }`; test/matrix/command/values-from-ci.test.ts deploys it. */
import * as pulumi from '@pulumi/pulumi';
import { merge } from '../../../../config/file/merge';
import { SUBSTITUTES_VARIABLE } from '../../../../config/file/references';
import { importSource } from '../../../../environment/import-source';
import { complaints, lab, stack } from '../../../support/complaints';
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';

let home: string;
beforeAll(() => {
  home = makeHome({
    'web.yaml': 'services: { web: { image: web, environment: { A: "${A}" } } }\n',
    'scaled.yaml': 'services: { web: { image: web, deploy: { replicas: "${A}" } } }\n',
    'built.yaml': 'services: { web: { image: "web:${A}", build: { context: app, args: [A] } } }\n',
    'password.yaml': 'services: { web: { image: web, command: "${DB_PASSWORD:?}" } }\n',
    'config.yaml': 'services: { web: { image: web, configs: [a] } }\nconfigs: { a: { file: "${A}" } }\n',
    'app/Dockerfile': 'FROM base\n',
  });
});
afterAll(() => {
  removeHome(home);
});

function pass(variables: Record<string, string>): void {
  jest.replaceProperty(process, 'env', { SWARM_CACHE: home, ...variables });
}

const withVariable = (written: string, compose = 'web'): string =>
  stack(`compose: HOME/${compose}.yaml, variables: { A: ${written} }`);
const variableOf = (yaml: string): unknown => readYaml(yaml, home).stacks[0]?.variables.A;

afterEach(() => {
  jest.restoreAllMocks();
});

it.each([
  ['only digits as text', { CI_A: '0012345' }, '{ fromEnvironment: CI_A }', '0012345'],
  ['the value before the default', { CI_A: 'a' }, '{ fromEnvironment: CI_A, default: b }', 'a'],
  ['the default if it is unset', {}, '{ fromEnvironment: CI_A, default: b }', 'b'],
  ['the default if it is empty', { CI_A: '' }, '{ fromEnvironment: CI_A, default: b }', 'b'],
  ['an empty default', {}, '{ fromEnvironment: CI_A, default: "" }', ''],
])('a variable gets %s', (_, variables, written, value) => {
  pass(variables);
  expect(variableOf(withVariable(written))).toBe(value);
});

it.each([
  ['{ fromEnvironment: CI_A }', 'A: the environment variable CI_A is not set'],
  ['{ fromEnvironment: toString }', 'A: the environment variable toString is not set'],
  ['{ fromEnvironment: $CI_A }', 'A.fromEnvironment: must be the name of an environment variable without $'],
  ['{ fromEnvironment: CI_A, default: 1234567 }', 'A.default: must be text, not a number; put it in quotes'],
  ['{ fromEnvironment: CI_A, defualt: a }', 'A.defualt: unknown key (did you mean "default"?)'],
  ['{ default: a }', 'A.fromEnvironment: missing'],
  ['1234567', 'A: must be text, not a number; put it in quotes'],
])('%s is refused', (written, message) => {
  pass({});
  expect(complaints(withVariable(written), home)[0]).toContain(`stacks.home.variables.${message}`);
});

it('a variable with secret: true is a secret, is masked in errors, and is kept out of images', async () => {
  pass({ CI_A: 'hidden-value' });
  const written = '{ fromEnvironment: CI_A, secret: true }';
  expect(await pulumi.isSecret(variableOf(withVariable(written)) as pulumi.Output<string>)).toBe(true);
  expect(complaints(withVariable(written, 'config'), home)).toEqual([
    expect.stringContaining('[secret]: no such file'),
  ]);
  expect(complaints(withVariable(written, 'built'), home)[0]).toContain('could be read from the image');
});

it('an image gets its build arguments and secrets, but no secret as an argument', () => {
  pass({ CI_A: '007', TOKEN: 'hidden-value' });
  const image = (fields: string): string => lab({ images: `{ app: { context: HOME/app, ${fields} } }` });
  const fields = 'args: { A: { fromEnvironment: CI_A } }, secrets: { npm: { fromEnvironment: TOKEN } }';
  expect(readYaml(image(fields), home).images).toMatchObject([
    { args: { A: '007' }, secrets: { npm: 'hidden-value' } },
  ]);
  expect(complaints(image('args: { A: { fromEnvironment: TOKEN, secret: true } }'), home)).toEqual([
    expect.stringContaining('args.A.secret: unknown key'),
  ]);
});

it('a run that does without a value takes the deployed one, else the default, else it is unknown', () => {
  const withDefault = withVariable('{ fromEnvironment: CI_A, default: b }');
  pass({ [SUBSTITUTES_VARIABLE]: '{ "stacks.home.variables.A": "deployed" }' });
  expect(variableOf(withDefault)).toBe('deployed');
  pass({ [SUBSTITUTES_VARIABLE]: '{ "stacks.home.variables.A": null }' });
  expect(variableOf(withDefault)).toBe('b');
  expect(pulumi.Output.isInstance(variableOf(withVariable('{ fromEnvironment: CI_A }', 'scaled')))).toBe(true);
  const { images } = readYaml(withVariable('{ fromEnvironment: CI_A }', 'built'), home);
  expect(images).toMatchObject([{ args: { A: 'unknown' } }]);
});

it.each([
  ['web', 'A: { fromEnvironment: A }'],
  ['password', 'DB_PASSWORD: { fromEnvironment: DB_PASSWORD, secret: true }'],
])('the error for a variable without a value names the key, though the shell has it (%s)', (compose, entry) => {
  pass({ A: 'a', DB_PASSWORD: 'b' });
  expect(complaints(stack(`compose: HOME/${compose}.yaml`), home)[1]).toBe(
    `  fix: to take it from your shell or CI, write under stacks.home.variables: ${entry}`,
  );
});

it('pulumi import takes the values too', () => {
  const hostKey = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIKYRCdlY7/7KqrGZaMzq45R7H/TMinkrfAYyjNTpZ7DZ';
  const settings = JSON.stringify({
    machines: { kind: 'existing' },
    ssh: { password: 'a' },
    nodes: [{ name: 'n1', role: 'manager', address: '192.0.2.1', hostKey }],
    stacks: { home: { compose: `${home}/web.yaml`, variables: { A: { fromEnvironment: 'CI_A' } } } },
  });
  pass({ CI_A: 'a' });
  expect(importSource(settings, 'home').stacks.home?.variables).toEqual({ A: 'a' });
  pass({});
  expect(() => importSource(settings, 'home')).toThrow('stacks.home.variables.A needs an environment variable');
});

it('a later file replaces a reference as a whole', () => {
  const shared = { A: { fromEnvironment: 'A', default: 'a' } };
  for (const own of [{ A: { fromEnvironment: 'B' } }, { A: { default: 'b' } }, { A: 'text' }])
    expect(merge([shared, own])).toEqual(own);
});

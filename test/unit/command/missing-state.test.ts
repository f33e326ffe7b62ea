/** A teammate's checkout: the environment file has the salt of a state that is somewhere else. */
import { existsSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { Project } from '../../../command/project/project';
import { requireState } from '../../../command/project/state/presence';
import { commandInFolder } from '../../support/command/command';

// `up` and `preview` would install Pulumi.
jest.mock('../../../command/project/toolchain', () => ({
  locateToolchain: () => ({ searchPath: '/bin', ownPlugin: '', isComplete: true }),
}));

const { run, write, read, said, folder } = commandInFolder();

const FILE = 'config:\n  swarm:environment:\n    machines: { kind: existing }\nencryptionsalt: v1:theirs\n';
const STATE = '.state/.pulumi/stacks/test/home.json';
const check = (): void => {
  requireState({ project: new Project(folder()), environment: 'home' });
};

beforeEach(() => {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.home.yaml', FILE);
  const others = Object.entries(process.env).filter(([name]) => !name.startsWith('PULUMI_'));
  jest.replaceProperty(process, 'env', Object.fromEntries(others));
});

it.each([
  'status',
  'preview',
  'up',
  'down',
  'outputs',
  'restore',
  'backup',
  'run home true',
  'secret set home ssh.password',
])('%s says that the state is elsewhere, and makes neither a state nor a passphrase', async (line) => {
  expect(await run(...line.split(' '))).toBe(1);
  expect(said).toEqual([expect.stringMatching(/^error: the state of home is not in this checkout.*\n.*state move/)]);
  expect([read('Pulumi.home.yaml'), existsSync(path.join(folder(), '.state'))]).toEqual([FILE, false]);
});

it('a copied passphrase alone does not allow a second state', () => {
  write('.state/passphrase', 'theirs');
  expect(check).toThrow('the state of home is not in this checkout');
});

it('the checkout that has deleted the environment may create it again', () => {
  write('.state/passphrase', 'theirs');
  write(`${STATE}.bak`, '{}');
  expect(check).not.toThrow();
});

it('with a shared state, the missing passphrase is named, and the variable is enough', () => {
  write('Pulumi.yaml', 'name: test\nbackend: { url: s3://states }\n');
  expect(check).toThrow(/passphrase of home is not in this checkout\n.*copy .state\/passphrase/);
  process.env.PULUMI_CONFIG_PASSPHRASE = 'theirs';
  expect(check).not.toThrow();
});

it('a program in Pulumi Cloud needs no environment file', () => {
  write('Pulumi.yaml', 'name: test\nbackend: { url: http://127.0.0.1 }\n');
  rmSync(path.join(folder(), 'Pulumi.home.yaml'));
  expect(check).not.toThrow();
});

it('a backend that was set by hand is refused while the state is still in the folder', () => {
  write('Pulumi.yaml', 'name: test\nbackend: { url: file://../shared }\n');
  write(STATE, '{"type": "swarm:index:Node"}');
  expect(check).toThrow(/is in the folder .state.*\n.*state move$/);
});

/** Which environments a change concerns, and what becomes of encrypted values. */
import { tmpdir } from 'node:os';
import { affectedBy, withoutEncryption } from '../../../../command/review/revisions';
import { changedSecrets, settingsOf } from '../../../../command/review/settings';
import { boards } from '../../../support/complaints';
import { readYaml } from '../../../support/environment-file';

const file = (encrypted: string): string => `encryptionsalt: v1:salt
config:
  swarm:environment:
    # A comment stays.
    stacks:
      data: { compose: a.yaml, secrets: { PASSWORD: { secure: '${encrypted}' } } }
`;

const settingsIn = (text: string): object => settingsOf('home', () => ({ text }));
const secretsBetween = (before: string, after: string) => changedSecrets(settingsIn(before), settingsIn(after));

it.each([
  [['Pulumi.home.yaml'], ['home']],
  [
    ['Pulumi.home.yaml', 'Pulumi.gone.yaml'],
    ['home', 'gone'],
  ],
  [
    ['Pulumi.home.yaml', 'stacks/web/compose.yaml'],
    ['home', 'gone', 'other'],
  ],
  [[], []],
])('a change of %j concerns %j', (files, concerned) => {
  expect(affectedBy(files, ['home', 'gone', 'other'])).toEqual(concerned);
});

it('encrypted values become hashes of themselves, and need no salt', () => {
  const [one, same, other] = ['v1:a', 'v1:a', 'v1:b'].map((text) => withoutEncryption(file(text)));
  expect(one).toMatch(/^config:[^]*# A comment stays\.[^]*PASSWORD: encrypted-[0-9a-f]{16} /);
  expect([one === same, one === other]).toEqual([true, false]);
  expect(withoutEncryption('onFailure: { secure: a }')).toMatch(/^onFailure: https:\/\/encrypted-/);
  expect(withoutEncryption('a: [')).toBe('a: [');
});

it.each(['a: *none', 'a: &a [*a]', '['.repeat(10_000)])('a broken file is left to its own preview (%#)', (text) => {
  expect(withoutEncryption(text)).toBe(text);
  expect(secretsBetween(text, text)).toEqual([]);
});

it('an encrypted private key becomes a value that passes the checks of the file', () => {
  const file = boards({ ssh: '{ privateKey: { secure: a } }' });
  expect(() => readYaml(withoutEncryption(file), tmpdir())).not.toThrow();
});

it('names the places of secrets that change, or are new', () => {
  expect(secretsBetween(file('v1:a'), file('v1:b'))).toEqual(['stacks.data.secrets.PASSWORD']);
  expect(secretsBetween(file('v1:a'), file('v1:a'))).toEqual([]);
  expect(secretsBetween('', file('v1:a'))).toEqual(['stacks.data.secrets.PASSWORD']);
});

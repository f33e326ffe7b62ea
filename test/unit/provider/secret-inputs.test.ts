/** What the provider keeps secret though a program, in YAML for one, has given it as plain text. */
import { type PropertyMap } from '../../../core/state/values';
import { unmarkedSecrets } from '../../../provider/protocol/secret-inputs';

const found = (value: PropertyMap, ...marked: string[]): string[] =>
  unmarkedSecrets({ value, secretPaths: new Set(marked) });

it('secret inputs include keys and passwords of machines, jump hosts and managers', () => {
  const connection = { host: 'a', user: 'root', privateKey: 'key', proxy: { host: 'b', password: 'word' } };
  expect(found({ connection, managers: [{ name: 'a', connection: { host: 'a', sudoPassword: 'word' } }] })).toEqual([
    'connection.privateKey',
    'connection.proxy.password',
    'managers[0].connection.sudoPassword',
  ]);
});

it('secret inputs include the keys of a host’s users, and the provider’s login as an object or as JSON', () => {
  expect(found({ sshKeys: [{ user: 'me', publicKey: 'public', privateKey: 'key' }] })).toEqual([
    'sshKeys[0].privateKey',
  ]);
  expect(found({ login: { privateKey: 'key' } })).toEqual(['login.privateKey']);
  expect(found({ login: '{"privateKey":"key"}' })).toEqual(['login']);
});

it('secret inputs include passwords of registries, and the secrets of a stack', () => {
  const registries = { 'r.example.org:5000': { username: 'me', password: 'word' } };
  expect(found({ registries, secrets: { key: 'text' }, envFiles: {} })).toEqual([
    'registries["r.example.org:5000"].password',
    'secrets',
  ]);
});

it('secret inputs are not marked again inside a secret, and other keys with such a name are not marked', () => {
  const connection = { host: 'a', privateKey: 'key' };
  expect(found({ connection }, 'connection.privateKey')).toEqual([]);
  expect(found({ connection }, 'connection')).toEqual([]);
  expect(found({ secrets: { one: 'text', other: 'text' } }, 'secrets.one', 'secrets.other')).toEqual([]);
  expect(found({ labels: { password: 'none' }, variables: { privateKey: 'none' } })).toEqual([]);
});

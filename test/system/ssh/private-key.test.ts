import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { utils } from 'ssh2';
import { foreignFormat, needsPassphrase, publicHalf, withoutIndentation } from '../../../core/ssh/keys/private-key';
import { needs } from '../../support/needs';

needs('ssh-keygen', 'openssl');

let folder: string;
beforeAll(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'keys-'));
});
afterAll(() => {
  fs.rmSync(folder, { recursive: true });
});

/** A key made by ssh-keygen itself. */
function makeKey(name: string, ...options: string[]): { privateKey: string; publicKey: string } {
  const file = path.join(folder, name);
  execFileSync('ssh-keygen', ['-q', '-C', 'somebody', '-f', file, ...options]);
  const [type = '', key = ''] = fs.readFileSync(`${file}.pub`, 'utf8').split(' ');
  return { privateKey: fs.readFileSync(file, 'utf8'), publicKey: `${type} ${key}` };
}

it.each([
  ['Ed25519', ['-t', 'ed25519', '-N', '']],
  ['ECDSA', ['-t', 'ecdsa', '-N', '']],
  ['RSA', ['-t', 'rsa', '-b', '2048', '-N', '']],
  ['Ed25519 with a passphrase, without asking for it', ['-t', 'ed25519', '-N', 'a phrase']],
])('reads the public half of a key that ssh-keygen made: %s', (name, options) => {
  const { privateKey, publicKey } = makeKey(name.replaceAll(' ', '-'), ...options);
  expect(publicHalf(privateKey)).toBe(publicKey);
});

it('has none for a key in another format', () => {
  const { privateKey } = makeKey('pem', '-t', 'ecdsa', '-m', 'PEM', '-N', '');
  expect(publicHalf(privateKey)).toBeUndefined();
  expect(publicHalf('no key at all')).toBeUndefined();
});

it('has none, and no failure, for a key that is cut off', async () => {
  const { privateKey } = makeKey('whole', '-t', 'ed25519', '-N', '');
  const body = privateKey.split('\n').slice(1, -2).join('');
  await fc.assert(
    fc.property(fc.integer({ min: 0, max: 76 }), (length) => {
      const cut = Buffer.from(body, 'base64').subarray(0, length).toString('base64');
      const text = `-----BEGIN OPENSSH PRIVATE KEY-----\n${cut}\n-----END OPENSSH PRIVATE KEY-----\n`;
      expect(publicHalf(text)).toBeUndefined();
    }),
  );
});

it.each([
  ['OpenSSH', []],
  ['PEM', ['-m', 'PEM']],
  ['PKCS8', ['-m', 'PKCS8']],
])('tells whether a key needs a passphrase, in the format %s', (name, options) => {
  const [plain, encrypted] = ['', 'a phrase'].map((phrase, index) =>
    makeKey(`${name}-${index}`, '-t', 'ecdsa', ...options, '-N', phrase),
  );
  expect(needsPassphrase(plain?.privateKey ?? '')).toBe(false);
  expect(needsPassphrase(encrypted?.privateKey ?? '')).toBe(true);
});

it('takes the indentation off a key that was copied out of another file', () => {
  const { privateKey } = makeKey('indented', '-t', 'ed25519', '-N', '');
  const indented = privateKey.replaceAll(/^(?=.)/gm, '    ');
  expect(utils.parseKey(indented)).toBeInstanceOf(Error);
  expect(withoutIndentation(indented)).toBe(privateKey);
  expect(withoutIndentation(privateKey)).toBe(privateKey);
});

it('names the command that changes a key of openssl into one that can be used', () => {
  const file = path.join(folder, 'openssl');
  execFileSync('openssl', ['genpkey', '-algorithm', 'RSA', '-out', file], { stdio: 'ignore' });
  const command = /^isn't in OpenSSH format; convert it with: (.*)$/;
  const [, convert = 'false'] = command.exec(foreignFormat(fs.readFileSync(file, 'utf8'), file) ?? '') ?? [];
  execFileSync('sh', ['-c', `${convert} -N ''`], { stdio: 'ignore' });
  const converted = fs.readFileSync(file, 'utf8');
  expect(foreignFormat(converted, file)).toBeUndefined();
  expect(utils.parseKey(converted)).not.toBeInstanceOf(Error);
});

/** What `secret` does without Pulumi; test/provider/package.test.ts has it encrypt and decrypt. */
import { valueIn } from '../../../command/project/secret/value';
import { commandInFolder } from '../../support/command/command';
import { readYaml } from '../../support/environment-file';

const { run, write, read, said, folder } = commandInFolder();

const FILE = `config:
  swarm:environment:
    machines: { kind: existing }
    https: { sites: { a.lan: 'shop_web:80' } }
    nodes:
      - name: alpha
        sudoPassword: plain
    stacks:
      shop:
        compose: shop.yaml
        variables: { TAG: '1' }
        secrets:
          db-password:
            secure: v1:a
`;

beforeEach(() => {
  write('Pulumi.yaml', 'name: test\n');
  write('Pulumi.home.yaml', FILE);
});

it('list names encrypted values and plain passwords, without any value', async () => {
  expect(await run('secret', 'list')).toBe(0);
  expect(said).toEqual(['shop/db-password', 'nodes.alpha.sudoPassword (not encrypted)']);
});

it('remove takes out the secret and its empty mapping, and nothing else', async () => {
  expect(await run('secret', 'remove', 'home', 'shop/db-password')).toBe(0);
  expect(read('Pulumi.home.yaml')).toBe(FILE.slice(0, FILE.indexOf('        secrets:')));
});

it.each([
  ['remove', 'stacks.shop.compose', 'has no secret stacks.shop.compose\n  fix: use one of: shop/db-password'],
  ['set', 'shpo/key', "there is no 'shpo' under stacks"],
  ['set', 'nodes.beta.password', "there is no 'beta' under nodes"],
  ['set', 'shh.password', 'shh: unknown key (did you mean "ssh"?)'],
  ['set', 'backup.password.x', 'backup.password: must be text'],
  ['set', 'backup.credentials', 'not the name of a secret'],
  ['set', 'ssh.user', 'not the name of a secret'],
])('%s refuses %s, and leaves the file as it is', async (verb, name, message) => {
  expect([await run('secret', verb, 'home', name), said.join('\n')]).toEqual([2, expect.stringContaining(message)]);
  expect(read('Pulumi.home.yaml')).toBe(FILE);
});

it('set shows how to write out the short form of a shared site, which a user in this file would replace', async () => {
  write('shared.yaml', "https: { sites: { b.lan: 'shop_web:80' } }\n");
  write('Pulumi.home.yaml', `${FILE}    extends: shared.yaml\n`);
  expect(await run('secret', 'set', 'home', 'https.sites["b.lan"].users.ada')).toBe(2);
  expect(said[0]).toContain('write it as a mapping in shared.yaml first: b.lan: { service: shop_web:80 }');
});

it('set --generate refuses to replace a value that CI passes, which list leaves out', async () => {
  write('Pulumi.home.yaml', FILE.replace('secure: v1:a', 'fromEnvironment: DB_PASSWORD'));
  expect(await run('secret', 'set', 'home', 'shop/db-password', '--generate')).toBe(1);
  expect(await run('secret', 'list')).toBe(0);
  expect(said).toEqual([
    expect.stringContaining('remove it from Pulumi.home.yaml'),
    'nodes.alpha.sudoPassword (not encrypted)',
  ]);
});

it('set --generate refuses to replace a value', async () => {
  expect(await run('secret', 'set', 'home', 'shop/db-password', '--generate')).toBe(1);
  expect(said[0]).toContain('secret remove home shop/db-password');
});

it.each([
  ['a line without its line break', 'pass word\r\n', 'pass word'],
  ['several lines as they are', 'one\ntwo\n', 'one\ntwo\n'],
  ['a file without its byte order mark', '\uFEFFpass', 'pass'],
])('set takes %s', (_, input, value) => {
  expect(valueIn(Buffer.from(input))).toBe(value);
});

it.each([
  ['an empty line', Buffer.from('\n'), 'is empty'],
  ['binary data', Buffer.from([0xff, 0xfe]), 'not text'],
  ['UTF-16', Buffer.from('pass', 'utf16le'), 'not text'],
])('set refuses %s', (_, input, message) => {
  expect(() => valueIn(input)).toThrow(message);
});

it.each([
  ['stacks: { shop: { compose: HOME/shop.yaml } }', 'stacks.shop.secrets.key', 'shop/key'],
  ['backup: { repository: /srv/backups }', 'backup.password', 'backup.password'],
])('an environment with %s names the command for its missing secret', (settings, place, name) => {
  write('shop.yaml', 'services: { db: { image: db, secrets: [key] } }\nsecrets: { key: {} }\n');
  const nodes = 'nodes: [{ name: a, role: manager, address: 192.0.2.1 }]';
  const yaml = `machines: { kind: existing }\nssh: { password: x }\n${nodes}\n${settings}`;
  expect(() => readYaml(yaml, folder())).toThrow(`${place}: missing\n  fix: setup/command secret set test ${name}`);
});

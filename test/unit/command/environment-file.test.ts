/** What the command reads from environment files, and the line that it adds. */
import { assertFits, commandSettingsOf } from '../../../command/project/settings-file';
import { withEncryptionOf, withoutSalt } from '../../../command/project/state/salt';
import { environmentIn, parseEnvironmentFile } from '../../../config/file/environment-file';
import { traitsOf } from '../../../config/machines/kinds';

function settingsIn(text: string) {
  const environment = environmentIn(parseEnvironmentFile(text));
  assertFits(environment);
  return commandSettingsOf(environment);
}

const SALT = 'v1:c2FsdA==:v1:bm9uY2U=:Y2hlY2s=';

describe('the salt', () => {
  test.each([
    ['a file with comments', '# three nodes\nconfig:\n  swarm:environment: { nodes: [] } # none yet\n'],
    ['one without an end of line', 'config:\n  swarm:environment: { nodes: [] }'],
    ['one with the ends of lines of Windows', 'config:\r\n  swarm:environment: { nodes: [] }\r\n'],
    ['one that ends with a marker', 'config:\n  swarm:environment: { nodes: [] }\n...\n'],
    ['one that begins with a marker', '%YAML 1.2\n---\nconfig:\n  swarm:environment: { nodes: [] }\n...\n'],
    ['one in braces', '{"config": {"swarm:environment": {"nodes": []}}}'],
  ])('is added to %s, and everything else stays', (_what, text) => {
    const changed = withEncryptionOf(text, `encryptionsalt: ${SALT}`);
    expect(parseEnvironmentFile(changed).encryptionsalt).toBe(SALT);
    expect(withoutSalt(changed).trimEnd()).toBe(text.trimEnd());
    expect(changed.length - text.length).toBeLessThan(SALT.length + 24);
  });

  test('is not added where that would change something else', () => {
    expect(() => withEncryptionOf('- a list\n', `encryptionsalt: ${SALT}`)).toThrow("can't set encryptionsalt");
  });

  test('stays where values are encrypted with it', () => {
    const text = `config:\n  password:\n    secure: v1:abc\nencryptionsalt: ${SALT}\n`;
    expect(withoutSalt(text)).toBe(text);
  });
});

test.each([
  ['machines: { kind: uml }', { kind: 'uml', lab: 'dev', autolock: false, checkpoints: true }],
  ['"machines": {"kind": "uml", "lab": "two"}', { kind: 'uml', lab: 'two', autolock: false, checkpoints: true }],
  [
    '{ machines: { kind: existing }, nodes: [{ labels: { kind: uml, lab: west } }] }',
    { kind: 'existing', lab: '', autolock: false, checkpoints: true },
  ],
  [
    '{ machines: { kind: aws }, cluster: { autolock: True } }',
    { kind: 'aws', lab: '', autolock: true, checkpoints: true },
  ],
  ['[]', { kind: '', lab: '', autolock: false, checkpoints: true }],
])('of %s only what stands in its place counts', (environment, settings) => {
  const braces = /^[[{]/.test(environment) ? environment : `{ ${environment} }`;
  expect(settingsIn(`config:\n  swarm:environment: ${braces}\n`)).toEqual({
    ...settings,
    machines: traitsOf(settings.kind),
    confirm: true,
  });
});

test('an environment that is too large for Pulumi to start the program on Linux is told so, with what to leave out', () => {
  // Each test file has its own copy of `process`.
  Object.defineProperty(process, 'platform', { value: 'linux' });
  const nodes = (count: number, more: object): string => {
    const all = Array.from({ length: count }, (_, index) => ({ name: `n${index}`, host: `10.0.0.${index}`, ...more }));
    return JSON.stringify({ config: { 'swarm:environment': { nodes: all } } });
  };
  const hostKey = `ssh-ed25519 ${'A'.repeat(68)}`;
  expect(settingsIn(nodes(500, { hostKey })).kind).toBe('');
  expect(settingsIn(nodes(1000, {})).kind).toBe('');
  expect(() => settingsIn(nodes(1000, { hostKey }))).toThrow(
    /^swarm:environment has 1\d\d KB, but .* less than 128 KB; remove host keys/,
  );
});

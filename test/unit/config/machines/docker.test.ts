/** What an environment file says of Docker: its source, daemon.json, and private registries. */
import { makeHome, readYaml, removeHome } from '../../../support/environment-file';
import { record, secret, valueOf } from '../../../support/record';

let home: string;
beforeAll(async () => {
  home = makeHome({});
  await record(() => undefined);
});
afterAll(() => {
  removeHome(home);
});

const read = (more: string) =>
  readYaml(`machines: { kind: uml }\nnodes: [{ name: node1, role: manager, address: 10.77.0.11 }]\n${more}`, home);

describe('Docker', () => {
  it('is left to the provider’s defaults without engine settings', () => {
    expect(read('').engine).toEqual({ daemon: undefined });
    expect(read('').registries).toEqual({});
  });

  it('has its logs rotated as soon as daemon.json is given', () => {
    expect(read('engine: { daemon: { debug: true } }').engine.daemon).toEqual({
      ...{ debug: true, 'log-driver': 'json-file' },
      'log-opts': { 'max-size': '10m', 'max-file': '3' },
    });
  });

  it('can come from Docker’s own repository', () => {
    expect(read('engine: { source: { kind: docker }, version: "28" }').engine.source).toEqual({ kind: 'docker' });
  });

  it.each([
    [
      'engine: { source: { kind: dockr } }',
      /engine\.source\.kind: must be distribution or docker.*did you mean "docker"/,
    ],
    ['engine: { source: { kind: docker, suite: x } }', /engine\.source\.suite: unknown key/],
    ['engine: { source: { kind: apt, url: "http://mirror.lan" } }', /engine\.source\.keyFingerprint: missing/],
    ['engine: { source: { kind: docker, url: mirror } }', /engine\.source\.url: must be a URL/],
    ['engine: { daemon: { hosts: [] } }', /engine\.daemon\.hosts: prevents the engine from starting/],
    [
      'engine: { daemon: { default-address-pools: [{ base: 10.77.0.0/16, size: 24 }] } }',
      /engine\.daemon\.default-address-pools\[0\]\.base: .* overlaps 10\.0\.0\.0\/8/,
    ],
    ['registries: { "https://registry.lan": { username: me } }', /registries\.https:.*: must be the registry’s host/],
  ])('is refused in a preview: %s', (more, message) => {
    expect(() => read(more)).toThrow(message);
  });
});

it('the passwords of registries are secret', async () => {
  const logins = read('registries: { "registry.lan:5000": { username: puller, password: word } }').registries;
  expect(logins['registry.lan:5000']?.username).toBe('puller');
  expect(await valueOf(logins['registry.lan:5000']?.password)).toEqual(secret('word'));
});

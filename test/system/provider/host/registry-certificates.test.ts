/** The certificates of registries, put in place for real: as root, in namespaces and an /etc of its own. */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import common from '../../../../core/hosts/common.sh';
import { registryCertificates } from '../../../../provider/resources/host/parts';
import { needs } from '../../../support/needs';

needs('namespaces');

let etc: string;
beforeEach(() => {
  etc = fs.mkdtempSync(path.join(os.tmpdir(), 'certificates-'));
});
afterEach(() => {
  fs.rmSync(etc, { recursive: true });
});

function run(authorities: Record<string, string>): SpawnSyncReturns<string> {
  const { script, variables } = registryCertificates(authorities);
  const inside = `mount --bind ${etc} /etc && exec bash --norc -s`;
  return spawnSync('unshare', ['--mount', 'bash', '--norc', '-c', inside], {
    input: `MACHINE=node1\n${common}\n{\n${script}\n} </dev/null\n`,
    env: { PATH: process.env.PATH ?? '', ...variables },
    encoding: 'utf8',
  });
}

const tree = (): string[] =>
  fs
    .readdirSync(etc, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => path.relative(etc, path.join(parentPath, name)))
    .sort();

const authorities = { 'registry.lan:5000': 'PEM one\n', 'other.lan': 'PEM two\n' };

it('registry certificates are stored where the engine looks for them at each pull', () => {
  expect(run(authorities)).toMatchObject({ status: 0, stdout: '', stderr: '' });
  expect(tree()).toEqual([
    'docker/certs.d/other.lan/pulumi-swarm.crt',
    'docker/certs.d/registry.lan:5000/pulumi-swarm.crt',
  ]);
  expect(fs.readFileSync(path.join(etc, 'docker/certs.d/registry.lan:5000/pulumi-swarm.crt'), 'utf8')).toBe(
    'PEM one\n',
  );
});

it('registry certificates are removed when they leave the file, and those of others stay', () => {
  run(authorities);
  fs.writeFileSync(path.join(etc, 'docker/certs.d/other.lan/ca.crt'), 'of somebody else');
  run({});
  expect(tree()).toEqual(['docker/certs.d/other.lan/ca.crt']);
  expect(fs.existsSync(path.join(etc, 'docker/certs.d/registry.lan:5000'))).toBe(false);
});

it('no file is touched if there are no registry certificates, or none has changed', () => {
  expect(run({})).toMatchObject({ status: 0, stderr: '' });
  expect(tree()).toEqual([]);
  run(authorities);
  const inode = () => fs.statSync(path.join(etc, 'docker/certs.d/other.lan/pulumi-swarm.crt')).ino;
  const before = inode();
  run(authorities);
  expect(inode()).toBe(before);
});

it('registry certificates give the same result in any order', () => {
  const reversed = Object.fromEntries(Object.entries(authorities).reverse());
  expect(registryCertificates(reversed)).toEqual(registryCertificates(authorities));
});

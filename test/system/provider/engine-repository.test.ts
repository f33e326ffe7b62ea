/** The key of a package repository, from its download to the files that the real script writes. */
import { existsSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { type PackageManager } from '../../../core/engine/distributions';
import { REPOSITORY_PATHS, repositoryOf } from '../../../core/engine/repository';
import { fingerprintsOf } from '../../../core/openpgp';
import { type SshConnection } from '../../../core/ssh/session';
import { quote } from '../../../core/ssh/shell';
import { writeRepository } from '../../../provider/resources/engine/repository';
import { MachineRoot } from '../../support/hosts/machine-root';
import { operation } from '../../support/provider/operation';

const KEY_FILE = path.join(__dirname, '../../support/hosts/repository-key.asc');
const FINGERPRINT = 'D4E822C3AAFAEFB2D6DBFA8C5062272DDD8E9CDC';
const OTHER = '0'.repeat(40);
const PLACE = { id: 'debian', release: 13, codename: 'trixie', packageArchitecture: 'amd64' };

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  for (const program of ['apt-get', 'dnf']) root.install(program, 'echo "$*" >>$LOG/calls');
});
afterEach(() => {
  root.remove();
});

const ssh = {
  machine: 'node1',
  exec: (command: string, { stdin = '' }) => {
    const { status, stdout, stderr } = root.run(`(${command}) <<<${quote(stdin)}`);
    return Promise.resolve({ code: status, stdout, stderr });
  },
} as unknown as SshConnection;

describe.each<[string, PackageManager, { keyUrl?: string; key?: string }]>([
  ['downloaded for apt', 'apt', { keyUrl: `file:${KEY_FILE}` }],
  ['downloaded for dnf', 'dnf', { keyUrl: `file:${KEY_FILE}` }],
  ['in the environment file', 'apt', { key: readFileSync(KEY_FILE, 'utf8') }],
])('a repository whose key is %s', (_, manager, key) => {
  const onMachine = (file: string): string => root.etc(path.relative('/etc', file));
  const written = (): string[] =>
    Object.values(REPOSITORY_PATHS[manager]).filter((file) => existsSync(onMachine(file)));
  const write = (keyFingerprint: string): Promise<void> => {
    const kind = manager === 'apt' ? 'apt' : 'rpm';
    const repository = repositoryOf({ kind, url: 'file:/srv/docker', keyFingerprint, ...key }, { ...PLACE, manager });
    return writeRepository({ ssh, manager, limitSeconds: 60 }, repository, operation('swarm:index:Engine'));
  };

  it('is added with that key if it has the given fingerprint', async () => {
    await write(FINGERPRINT);
    expect(written()).toHaveLength(2);
    expect(fingerprintsOf(readFileSync(onMachine(REPOSITORY_PATHS[manager].keyPath)))).toEqual([FINGERPRINT]);
    expect(root.log('calls')).not.toEqual([]);
  });

  it('is neither written nor read if the key has another fingerprint', async () => {
    await expect(write(OTHER)).rejects.toThrow(`has the fingerprint ${FINGERPRINT}, not ${OTHER}`);
    expect(written()).toEqual([]);
    expect(root.log('calls')).toEqual([]);
  });
});

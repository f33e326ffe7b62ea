/** Files of SSH on a host; that hosts let each other in is tested on lab machines. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { sshKeys } from '../../../../provider/resources/host/ssh-keys';
import { MachineRoot, SILENT_SUCCESS } from '../../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.addUser('odroid', 1234);
});
afterEach(() => {
  root.remove();
});

const key = (user: string) => ({
  user,
  publicKey: `ssh-ed25519 AAAA${user} ${user} on the hosts of test`,
  privateKey: `-----BEGIN OPENSSH PRIVATE KEY-----\nkey of ${user}\n`,
});
const members = [
  { name: 'node1', address: '10.0.0.1', sshPort: 22, hostKey: 'ssh-ed25519 AAAA1' },
  { name: 'node2', address: '10.0.0.2', sshPort: 2222, hostKey: 'ssh-ed25519 AAAA2' },
];
const BOTH = sshKeys([key('root'), key('odroid')], members);
const file = (user: string, name: string) => path.join(root.home(user), '.ssh', name);
const read = (user: string, name: string) => fs.readFileSync(file(user, name), 'utf8');
const files = (user: string) => fs.readdirSync(path.join(root.home(user), '.ssh')).sort();

it('sshKeys gives each user a key of the environment, readable only by that user', () => {
  expect(root.apply(BOTH)).toEqual(SILENT_SUCCESS);
  for (const [user, id] of [['root', 0] as const, ['odroid', 1234] as const]) {
    expect(read(user, 'id_ed25519_swarm')).toBe(key(user).privateKey);
    const { uid, gid, mode } = fs.statSync(file(user, 'id_ed25519_swarm'));
    expect([uid, gid, mode & 0o777]).toEqual([id, id, 0o600]);
    expect(fs.statSync(file(user, '.')).mode & 0o777).toBe(0o700);
  }
});

it('sshKeys accepts the key only from the hosts', () => {
  root.apply(BOTH);
  expect(read('odroid', 'authorized_keys')).toBe(
    '# begin hosts of the swarm\n' +
      'from="10.0.0.1,10.0.0.2,127.0.0.0/8,::1" ssh-ed25519 AAAAodroid odroid on the hosts of test\n' +
      '# end hosts of the swarm\n',
  );
});

it('sshKeys makes all host keys known to every user, and points ssh to the key', () => {
  root.apply(BOTH);
  expect(root.read('ssh/ssh_known_hosts')).toBe(
    '# begin hosts of the swarm\n' +
      'node1,10.0.0.1 ssh-ed25519 AAAA1\n' +
      '[node2]:2222,[10.0.0.2]:2222 ssh-ed25519 AAAA2\n' +
      '# end hosts of the swarm\n',
  );
  expect(fs.statSync(root.etc('ssh/ssh_known_hosts')).mode & 0o777).toBe(0o644);
  const config = read('root', 'config').split('\n').slice(1, -2);
  expect(config).toEqual([
    'Host node2 10.0.0.2',
    '  Port 2222',
    'Host node1 10.0.0.1 node2 10.0.0.2',
    '  IdentityFile ~/.ssh/id_ed25519_swarm',
  ]);
});

it('sshKeys keeps a user’s own keys and settings', () => {
  fs.mkdirSync(file('root', '.'), { recursive: true });
  const own = { id_ed25519: 'mine\n', authorized_keys: 'ssh-ed25519 AAAAmine me\n', config: 'Host far\n  User me\n' };
  for (const [name, text] of Object.entries(own)) fs.writeFileSync(file('root', name), text);
  root.apply(BOTH);
  expect(read('root', 'id_ed25519')).toBe('mine\n');
  expect(read('root', 'authorized_keys')).toMatch(/^ssh-ed25519 AAAAmine me\n# begin /);
  root.apply(sshKeys([], []));
  expect(files('root')).toEqual(['authorized_keys', 'config', 'id_ed25519']);
  for (const [name, text] of Object.entries(own)) expect(read('root', name)).toBe(text);
});

it('sshKeys changes nothing when run again', () => {
  root.apply(BOTH);
  const inodes = () => files('odroid').map((name) => fs.statSync(file('odroid', name)).ino);
  const before = inodes();
  expect(root.apply(BOTH)).toEqual(SILENT_SUCCESS);
  expect(inodes()).toEqual(before);
});

it('sshKeys removes the key of a user who is no longer listed', () => {
  root.apply(BOTH);
  root.apply(sshKeys([key('root')], members));
  expect(fs.existsSync(file('odroid', 'id_ed25519_swarm'))).toBe(false);
  expect(read('odroid', 'authorized_keys')).toBe('');
  expect(read('root', 'id_ed25519_swarm')).toBe(key('root').privateKey);
});

it('an empty sshKeys removes everything, also when a user has been deleted meanwhile', () => {
  root.apply(BOTH);
  root.write('passwd', root.read('passwd').replace(/^odroid.*\n/m, ''));
  expect(root.apply(sshKeys([], []))).toEqual(SILENT_SUCCESS);
  expect(fs.existsSync(file('root', 'id_ed25519_swarm'))).toBe(false);
  expect(root.read('ssh/ssh_known_hosts')).toBe('');
  expect(fs.readdirSync(path.join(root.folder, 'lib/pulumi-swarm'))).toEqual([]);
});

it('sshKeys writes only where the user may write', () => {
  const secret = path.join(root.folder, 'home', 'of-root');
  fs.writeFileSync(secret, 'untouched\n', { mode: 0o600 });
  root.apply(BOTH);
  fs.rmSync(file('odroid', 'authorized_keys'));
  fs.symlinkSync(secret, file('odroid', 'authorized_keys'));
  expect(root.apply(sshKeys([key('odroid')], members.slice(1))).status).not.toBe(0);
  expect(fs.readFileSync(secret, 'utf8')).toBe('untouched\n');
});

it('sshKeys changes nothing when a user is missing, and says what to do', () => {
  const { status, stderr } = root.apply(sshKeys([key('root'), key('nobody-here')], members));
  expect(status).toBe(1);
  expect(stderr).toBe(
    'node1: set up SSH between the hosts failed: there is no user nobody-here on this machine\n' +
      '  fix: create it (useradd -m nobody-here), or remove it from hosts.sshKeys\n',
  );
  expect(fs.existsSync(file('root', '.'))).toBe(false);
});

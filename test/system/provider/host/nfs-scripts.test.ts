/** The units written for what is mounted and exported; NFS itself is tested on lab machines. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import type { HostScript } from '../../../../core/hosts/script';
import { nfs, noNfs } from '../../../../provider/resources/host/nfs';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/hosts/machine-root';
import { members, settings } from '../../../unit/provider/host/nfs-settings';
import { needs } from '../../../support/needs';

needs('systemd-escape');

describe('a host that mounts a folder', () => {
  const UNITS = ['mnt-share.automount', 'mnt-share.mount'];
  let root: MachineRoot;
  let target: string;

  beforeEach(() => {
    root = new MachineRoot();
    target = path.join(root.folder, 'share');
    fs.mkdirSync(root.etc('systemd/system'), { recursive: true });
    root.install('systemd-escape', `echo mnt-share`);
    // Is the NFS server there? Whatever is asked of it.
    root.install('timeout', 'exit 0');
    root.install('exportfs', 'echo "exportfs $*" >>$LOG/calls');
    root.install('modprobe', 'exit 0');
    root.install(
      'systemctl',
      `echo "$*" >>$LOG/calls
       case "$*" in *is-enabled*) test -e $LOG/enabled ;; enable*) touch $LOG/enabled ;; disable*) rm -f $LOG/enabled ;; esac`,
    );
  });
  afterEach(() => {
    root.remove();
  });

  const mounting = (options: string[] = []): HostScript =>
    nfs(settings({ mounts: [{ source: '/srv/share', target, options }] }), 'node2', members);
  const apply = (...concerns: HostScript[]): RunResult => root.apply(...concerns);
  const units = (): string[] => fs.readdirSync(root.etc('systemd/system')).sort();

  it('mounts it on first use, before Docker, and at every boot', () => {
    expect(apply(mounting(['noatime']))).toEqual(SILENT_SUCCESS);
    expect(units()).toEqual(UNITS);
    expect(root.read('systemd/system/mnt-share.mount')).toContain(
      `[Mount]\nWhat=10.0.0.1:/srv/share\nWhere=${target}\nType=nfs\nOptions=noatime\n`,
    );
    expect(root.read('systemd/system/mnt-share.automount')).toContain('Before=docker.service remote-fs.target\n');
    expect(root.log('calls')).toEqual(
      expect.arrayContaining([
        'enable --quiet mnt-share.automount',
        'start mnt-share.automount',
        'start mnt-share.mount',
      ]),
    );
  });

  it('changes nothing when run again', () => {
    apply(mounting());
    const before = root.log('calls').length;
    expect(apply(mounting())).toEqual(SILENT_SUCCESS);
    expect(root.log('calls').slice(before)).toEqual([
      '--quiet is-enabled mnt-share.automount',
      'start mnt-share.automount',
      'start mnt-share.mount',
    ]);
  });

  it('unmounts it first when options have changed', () => {
    apply(mounting());
    apply(mounting(['noatime']));
    const calls = root.log('calls');
    expect(calls.indexOf('stop mnt-share.automount mnt-share.mount')).toBeLessThan(
      calls.lastIndexOf('enable --quiet mnt-share.automount'),
    );
    expect(root.read('systemd/system/mnt-share.mount')).toContain('Options=noatime\n');
  });

  it('keeps the mount while a process uses it, and names the process', () => {
    apply(mounting());
    const busy = { script: `mount --bind ${target} ${target}\ncd ${target}\nsleep 3 >/dev/null 2>&1 &\ncd /\n` };
    const { status, stderr } = apply(busy, mounting(['noatime']));
    expect(status).toBe(1);
    expect(stderr).toMatch(
      new RegExp(
        `^node1: mount folders failed: ${target} can't be unmounted: it is in use by sleep \\(\\d+\\)\n {2}fix: `,
      ),
    );
    expect(root.read('systemd/system/mnt-share.mount')).toContain('Options=defaults\n');
  });

  it('does not mount over what somebody else has mounted there', () => {
    fs.mkdirSync(target);
    const other = { script: `mount --bind ${target} ${target}\n` };
    const { status, stderr } = apply(other, mounting());
    expect([status, stderr]).toEqual([1, expect.stringContaining(`something else is mounted at ${target}`)]);
    expect(units()).toEqual([]);
  });

  it('creates the requested folders in it where they are missing', () => {
    const registry = path.join(target, 'registry/data');
    const mount = { source: '/srv/share', target, options: [], folders: ['registry/data', 'web'] };
    const concern = nfs(settings({ mounts: [mount] }), 'node2', members);
    expect(apply(concern)).toEqual(SILENT_SUCCESS);
    fs.writeFileSync(path.join(registry, 'image'), '');
    expect(apply(concern)).toEqual(SILENT_SUCCESS);
    expect([fs.readdirSync(registry), fs.existsSync(path.join(target, 'web'))]).toEqual([['image'], true]);
  });

  it('reports a server that doesn’t let it create those folders', () => {
    root.install(
      'mkdir',
      `case $* in *registry) echo 'mkdir: Permission denied' >&2; exit 1 ;; esac; exec /bin/mkdir "$@"`,
    );
    const mount = { source: '/srv/share', target, options: [], folders: ['registry'] };
    const { status, stderr } = apply(nfs(settings({ mounts: [mount] }), 'node2', members));
    expect([status, stderr]).toEqual([
      1,
      expect.stringMatching(
        /create folders in the mounted folders failed: mkdir: Permission denied\n {2}fix: allow root .*no_root/,
      ),
    ]);
  });

  it('unmounts a folder that would hide the SSH keys of the login user', () => {
    const home = path.dirname(root.home('deploy'));
    root.addUser('deploy', 1234);
    fs.mkdirSync(path.join(root.home('deploy'), '.ssh'));
    fs.writeFileSync(path.join(root.home('deploy'), '.ssh/authorized_keys'), '');
    root.environment = { SUDO_USER: 'deploy' };
    root.install(
      'systemctl',
      `case "$*" in *is-enabled*) exit 1 ;; "start "*.mount) mount -t tmpfs none ${home} ;; stop*) umount ${home} ;; esac`,
    );
    const concern = nfs(settings({ mounts: [{ source: '/srv/home', target: home, options: [] }] }), 'node2', members);
    const { status, stderr } = root.apply(concern);
    expect([status, stderr]).toEqual([
      1,
      expect.stringContaining(
        `10.0.0.1:/srv/home at ${home} would lock out deploy: it has no ${root.home('deploy')}/.ssh/`,
      ),
    ]);
    expect(units()).toEqual([]);
  });

  it('waits for a server that was only just created', () => {
    root.install('timeout', 'test -e $LOG/tried || { touch $LOG/tried; exit 1; }');
    const service = { server: 'fs-1.example.org', options: [] };
    const mounts = [{ source: '/', target, options: [] }];
    expect(apply(nfs({ exports: [], mounts }, 'node2', [], service))).toEqual(SILENT_SUCCESS);
  });

  it('reports a server that doesn’t answer', () => {
    root.install('timeout', 'exit 124');
    const { status, stderr } = apply(mounting());
    expect([status, stderr]).toEqual([
      1,
      expect.stringContaining('node1: mount folders failed: nothing answers at port 2049 (NFS) of 10.0.0.1\n  fix: '),
    ]);
  });

  it('removes its own units, and no others, when it has nothing more to mount or export', () => {
    root.write('systemd/system/home.mount', '[Mount]\nWhere=/home\n');
    apply(mounting());
    expect(apply(noNfs)).toEqual(SILENT_SUCCESS);
    expect(units()).toEqual(['home.mount']);
    expect(root.log('calls')).toContain('disable --quiet mnt-share.automount mnt-share.mount');
  });

  it('does not export a mount point whose disk isn’t mounted', () => {
    const disk = path.join(root.folder, 'disk');
    const exports = [{ path: disk, clients: ['members'], options: ['rw', 'mountpoint'] }];
    const server = nfs(settings({ exports, mounts: [] }), 'node1', members);
    const { status, stderr } = apply(server);
    expect([status, stderr]).toEqual([
      1,
      expect.stringContaining(
        `export folders over NFS failed: nothing is mounted at ${disk}, but its export has the option mountpoint`,
      ),
    ]);
    expect(fs.existsSync(root.etc('exports.d'))).toBe(false);
    fs.mkdirSync(disk);
    expect(apply({ script: `mount -t tmpfs none ${disk}\n` }, server)).toEqual(SILENT_SUCCESS);
    expect(root.read('exports.d/pulumi-swarm.exports')).toContain('(rw,mountpoint)');
  });

  it('writes its exports to a file of their own', () => {
    root.write('exports', '/theirs *(ro)\n');
    const shared = [{ path: path.join(root.folder, 'srv'), clients: ['members'], options: ['rw'] }];
    const server = nfs(settings({ exports: shared, mounts: [] }), 'node1', members);
    expect(apply(server)).toEqual(SILENT_SUCCESS);
    expect(root.read('exports.d/pulumi-swarm.exports')).toBe(`${root.folder}/srv 10.0.0.1(rw) fd00::2(rw)\n`);
    expect(fs.statSync(path.join(root.folder, 'srv')).isDirectory()).toBe(true);
    apply(noNfs);
    expect(fs.readdirSync(root.etc('exports.d'))).toEqual([]);
    expect([root.read('exports'), root.log('calls').at(-1)]).toEqual(['/theirs *(ro)\n', 'exportfs -ra']);
  });
});

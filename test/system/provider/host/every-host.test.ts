/** What every machine of a swarm needs of its operating system, set up for real. */
import * as fs from 'node:fs';
import { joinScripts } from '../../../../core/hosts/script';
import { partsOf } from '../../../../provider/resources/host/parts';
import { MachineRoot, SILENT_SUCCESS } from '../../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  installModprobe();
});
afterEach(() => {
  root.remove();
});

/** Knows all modules but ip_vs_rr, one of them built in; loads what it is asked for by writing it down. */
function installModprobe(loading = 'for module; do echo "$module"; done >>$LOG/loaded'): void {
  const showing = `for module; do
      case $module in ip_vs_rr | --*) ;; bridge) echo "builtin bridge" ;; *) echo "insmod /lib/$module.ko.xz" ;; esac
    done; exit 1`;
  root.install('modprobe', `case "$*" in *--show-depends*) ${showing} ;; esac\nshift\n${loading}`);
}

const connection = { host: 'node1', hostKey: 'a key' };
const run = (name: string) => {
  const parts = partsOf({ name, connection, hostname: name, kernelModules: [], sysctl: {} }, []);
  return root.run(
    joinScripts(
      name,
      parts.flatMap(({ setupScripts }) => setupScripts),
    ),
  );
};

it('the basic set-up of a host succeeds without output', () => {
  expect(run('node1')).toEqual(SILENT_SUCCESS);
});

it('the basic set-up sets the host name, now and after a restart, and keeps the other entries of /etc/hosts', () => {
  run('node1');
  expect(root.log('hostname')).toEqual(['node1']);
  expect(root.read('hostname')).toBe('node1\n');
  expect(root.read('hosts')).toBe(
    '127.0.0.1 localhost\n10.0.0.9 printer\n127.0.1.1 node1 # this machine, see /etc/hostname\n',
  );
});

it('the basic set-up leaves one entry in /etc/hosts when the machine gets another name', () => {
  run('node1');
  run('node2');
  expect(root.read('hosts').match(/127\.0\.1\.1 .*/g)).toEqual(['127.0.1.1 node2 # this machine, see /etc/hostname']);
});

it('the basic set-up keeps cloud-init from restoring its own host name and /etc/hosts', () => {
  fs.mkdirSync(root.etc('cloud/cloud.cfg.d'), { recursive: true });
  run('node1');
  expect(root.read('cloud/cloud.cfg.d/99-swarm.cfg')).toBe('preserve_hostname: true\nmanage_etc_hosts: false\n');
});

it('the basic set-up adds its entry to cloud-init’s template too, if user-data lets it manage /etc/hosts', () => {
  fs.mkdirSync(root.etc('cloud/templates'), { recursive: true });
  root.write('cloud/templates/hosts.debian.tmpl', '## template:jinja\n127.0.1.1 {{fqdn}} {{hostname}}\n');
  for (const name of ['node1', 'node2']) expect(run(name)).toEqual(SILENT_SUCCESS);
  expect(root.read('cloud/templates/hosts.debian.tmpl')).toBe(
    '## template:jinja\n127.0.1.1 {{fqdn}} {{hostname}}\n127.0.1.1 node2 # this machine, see /etc/hostname\n',
  );
});

it('the basic set-up loads the modules that the kernel has, now and at every boot', () => {
  run('node1');
  const modules = ['overlay', 'bridge', 'br_netfilter', 'ip_vs', 'vxlan'];
  expect(root.log('loaded')).toEqual(modules);
  expect(root.read('modules-load.d/swarm.conf').trim().split('\n').slice(1)).toEqual(modules);
});

it('the basic set-up turns forwarding on, now and at every boot', () => {
  run('node1');
  expect(root.read('sysctl.d/90-swarm.conf')).toContain('net.ipv4.ip_forward=1\n');
});

it('the basic set-up touches no file when run again', () => {
  run('node1');
  const files = ['hostname', 'hosts', 'modules-load.d/swarm.conf', 'sysctl.d/90-swarm.conf'];
  const inodes = () => files.map((name) => fs.statSync(root.etc(name)).ino);
  const before = inodes();
  expect(run('node1').status).toBe(0);
  expect(inodes()).toEqual(before);
});

it('the basic set-up stops at the first failure, and names the machine, the step and the cause', () => {
  installModprobe('echo "modprobe: ERROR: could not insert: Exec format error" >&2; exit 1');
  const { status, stderr } = run('node1');
  expect(status).not.toBe(0);
  expect(stderr).toBe(
    'modprobe: ERROR: could not insert: Exec format error\n' +
      'node1: load kernel modules: failed with exit status 1 at: modprobe --all "${present[@]}"\n' +
      '  fix: see the lines above for the cause; then run it again\n',
  );
  expect(fs.existsSync(root.etc('sysctl.d/90-swarm.conf'))).toBe(false);
});

it('the basic set-up takes a host name literally', () => {
  run(`it's $(reboot)`);
  expect(root.read('hostname')).toBe(`it's $(reboot)\n`);
});

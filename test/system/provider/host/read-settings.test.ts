/** A look at the parts of a host, with the real scripts: before they are set up, after that, and after a change by hand. */
import * as fs from 'node:fs';
import { joinScripts } from '../../../../core/hosts/script';
import { type HostFirewall } from '../../../../core/settings/values';
import { MTU_PROBING } from '../../../../provider/resources/host/kernel';
import { partsOf, type Part } from '../../../../provider/resources/host/parts';
import { type HostPartInputs } from '../../../../provider/resources/host/properties';
import {
  differingPaths,
  parseSettings,
  unfinishedParts,
  type HostState,
} from '../../../../provider/resources/host/read-settings';
import { MachineRoot } from '../../../support/hosts/machine-root';
import { needs } from '../../../support/needs';
import { settingsScript } from '../../../support/hosts/scripts';

needs('nft', 'iptables', 'systemd-escape');

const members = [
  { name: 'node1', address: '10.9.0.1', hostKey: 'ssh-ed25519 AAAA1' },
  { name: 'node2', address: '10.9.0.2', hostKey: 'ssh-ed25519 AAAA2' },
];
const partsFor = (parts: HostPartInputs): Part[] =>
  partsOf({ name: 'node1', connection: { host: 'node1', hostKey: 'a key' }, ...parts }, members);

const UNIT = '/etc/systemd/system/pulumi-swarm-firewall.service';
/** What systemd would do, as far as the scripts ask for it. */
const SYSTEMCTL = `case "$*" in
  *is-active*grace*) exit 1 ;;
  restart*firewall*) sed -n 's/^ExecStart=//p' ${UNIT} | while read -r line; do eval "$line" || exit 1; done ;;
  "enable "*mount*) mkdir -p /etc/systemd/system/multi-user.target.wants; touch /etc/systemd/system/multi-user.target.wants/\${3} ;;
  "start "*automount) mount -t tmpfs none $LOG/share ;;
esac`;

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.environment.SSH_CONNECTION = '10.9.0.4 50000 10.9.0.1 2222';
  fs.mkdirSync(root.etc('systemd/system'), { recursive: true });
  fs.mkdirSync(`${root.folder}/lib/nfs`, { recursive: true });
  // It knows all modules, and has them built in.
  root.install('modprobe', 'for module; do case $module in --*) ;; *) echo "builtin $module" ;; esac; done');
  root.install('dpkg-query', `echo 'installed curl, '; [ ! -e $LOG/vim ] || echo 'installed vim, '`);
  root.install('apt-get', 'touch $LOG/vim');
  root.install('systemctl', SYSTEMCTL);
  root.install('systemd-escape', 'echo mnt-share');
  root.install('timeout', 'case "$*" in *dev/tcp*) exit 0 ;; esac; exec /usr/bin/timeout "$@"');
  root.install('exportfs', 'cat /etc/exports.d/* >/var/lib/nfs/etab');
});
afterEach(() => {
  root.remove();
});

/** Runs shell commands on a new machine. @returns what a look at the parts finds after each */
function looksAfter(parts: readonly Part[], ...commands: string[]): HostState[] {
  const look = `echo LOOK\n(\n${settingsScript('node1', parts)}\n)`;
  const { status, stdout, stderr } = root.run(commands.flatMap((command) => [command, look]).join('\n'));
  expect([status, stderr]).toEqual([0, '']);
  return stdout.split('LOOK\n').slice(1).map(parseSettings);
}

const setUp = (parts: readonly Part[]): string =>
  joinScripts(
    'node1',
    parts.flatMap(({ setupScripts }) => setupScripts),
  );

const share = (): string => `${root.folder}/share`;
const rules = { policy: 'accept', dataPathPort: 4789, allow: [{ port: 80 }] } satisfies HostFirewall;

describe.each<[string, () => HostPartInputs, string, string]>([
  ['the host name', () => ({ hostname: 'node1' }), 'echo other >/proc/sys/kernel/hostname', 'hostname'],
  ['the entry of the host name', () => ({ hostname: 'node1' }), 'sed -i /node1/d /etc/hosts', 'hostname'],
  ['a package', () => ({ packages: ['curl', 'vim'] }), 'rm $LOG/vim', 'packages.vim'],
  [
    'a kernel module',
    () => ({ kernelModules: ['nbd'] }),
    'rm /etc/modules-load.d/swarm-hosts.conf',
    'kernelModules.nbd',
  ],
  [
    'a kernel parameter',
    () => ({ sysctl: { 'net.ipv4.ip_default_ttl': 77 } }),
    'echo 65 >/proc/sys/net/ipv4/ip_default_ttl',
    'sysctl.net.ipv4.ip_default_ttl',
  ],
  [
    'a kernel parameter that every swarm needs',
    () => ({ sysctl: {} }),
    'echo 0 >/proc/sys/net/ipv4/ip_forward',
    'sysctl.net.ipv4.ip_forward',
  ],
  [
    'the certificate of a registry',
    () => ({ registryAuthorities: { 'registry.lan:5000': 'PEM\n' } }),
    'echo other >/etc/docker/certs.d/registry.lan:5000/pulumi-swarm.crt',
    'registryAuthorities.registry.lan:5000',
  ],
  ['the names of other hosts', () => ({ entries: true }), 'sed -i /node2/d /etc/hosts', 'entries'],
  [
    'the key of a user',
    () => ({ sshKeys: [{ user: 'root', publicKey: 'ssh-ed25519 AAAA root', privateKey: 'the key\n' }] }),
    `: >"$(getent passwd root | cut -d: -f6)/.ssh/authorized_keys"`,
    'sshKeys.root',
  ],
  ['the firewall', () => ({ firewall: rules }), 'nft flush chain inet pulumi_swarm input', 'firewall'],
  [
    'an export',
    () => ({
      nfs: { server: 'node1', exports: [{ path: share(), clients: ['members'], options: ['rw'] }], mounts: [] },
    }),
    ': >/var/lib/nfs/etab',
    'nfs.exports.',
  ],
  [
    'a mount',
    () => ({
      nfs: {
        server: 'node2',
        exports: [],
        mounts: [{ source: '/srv', target: share(), options: ['ro'], folders: [] }],
      },
    }),
    'umount $LOG/share',
    'nfs.mounts.',
  ],
])('%s', (_, parts, change, changed) => {
  it('is detected as missing, as set up, and as changed by hand', () => {
    const wanted = partsFor(parts());
    const [first, second, third] = looksAfter(wanted, ':', setUp(wanted), change);
    if (!first || !second || !third) throw new Error('not all looks have printed something');
    expect(unfinishedParts(wanted, first)).toEqual(wanted);
    expect(second.found).toEqual(second.wanted);
    const [place, ...more] = differingPaths(third.found, third.wanted);
    expect([place?.slice(0, changed.length), more]).toEqual([changed, []]);
    expect(differingPaths(second.found, third.found)).toEqual([place]);
  });
});

it('firewall rules of iptables are detected in the same states', () => {
  root.install('nft', 'exit 1');
  const wanted = partsFor({ firewall: rules });
  const [first, second] = looksAfter(wanted, setUp(wanted), 'iptables -D INPUT -j PULUMI-SWARM');
  expect(first?.found).toEqual(first?.wanted);
  expect(second?.found.firewall).toMatch(/, not in force$/);
});

it('the firewall of 0.1.0 only misses its drop-ins while another firewall is active', () => {
  const wanted = partsFor({ firewall: rules });
  const asReleased = `${setUp(wanted)}\nrm /etc/systemd/system/*.d/pulumi-swarm-firewall.conf`;
  const start = `sed -i '1a [ "$1 $2" != "is-active nftables.service" ] || echo active' ${root.folder}/bin/systemctl`;
  const looks = looksAfter(wanted, asReleased, start, setUp(wanted));
  expect(looks.map((look) => differingPaths(look.found, look.wanted))).toEqual([[], ['firewall'], []]);
});

it('the firewall’s unit of 0.1.0 is only outdated on a machine with firewalld', () => {
  const wanted = partsFor({ firewall: rules });
  const asReleased = `${setUp(wanted)}\necho PartOf=firewalld.service >>${UNIT}`;
  const looks = looksAfter(wanted, asReleased, `ln -s /bin/true ${root.folder}/bin/firewall-cmd`, setUp(wanted));
  expect(looks.map((look) => differingPaths(look.found, look.wanted))).toEqual([[], ['firewall'], []]);
});

it('firewall rules of iptables need another unit once firewalld is installed', () => {
  root.install('nft', 'exit 1');
  const wanted = partsFor({ firewall: rules });
  const looks = looksAfter(wanted, setUp(wanted), `ln -s /bin/true ${root.folder}/bin/firewall-cmd`, setUp(wanted));
  expect(looks.map((look) => differingPaths(look.found, look.wanted))).toEqual([[], ['firewall'], []]);
});

it('settings that are to be removed from a host are detected, too', () => {
  const before = partsFor({
    kernelModules: ['nbd'],
    sysctl: { 'net.ipv4.ip_default_ttl': 77 },
    registryAuthorities: { 'registry.lan': 'PEM' },
    entries: true,
    sshKeys: [{ user: 'root', publicKey: 'ssh-ed25519 AAAA root', privateKey: 'the key\n' }],
    firewall: rules,
  });
  const after = partsFor({
    ...{ kernelModules: [], sysctl: {}, registryAuthorities: {}, entries: false, sshKeys: [] },
    firewall: { policy: 'none' },
  });
  const [first, second] = looksAfter(after, setUp(before), setUp(after));
  expect(first && unfinishedParts(after, first)).toEqual(after);
  expect(second).toEqual({ found: {}, wanted: {} });
});

it('reading the settings of a host changes no file', () => {
  const everything = partsFor({ hostname: 'node1', kernelModules: [], sysctl: {}, entries: true, firewall: rules });
  const files = (): string[] => fs.readdirSync(root.folder, { recursive: true, encoding: 'utf8' }).sort();
  const before = files();
  looksAfter(everything, ':');
  expect(files()).toEqual([...before, 'hostname'].sort());
});

it('reading a host with the default settings starts at most 20 processes, as each is slow on a small board', () => {
  const defaults = partsFor({
    ...{ hostname: 'node1', kernelModules: [], sysctl: MTU_PROBING, registryAuthorities: {}, entries: false },
    ...{ sshKeys: [], firewall: { policy: 'none' }, nfs: { exports: [], mounts: [] } },
  });
  root.write('look', `${settingsScript('node1', defaults)}\necho "$(echo $BASHPID)" >&2`);
  const { stderr } = root.run(`${setUp(defaults)}\nunshare --pid --fork bash --norc /etc/look`);
  expect(stderr).toMatch(/^\d+\n$/);
  // Process ids count from 1, and two are the test's own.
  expect(Number(stderr) - 2).toBeLessThanOrEqual(20);
});

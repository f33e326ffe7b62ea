/** Every script that uses apt, with the real apt and dpkg, while cloud-init runs or another process holds their locks. */
import { joinScripts } from '../../../core/hosts/script';
import { UPDATE_SCRIPT } from '../../../operations/update/packages';
import { INSTALL_SCRIPTS } from '../../../provider/resources/engine/install';
import { REPOSITORY_SCRIPT } from '../../../provider/resources/engine/repository';
import { packages } from '../../../provider/resources/host/packages';
import { MachineRoot, type RunResult } from '../../support/hosts/machine-root';
import { needs } from '../../support/needs';
import { withVariables } from '../../support/hosts/scripts';

needs('perl');

const LISTS = '/var/lib/apt/lists/lock';
const DPKG = '/var/lib/dpkg/lock-frontend';
const WAITED = 'waiting for another package manager to finish\n';

/** A machine without package lists, whose repository has the package notes. Installations are only simulated. */
const NEW_MACHINE = `set -e
mount -t tmpfs none /run
mkdir -p /etc/apt/{apt.conf,preferences,sources.list}.d /var/lib/{apt/lists/partial,dpkg/{info,updates},mirror,cache/archives/partial}
echo 'APT::Sandbox::User root; Dir::Cache /var/lib/cache; Dir::Log /var/lib/cache; Debug::pkgDPkgPM true;
  APT::Update::Pre-Invoke { "echo suspended=$NEEDRESTART_SUSPEND >>$LOG/needrestart"; };' >/etc/apt/apt.conf
echo 'deb [trusted=yes] file:/var/lib/mirror ./' >/etc/apt/sources.list
entry='Version: 1\\nArchitecture: all\\nMaintainer: a\\nDescription: b'
printf "Package: old\\n$entry\\nStatus: install ok installed\\n" >/var/lib/dpkg/status
: >/var/lib/dpkg/info/old.list
echo >/var/lib/mirror/notes.deb
printf "Package: notes\\n$entry\\nFilename: notes.deb\\nSize: 1\\nSHA256: $(sha256sum </var/lib/mirror/notes.deb | cut -c-64)\\n" >/var/lib/mirror/Packages`;

const engine = (ACTION: string, PACKAGES: string, VERSION = ''): string =>
  withVariables({ ACTION, PACKAGES, VERSION, CONFLICTS: '' }, INSTALL_SCRIPTS.apt);
const look = `ACTION=look\n${UPDATE_SCRIPT}`;
const repository = withVariables(
  {
    MANAGER: 'apt',
    ACTION: 'write',
    FILE: '/etc/apt/sources.list.d/docker.sources',
    TEXT: 'Types: deb\nURIs: file:/var/lib/mirror\nSuites: ./\nTrusted: yes\n',
    KEY_FILE: '/etc/apt/keyrings/docker.gpg',
    KEY: '',
  },
  REPOSITORY_SCRIPT,
);

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.install('systemctl', 'exit 0');
});
afterEach(() => {
  root.remove();
});

const run = (before: string, script: string, shell = 'sh'): RunResult =>
  root.run(`${NEW_MACHINE}\n${before}\n${shell} <<'END_OF_SCRIPT'\n${script}\nEND_OF_SCRIPT`);

/** Returns commands that lock a file as apt does. The first `sleep` of the script releases it. */
function holding(lock: string): string {
  root.install('sleep', 'kill $HOLDER; while [ -e /proc/$HOLDER/fd/3 ]; do :; done');
  const perl = `open(my $file, ">", "${lock}"); fcntl($file, 6, my $range = pack("s x30", 1)) or die; print "on\\n"; close STDOUT; sleep 20`;
  return `read -r < <(exec perl -e '${perl}' 2>&-); export HOLDER=$!`;
}

it.each([
  ['installing Docker', LISTS, engine('install', 'notes'), 'sh'],
  ['installing Docker', DPKG, engine('install', 'notes'), 'sh'],
  ['holding Docker', DPKG, engine('hold', 'old', '1'), 'sh'],
  ['adding a repository', LISTS, repository, 'sh'],
  ['looking for updates', LISTS, look, 'sh'],
  ['installing hosts.packages', LISTS, joinScripts('node1', [packages(['notes'])]), 'bash'],
])('on a machine that has just booted, %s waits for %s', (_step, lock, script, shell) => {
  const { status, stderr } = run(holding(lock), script, shell);
  expect({ status, stderr }).toEqual({ status: 0, stderr: expect.stringContaining(WAITED) as string });
});

it('keeps needrestart from restarting services while Docker is installed', () => {
  expect(run('', engine('install', 'notes')).status).toBe(0);
  expect(root.log('needrestart')).toEqual(['suspended=1']);
});

it('waiting for apt’s lock ends after 10 minutes in total, with apt’s message', () => {
  const locked = 'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 7 (apt-get)';
  root.install('apt-get', `echo '${locked}' >&2; exit 100`);
  const { status, stderr } = run('', `sleep() { echo $1 >>$LOG/slept; }\n${engine('install', 'notes')}`);
  expect({ status, stderr }).toEqual({ status: 75, stderr: `${WAITED}${locked}\n` });
  expect(root.log('slept').reduce((sum, seconds) => sum + Number(seconds), 0)).toBe(600);
});

describe('while cloud-init runs', () => {
  const lookAfter = (uptime: number): RunResult => {
    root.install('systemctl', "echo '77 cloud-final.service start running'");
    root.install('sleep', 'echo finished >>$LOG/needrestart; : >/run/cloud-init/result.json');
    return run(`mkdir /run/cloud-init; echo ${uptime}.5 0 >/run/uptime; mount --bind /run/uptime /proc/uptime`, look);
  };

  it('apt starts only when it has finished', () => {
    expect(lookAfter(30).stderr).toMatch(/^waiting for cloud-init to finish\n/);
    expect(root.log('needrestart')).toEqual(['finished', 'suspended=1']);
  });

  it('apt does not wait 15 minutes after the boot, as it may never finish', () => {
    expect(lookAfter(900).status).toBe(0);
    expect(root.log('needrestart')).toEqual(['suspended=1']);
  });
});

/** The scripts that refresh package lists, with the real apt and dnf in namespaces that have no network. */
import { parseUpdates, UPDATE_SCRIPT } from '../../../operations/update/packages';
import { installFailure } from '../../../provider/resources/engine/install-output';
import { packages } from '../../../provider/resources/host/packages';
import { failureIn } from '../../../provider/resources/host/set-up';
import { MachineRoot, type RunResult } from '../../support/hosts/machine-root';
import { needs } from '../../support/needs';

needs('dnf', 'rpmbuild', 'createrepo_c');

const DEAD_MIRROR = 'http://127.0.0.1:1/packages';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
});
afterEach(() => {
  root.remove();
});

/** @param before commands that prepare the machine */
const look = (before = ''): RunResult =>
  root.run(`set -e
for folder in /run /var/cache /var/log; do mount -t tmpfs none $folder; done
${before}
ACTION=look sh <<'END'
${UPDATE_SCRIPT}
END`);

describe('with apt', () => {
  const entry = (version: number): string =>
    `Package: notes\nVersion: ${version}\nArchitecture: all\nMaintainer: a\nDescription: b`;
  const loseMirror = (): void => {
    root.write('apt/sources.list', `deb ${DEAD_MIRROR} stable main\n`);
    // apt only warns of a refused connection. Without any interface, it fails by itself.
    root.install('apt-get', 'ip link set lo up; exec /usr/bin/apt-get "$@"');
  };

  beforeEach(() => {
    root.run(`mkdir -p /etc/apt/{apt.conf,preferences}.d /var/lib/{apt/lists/partial,dpkg/{info,updates},mirror,cache/archives/partial}
      echo 'Acquire::Retries 0; APT::Sandbox::User root; Dir::Cache /var/lib/cache; Dir::Log /var/lib/cache;' >/etc/apt/apt.conf
      echo 'deb [trusted=yes] file:/var/lib/mirror ./' >/etc/apt/sources.list
      echo '${entry(1)}\nStatus: install ok installed' >/var/lib/dpkg/status
      echo '${entry(2)}\nFilename: notes.deb\nSize: 1' >/var/lib/mirror/Packages`);
  });

  it('finds a newer version, and the package that asks for a reboot', () => {
    const { stdout } = look('touch /run/reboot-required; echo libssl3 >/run/reboot-required.pkgs');
    expect(parseUpdates(stdout)).toEqual({
      packages: [{ name: 'notes', version: '2' }],
      rebootFor: ['libssl3'],
      heldBack: [],
    });
  });

  it.each([
    ['is held', 'apt-mark hold notes >&2'],
    ['lacks a dependency', 'echo "Depends: absent" >>/var/lib/mirror/Packages'],
  ])('names a package that %s', (_, before) => {
    expect(parseUpdates(look(before).stdout)).toMatchObject({ packages: [], heldBack: ['notes'] });
  });

  it('fails if a mirror is unreachable', () => {
    loseMirror();
    const { status, stderr } = look();
    expect([status, stderr]).toEqual([100, expect.stringContaining(`E: Failed to fetch ${DEAD_MIRROR}`)]);
  });

  it('fails if apt cannot plan the upgrade', () => {
    const { status, stderr } = look('echo "Depends: absent" >>/var/lib/dpkg/status; apt-mark hold notes');
    expect([status, stderr]).toEqual([100, expect.stringContaining('Unable to correct')]);
  });

  it('fails if it cannot tell whether a reboot is due', () => {
    const { status, stderr } = look('rm -r /var/lib/dpkg/info');
    expect([status, stderr]).toEqual([1, expect.stringContaining('unknown whether it has to reboot')]);
  });

  it('names the unreachable mirror when a package of hosts or Docker is not found', () => {
    loseMirror();
    const ofHost = failureIn('node1', root.apply(packages(['absent'])).stderr, 1);
    expect(ofHost.message).toContain(`Failed to fetch ${DEAD_MIRROR}`);
    const { stdout, stderr } = root.run('apt-get update; apt-get install docker.io');
    expect(installFailure('apt', stdout + stderr).cause).toContain(`Failed to fetch ${DEAD_MIRROR}`);
  });
});

describe('with dnf', () => {
  /** Long enough for dnf to break its line. */
  const NAME = 'notes-'.repeat(12) + 'all';
  const WITHOUT_APT = `for name in sh awk sed grep dnf rpm hostname; do ln -sf /usr/bin/$name $LOG/bin; done; PATH=$LOG/bin`;
  const useMirror = (url: string, setting: string): void => {
    root.write('yum.repos.d/own.repo', `[own]\nname=own\nbaseurl=${url}\ngpgcheck=0\n${setting}\n`);
  };

  beforeEach(() => {
    root.environment = { HOME: root.home('root') };
    root.run('mkdir -p /etc/yum.repos.d /etc/dnf/vars; echo 9 >/etc/dnf/vars/releasever');
    // Debian's rpm keeps its database elsewhere than dnf expects.
    root.run('echo "%_dbpath /var/lib/rpm" >~/.rpmmacros');
  });

  it('fails if a mirror is unreachable, even one that may be skipped', () => {
    useMirror(DEAD_MIRROR, 'skip_if_unavailable=True');
    const { status, stderr } = look(WITHOUT_APT);
    expect([status, stderr]).toEqual([1, expect.stringContaining("Failed to download metadata for repo 'own'")]);
  });

  it('finds a newer version, and names it as held back if it is excluded', () => {
    const built = root.run(`set -e; cd; for version in 1 2; do
        printf 'Name: ${NAME}\nVersion: %s\nRelease: 1\nSummary: a\nLicense: MIT\nBuildArch: noarch\n%%description\n%%files\n' $version >spec
        rpmbuild --quiet -bb --define '_rpmdir /var/lib/mirror' spec
      done
      rpm --install --justdb /var/lib/mirror/noarch/*-1-1.*; createrepo_c /var/lib/mirror`);
    expect(built).toMatchObject({ status: 0 });
    useMirror('file:///var/lib/mirror', '');
    expect(look(WITHOUT_APT)).toMatchObject({ status: 0, stdout: `package ${NAME} 2-1\n` });
    useMirror('file:///var/lib/mirror', 'exclude=notes*');
    expect(look(WITHOUT_APT)).toMatchObject({ status: 0, stdout: `held ${NAME}\n` });
  }, 30_000);
});

/** What apt is asked for when Docker is installed; that it does it is tested on machines of the lab. */
import { mkdirSync, readdirSync } from 'node:fs';
import * as path from 'node:path';
import { INSTALL_SCRIPTS } from '../../../provider/resources/engine/install';
import { installFailure } from '../../../provider/resources/engine/install-output';
import { REPOSITORY_SCRIPT } from '../../../provider/resources/engine/repository';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../support/hosts/machine-root';
import { withVariables } from '../../support/hosts/scripts';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.install('apt-get', `echo "$*" | sed 's/.*force-confold //' >>$LOG/calls`);
  root.install('systemctl', 'exit 0');
});
afterEach(() => {
  root.remove();
});

/** As on any machine but a minimal one. */
const trustAuthorities = (): void => {
  mkdirSync(root.etc('ssl/certs'), { recursive: true });
  root.write('ssl/certs/ca-certificates.crt', '-----BEGIN CERTIFICATE-----');
};

it('an upgrade removes a VXLAN interface that the previous Docker has left behind', () => {
  trustAuthorities();
  root.install('ip', `echo "$*" >>$LOG/ip; echo '7: vx-001003-k2j4h: <BROADCAST> mtu 1500'`);
  const variables = { PACKAGES: 'docker.io', CONFLICTS: '', VERSION: '', ACTION: 'install' };
  const dockerRuns = 'mount -t tmpfs none /run; touch /run/docker.pid\n';
  expect(root.run(withVariables(variables, dockerRuns + INSTALL_SCRIPTS.apt)).status).toBe(0);
  expect(root.log('ip').at(-1)).toBe('link delete vx-001003-k2j4h');
});

describe('the package ca-certificates', () => {
  const install = (): string[] => {
    root.install('apt-cache', 'case $2 in ca-certificates) echo "ca-certificates | 20230311 | bookworm" ;; esac');
    const variables = { PACKAGES: 'docker.io', CONFLICTS: '', VERSION: '', ACTION: 'install' };
    expect(root.run(withVariables(variables, INSTALL_SCRIPTS.apt))).toMatchObject({ status: 0, stderr: '' });
    return root.log('calls');
  };

  it('is installed with Docker, which only recommends it, unless it is there', () => {
    expect(install()).toEqual([expect.stringMatching(/docker\.io ca-certificates$/)]);
    trustAuthorities();
    expect(install().at(-1)).toMatch(/docker\.io$/);
  });

  it('is installed before a repository’s key is fetched over HTTPS', () => {
    const variables = { MANAGER: 'apt', ACTION: 'fetch', KEY_URL: 'https://mirror.lan/gpg' };
    const script = REPOSITORY_SCRIPT.replace('/usr/lib/apt/apt-helper', 'apt-helper');
    root.install('apt-helper', 'echo "apt-helper" >>$LOG/calls; for file; do :; done; echo key >"$file"');
    expect(root.run(withVariables(variables, script)).status).toBe(0);
    expect(root.log('calls')).toEqual([expect.stringMatching(/install .*ca-certificates$/), 'apt-helper']);
  });
});

describe('on a kernel with AppArmor, the package that loads Docker’s profile', () => {
  /** @param offered what `apt-cache madison` says of any package */
  const install = (offered: string): string[] => {
    trustAuthorities();
    root.install('apt-cache', `echo '${offered}'`);
    const kernel = 'mount -t tmpfs none /sys/module\nmkdir -p /sys/module/apparmor/parameters\n';
    const script = `${kernel}echo Y >/sys/module/apparmor/parameters/enabled\n${INSTALL_SCRIPTS.apt}`;
    const variables = { PACKAGES: 'docker.io', CONFLICTS: 'docker-ce', VERSION: '', ACTION: 'install' };
    expect(root.run(withVariables(variables, script))).toMatchObject({ status: 0, stderr: '' });
    return root.log('calls');
  };
  const OFFERED = 'apparmor | 3.0.8-3 | http://deb.debian.org/debian bookworm/main amd64 Packages';

  it('is installed with Docker, which only recommends it', () => {
    expect(install(OFFERED)).toEqual([
      expect.stringMatching(/^install --no-install-recommends .*docker\.io docker-ce- apparmor$/),
    ]);
  });

  it('is left out if it is installed already, or not available', () => {
    expect(install('')).toEqual([expect.stringMatching(/docker\.io docker-ce-$/)]);
    root.install('apparmor_parser', 'exit 0');
    expect(install(OFFERED)).toEqual(Array(2).fill(expect.stringMatching(/docker\.io docker-ce-$/)));
  });
});

it('holds the packages as before if a change of their version fails', () => {
  trustAuthorities();
  root.install('apt-cache', 'echo "docker.io | 28.5.2 | forky"');
  root.install('apt-get', 'exit 100');
  root.install('apt-mark', 'exit 0');
  root.install('dpkg-query', "echo 'hold docker.io'; echo 'install docker-cli'");
  root.install('dpkg', '[ $1 != --set-selections ] || cat >>$LOG/selections');
  const variables = { PACKAGES: 'docker.io docker-cli', CONFLICTS: '', VERSION: '28', ACTION: 'install' };
  expect(root.run(withVariables(variables, INSTALL_SCRIPTS.apt)).status).toBe(100);
  expect(root.log('selections')).toEqual(['docker.io hold']);
});

it('releases held packages that break each other for their repair, and holds them again', () => {
  trustAuthorities();
  root.install('apt-cache', 'echo "docker.io | 28.5.2 | forky"');
  // As apt does: nothing works until the repair, and that doesn't while the packages are held.
  root.install(
    'apt-get',
    'case $* in *update) ;; *--fix-broken*) [ -e $LOG/marks ] && : >$LOG/repaired ;; *) [ -e $LOG/repaired ] ;; esac',
  );
  root.install('apt-mark', 'echo "$*" >>$LOG/marks');
  root.install('dpkg-query', "echo 'hold docker.io'");
  root.install('dpkg', '[ $1 != --set-selections ] || cat >>$LOG/selections');
  const variables = { PACKAGES: 'docker.io', CONFLICTS: '', VERSION: '28', ACTION: 'install' };
  const install = (): number | null => root.run(withVariables(variables, INSTALL_SCRIPTS.apt)).status;
  expect([install(), root.log('selections')]).toEqual([0, ['docker.io hold']]);
  // Sound packages stay held.
  expect([install(), root.log('marks')]).toEqual([0, ['-q unhold docker.io']]);
});

it.each([
  ['repairs broken dependencies if that removes only Docker’s packages', 'docker.io', 0, ''],
  ['names another package that the repair would remove, and leaves it', 'docker.io shop', 1, 'would remove shop'],
])('%s', (_name, removed, status, said) => {
  trustAuthorities();
  root.install('apt-cache', 'echo "docker.io | 28.5.2 | forky"');
  root.install(
    'apt-get',
    `case $* in
      *update) ;;
      -s*--fix-broken*) printf 'Remv %s [1]\\n' ${removed} ;;
      *--fix-broken*) : >$LOG/repaired ;;
      *) [ -e $LOG/repaired ] ;;
    esac`,
  );
  for (const program of ['dpkg', 'dpkg-query']) root.install(program, ':');
  const variables = { PACKAGES: 'docker.io', CONFLICTS: '', VERSION: '28', ACTION: 'install' };
  const result = root.run(withVariables(variables, INSTALL_SCRIPTS.apt));
  expect(result).toMatchObject({ status, stderr: expect.stringContaining(said) as string });
});

describe('Docker’s apt repository', () => {
  const FILE = '/etc/apt/sources.list.d/docker.sources';
  const OTHER = 'apt/sources.list.d/download_docker_com_linux_ubuntu.list';
  const TEXT = 'Types: deb\nURIs: https://download.docker.com/linux/ubuntu/\nSuites: noble\n';
  /** @param refusal what apt has against all its sources together, if anything; in the words of apt 2.6.1 */
  const write = (refusal: string): RunResult => {
    root.install(
      'apt-get',
      `case $* in indextargets) [ -z "${refusal}" ] || { echo "${refusal}" >&2; exit 100; } ;; esac`,
    );
    mkdirSync(root.etc('apt/sources.list.d'), { recursive: true });
    root.write(OTHER, 'deb [signed-by=/etc/apt/docker.asc] https://download.docker.com/linux/ubuntu noble stable\n');
    root.write('apt/sources.list.d/ubuntu.list', 'deb http://archive.ubuntu.com/ubuntu noble main\n');
    const variables = {
      MANAGER: 'apt',
      ACTION: 'write',
      FILE,
      KEY_FILE: '/etc/apt/keyrings/docker.gpg',
      TEXT,
      KEY: '',
    };
    return root.run(withVariables(variables, REPOSITORY_SCRIPT));
  };

  it('is removed again if another file lists it with another key, as apt would then read no source', () => {
    const { status, stderr } = write(
      'E: Conflicting values set for option Signed-By regarding source https://download.docker.com/linux/ubuntu/ noble',
    );
    expect(status).toBe(1);
    expect(installFailure('apt', stderr)).toEqual({
      cause: expect.stringMatching(
        /^E: Conflicting values .*; E: it is also listed in \S+linux_ubuntu\.list$/,
      ) as string,
      fix: expect.stringMatching(/^remove the older entry of this repository from the other file/) as string,
    });
    expect(readdirSync(root.etc('apt/sources.list.d'))).toEqual([path.basename(OTHER), 'ubuntu.list']);
  });

  it('stays if apt can read it together with all others', () => {
    expect(write('')).toEqual(SILENT_SUCCESS);
    expect(root.read('apt/sources.list.d/docker.sources')).toBe(TEXT);
  });
});

it('stops Docker’s socket before a change of packages, and starts the old engine again if the change fails', () => {
  trustAuthorities();
  root.install('apt-cache', 'exit 0');
  root.install('dpkg', 'exit 0');
  root.install('apt-get', 'exit 100');
  root.install('systemctl', '[ $1 != is-active ] && echo "$*" >>$LOG/units');
  const variables = { PACKAGES: 'docker.io', CONFLICTS: 'docker-ce', VERSION: '', ACTION: 'install' };
  expect(root.run(withVariables(variables, INSTALL_SCRIPTS.apt)).status).toBe(100);
  expect(root.log('units')).toEqual([
    'stop docker.socket docker',
    'reset-failed docker docker.socket',
    'restart docker.socket',
    'enable -q --now docker',
  ]);
});

/**
 * The scripts for machines with dnf, run for real in namespaces, where dnf and rpm answer what dnf 4.14 and rpm 4.18 of
 * Debian 12 said of a repository with packages called as Docker's are (test/support/recorded). test/matrix/hosts/dnf.test.ts
 * has the real dnf.
 */
import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { parseFacts } from '../../../provider/resources/engine/facts';
import factsScript from '../../../provider/resources/engine/facts.sh';
import { INSTALL_SCRIPTS } from '../../../provider/resources/engine/install';
import { installFailure, installProgress } from '../../../provider/resources/engine/install-output';
import { REPOSITORY_SCRIPT } from '../../../provider/resources/engine/repository';
import { needs } from '../../support/needs';
import { withVariables } from '../../support/hosts/scripts';

needs('namespaces', 'python3');

const installScript = INSTALL_SCRIPTS.dnf;
const recorded = (name: string): string =>
  fs.readFileSync(path.join(__dirname, '../../support/recorded', name), 'utf8');

let folder: string;
beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'dnf-'));
  for (const name of ['bin', 'etc']) fs.mkdirSync(path.join(folder, name));
  fs.writeFileSync(path.join(folder, 'etc/os-release'), 'ID="rocky"\nVERSION_ID="9.4"\n');
  // What there is of everything else of the computer, without its apt.
  for (const name of TOOLS) fs.symlinkSync(which(name), path.join(folder, 'bin', name));
  fake('systemctl', 'exit 0');
  fake('dnf', DNF);
  // A minimal machine, without ca-certificates.
  fake('rpm', 'exit 1');
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

const TOOLS =
  'awk base64 cat cp date df find grep head id mkdir mktemp mv paste pidof rm sed sh sort stat tail uname curl'.split(
    ' ',
  );

function which(name: string): string {
  return fs.realpathSync(spawnSync('sh', ['-c', `command -v ${name}`], { encoding: 'utf8' }).stdout.trim());
}

/** Two versions of the engine; containerd has numbers of its own. */
const DNF = `
case "$*" in
  *repoquery*containerd.io) cat "$RECORDED/dnf-repoquery-containerd.txt" ;;
  *repoquery*epoch*) cat "$RECORDED/dnf-repoquery.txt" ;;
  *repoquery*) cat "$RECORDED/dnf-repoquery-versions.txt" ;;
  *' install '*) cat "$RECORDED/dnf-install.txt" ;;
  *'versionlock list') cat "$RECORDED/dnf-versionlock-list.txt" ;;
esac
exit 0`;

function fake(name: string, script: string): void {
  const log = `printf "%s\\n" "${name} $*" >>${folder}/calls`;
  const file = path.join(folder, 'bin', name);
  // Not through a link to the computer's own.
  fs.rmSync(file, { force: true });
  fs.writeFileSync(file, `#!/bin/sh\n${log}\n${script}\n`, { mode: 0o755 });
}

function run(variables: Record<string, string>, script: string): SpawnSyncReturns<string> {
  const inside = `mount -t tmpfs run /run && mount --bind ${folder}/etc /etc && touch /run/docker.pid && SCRIPT=$$ PATH=${folder}/bin exec sh -c "$(cat)"`;
  return spawnSync('unshare', ['--mount', 'sh', '-c', inside], {
    input: withVariables(variables, script.replaceAll('PATH=$PATH:/usr/sbin:/sbin', '')),
    env: { PATH: process.env.PATH ?? '', RECORDED: path.join(__dirname, '../../support/recorded') },
    encoding: 'utf8',
  });
}

const calls = (): string[] => fs.readFileSync(path.join(folder, 'calls'), 'utf8').trim().split('\n');
const PACKAGES = 'docker-ce docker-ce-cli containerd.io';

describe('on a machine with dnf, the scripts', () => {
  it('report the system and the installed packages', () => {
    fake(
      'rpm',
      `echo 'package.rpm=installed install x86_64 0:4.16.1.3-34.el9'
       cat "$RECORDED/rpm-query.txt"
       [ "$2" = --quiet ]`,
    );
    const { stdout } = run({ PACKAGES: 'docker-ce podman-docker', REPOSITORIES: '' }, factsScript);
    expect(parseFacts(stdout)).toMatchObject({
      ...{ distribution: 'rocky 9.4', codename: '', manager: 'dnf', packageArchitecture: 'x86_64' },
      packages: {
        ...{ 'docker-ce': '3:27.3.1-1.el9', 'docker-ce-cli': '1:27.3.1-1.el9' },
        ...{ 'containerd.io': '0:1.7.27-3.1.el9', 'moby-engine': '0:24.0.5-3.1.el9' },
      },
      heldPackages: ['docker-ce', 'docker-ce-cli'],
      unfinishedPackages: [],
      repository: undefined,
    });
  });

  it('also read held packages in the format of dnf 5', () => {
    fake('rpm', 'exit 0');
    fake('dnf', `printf '# Added by a command\nPackage name: docker-ce-cli\nevr = 1:27.3.1-1.fc41\n'`);
    const { stdout } = run({ PACKAGES: 'docker-ce', REPOSITORIES: '' }, factsScript);
    expect(parseFacts(stdout).heldPackages).toEqual(['docker-ce-cli']);
  });

  it('remove conflicting packages, and install, start and hold the pinned version', () => {
    const variables = { PACKAGES, CONFLICTS: 'docker moby-engine', VERSION: '27.3', ACTION: 'install' };
    const { status, stderr } = run(variables, installScript);
    expect({ status, stderr }).toEqual({ status: 0, stderr: '' });
    const changing = calls().filter((line) => !/repoquery|versionlock list|^rpm/.test(line));
    expect(changing).toEqual([
      'dnf -q --disablerepo=* versionlock delete docker-ce docker-ce-cli',
      'dnf -y remove --setopt=clean_requirements_on_remove=False docker moby-engine',
      'dnf -y install --allowerasing --setopt=install_weak_deps=False docker-ce-3:27.3.1-1.el9 docker-ce-cli-3:27.3.1-1.el9 containerd.io ca-certificates',
      `dnf -q --disablerepo=* versionlock add ${PACKAGES}`,
      'systemctl enable -q --now docker',
      'systemctl restart docker',
    ]);
  });

  it('remove a VXLAN interface that the previous Docker has left behind', () => {
    fake('ip', "echo '7: vx-001003-k2j4h: <BROADCAST> mtu 1500'");
    fake('sleep', 'exit 0');
    expect(run({ PACKAGES, CONFLICTS: '', VERSION: '', ACTION: 'install' }, installScript).status).toBe(0);
    expect(calls().at(-1)).toBe('ip link delete vx-001003-k2j4h');
  });

  it('only release the holds for the action unhold', () => {
    const { status } = run({ PACKAGES, CONFLICTS: '', VERSION: '', ACTION: 'unhold' }, installScript);
    expect([status, calls()]).toEqual([0, [`dnf -q versionlock delete ${PACKAGES}`]]);
  });

  it('take the newest version that matches a pin, and leave the choice to dnf without one', () => {
    run({ PACKAGES, CONFLICTS: '', VERSION: '3:28', ACTION: 'install' }, installScript);
    expect(calls().join('\n')).toMatch(/install .* docker-ce-3:28\.0\.4-1\.el9 /);
    fs.rmSync(path.join(folder, 'calls'));
    run({ PACKAGES, CONFLICTS: '', VERSION: '', ACTION: 'install' }, installScript);
    expect(calls().join('\n')).toMatch(new RegExp(`install .*False ${PACKAGES} ca-certificates\n`));
    expect(calls().join('\n')).not.toMatch(/versionlock add|dnf-command/);
  });

  it('only download while nothing may change yet', () => {
    run({ PACKAGES, CONFLICTS: 'docker', VERSION: '', ACTION: 'download' }, installScript);
    expect(calls().filter((line) => !/versionlock|^rpm/.test(line))).toEqual([
      `dnf -y install --allowerasing --setopt=install_weak_deps=False --downloadonly ${PACKAGES} ca-certificates`,
    ]);
  });

  it.each([
    ['a download', { ACTION: 'download', VERSION: '28' }, DNF],
    ['a version that does not exist', { ACTION: 'download', VERSION: '99' }, DNF],
    [
      'an installation that fails',
      { ACTION: 'install', VERSION: '28' },
      `case "$*" in *' install '*) exit 1 ;; esac; ${DNF}`,
    ],
    [
      'a lost connection',
      { ACTION: 'install', VERSION: '28' },
      `case "$*" in *' install '*) kill -HUP $SCRIPT; exit 1 ;; esac; ${DNF}`,
    ],
  ])('hold the packages as before after %s', (_case, variables, dnf) => {
    fake('dnf', dnf);
    run({ PACKAGES, CONFLICTS: '', ...variables }, installScript);
    expect(calls().filter((line) => /versionlock (add|delete)/.test(line))).toEqual([
      'dnf -q --disablerepo=* versionlock delete docker-ce docker-ce-cli',
      'dnf -q --disablerepo=* versionlock add docker-ce docker-ce-cli',
    ]);
  });

  it.each(['99', '1.7'])('list the available versions when %s matches none', (VERSION) => {
    const { status, stderr } = run({ PACKAGES, CONFLICTS: '', VERSION, ACTION: 'download' }, installScript);
    expect(status).not.toBe(0);
    expect(stderr).toBe(`no docker-ce has version ${VERSION}; available: 28.0.4-1.el9 27.3.1-1.el9\n`);
    expect(installFailure('dnf', stderr).fix).toMatch(/^choose a version/);
  });

  it('install the versionlock command first, and say so if it is not available', () => {
    fake('dnf', 'case "$*" in *list) exit 1 ;; *install*) cat "$RECORDED/dnf-no-versionlock.txt" >&2; exit 1 ;; esac');
    const { status, stderr } = run({ PACKAGES, CONFLICTS: 'docker', VERSION: '27', ACTION: 'install' }, installScript);
    expect(status).not.toBe(0);
    expect(calls()).toHaveLength(2);
    expect(installFailure('dnf', stderr).fix).toMatch(/python3-dnf-plugin-versionlock/);
  });
});

describe('a repository on a machine with dnf', () => {
  const FILE = '/etc/yum.repos.d/docker-ce.repo';
  const KEY_FILE = '/etc/pki/rpm-gpg/RPM-GPG-KEY-docker-ce';
  const variables = {
    MANAGER: 'dnf',
    FILE,
    KEY_FILE,
    ACTION: 'write',
    TEXT: '[docker-ce-stable]\nname=Docker\n',
    KEY: 'a2V5',
  };
  const read = (file: string): string => fs.readFileSync(path.join(folder, file), 'utf8');

  it('is written with its key, and checked apart from other repositories', () => {
    const { status, stdout, stderr } = run(variables, REPOSITORY_SCRIPT);
    expect({ status, stdout, stderr }).toEqual({ status: 0, stdout: '', stderr: '' });
    expect([read(FILE), read(KEY_FILE)]).toEqual([variables.TEXT, 'key']);
    expect(calls()).toEqual([
      'dnf -q -y makecache --setopt=skip_if_unavailable=False --disablerepo=* --enablerepo=docker-ce-stable',
    ]);
  });

  it('that can’t be read leaves the previous one in place', () => {
    fs.mkdirSync(path.join(folder, 'etc/yum.repos.d'));
    fs.writeFileSync(path.join(folder, FILE), 'before');
    fake('dnf', 'cat "$RECORDED/dnf-unreadable.txt" >&2; exit 1');
    const { status, stderr } = run(variables, REPOSITORY_SCRIPT);
    expect(status).not.toBe(0);
    expect(installFailure('dnf', stderr)).toMatchObject({
      fix: expect.stringContaining('address of engine.source') as string,
    });
    expect(read(FILE)).toBe('before');
    expect(fs.existsSync(path.join(folder, KEY_FILE))).toBe(false);
  });

  it('has its key fetched without anything being written', () => {
    fake('curl', 'for last; do :; done; while [ "$1" != -o ]; do shift; done; echo "key of $last" >"$2"');
    const { stdout } = run({ MANAGER: 'dnf', ACTION: 'fetch', KEY_URL: 'https://mirror.lan/gpg' }, REPOSITORY_SCRIPT);
    expect(Buffer.from(stdout, 'base64').toString()).toBe('key of https://mirror.lan/gpg\n');
    expect(fs.readdirSync(path.join(folder, 'etc'))).toEqual(['os-release']);
  });

  it('can be removed again', () => {
    run(variables, REPOSITORY_SCRIPT);
    run({ ...variables, ACTION: 'remove' }, REPOSITORY_SCRIPT);
    expect(fs.existsSync(path.join(folder, FILE))).toBe(false);
    expect(fs.existsSync(path.join(folder, KEY_FILE))).toBe(false);
  });
});

describe('the output of dnf', () => {
  it('is turned into progress lines', () => {
    const steps = recorded('dnf-install.txt').split('\n').map(installProgress).filter(Boolean);
    expect(steps).toEqual(['installing docker-ce-cli', 'installing containerd.io', 'installing docker-ce']);
  });

  it('is turned into a cause and a fix after a failure', () => {
    const { cause, fix } = installFailure('dnf', recorded('dnf-unsigned.txt'));
    expect(cause).toContain('Error: GPG check FAILED');
    expect(fix).toMatch(/fingerprint and key .* that the packages are signed with/);
  });
});

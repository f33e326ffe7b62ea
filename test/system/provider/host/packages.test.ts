/** Which packages are installed when; that apt itself does it is tested on a lab machine. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { packages } from '../../../../provider/resources/host/packages';
import { failureIn } from '../../../../provider/resources/host/set-up';
import { MachineRoot, SILENT_SUCCESS, type RunResult } from '../../../support/hosts/machine-root';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.install('sleep', 'echo "$*" >>$LOG/slept');
});
afterEach(() => {
  root.remove();
});

describe('installing packages with apt', () => {
  /** @param failures what apt-get says at its first calls, one failure after the other */
  const install = (names: string[], ...failures: string[]): RunResult => {
    root.install(
      'dpkg-query',
      `echo 'installed bind9-dnsutils, dnsutils (= 1:9)\ninstalled curl, \nnot-installed vim, '`,
    );
    root.install('dpkg', 'echo "dpkg $*" >>$LOG/calls');
    const cases = failures
      .map((message, index) => (message ? `${index + 1}) echo '${message}' >&2; exit 100 ;;` : ''))
      .join(' ');
    root.install(
      'apt-get',
      `echo "$*" | sed 's/.*force-confold //' >>$LOG/calls; case $(grep -vc dpkg $LOG/calls) in ${cases} esac; echo 'Setting up'`,
    );
    return root.apply(packages(names));
  };

  it('installs only the missing ones, and does nothing else', () => {
    expect(install(['curl', 'vim', 'nfs-common'])).toEqual({
      ...SILENT_SUCCESS,
      stdout: 'node1: installing vim nfs-common\n',
    });
    expect(root.log('calls')).toEqual(['install --no-install-recommends vim nfs-common']);
  });

  it('does nothing when all are installed, also under another name', () => {
    expect(install(['curl', 'dnsutils'])).toEqual(SILENT_SUCCESS);
    expect(root.log('calls')).toEqual([]);
  });

  it('completes an interrupted installation and updates the package lists when the first try fails', () => {
    expect(install(['vim'], 'E: dpkg was interrupted').status).toBe(0);
    expect(root.log('calls')).toEqual([
      'install --no-install-recommends vim',
      'dpkg --configure -a --force-confold',
      'update',
      '-s install --fix-broken --no-install-recommends',
      'install --fix-broken --no-install-recommends',
      'install --no-install-recommends vim',
    ]);
  });

  it('waits for another apt', () => {
    const lock = 'E: Could not get lock /var/lib/dpkg/lock-frontend. It is held by process 1';
    expect(install(['vim'], lock, lock).status).toBe(0);
    expect(root.log('slept')).toEqual(['5', '5']);
    expect(root.log('calls')).toHaveLength(3);
  });

  it('fails with apt’s message for a name that no repository has', () => {
    const unknown = 'Reading package lists...\nE: Unable to locate package vimm';
    const { status, stderr } = install(['vimm'], unknown, '', '', '', unknown);
    expect(status).toBe(1);
    expect(failureIn('node1', stderr, status).message).toBe(
      'node1: install packages failed: E: Unable to locate package vimm\n' +
        '  fix: check the names of the packages, and the network, DNS and repositories',
    );
  });
});

describe('installing packages with dnf', () => {
  /** Programs of a machine that has no apt. */
  const withoutApt = (): string => {
    const programs = path.join(root.folder, 'programs');
    fs.mkdirSync(programs);
    const wanted = ['bash', 'sh', 'cat', 'grep', 'head', 'tail', 'paste', 'sed', 'awk'];
    for (const name of wanted) fs.symlinkSync(`/usr/bin/${name}`, path.join(programs, name));
    return `${path.join(root.folder, 'bin')}:${programs}`;
  };
  const install = (names: string[], outcome: string): RunResult => {
    root.install('rpm', 'case $4 in curl) exit 0 ;; *) exit 1 ;; esac');
    root.install('dnf', `echo "$*" >>$LOG/calls; ${outcome}`);
    const path = { script: `all=$PATH PATH=${withoutApt()}\n` };
    return root.apply(path, packages(names), { script: 'PATH=$all\n' });
  };

  it('installs only the missing ones', () => {
    expect(install(['curl', 'nfs-utils'], '')).toEqual({ ...SILENT_SUCCESS, stdout: 'node1: installing nfs-utils\n' });
    expect(root.log('calls')).toEqual(['-q -y install nfs-utils']);
  });

  it('fails with dnf’s message for a name that no repository has', () => {
    const { status, stderr } = install(['vimm'], 'echo "Error: Unable to find a match: vimm" >&2; exit 1');
    expect(status).toBe(1);
    expect(failureIn('node1', stderr, status).message).toContain(
      'node1: install packages failed: Error: Unable to find a match: vimm\n  fix: ',
    );
  });
});

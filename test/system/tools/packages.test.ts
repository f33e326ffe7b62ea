/** Packages of this computer that the tests and the lab need, in namespaces where some are missing. */
import { mkdirSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { MachineRoot } from '../../support/hosts/machine-root';

const project = resolve(__dirname, '../../..');
const UPDATES = 'lib/dpkg/updates';

let root: MachineRoot;
beforeEach(() => {
  root = new MachineRoot();
  root.environment = { LAB_HOME: join(project, 'lab'), HOME: root.folder };
  mkdirSync(join(root.folder, UPDATES), { recursive: true });
  root.install('apt-cache', 'exit 0');
  root.install('apt-get', 'case "$*" in *install*) echo install >>$LOG/calls ;; esac');
  // Another dpkg is at work, then gone.
  root.install('dpkg', `echo "$*" >>$LOG/calls; [ -e $LOG/waited ] || exit 2; rm $LOG/${UPDATES}/*`);
  root.install('sleep', 'echo "$*" >>$LOG/waited');
});
afterEach(() => {
  root.remove();
});

describe.each(['tools/packages', 'lab/prepare/computer'])('%s', (script) => {
  const install = (): string[] => {
    expect(root.run(`mount -t tmpfs none /usr/sbin\n'${project}/${script}'`)).toMatchObject({ status: 0 });
    return root.log('calls');
  };

  it('first completes an interrupted installation, and waits for another dpkg', () => {
    writeFileSync(join(root.folder, UPDATES, '0001'), '');
    expect(install()).toEqual(['--configure -a', '--configure -a', 'install']);
    expect(root.log('waited')).toHaveLength(1);
  });

  it('only installs if no installation was interrupted', () => {
    writeFileSync(join(root.folder, UPDATES, 'tmp.i'), '');
    expect(install()).toEqual(['install']);
  });
});

describe('tools/packages', () => {
  const run = (variables: string): string[] => {
    root.install('apt-get', 'case "$*" in *install*) echo "$*" >>$LOG/calls ;; esac');
    const script = `mount -t tmpfs none /usr/sbin\n${variables} '${project}/tools/packages'`;
    expect(root.run(script)).toMatchObject({ status: 0 });
    return root.log('calls');
  };

  it('installs only what the chosen parts need', () => {
    expect(run("TEST_PARTS='unit visualizer'")).toEqual([]);
    expect(run('TEST_PARTS=guarantees')).toEqual([expect.stringContaining(' nftables ')]);
  });

  it('installs nothing and succeeds without root, as tests skip themselves', () => {
    root.install('id', 'echo 1000');
    expect(run('')).toEqual([]);
  });
});

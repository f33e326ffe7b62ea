/** The advice after a failure of apt or dnf, in the three places that run them. */
import { type PackageManager } from '../../../core/engine/distributions';
import { type StepError } from '../../../core/errors';
import { type SshConnection } from '../../../core/ssh/session';
import { managePackages } from '../../../operations/update/packages';
import { installFailure } from '../../../provider/resources/engine/install-output';
import { packages } from '../../../provider/resources/host/packages';
import { failureIn } from '../../../provider/resources/host/set-up';
import { MachineRoot } from '../../support/hosts/machine-root';
import { contextOf } from '../../support/provider/swarm';

/** Runs the script of hosts, which passes on the output of either package manager in the same way. */
function hostFailure(output: string): StepError {
  const root = new MachineRoot();
  root.write('output', output);
  root.install('dpkg', 'exit 0');
  root.install('dpkg-query', 'exit 0');
  root.install('apt-get', 'cat /etc/output >&2; exit 100');
  const { status, stderr } = root.apply(packages(['vim']));
  root.remove();
  return failureIn('node1', stderr, status);
}

async function fixesFor(manager: PackageManager, output: string): Promise<Record<string, unknown>> {
  const exec = () => Promise.resolve({ code: 100, stdout: '', stderr: output });
  const ssh = { machine: 'node1', exec } as unknown as SshConnection;
  return {
    engine: installFailure(manager, output).fix,
    hosts: hostFailure(output).parts.fix,
    update: await managePackages(ssh, 'update', contextOf('dev')).catch(
      (error: unknown) => (error as StepError).parts.fix,
    ),
  };
}

it.each<[string, PackageManager, string]>([
  ['before apt downloads', 'apt', "E: You don't have enough free space in /var/cache/apt/archives/."],
  [
    'while dpkg unpacks',
    'apt',
    'dpkg: error processing archive x.deb (--unpack):\n failed to write (No space left on device)\nE: Sub-process failed',
  ],
  ['after other errors', 'apt', 'E: one\nE: two\nE: three\nE: Write error - write (28: No space left on device)'],
  [
    'while apt reads its lists',
    'apt',
    'W: Failed to fetch http://mirror.lan/InRelease  write (28: No space left on device)\nE: Unable to locate package vim',
  ],
  [
    'before dnf installs',
    'dnf',
    'Error: Transaction test error:\n  installing package vim needs 9MB more space on the / filesystem',
  ],
])('a disk that is full %s gets the same advice for Docker, hosts and updates', async (_when, manager, output) => {
  const fix = 'free some space or give the machine a larger disk; the next run completes the installation';
  expect(await fixesFor(manager, output)).toEqual({ engine: fix, hosts: fix, update: fix });
});

it('a package that no repository has gets the advice of each caller', async () => {
  expect(await fixesFor('apt', 'E: Unable to locate package vim')).toEqual({
    engine: 'choose a version that the machine’s repositories contain, or set engine.source to one that does',
    hosts: 'check the names of the packages, and the network, DNS and repositories',
    update: 'correct that on the machine, then run this again: it continues from there',
  });
});

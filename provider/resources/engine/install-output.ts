/** Interprets the output of package managers: progress for the status line, and errors. */
import { type PackageManager } from '../../../core/engine/distributions';
import { packageFailure } from '../../../core/hosts/package-errors';
import { type Cause } from '../../../core/swarm/cause';

/** Returns the progress that a line of output reports; undefined if none. */
export function installProgress(line: string): string | undefined {
  const apt = /^(Get:\d+|Unpacking|Setting up) .*?([a-z0-9][a-z0-9+.-]+)(?::\w+)? \(?[0-9]/.exec(line);
  if (apt?.[1] && apt[2]) return `${apt[1].startsWith('Get') ? 'downloading' : apt[1].toLowerCase()} ${apt[2]}`;
  const dnf = /^(?:\[\d+\/\d+\])? *(Installing|Upgrading|Downgrading|Removing|Erasing) *:? ([a-z0-9][\w+.-]*?)-\d/.exec(
    line,
  );
  return dnf?.[1] && dnf[2] ? `${dnf[1].toLowerCase()} ${dnf[2]}` : undefined;
}

const FIXES = {
  unsignedRepository: 'set the fingerprint and key of engine.source to those that the repository is signed with',
  unsignedPackages: 'set the fingerprint and key of engine.source to those that the packages are signed with',
  missingRepository: 'check the address, suite and components of engine.source: the repository does not contain them',
  unreadableRepository:
    'check the address of engine.source, and the machine’s network; without internet, `kind: distribution` needs no other repository',
  notOffered: 'choose a version that the machine’s repositories contain, or set engine.source to one that does',
  noVersionLock: 'add python3-dnf-plugin-versionlock to the machine’s repositories, or remove engine.version',
};

const LOGS: Record<PackageManager, string> = { apt: '/var/log/apt/term.log', dnf: '/var/log/dnf*.log' };

/** Returns why Docker or its repository could not be installed, and a fix. */
export function installFailure(manager: PackageManager, output: string): Cause {
  const otherwise = `check the complete output on the machine: ${LOGS[manager]}; then run it again`;
  return packageFailure(output, { ...FIXES, otherwise }, manager);
}

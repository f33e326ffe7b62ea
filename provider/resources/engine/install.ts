/** Installs Docker's packages on a machine and reports the progress. */
import leftoverInterfacesScript from '../../../core/engine/leftover-interfaces.sh';
import { type Software } from '../../../core/engine/software';
import { type Step, StepError } from '../../../core/errors';
import { packageManagerScript, reportWaiting } from '../../../core/hosts/package-manager';
import { scriptCall } from '../../../core/ssh/script';
import { type SshConnection } from '../../../core/ssh/session';
import { type OperationContext } from '../../protocol/resource';
import aptScript from './install-apt.sh';
import dnfScript from './install-dnf.sh';
import { installFailure, installProgress } from './install-output';
import wantedScript from './install-wanted.sh';

export interface Installation {
  software: Software;
  /** The version to install, and to stay at. Default: the newest. */
  version?: string;
  /** Timeout in seconds for the whole action. */
  limitSeconds: number;
}

/** Installation scripts by package manager. They expect the variables that {@link changePackages} sets. */
export const INSTALL_SCRIPTS: Readonly<Record<Software['manager'], string>> = {
  apt: packageManagerScript + leftoverInterfacesScript + wantedScript + aptScript,
  dnf: packageManagerScript + leftoverInterfacesScript + wantedScript + dnfScript,
};

type Action = 'download' | 'install' | 'hold' | 'unhold';

const STEPS: Record<Action, { status: string } & Omit<Step, 'subject'>> = {
  download: { status: 'downloading', step: 'downloading Docker', outcome: 'nothing was changed' },
  install: { status: 'installing', step: 'installing Docker' },
  hold: { status: 'holding', step: 'holding Docker at its version' },
  unhold: { status: 'releasing', step: 'allowing updates of Docker again' },
};

/**
 * Runs an action on the packages:
 * - `download` makes the installation itself faster. It changes no installed package.
 * - `install` installs the packages and removes conflicting ones, whose data is kept. With a `version`, it also
 *   excludes them from updates. Does nothing if everything is installed, and completes an interrupted installation.
 *   Restarts a running engine.
 * - `hold` excludes the packages from updates, `unhold` reverts that.
 * @throws StepError with the error of the package manager and, for known causes, a fix
 */
export async function changePackages(
  ssh: SshConnection,
  action: Action,
  { software: { manager, packages, conflicts }, version = '', limitSeconds }: Installation,
  context: OperationContext,
): Promise<void> {
  const { status, ...step } = STEPS[action];
  context.status(`${status} ${packages.join(', ')}`);
  const variables = { PACKAGES: packages.join(' '), CONFLICTS: conflicts.join(' '), VERSION: version, ACTION: action };
  const { command, stdin } = scriptCall({ shell: 'sh', text: INSTALL_SCRIPTS[manager], variables });
  const { code, stdout, stderr } = await ssh.exec(command, {
    stdin,
    timeoutSeconds: limitSeconds,
    signal: context.signal,
    onStderr: reportWaiting(context),
    onStdout: (line) => {
      const progress = installProgress(line);
      if (progress) context.status(progress);
    },
  });
  if (code === 0) return;
  throw new StepError({ subject: ssh.machine, ...step, ...installFailure(manager, `${stdout}\n${stderr}`) });
}

/** The packages of a machine's operating system: which have newer versions, and whether the machine has to reboot for them. */
import { type Step, StepError } from '../../core/errors';
import { packageFailure } from '../../core/hosts/package-errors';
import { packageManagerScript, reportWaiting } from '../../core/hosts/package-manager';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { type StepContext } from '../context';
import script from './packages.sh';

/** The script reads the variable ACTION: `look`, `download` or `update`. */
export const UPDATE_SCRIPT: string = packageManagerScript + script;

export interface PackageUpdates {
  /** Packages that have a newer version, without held ones. */
  packages: { name: string; version: string }[];
  /** Packages whose old version stays in use until the machine reboots. */
  rebootFor: string[];
  /** Packages that don't get their newer version: held, excluded, phased, or with unmet dependencies. */
  heldBack?: string[];
}

type Action = 'look' | 'download' | 'update';

const STEPS: Record<Action, Omit<Step, 'subject'>> = {
  look: { step: 'looking for updates' },
  download: { step: 'downloading updates', outcome: 'nothing was changed' },
  update: { step: 'updating its packages' },
};

/** Timeout in seconds: enough for all packages of a release on a slow board with a slow connection. */
const LIMIT_SECONDS = 3600;
const FIXES = { otherwise: 'correct that on the machine, then run this again: it continues from there' };

/**
 * Looks for updates, downloads them or installs them.
 * @returns the available updates for `look`; for `update`, held-back packages and the reasons to reboot; for
 * `download`, nothing
 * @throws StepError with the package manager's errors, and a fix
 */
export async function managePackages(
  ssh: SshConnection,
  action: Action,
  context: StepContext,
): Promise<PackageUpdates> {
  context.status(STEPS[action].step);
  const { command, stdin } = scriptCall({ shell: 'sh', text: UPDATE_SCRIPT, variables: { ACTION: action } });
  const { code, stdout, stderr } = await ssh.exec(command, {
    stdin,
    timeoutSeconds: LIMIT_SECONDS,
    signal: context.signal,
    onStderr: reportWaiting(context),
  });
  if (code === 0) return parseUpdates(stdout);
  const failure = packageFailure(stderr.trim() || `exit status ${String(code)}`, FIXES);
  throw new StepError({ subject: ssh.machine, ...STEPS[action], ...failure });
}

/** @param output what packages.sh prints */
export function parseUpdates(output: string): PackageUpdates {
  const lines = output.split('\n').map((line) => line.split(' '));
  const packages = lines.flatMap(([kind, name = '', version = '']) => (kind === 'package' ? [{ name, version }] : []));
  const packagesMarked = (wanted: string): string[] => [
    ...new Set(lines.flatMap(([kind, name = '']) => (kind === wanted ? [name] : []))),
  ];
  return { packages, rebootFor: packagesMarked('reboot'), heldBack: packagesMarked('held') };
}

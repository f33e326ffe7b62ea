/**
 * Joins the shell scripts in program/ into the program that makes and restores a machine's backups with restic, and
 * runs that program's commands over SSH.
 */
import { StepError } from '../../core/errors';
import { scriptCall } from '../../core/ssh/script';
import { type SshConnection } from '../../core/ssh/session';
import { type Cause } from '../../core/swarm/cause';
import { encodeFolder } from '../../core/swarm/data/backup-notes';
import installedProgram from './old-formats/installed-program.sh';
import oldSnapshots from './old-formats/snapshots.sh';
import changes from './program/changes.sh';
import common from './program/common.sh';
import definition from './program/definition.sh';
import hooks from './program/hooks.sh';
import inventory from './program/inventory.sh';
import main from './program/main.sh';
import pause from './program/pause.sh';
import project from './program/project.sh';
import read from './program/read.sh';
import report from './program/report.sh';
import repository from './program/repository.sh';
import restore from './program/restore.sh';
import run from './program/run.sh';
import save from './program/save.sh';
import selection from './program/selection.sh';
import snapshot from './program/snapshot.sh';
import tags from './program/tags.sh';
import volumes from './program/volumes.sh';
import { warningsIn } from './result';
import { parseSnapshots, type Restoration, type Snapshot } from './snapshots';
import start from './start.sh';
import state from './state.sh';

/** Path of the installed program. On Red Hat's systems, this folder isn't in sudo's PATH. */
export const BACKUP_PROGRAM = '/usr/local/sbin/swarm-backup';

export const PROGRAM_TEXT = [
  common,
  repository,
  definition,
  volumes,
  inventory,
  selection,
  tags,
  hooks,
  changes,
  pause,
  snapshot,
  read,
  save,
  project,
  report,
  run,
  restore,
  oldSnapshots,
  main,
]
  .join('\n')
  .trimEnd();

/** Makes a backup with the installed program. */
export const START_SCRIPT = installedProgram + start;

/** Prints the state of a machine's backups. */
export const STATE_SCRIPT = installedProgram + state;

/** A connection to a machine whose backups are set up. */
export type BackupMachine = Pick<SshConnection, 'run' | 'machine'>;

/** Large volumes take hours. */
const RESTORE_SECONDS = 86_400;
const LIST_SECONDS = 600;

/** The commands of program/restore.sh, and how messages name them. */
const STEPS = {
  require_no_swarm: 'restoring',
  has_survived: 'checking',
  fetch_volume: 'downloading',
  fetch_folder: 'downloading',
  place_volume: 'restoring',
  place_folder: 'restoring',
  verify: 'verifying',
};

/**
 * Lists the complete snapshots of the machine's environment, from all of its machines.
 * @throws StepError if the repository can't be read
 */
export async function listSnapshots(ssh: BackupMachine, signal: AbortSignal): Promise<Snapshot[]> {
  return parseSnapshots(await runProgram(ssh, 'listing the backups', ['snapshots'], LIST_SECONDS, signal));
}

/** Returns a warning if the repository is on the disk that it should protect. */
export async function checkDisk(ssh: BackupMachine, signal: AbortSignal): Promise<Cause[]> {
  return warningsIn(await runProgram(ssh, 'checking the disk of its backups', ['check_disk'], LIST_SECONDS, signal));
}

/** Runs a command of program/restore.sh. @returns its output @throws StepError if it fails */
export function restoreStep(
  ssh: BackupMachine,
  command: keyof typeof STEPS,
  restoreId: string,
  backup: Restoration,
  signal: AbortSignal,
): Promise<string> {
  const { kind, name } = backup;
  const words = [command, restoreId, backup.snapshot, backup.source, encodeFolder(name)];
  return runProgram(ssh, `${STEPS[command]} the ${kind} ${name}`, words, RESTORE_SECONDS, signal);
}

/** Sends the program with the call: the installed version may be older, and a restore shouldn't need an `up` first. */
async function runProgram(
  ssh: BackupMachine,
  step: string,
  words: readonly string[],
  timeoutSeconds: number,
  signal: AbortSignal,
): Promise<string> {
  const { command, stdin } = scriptCall({ shell: 'bash', text: PROGRAM_TEXT, parameters: words });
  try {
    return (await ssh.run(step, command, { stdin, timeoutSeconds, signal })).trim();
  } catch (error) {
    if (!(error instanceof StepError)) throw error;
    // The program fails with a line `<cause>; fix: <fix>`, which becomes two fields of the error.
    const [, cause, fix] = /^(.*); fix: (.*) \(exit code 1\)$/.exec(error.parts.cause) ?? [];
    throw cause === undefined ? error : new StepError({ ...error.parts, cause, fix });
  }
}

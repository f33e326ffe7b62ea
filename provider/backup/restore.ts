/** Restores the volumes and folders of a machine, before it joins a swarm. */
import { StepError } from '../../core/errors';
import { type RestoreRequest } from '../../core/restore-request';
import { type BackupInputs } from '../../core/settings/values';
import { quote } from '../../core/ssh/shell';
import { type SshConnection } from '../../core/ssh/session';
import { type OperationContext } from '../protocol/resource';
import { BACKUP_PROGRAM } from './program';
import { mismatchOf, parseSnapshots, restorationsOf, snapshotsUntil } from './snapshots';

/** Large volumes take hours. */
const RESTORE_SECONDS = 86_400;
const LIST_SECONDS = 600;

/**
 * Restores what is declared, from the last backup of the machine with this name. Leaves out what it never had.
 * @param machines names of all machines of the environment; undefined if they aren't known
 * @throws StepError if something can't be restored, the repository has no backups of this swarm, or the machine is in a
 * swarm already
 */
export async function restoreMachine(
  ssh: Pick<SshConnection, 'run' | 'machine'>,
  { environment, volumes = {}, folders = {} }: Pick<BackupInputs, 'environment' | 'volumes' | 'folders'>,
  { id, before }: RestoreRequest,
  machines: ReadonlySet<string> | undefined,
  { signal, status, info }: Pick<OperationContext, 'signal' | 'status' | 'info'>,
): Promise<void> {
  const step = 'looking for its backups';
  status(step);
  const list = await ssh.run(step, `${BACKUP_PROGRAM} snapshots`, { signal, timeoutSeconds: LIST_SECONDS });
  const snapshots = snapshotsUntil(parseSnapshots(list), before);
  if (snapshots.length === 0) {
    const cause = `the repository has no backups of ${environment}${before ? ` until ${before.toISOString()}` : ''}`;
    throw new StepError({
      machine: ssh.machine,
      step,
      cause,
      fix: 'correct backup.repository, or choose a later time',
    });
  }
  const declared = { volume: volumes, folder: folders };
  const mismatch = machines && mismatchOf(snapshots, machines, declared);
  if (mismatch) throw new StepError({ machine: ssh.machine, step, ...mismatch });
  for (const { kind, name, snapshot, source } of restorationsOf(ssh.machine, snapshots)) {
    if (!(name in declared[kind])) continue;
    status(`restoring the ${kind} ${name}`);
    const words = [BACKUP_PROGRAM, `place_${kind}`, id, snapshot, source, name];
    const output = await ssh.run(`restoring the ${kind} ${name}`, words.map(quote).join(' '), {
      signal,
      timeoutSeconds: RESTORE_SECONDS,
    });
    info(`${kind} ${name}: ${output.trim()}`);
  }
}

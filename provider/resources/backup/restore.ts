/** Restores the volumes and folders of a machine, before it joins a swarm. */
import { StepError } from '../../../core/errors';
import { type RestoreRequest } from '../../../core/restore-request';
import { type BackupInputs } from '../../../core/settings/values';
import { emptyStartCommand } from '../../../core/swarm/data/restore/loss';
import { type RestoredData } from '../../../core/swarm/data/restore/restored';
import { type BackupMachine, listSnapshots, restoreStep } from '../../../operations/backup/program';
import {
  formatTime,
  type Restoration,
  snapshotsUntil,
  restorationsOf,
  writersOf,
} from '../../../operations/backup/snapshots';
import { type OperationContext } from '../../protocol/resource';
import { mismatchOf, planRestore, wantedOf } from './restore-plan';

/**
 * Restores volumes and folders from the last backup of the machine with this name. Leaves out old copies of volumes,
 * and storage that has outlived the machine with its files.
 * @param machines names of all machines of the environment; undefined if they aren't known
 * @returns the restored backups, and as `unlisted` the volumes that have a backup from this machine but aren't wanted
 * @throws StepError if something can't be restored, the repository has no backups of this swarm, or the machine is in a
 * swarm already
 */
export async function restoreMachine(
  ssh: BackupMachine,
  settings: Pick<BackupInputs, 'environment' | 'volumes' | 'excludedVolumes' | 'folders'>,
  { id, before }: RestoreRequest,
  machines: ReadonlySet<string> | undefined,
  {
    agreements,
    signal,
    status,
    info,
    warn,
  }: Pick<OperationContext, 'agreements' | 'signal' | 'status' | 'info' | 'warn'>,
): Promise<RestoredData> {
  const { environment } = settings;
  const step = 'looking for its backups';
  status(step);
  const snapshots = snapshotsUntil(await listSnapshots(ssh, signal), before);
  if (snapshots.length === 0) {
    if (agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) return { backups: [], unlisted: [] };
    const cause = `the repository has no backups of ${environment}${before ? ` until ${before.toISOString()}` : ''}`;
    throw new StepError({
      subject: ssh.machine,
      step,
      cause,
      fix: `correct backup.repository${before ? ', or choose a later time' : ''}; to start empty: ${emptyStartCommand(agreements)}`,
    });
  }
  const wanted = wantedOf(settings, snapshots);
  const mismatch = machines && mismatchOf(snapshots, machines, wanted);
  if (mismatch) throw new StepError({ subject: ssh.machine, step, ...mismatch });
  const { restorations, warnings } = planRestore(ssh.machine, snapshots, machines, wanted, before);
  for (const warning of warnings) warn(warning);
  const restored: Restoration[] = [];
  const surviving: string[] = [];
  for (const restoration of restorations) {
    const { kind, name, time, isShared = false } = restoration;
    status(`restoring the ${kind} ${name}`);
    await restoreStep(ssh, 'require_no_swarm', id, restoration, signal);
    const maySurvive = isShared || kind === 'folder';
    if (maySurvive && (await restoreStep(ssh, 'has_survived', id, restoration, signal)) === 'yes') {
      surviving.push(name);
      continue;
    }
    restored.push(restoration);
    const replacedFilesPath = await restoreStep(ssh, `place_${kind}`, id, restoration, signal);
    info(
      `${kind} ${name}: restored from the backup of ${formatTime(time)}${replacedFilesPath && `; the replaced files are in ${replacedFilesPath}`}`,
    );
  }
  return {
    ...(surviving.length > 0 && { surviving }),
    backups: restored.map((restoration) => {
      const { kind, name, machine, time, isEmpty } = restoration;
      return { kind, name, machine, time: formatTime(time), writers: writersOf(restoration, snapshots), isEmpty };
    }),
    unlisted: restorationsOf(ssh.machine, snapshots)
      .filter(({ name }) => !wanted.volume.includes(name) && !wanted.folder.includes(name))
      .map(({ name }) => name),
  };
}

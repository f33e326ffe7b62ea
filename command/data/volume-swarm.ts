/** Connects to an environment's swarm for the commands that list or change volumes. */
import { withFix } from '../../core/errors';
import { type Snapshot } from '../../operations/backup/snapshots';
import { loggingContext } from '../../operations/context';
import { listVolumes, type VolumeList } from '../../operations/volumes/list';
import { VolumeSwarm } from '../../operations/volumes/swarm';
import { readOwnVolumes, requireOwnVolume } from '../guests/volumes';
import { type RunningEnvironment, withEnvironment } from '../open';
import { stacksAmong } from '../stored';
import { type CommandTarget } from '../target';
import { printError } from '../terminal/print';
import { INTERRUPTED, interruption, ProgramFailure } from '../terminal/process';
import { backupNodesAmong, readSnapshots } from './backup-nodes';

/** Runs a move, restore, reset or removal with the swarm's lock. */
export async function changeVolume(
  target: CommandTarget,
  change: 'move' | 'restore' | 'reset' | 'removal',
  volume: string,
  work: (swarm: VolumeSwarm, running: RunningEnvironment) => Promise<void>,
): Promise<void> {
  const print = (message: string): void => {
    console.log(`${volume}  ${message}`);
  };
  await withVolumes(target, print, (swarm, running) =>
    running.withLock(`a ${change} of the volume ${volume}`, async () => {
      await requireOwnVolume(swarm, running, volume);
      await work(swarm, running);
    }),
  );
}

/** Runs `work` without the lock. @param print shows the progress @throws ProgramFailure after Ctrl-C */
export async function withVolumes<T>(
  target: CommandTarget,
  print: (message: string) => void,
  work: (swarm: VolumeSwarm, running: RunningEnvironment) => Promise<T>,
): Promise<T> {
  const signal = interruption();
  try {
    return await withEnvironment(target, { signal }, (running) => {
      const context = loggingContext('', running.signal, (_machine, message) => {
        print(message);
      });
      const { access, nodes, managers, resources } = running;
      return work(
        new VolumeSwarm(access, nodes, managers, context, running.agreements, stacksAmong(resources)),
        running,
      );
    });
  } catch (error) {
    if (!signal.aborted) throw error;
    printError(withFix('error: interrupted', 'run the same command again'));
    throw new ProgramFailure(INTERRUPTED);
  }
}

/**
 * Lists the copies of the volumes, each with its last backup. A guest only gets its own volumes.
 * @param only a volume's name. Default: all volumes
 */
export async function listWithBackups(
  swarm: VolumeSwarm,
  running: RunningEnvironment,
  only?: string,
): Promise<VolumeList> {
  if (only !== undefined) await requireOwnVolume(swarm, running, only);
  const backingUp = backupNodesAmong(running.resources);
  // A copy for which no backup is found shows `never`. It shows `unknown` if the list of backups is incomplete, and in
  // a guest, whose backups only the swarm's owner can read.
  let textWithoutBackup = running.guest === undefined ? 'never' : 'unknown';
  const read = async (): Promise<Snapshot[]> =>
    backingUp.length > 0 ? readSnapshots(backingUp, running, () => (textWithoutBackup = 'unknown')) : [];
  const list = await listVolumes(swarm, read, only);
  for (const copy of list.copies) if (copy.lastBackup === 'never') copy.lastBackup = textWithoutBackup;
  const isOwn = await readOwnVolumes(swarm, running);
  return {
    ...list,
    copies: list.copies.filter(({ volume }) => isOwn(volume)),
    kept: list.kept.filter(({ volume }) => isOwn(volume)),
  };
}

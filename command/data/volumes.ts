/** Lists and moves the volumes of a running swarm. */
import type { Command } from 'commander';
import { align } from '../../core/columns';
import { withFix } from '../../core/errors';
import { grouped } from '../../core/records';
import { loggingContext } from '../../operations/context';
import { sizeText } from '../../operations/volumes/files';
import { listVolumes, type VolumeCopy } from '../../operations/volumes/list';
import { type Move, moveVolume } from '../../operations/volumes/move';
import { VolumeSwarm } from '../../operations/volumes/swarm';
import { type RunningEnvironment, withEnvironment } from '../open';
import { exclusively } from '../project/state/exclusive';
import { environmentCommand, targetOf, type Target } from '../target';
import { interruption } from '../terminal/process';
import { backupNodesAmong, readSnapshots } from './backup-nodes';

export function addVolumes(program: Command): void {
  const volumes = environmentCommand(program, 'volumes', 'list the volumes with node, size, service and last backup')
    .option('--json', 'print the list as JSON')
    .action(async (name: string | undefined, { json }: { json?: true }) => {
      const list = await withVolumes(targetOf(name), console.error, (swarm, running) => {
        const backingUp = backupNodesAmong(running.resources);
        return listVolumes(swarm, async () => (backingUp.length > 0 ? readSnapshots(backingUp, running) : []));
      });
      console.log(json ? JSON.stringify(list, undefined, 2) : volumesTable(list.copies));
      for (const problem of list.problems) console.error(`error: ${problem}`);
      if (list.problems.length > 0) process.exitCode = 1;
    });
  volumes
    .command('move')
    .description('take a volume to another node, with its services, which pause meanwhile; the old copy is kept')
    .argument('<environment>', 'name of the environment')
    .argument('<volume>', 'name of the volume, including its stack, as in shop_database')
    .requiredOption('--to <node>', 'the node to take it to')
    .option('--from <node>', 'the node whose copy to take, if not the live one; the same as --to uses the copy there')
    .action(async (name: string, volume: string, nodes: Omit<Move, 'volume'>) => {
      const target = targetOf(name);
      await changeVolume(target, volume, (swarm) => moveVolume(swarm, { volume, ...nodes }));
    });
}

/** Runs a move or restore, unless another command changes the environment now. */
export async function changeVolume(
  target: Target,
  volume: string,
  work: (swarm: VolumeSwarm, running: RunningEnvironment) => Promise<void>,
): Promise<void> {
  const print = (message: string): void => {
    console.log(`${volume}  ${message}`);
  };
  await exclusively(target, () => withVolumes(target, print, work));
}

async function withVolumes<T>(
  target: Target,
  print: (message: string) => void,
  work: (swarm: VolumeSwarm, running: RunningEnvironment) => Promise<T>,
): Promise<T> {
  const context = loggingContext('', interruption(), (_machine, message) => {
    print(message);
  });
  try {
    return await withEnvironment(target, { signal: context.signal }, (running) =>
      work(new VolumeSwarm(running.access, running.nodes, running.managers, context), running),
    );
  } catch (error) {
    if (!context.signal.aborted) throw error;
    throw new Error(withFix('interrupted', 'to continue, run the same command again'), { cause: error });
  }
}

function volumesTable(copies: readonly VolumeCopy[]): string {
  if (copies.length === 0) return 'No volumes were found.';
  const local = grouped(
    copies.filter(({ state }) => state !== 'not local' && state !== 'lost'),
    ({ volume }) => volume,
  );
  const rows = copies.map((copy) => {
    const { volume, node, bytes, services, lastBackup, state } = copy;
    const same = local.get(volume) ?? [];
    const mark = same.length > 1 && same.includes(copy) ? `; on ${same.length} nodes` : '';
    const size = bytes === null ? 'unknown' : sizeText(bytes);
    return [volume, node, size, services.join(' ') || '-', lastBackup, state + mark];
  });
  return align([['VOLUME', 'NODE', 'SIZE', 'SERVICE', 'LAST BACKUP', 'STATE'], ...rows]);
}

/** Lists, moves, empties and removes the volumes of a running swarm. */
import type { Command } from 'commander';
import { align } from '../../core/text/columns';
import { grouped } from '../../core/records';
import { sizeText } from '../../core/text/sizes';
import { lastBackupText, type VolumeList } from '../../operations/volumes/list';
import { type Move, moveVolume } from '../../operations/volumes/move';
import { ENVIRONMENT_HELP, environmentCommand, targetOf } from '../target';
import { addEmpty } from './empty-volume';
import { addRemove } from './remove-volume';
import { changeVolume, listWithBackups, withVolumes } from './volume-swarm';

export function addVolumes(program: Command): void {
  const volumes = environmentCommand(program, 'volumes', 'list the volumes with node, size, service and last backup')
    .option('--json', 'print the list as JSON')
    .action(async (name: string | undefined, { json }: { json?: true }) => {
      const list = await withVolumes(targetOf(name), console.error, listWithBackups);
      console.log(json ? JSON.stringify(list, undefined, 2) : volumesTable(list));
      for (const problem of list.problems) console.error(`error: ${problem}`);
      if (list.problems.length > 0) process.exitCode = 1;
    });
  volumes
    .command('move')
    .description('move a volume and its services to another node, with a pause; the old copy stays')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<volume>', 'name of the volume, including its stack, as in shop_database')
    .requiredOption('--to <node>', 'the node that gets the volume')
    .option(
      '--from <node>',
      'the node whose copy is moved; default: the copy in use. Name the node of --to to use the copy there',
    )
    .action(async (name: string, volume: string, nodes: Omit<Move, 'volume'>) => {
      const target = targetOf(name);
      await changeVolume(target, 'move', volume, (swarm) => moveVolume(swarm, { volume, ...nodes }));
    });
  addEmpty(volumes);
  addRemove(volumes);
}

function volumesTable({ copies, kept }: VolumeList): string {
  if (copies.length + kept.length === 0) return 'No volumes were found.';
  const size = (bytes: number | null): string => (bytes === null ? 'unknown' : sizeText(bytes));
  // A volume with copies on the disks of several nodes gets a remark such as `; on 2 nodes`. A copy doesn't count if
  // its files are elsewhere, as on NFS (`not local`), or if its node has left the swarm (`lost`).
  const localCopies = grouped(
    copies.filter(({ state }) => state !== 'not local' && state !== 'lost'),
    ({ volume }) => volume,
  );
  const rows = copies.map((copy) => {
    const { volume, node, bytes, services, state } = copy;
    const allCopies: readonly (typeof copy)[] = localCopies.get(volume) ?? [];
    const remark = allCopies.length > 1 && allCopies.includes(copy) ? `; on ${allCopies.length} nodes` : '';
    return [volume, node, size(bytes), services.join(' ') || '-', lastBackupText(copy), state + remark];
  });
  // The old files that restores and moves have set aside.
  const keptRows = kept.map(({ volume, node, bytes, path }) => [
    volume,
    node,
    size(bytes),
    '-',
    '-',
    `kept in ${path}`,
  ]);
  return align([['VOLUME', 'NODE', 'SIZE', 'SERVICE', 'LAST BACKUP', 'STATE'], ...rows, ...keptRows]);
}

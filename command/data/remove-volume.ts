/**
 * The subcommand `volumes remove`: removes an unused volume, or the old files that a restore or move has set aside. It
 * asks without the swarm's lock. So it plans again once it has the lock, and refuses if that plan differs.
 */
import { isDeepStrictEqual } from 'node:util';
import { type Command } from 'commander';
import { type StoredResource } from '../../core/state/exported';
import { refusal } from '../../core/swarm/data/volumes/handover';
import { declaredMounts } from '../../core/swarm/data/volumes/local';
import { align } from '../../core/text/columns';
import { sizeText } from '../../core/text/sizes';
import { lastBackupText, type VolumeList } from '../../operations/volumes/list';
import { planRemoval, type Removal, removeCopies, type RemovalRequest } from '../../operations/volumes/remove';
import { type VolumeSwarm } from '../../operations/volumes/swarm';
import { type RunningEnvironment } from '../open';
import { stacksAmong } from '../stored';
import { ENVIRONMENT_HELP, targetOf } from '../target';
import { endInterruption } from '../terminal/process';
import { confirm } from '../terminal/question';
import { backupNodesAmong } from './backup-nodes';
import { changeVolume, listWithBackups, withVolumes } from './volume-swarm';

type RemoveOptions = Pick<RemovalRequest, 'node' | 'kept'> & { yes?: true };

export function addRemove(volumes: Command): void {
  volumes
    .command('remove')
    .description('delete an unused volume, or the old files that a restore or move has kept; asks first')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<volume>', 'name of the volume, including its stack, as in shop_database')
    .option('--node <name>', 'only on this node; needed for the old copy of a volume that is in use')
    .option('--kept', 'only the files that restores and moves have replaced; the volume stays')
    .option('-y, --yes', 'do not ask')
    .action(async (name: string, volume: string, { yes, ...choice }: RemoveOptions) => {
      const target = targetOf(name);
      const plan = (swarm: VolumeSwarm, { resources }: RunningEnvironment): Promise<Removal[]> =>
        planRemoval(swarm, { volume, ...choice, declared: declaredUsers(resources, volume) });
      let agreed: Removal[] | undefined;
      if (!yes) {
        const text = await withVolumes(target, console.error, async (swarm, running) => {
          agreed = await plan(swarm, running);
          return consequences(volume, agreed, await listWithBackups(swarm, running, volume));
        });
        endInterruption();
        await confirm(target.environment, text, 'this deletes data');
      }
      await changeVolume(target, 'removal', volume, async (swarm, running) => {
        const removals = await plan(swarm, running);
        if (agreed && !isDeepStrictEqual(removals, agreed)) {
          throw refusal(volume, 'the copies of the volume have changed since the question', 'run the command again');
        }
        await removeCopies(swarm, volume, removals);
        const isListedForBackup = backupNodesAmong(running.resources).some(
          ({ backup }) => volume in (backup.volumes ?? {}),
        );
        if (isListedForBackup && !choice.kept && declaredUsers(running.resources, volume).length === 0) {
          swarm.context.warn('remove the volume from backup.volumes: backups fail if no node has the volume');
        }
      });
    });
}

/** Lists the services that mount the volume according to Pulumi's state, such as `shop_db`. */
function declaredUsers(resources: readonly StoredResource[], volume: string): string[] {
  return stacksAmong(resources).flatMap(({ name: stack, model }) =>
    Object.entries(model?.services ?? {})
      .filter(([, service]) => model && declaredMounts(stack, model, service).some((one) => one.volume === volume))
      .map(([service]) => `${stack}_${service}`),
  );
}

/** Returns the text of the question: which copies are deleted, and which stay. @param list only has `volume` */
export function consequences(volume: string, removals: readonly Removal[], list: VolumeList): string {
  const size = (bytes: number | null): string => (bytes === null ? 'size unknown' : sizeText(bytes));
  const isDeleted = ({ node }: { node: string }): boolean =>
    removals.some((one) => one.node === node && one.includesVolume);
  const rowOf = ({ node, bytes, services, ...copy }: VolumeList['copies'][number]): string[] => {
    const remarks = [`last backup: ${lastBackupText(copy)}`];
    if (services.length > 0) remarks.push(`used by ${services.join(', ')}`);
    return [`  ${volume} on ${node}`, size(bytes), remarks.join('; ')];
  };
  // `list.kept` has the folders with files that restores and moves have set aside.
  const oldFileRows = list.kept
    .filter(({ node, path }) => removals.some((one) => one.node === node && one.folders.includes(path)))
    .map(({ node, path, bytes }) => [`  ${path} on ${node}`, size(bytes), 'is not backed up']);
  const containers = removals.flatMap((one) => one.containers).length;
  const staying = list.copies.filter((copy) => !isDeleted(copy));
  return [
    'This permanently deletes:',
    align([...list.copies.filter(isDeleted).map(rowOf), ...oldFileRows]),
    ...(containers > 0
      ? [`  the containers of ended tasks that mounted the volume, with their logs: ${containers}`]
      : []),
    ...(staying.length > 0 ? ['This stays:', align(staying.map(rowOf))] : []),
    ...list.problems.map((problem) => `warning: ${problem}`),
  ].join('\n');
}

/**
 * The subcommand `volumes empty`: empties a volume that is in use, as `docker compose down -v` and `up` would. It asks
 * without the swarm's lock. So it plans again once it has the lock, and refuses if that plan differs from the first.
 */
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { refusal } from '../../core/swarm/data/volumes/handover';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { isJob } from '../../core/swarm/services/mode';
import { stackOf } from '../../core/swarm/specs';
import { type Emptying, emptyVolume, planEmptying } from '../../operations/volumes/empty';
import type { VolumeSwarm } from '../../operations/volumes/swarm';
import { type CommandTarget, ENVIRONMENT_HELP, targetOf } from '../target';
import { endInterruption } from '../terminal/process';
import { confirm } from '../terminal/question';
import { consequences } from './remove-volume';
import { changeVolume, listWithBackups, withVolumes } from './volume-swarm';

export function addEmpty(volumes: Command): void {
  volumes
    .command('empty')
    .description('stop the services of a volume, delete its files, and start them afresh; asks first')
    .argument('[environment]', ENVIRONMENT_HELP)
    .argument('<volume>', 'name of the volume, including its stack, as in shop_database')
    .option('-y, --yes', 'do not ask')
    .action(async (name: string, volume: string, { yes }: { yes?: true }) => {
      const target = targetOf(name);
      const agreed = yes ? undefined : await ask(target, volume);
      await changeVolume(target, 'reset', volume, async (swarm) => {
        const emptying = await planEmptying(swarm, volume);
        if (agreed && !isDeepStrictEqual(emptying, agreed))
          throw refusal(volume, 'its copies or services have changed since the question', 'run the command again');
        await emptyVolume(swarm, emptying);
        await suggestJobs(swarm, emptying);
      });
    });
}

/** Shows what would be deleted, and asks. @returns the plan that the user has agreed to */
async function ask(target: CommandTarget, volume: string): Promise<Emptying> {
  const { emptying, list } = await withVolumes(target, console.error, async (swarm, running) => ({
    emptying: await planEmptying(swarm, volume),
    list: await listWithBackups(swarm, running, volume),
  }));
  const removals = emptying.copies.map(({ node }) => ({ node, includesVolume: true, folders: [], containers: [] }));
  const text = `${consequences(volume, removals, list)}\nThese services stop, and start on the empty volume: ${emptying.services.join(', ')}`;
  endInterruption();
  await confirm(target.environment, text, 'this deletes data');
  return emptying;
}

/**
 * Prints the command to run each unscheduled job of the affected stacks again. Such a job may be the migration that has
 * made the deleted tables, but only the user knows whether it may run twice.
 */
async function suggestJobs(swarm: VolumeSwarm, { services }: Emptying): Promise<void> {
  const specs = (await swarm.snapshot()).services.map(({ Spec }) => Spec);
  const stacks = specs.filter(({ Name }) => services.includes(Name)).map(stackOf);
  const jobs = specs.filter((spec) => isJob(spec.Mode) && !isScheduled(spec) && stacks.includes(stackOf(spec)));
  for (const { Name } of jobs)
    swarm.context.info(
      `to run the job ${Name} again: ${commandLine('docker', swarm.environment, '--', `service update --force ${Name}`)}`,
    );
}

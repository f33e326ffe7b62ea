/**
 * The subcommand `restore`. With `--volume`, it restores one volume on the running swarm, and checks that the services
 * around it work. Without, it sets up the whole environment again (restore-environment.ts).
 */
import { type Command, InvalidArgumentError } from 'commander';
import { commandLine, page } from '../../core/command-line';
import { Failure, hasCode, usageError, withFix } from '../../core/errors';
import { servicesAround } from '../../core/swarm/data/restore/dependents';
import { requireHealthChecks, requireLogins, requireSites } from '../../operations/backup/application';
import { DECRYPT_PROJECT } from '../../operations/backup/keys';
import { restoreVolume, type VolumeRestore } from '../../operations/volumes/restore';
import { Project } from '../project/project';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import { stacksAmong } from '../stored';
import { type CommandTarget, environmentCommand, targetOf } from '../target';
import { reportVerdict, settle } from '../verdict';
import { nodesWithBackups, readSnapshots } from './backup-nodes';
import { restoreEnding } from './restore-ending';
import { restoreEnvironment } from './restore-environment';
import { changeVolume } from './volume-swarm';

export function addRestore(program: Command): void {
  environmentCommand(
    program,
    'restore',
    'set up the environment on new machines from its backups, or restore one volume',
  )
    .option(
      '--before <time>',
      'only use backups made before this time, such as 2026-12-20 or 2026-12-20T03:00Z',
      timeOf,
    )
    .option(
      '--volume <name>',
      'restore only this volume or mounted folder, on the running swarm; what it replaces is kept',
      onlyVolume,
    )
    .option('--node <name>', 'with --volume: restore it on this node, and take its services there')
    .option('--from <name>', 'with --volume: use the backup of this node, not that of the copy that was live')
    .addOption(verboseOption())
    // A hook, as it has to precede that of `reserveForOwners`, which would advise `init` for a lost project.
    .hook('preAction', (_, { processedArgs }) => {
      requireProject(processedArgs[0] as string | undefined);
    })
    .action(
      async (name: string | undefined, { volume, verbose, ...options }: ScreenChoice & Partial<VolumeRestore>) => {
        if (volume === undefined && (options.node ?? options.from) !== undefined) {
          throw usageError('a node is named, but no volume', 'add --volume');
        }
        const target = targetOf(name);
        if (volume === undefined)
          await restoreEnvironment(target, await openScreen(target, { verbose }, 'restoring'), options.before);
        else await restoreOneVolume(target, { volume, ...options });
      },
    );
}

/** Refuses a second `--volume`. Commander would keep only the last one, and the others would seem to be restored. */
function onlyVolume(volume: string, earlier: string | undefined): string {
  if (earlier !== undefined) throw new InvalidArgumentError('Run restore once for each volume.');
  return volume;
}

/** @throws Failure (`usage`) with the commands that fetch a lost project from its backup */
function requireProject(environment: string | undefined): void {
  try {
    Project.find();
  } catch (error) {
    if (!hasCode(error, 'usage')) throw error;
    const tags = environment === undefined ? 'project' : `${environment},project`;
    const message = withFix(
      'there is no project here (no Pulumi.yaml in this folder or a parent)',
      'if it is lost, fetch it from the backups into an empty folder. Install restic, and export RESTIC_REPOSITORY,',
      'RESTIC_PASSWORD, and for a bucket AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY. Then run:',
      `  restic dump --no-lock --tag ${tags} latest /var/lib/pulumi-swarm/backup/project.tar | tar xz`,
      `  ${DECRYPT_PROJECT}`,
      '  npm install',
      `  ${commandLine('restore', ...(environment === undefined ? [] : [environment]))}`,
      `for a shared state, see ${page('backups.md#without-the-project')}`,
    );
    throw new Failure({ code: 'usage', cause: message }, { cause: error });
  }
}

async function restoreOneVolume(target: CommandTarget, request: VolumeRestore): Promise<void> {
  await changeVolume(target, 'restore', request.volume, async (swarm, running) => {
    const snapshots = await readSnapshots(nodesWithBackups(running), running);
    const stacks = stacksAmong(running.resources);
    const names = servicesAround(request.volume, await swarm.snapshot(), stacks);
    const databasesWithOldPasswords = await restoreVolume(swarm, snapshots, request);
    await requireHealthChecks(names, running, swarm.context);
    await requireSites(names, running, swarm.context);
    await requireLogins(databasesWithOldPasswords, stacks, running, swarm.context);
    const settled = await settle(running, { hasService: (name) => names.includes(name) });
    reportVerdict(running.environment, settled, restoreEnding(running.environment, request.volume, settled.health));
  });
}

function timeOf(text: string): Date {
  const time = new Date(text);
  if (Number.isNaN(time.getTime())) throw new InvalidArgumentError('Write it like 2026-12-20 or 2026-12-20T03:00Z.');
  return time;
}

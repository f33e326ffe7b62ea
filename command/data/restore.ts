import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { type Command, InvalidArgumentError } from 'commander';
import { commandLine, isPackaged, optionName } from '../../core/command-line';
import { withFix } from '../../core/errors';
import { restoreVariables, type RestoreRequest } from '../../core/restore-request';
import { withoutMachines } from '../../core/state/forget';
import { restoreCommand } from '../../core/swarm/volumes/advice';
import { mounts } from '../../core/swarm/volumes/local';
import { restoreVolume, type VolumeRestore } from '../../operations/volumes/restore';
import { showSummary } from '../deploy/summary/show-summary';
import { up } from '../deploy/up';
import { runOn } from '../nodes/run-on';
import { withEnvironment } from '../open';
import { UsageError } from '../project/project';
import { exportState, importState } from '../project/pulumi/state';
import { requireState, stackExists } from '../project/state/presence';
import { recover } from '../project/state/recover';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import { type Screen } from '../screen/screen';
import { environmentCommand, targetOf, type Target } from '../target';
import { print, printError } from '../terminal/print';
import { requireServices } from '../verdict';
import { nodesWithBackups, readSnapshots } from './backup-nodes';
import { changeVolume } from './volume-swarm';

/** Prints "active" on a machine that is in a swarm, or "locked" while it waits for the unlock key. */
const SWARM_STATE = "docker info --format '{{.Swarm.LocalNodeState}}'";

export function addRestore(program: Command): void {
  environmentCommand(
    program,
    'restore',
    'set up the environment on new machines, with the volumes and folders from their last backups; or restore one volume',
  )
    .option(
      '--before <time>',
      'only use backups made before this time, such as 2026-12-20 or 2026-12-20T03:00Z',
      timeOf,
    )
    .option('--volume <name>', 'restore only this volume, on the running swarm; what it replaces is kept', onlyVolume)
    .option('--node <name>', 'with --volume: restore it on this node, and take its services there')
    .option('--from <name>', 'with --volume: use the backup of this node, not that of the copy that was live')
    .addOption(verboseOption())
    .action(
      async (name: string | undefined, { volume, verbose, ...options }: ScreenChoice & Partial<VolumeRestore>) => {
        if (volume === undefined && (options.node ?? options.from) !== undefined) {
          throw new UsageError(withFix('a node is named, but no volume', `add ${optionName('volume')}`));
        }
        const target = targetOf(name);
        if (volume === undefined)
          await restoreEnvironment(target, await openScreen(target, { verbose }, 'restoring'), options.before);
        else await restoreOneVolume(target, { volume, ...options });
      },
    );
}

/** Commander would keep only the last value, and the other volumes would seem to be restored. */
function onlyVolume(volume: string, earlier: string | undefined): string {
  if (earlier !== undefined) throw new InvalidArgumentError('Run restore once for each volume.');
  return volume;
}

async function restoreOneVolume(target: Target, request: VolumeRestore): Promise<void> {
  await changeVolume(target, 'restore', request.volume, async (swarm, running) => {
    await restoreVolume(swarm, await readSnapshots(nodesWithBackups(running), running), request);
    const { services } = await swarm.snapshot();
    await requireServices(running, (name) =>
      services.some(({ Spec }) => Spec.Name === name && mounts(Spec, request.volume)),
    );
  });
}

async function restoreEnvironment(target: Target, screen: Screen, before: Date | undefined): Promise<void> {
  const { project, environment } = target;
  requireState(target);
  const record = project.statePath('restoring', environment);
  const isContinued = existsSync(record);
  if (isContinued) {
    print('continuing the restore that was interrupted');
    recover(target);
  }
  if (stackExists(target)) await forgetSwarm(target, isContinued);
  // Another time begins again, as after the error that there are no backups until the first one.
  const isNew = !isContinued || (before && before.getTime() !== readRequest(record).before?.getTime());
  if (isNew) writeRequest(record, { id: new Date().toISOString(), before });
  Object.assign(process.env, restoreVariables(environment, readRequest(record)));
  const run = await up({ ...target, options: ['--refresh'] }, screen);
  if (run.status === 0) {
    project.noteFinished(environment);
    await showSummary(target, screen, run);
    return;
  }
  printError(`Not everything is restored. After the fix, continue with: ${commandLine('restore', environment)}`);
  process.exitCode = run.status;
}

function timeOf(text: string): Date {
  const time = new Date(text);
  if (Number.isNaN(time.getTime())) throw new InvalidArgumentError('Write it like 2026-12-20 or 2026-12-20T03:00Z.');
  return time;
}

function writeRequest(record: string, request: RestoreRequest): void {
  mkdirSync(path.dirname(record), { recursive: true });
  writeFileSync(record, JSON.stringify(request));
}

function readRequest(record: string): RestoreRequest {
  const { id, before } = JSON.parse(readFileSync(record, 'utf8')) as { id: string; before?: string };
  return { id, ...(before !== undefined && { before: new Date(before) }) };
}

/**
 * Removes a swarm from the state if no machine is in it any more.
 * @param isContinued true if machines may be in it: those that the interrupted restore has set up
 * @throws Error if machines are in it otherwise
 */
async function forgetSwarm(target: Target, isContinued: boolean): Promise<void> {
  const { environment } = target;
  const results = await withEnvironment(target, {}, async (running) => {
    if (running.storedNodes.length > 0) await running.requireOwnSwarm();
    return runOn(running, running.storedNodes, SWARM_STATE);
  });
  const members = results.filter(({ stdout }) => ['active', 'locked'].includes(stdout.trim())).map(({ name }) => name);
  if (members.length === 0) {
    forgetMachines(target);
    return;
  }
  if (isContinued) return;
  const leave = isPackaged()
    ? `${commandLine('run', environment)} docker swarm leave --force`
    : `${commandLine('run', environment)} CMD='docker swarm leave --force'`;
  throw new Error(
    withFix(
      `the swarm of ${environment} still exists: ${members.join(', ')} ${members.length === 1 ? 'is' : 'are'} in it`,
      `to repair it, run: ${commandLine('up', environment, '--refresh')}`,
      `to restore one volume, run: ${restoreCommand(environment, '<volume>')}`,
      `to give it up with everything that runs there, first run: ${leave}`,
    ),
  );
}

/** Removes what was done on lost machines from the state. A copy of the whole state stays in the project's folder. */
function forgetMachines(target: Target): void {
  const { project, environment } = target;
  const copy = project.statePath(`before-restore-${environment}.json`);
  const state = exportState(target);
  writeFileSync(copy, JSON.stringify(state, undefined, 4), { mode: 0o600 });
  const resources = withoutMachines(state.deployment?.resources ?? []);
  importState(target, { ...state, deployment: { ...state.deployment, resources } });
  print(`The lost machines were removed from the state. ${path.relative(project.folder, copy)} is a copy of it.`);
}

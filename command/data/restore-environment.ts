/**
 * `restore` without `--volume`: sets up a lost environment again. It checks that the old swarm is gone, removes the
 * lost machines from Pulumi's state, and runs `up` with a variable that makes the provider restore the backups before
 * any service starts. A run record (restore-record.ts) lets the same command continue after an interruption.
 */
import { writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { commandLine } from '../../core/command-line';
import { Failure } from '../../core/errors';
import { restoreVariables } from '../../core/restore-request';
import { type StoredResource } from '../../core/state/exported';
import { withoutMachines } from '../../core/state/forget';
import { stackEncoding } from '../../core/state/stack-encoding';
import { digestKey } from '../../core/swarm/data/restore/images';
import { emptyStartCommand, otherKeysText, storedEnvironmentIn } from '../../core/swarm/data/restore/loss';
import { parseRestored, type RestoredData } from '../../core/swarm/data/restore/restored';
import { restoreCommand } from '../../core/swarm/data/volumes/advice';
import { readSwarm } from '../../operations/access/services';
import { requireSites } from '../../operations/backup/application';
import { restoreResult } from '../../operations/backup/list';
import { probeMachine } from '../../operations/data/loss';
import { showSummary } from '../deploy/summary/show-summary';
import { up } from '../deploy/up';
import { declaredSettings, presentMachines } from '../loss';
import { runOn } from '../nodes/run-on';
import { type RunningEnvironment, withEnvironment } from '../open';
import { exportState, importState, resourcesOf } from '../project/pulumi/state';
import { requireState, stateExists } from '../project/state/presence';
import { recover } from '../project/state/recover';
import { type Screen } from '../screen/screen';
import { agreementsOf, type CommandTarget } from '../target';
import { print, printError } from '../terminal/print';
import { readRestoreRecord, type RestoreRecord, writeRestoreRecord } from './restore-record';

/** Prints "active" on a machine that is in a swarm, or "locked" while it waits for the unlock key. */
const SWARM_STATE = "docker info --format '{{.Swarm.LocalNodeState}}'";

/** @param before backups made after this time aren't used; undefined to use the newest */
export async function restoreEnvironment(
  target: CommandTarget,
  screen: Screen,
  before: Date | undefined,
): Promise<void> {
  const { project, environment } = target;
  const record = await begin(target, before);
  Object.assign(process.env, restoreVariables(environment, record));
  const run = await up({ ...target, options: ['--refresh'] }, screen);
  if (run.status !== 0) {
    const agreements = agreementsOf(target);
    const again = agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')
      ? emptyStartCommand(agreements)
      : commandLine('restore', environment);
    printError(`Not everything is restored. After the fix, continue with: ${again}`);
    process.exitCode = run.status;
    return;
  }
  project.noteFinished(environment);
  const conclude = async (running: RunningEnvironment): Promise<string[]> => {
    const specs = (await readSwarm(running.onManager, running)).services.map(({ Spec }) => Spec);
    const names = specs.map(({ Name }) => Name);
    const lines = restoreResult(environment, restoredIn(target), specs, record.surviving ?? [], new Date());
    try {
      await screen.during('checking the sites', () =>
        requireSites(names, running, {
          signal: running.signal,
          status: screen.showWait,
          warn: (line) => lines.push(line),
        }),
      );
    } catch (error) {
      // Prints what was restored before the error, as an old backup or an empty volume may be why a site fails.
      screen.endSteps();
      for (const line of lines) print(line);
      throw error;
    }
    return lines;
  };
  await showSummary(target, screen, run, { conclude });
}

/** Records the restore, and removes the lost machines from the state. A refusal leaves both as they were. */
async function begin(target: CommandTarget, before: Date | undefined): Promise<RestoreRecord> {
  requireState(target);
  const earlier = readRestoreRecord(target);
  if (earlier) {
    print('continuing the restore that was interrupted');
    recover(target);
  }
  const lost = stateExists(target)
    ? await withEnvironment(target, {}, (running) => inspectLostSwarm(running, earlier !== undefined))
    : undefined;
  // Another `--before` starts a new restore with a new id, as when the first attempt found no backups before its time.
  const isNew = !earlier || (before && before.getTime() !== earlier.before?.getTime());
  // `earlier` overrides `lost`, as the first attempt has already removed the lost swarm from the state.
  const record = isNew ? { ...lost, ...earlier, id: new Date().toISOString(), before } : earlier;
  writeRestoreRecord(target, record);
  if (lost) forgetMachines(target, earlier !== undefined);
  return record;
}

/**
 * Checks that the restore may begin: no machine is in a swarm, the file has backups (or the user agrees to start
 * empty), and the machines with a known host key answer with that key.
 * @param isContinued true after an interrupted restore, which may have formed the new swarm already
 * @returns what is known of the lost swarm; undefined if the new one exists
 * @throws Error if the restore can't begin
 */
async function inspectLostSwarm(
  running: RunningEnvironment,
  isContinued: boolean,
): Promise<Pick<RestoreRecord, 'digests' | 'surviving'> | undefined> {
  const { environment, agreements, resources, storedNodes } = running;
  const machines = presentMachines(running, resources).filter(({ isDeclared }) => isDeclared);
  const storedEnvironment = storedEnvironmentIn(agreements, resources);
  const [results, probes] = await Promise.all([
    // Asks at the addresses of both the state and the file: a machine may only have got another address or host key.
    runOn(running, [...storedNodes, ...machines], SWARM_STATE),
    Promise.all(machines.map((machine) => probeMachine(running.access, machine, storedEnvironment, running.quietly))),
    storedNodes.length > 0 ? running.requireOwnSwarm() : undefined,
  ]);
  const members = results.filter(({ stdout }) => ['active', 'locked'].includes(stdout.trim())).map(({ name }) => name);
  if (members.length > 0) {
    if (isContinued) return undefined;
    throw stillExists(environment, [...new Set(members)]);
  }
  const { nodes, backup } = declaredSettings(running);
  if (nodes && !backup && !agreements.has('SWARM_ALLOW_EMPTY_VOLUMES')) {
    const fixes = [
      'if there are backups, add that section with their repository and password',
      `to start empty: ${emptyStartCommand(agreements)}`,
    ] as const;
    throw new Failure({ cause: `${environment} has no backups: its file has no section backup`, fix: fixes });
  }
  // The state is about to forget the host keys with the machines, so the keys are checked now. Only a machine at a new
  // address without a declared key is left out: its key is trusted on first contact.
  const withKnownKey = probes.filter(({ name }) =>
    machines.some((one) => one.name === name && (one.hasDeclaredKey || !one.hasMoved)),
  );
  if (withKnownKey.some(({ kind }) => kind === 'other key'))
    throw new Error(otherKeysText(withKnownKey, storedEnvironment));
  const off = withKnownKey.filter(({ kind }) => kind === 'unreachable').map(({ name }) => name);
  if (off.length > 0) {
    const fix = `start each machine, or write the address of its successor into Pulumi.${environment}.yaml; then run: ${commandLine('restore', environment)}`;
    throw new Failure({ cause: `${off.join(', ')}: no answer over SSH; nothing was changed`, fix });
  }
  return {
    digests: digestsIn(resources),
    // The volumes and folders that are left on the machines. A probe is `no manager` if its machine answers, and
    // manages no swarm.
    surviving: probes.flatMap((one) => (one.kind === 'no manager' ? one.data : [])),
  };
}

function stillExists(environment: string, members: readonly string[]): Error {
  const leave = commandLine('run', environment, 'docker swarm leave --force');
  return new Failure({
    cause: `the swarm of ${environment} still exists: ${members.join(', ')} ${members.length === 1 ? 'is' : 'are'} in it`,
    fix: [
      `to repair it, run: ${commandLine('up', environment, '--refresh')}`,
      `to restore one volume, run: ${restoreCommand(environment, '<volume>')}`,
      `to give it up with everything that runs there, first run: ${leave}`,
    ],
  });
}

/** Removes what was done on lost machines from the state. A copy of the whole state stays in the project's folder. */
function forgetMachines(target: CommandTarget, isContinued: boolean): void {
  const { project, environment } = target;
  const copy = project.statePath(`before-restore-${environment}.json`);
  const state = exportState(target);
  // The first copy is the one with the lost swarm.
  if (!isContinued) writeFileSync(copy, JSON.stringify(state, undefined, 4), { mode: 0o600 });
  const resources = withoutMachines(state.deployment?.resources ?? []);
  importState(target, { ...state, deployment: { ...state.deployment, resources } });
  if (!isContinued)
    print(`The lost machines were removed from the state. ${path.relative(project.folder, copy)} is a copy of it.`);
}

/** Returns the digests of the images that the lost swarm ran, by service and image. */
function digestsIn(resources: readonly StoredResource[]): Record<string, string> {
  const stacks = resources.filter(({ type }) => type === 'swarm:index:Stack');
  const digests = stacks.flatMap(({ outputs }) => {
    const { name = '', deployed = {} } = stackEncoding.decode({ ...outputs }) as {
      name?: string;
      deployed?: Record<string, { image?: string }>;
    };
    return Object.entries(deployed).flatMap(([service, { image = '' }]): [string, string][] => {
      const [, digest] = image.split('@');
      return digest ? [[digestKey(`${name}_${service}`, image), digest]] : [];
    });
  });
  return Object.fromEntries(digests);
}

function restoredIn(target: CommandTarget): RestoredData[] {
  return resourcesOf(target)
    .filter(({ type }) => type === 'swarm:index:Backup')
    .map(({ outputs }) => parseRestored((outputs as { restoredData?: string }).restoredData));
}

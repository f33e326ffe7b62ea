/**
 * The subcommand `down`. It checks that the swarm runs nobody else's services, asks the user, runs `pulumi destroy`
 * under the swarm's lock, and removes the state. A "lab" is a set of virtual machines on this computer (lab/README.md).
 */
import { isDeepStrictEqual } from 'node:util';
import type { Command } from 'commander';
import { commandLine } from '../../core/command-line';
import { type ApiService } from '../../core/docker/types';
import { Failure, usageError } from '../../core/errors';
import { type StoredResource } from '../../core/state/exported';
import { isSharedFiles, withDeletableFiles } from '../../core/state/shared-files';
import { guestOf } from '../../core/swarm/guests';
import { REMOVAL_WORK } from '../../core/swarm/lock';
import { stackOf } from '../../core/swarm/specs';
import { foreignContents } from '../../core/swarm/takeover/stacks';
import { type Access } from '../../operations/access/access';
import { SHORT_TIMEOUTS } from '../../operations/access/limits';
import { serviceLossError } from '../../operations/access/ownership';
import { readContents } from '../../operations/access/services';
import { loggingContext } from '../../operations/context';
import { guardServices } from '../../operations/data/guard';
import { RUN_VARIABLE } from '../../operations/lock/holder';
import { requireNoGuests } from '../guests/refusals';
import { withEnvironment, type RunningEnvironment } from '../open';
import { type CommandSettings } from '../project/settings-file';
import { labSharer, removeLab } from '../project/lab';
import { runOperation } from '../project/pulumi/operation';
import { backendOf, hasOwnBackend } from '../project/pulumi/settings';
import { allResourcesOf, exportState, importState } from '../project/pulumi/state';
import { installAwsPlugin } from '../project/setup';
import { requireCompleteState } from '../project/state/journal';
import { requireState, stateExists } from '../project/state/presence';
import { recover } from '../project/state/recover';
import { forgetState, removeState } from '../project/state/stack';
import { openScreen, type ScreenChoice, verboseOption } from '../screen';
import { type Screen } from '../screen/screen';
import { stacksAmong, nodesAmong, ofOneSwarm } from '../stored';
import { type CommandTarget, environmentCommand, targetOf, withPulumiOptions } from '../target';
import { print, printError } from '../terminal/print';
import { interruption, ProgramFailure } from '../terminal/process';
import { yesOption } from '../terminal/question';
import { mustAsk, confirmDeletion, confirmDestroy } from './confirm-removals';
import { leave } from './leave';
import { downLike, likeOption } from './like';
import { whatStays } from './removals';

const MACHINES_DELETED =
  'The machines are deleted with their disks and all volumes on them. Backups that are stored elsewhere stay.';

interface DownOptions extends ScreenChoice {
  yes?: true;
  leave?: true;
  like?: string;
}

export function addDown(program: Command): void {
  const description =
    'delete an environment with its state and all machines created for it; your own keep their volumes';
  withPulumiOptions(environmentCommand(program, 'down', description))
    .addOption(yesOption())
    .option('--leave', 'only forget the environment: its swarm and everything on its machines keep running')
    .addOption(likeOption().conflicts('leave'))
    .addOption(verboseOption())
    .action(async (name: string | undefined, more: string[], chosen: DownOptions) => {
      const target = targetOf(name, more);
      if (chosen.like === undefined) await down(target, chosen);
      else await downLike(target, chosen.like, () => down(target, chosen));
    });
}

/**
 * Deletes the environment. With options for Pulumi, it only runs `pulumi destroy` and keeps the state, as such options
 * may select some resources, or ask for a preview.
 */
async function down(target: CommandTarget, { yes, leave: leaves, verbose }: DownOptions): Promise<void> {
  const { project, environment, options } = target;
  if (leaves && options.length > 0) throw usageError('--leave takes no options for Pulumi', 'remove them');
  const settings = project.fileOf(environment).settings;
  requireState(target);
  requireCompleteState(target);
  // The lab is only removed if no other environment has machines in it.
  const ownsLab = settings.lab !== '' && labSharer(target, settings.lab) === undefined;
  if (!stateExists(target)) {
    if (ownsLab && options.length === 0 && !leaves) await removeLab(target, settings.lab);
    const backend = hasOwnBackend(project.folder) ? 'this project' : backendOf(project.folder);
    printError(`environment ${environment}: nothing to delete, as it has no state in ${backend}`);
    forgetState(target);
    return;
  }
  if (settings.machines.needsAws) await installAwsPlugin(project);
  recover(target);
  const isPreview = options.some((option) => /^--preview-only(=true)?$/.test(option));
  const asks = !isPreview && !yes && mustAsk(settings, options);
  if (leaves) return leave(target, { asks });
  const screen = await openScreen(target, { verbose }, isPreview ? undefined : 'deleting');
  const deletesMachines = settings.machines.isCreated;
  if (options.length === 0) {
    await requireNoGuests(target);
    // Machines that will be deleted aren't contacted, so the environment is opened without resources. Without nodes,
    // `requireOnlyOwnWork` and `secureData` do nothing, and `withLock` leaves it to the provider to take the lock.
    // The state is then only read for the question to the user.
    const all = deletesMachines && !asks ? [] : allResourcesOf(target);
    const resources = deletesMachines ? [] : (ofOneSwarm(all, environment) ?? []);
    return withEnvironment(target, { resources }, async (running) => {
      await requireOnlyOwnWork(running, all);
      if (asks) await confirmDeletion(target, withDeletableFiles(all));
      await running.withLock(REMOVAL_WORK, async () => {
        // Shares the lock with the providers that Pulumi starts.
        process.env[RUN_VARIABLE] = running.access.lock.holder.run;
        await secureData(running);
        if (settings.machines.needsAws || all.some(isSharedFiles)) allowDeletingSharedFiles(target);
        await deleteEnvironment(target, screen, settings, ownsLab);
      });
      if (deletesMachines) print(MACHINES_DELETED);
      else if (running.guest !== undefined) print(whatStays(all, all).join('\n'));
      else await reportExistingMachines(running, all);
      print(`${environment}: deleted (${screen.elapsed})`);
    });
  }
  if (asks) await confirmDestroy(target, screen);
  // Pulumi rejects --yes together with --preview-only.
  const { status } = await runOperation(target, screen, 'destroy', isPreview ? options : ['--yes', ...options]);
  process.exitCode = status;
  screen.endSteps();
  if (isPreview) screen.printPlan('down', status !== 0);
  else if (status !== 0) screen.printFailure();
  else if (!screen.isVerbose)
    print(
      `${environment}: ${screen.changed.size > 0 ? 'the chosen parts are deleted' : 'nothing to delete'} (${screen.elapsed})`,
    );
}

/**
 * Refuses to dissolve a swarm on existing machines that runs other people's services. The provider has the same check,
 * but gets to it only after the question, and after the environment's own stacks are removed.
 * @throws Error if the swarm is another environment's, or has services that this one didn't make
 */
async function requireOnlyOwnWork(running: RunningEnvironment, all: readonly StoredResource[]): Promise<void> {
  const { agreements, storedNodes, quietly } = running;
  // `isMade` is true for a machine that the environment has created.
  const hasExistingMachines = storedNodes.some(({ isMade }) => !isMade);
  if (running.guest !== undefined || !hasExistingMachines) return;
  const manager = await running.requireOwnSwarm();
  if (!manager || agreements.has('SWARM_ALLOW_SERVICE_LOSS')) return;
  const stacks = stacksAmong(all).map(({ name }) => name);
  const foreign = foreignContents(await readContents(manager, quietly), stacks);
  if (foreign.length > 0) throw serviceLossError(agreements, foreign, 'down');
}

/**
 * Saves the files in the unnamed volumes of the environment's services, if the swarm has workers. The provider does
 * this too, but in a destroy it only has logins for the managers.
 */
async function secureData(running: RunningEnvironment): Promise<void> {
  const { storedNodes, resources, signal } = running;
  if (storedNodes.every(({ role }) => role === 'manager') || !(await running.requireOwnSwarm())) return;
  const stacks = stacksAmong(resources).map(({ name }) => name);
  const context = { signal, status: () => undefined, info: print, warn: printError };
  const isOwn = ({ Spec }: ApiService): boolean =>
    guestOf(Spec) === running.guest && stacks.includes(stackOf(Spec) ?? '');
  await guardServices(isOwn, running, context);
}

/** Edits the state so that Pulumi deletes the shared file system on AWS (EFS), which every other run retains. */
function allowDeletingSharedFiles(target: CommandTarget): void {
  const { deployment, ...state } = exportState(target);
  const stored = deployment?.resources ?? [];
  const resources = withDeletableFiles(stored);
  if (!isDeepStrictEqual(resources, stored))
    importState(target, { ...state, deployment: { ...deployment, resources } });
}

/**
 * Runs `pulumi destroy`, and removes the lab and the state. After a failure, it only goes on if the environment has a
 * lab of its own, and the run was neither interrupted nor refused, as when another run has the swarm's lock.
 */
async function deleteEnvironment(
  target: CommandTarget,
  screen: Screen,
  { machines, lab }: CommandSettings,
  ownsLab: boolean,
): Promise<void> {
  const { environment } = target;
  // Tells the provider that all machines will be deleted, so it needn't clean up on them.
  if (machines.isCreated) process.env.SWARM_MACHINES_GO = environment;
  const { status, isInterrupted, isRefused } = await runOperation(target, screen, 'destroy', ['--yes']);
  screen.endSteps();
  screen.printFailure();
  if (status !== 0) {
    if (isInterrupted) throw new ProgramFailure(130);
    if (isRefused) throw new ProgramFailure(1);
    if (!ownsLab) {
      printError(
        `${environment} could not be deleted. After the fix, run this again: ${commandLine('down', environment)}`,
      );
      throw new ProgramFailure(1);
    }
    printError(`pulumi destroy failed for environment ${environment}, see above; removing its machines anyway`);
  }
  if (ownsLab) await removeLab(target, lab);
  removeState(target, { force: status !== 0 });
}

/** Prints what stays on the machines. @throws Error unless each is known to have left the swarm */
async function reportExistingMachines(
  { access }: RunningEnvironment,
  resources: readonly StoredResource[],
): Promise<void> {
  if (nodesAmong(resources).length === 0) return;
  print(['The machines keep Docker and their set-up.', ...whatStays(resources, resources)].join('\n'));
  const remaining = await possibleMembers(access, resources);
  if (remaining.length === 0) return;
  throw new Failure({
    cause: `the environment is deleted, but its containers may still run on ${remaining.join(', ')}`,
    fix: 'unless such a machine is gone for good, run on it: docker swarm leave --force',
  });
}

/**
 * Lists the machines that may still be in the swarm, each with the reason. A successful destroy doesn't rule that out,
 * as the provider also removes a node that is Down.
 */
async function possibleMembers(access: Access, resources: readonly StoredResource[]): Promise<string[]> {
  const nodeIds = new Set(resources.flatMap(({ outputs = {} }) => ('nodeId' in outputs ? [outputs.nodeId] : [])));
  const signal = interruption();
  const members = await Promise.all(
    nodesAmong(resources).map(async ({ name, connection }) => {
      try {
        const machine = { name, connection: { ...connection, ...SHORT_TIMEOUTS } };
        const context = loggingContext(name, signal, () => undefined);
        const { api } = await access.connect(machine, context);
        return nodeIds.has((await api.info({ signal })).Swarm.NodeID) ? [`${name} (has not left the swarm)`] : [];
      } catch {
        return [`${name} (unreachable)`];
      }
    }),
  );
  return members.flat();
}

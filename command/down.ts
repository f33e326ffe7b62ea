import type { Command } from 'commander';
import { commandLine } from '../core/command-line';
import { foreignContents } from '../core/swarm/takeover/stacks';
import { operationContext } from '../operations/context';
import { Access } from '../provider/shared/access';
import { SHORT_TIMEOUTS } from '../provider/shared/inputs';
import { allowsServiceLoss, serviceLossError } from '../provider/shared/ownership';
import { readContents } from '../provider/shared/services';
import { confirmDown, mustAsk } from './confirm-removals';
import { environmentCommand, targetOf, withPulumiOptions, type Target } from './environment';
import { readEnvironment, settingsIn, type Settings } from './environment-file';
import { labSharer, removeLab } from './lab';
import { leave } from './leave';
import { nodesAmong, allResourcesOf, ofOneSwarm, type Resource } from './nodes';
import { ProgramFailure } from './process';
import { UsageError } from './project';
import { runOperation } from './pulumi/operation';
import { backendOf, hasOwnBackend } from './pulumi/settings';
import { yesOption } from './question';
import { whatStays } from './removals';
import { installAwsPlugin } from './setup';
import { stacksAmong } from './stacks';
import { requireUnclaimed } from './state/exclusive';
import { requireCompleteState } from './state/journal';
import { requireState, stackExists } from './state/presence';
import { recover } from './state/recover';
import { forgetState, removeState } from './state/stack';
import { accessOf, interruption, managersAmong } from './swarm';

/** Kinds of machines that are created and deleted with their environment. */
const CREATED_MACHINES = ['uml', 'aws', 'virtualbox'];

interface Options {
  yes?: true;
  leave?: true;
}

export function addDown(program: Command): void {
  const description = 'delete an environment with its state and all machines created for it';
  withPulumiOptions(environmentCommand(program, 'down', description))
    .addOption(yesOption())
    .option('--leave', 'only forget the environment: its swarm and everything on its machines keep running')
    .action(async (name: string | undefined, more: string[], chosen: Options) => {
      await down(targetOf(name, more), chosen);
    });
}

/** With options, only runs `pulumi destroy`: they may select some resources, or ask for a preview. */
async function down(target: Target, { yes, leave: leaves }: Options): Promise<void> {
  const { project, environment, options } = target;
  if (leaves && options.length > 0) throw new UsageError('--leave takes no options for Pulumi\n  fix: remove them');
  const settings = readEnvironment(project, environment, settingsIn);
  requireState(target);
  requireUnclaimed(target);
  requireCompleteState(target);
  // Another environment's machines may be in the lab.
  const ownsLab = settings.lab !== '' && labSharer(target, settings.lab) === undefined;
  if (!stackExists(target)) {
    if (ownsLab && options.length === 0 && !leaves) await removeLab(target, settings.lab);
    const place = hasOwnBackend(project.folder) ? 'this project' : backendOf(project.folder);
    console.error(`environment ${environment}: nothing to delete, as it has no state in ${place}`);
    forgetState(target);
    return;
  }
  if (settings.kind === 'aws') await installAwsPlugin(project);
  recover(target);
  const isPreview = options.some((option) => /^--preview-only(=true)?$/.test(option));
  const asks = !isPreview && !yes && mustAsk(settings, options);
  if (leaves) return leave(target, { asks });
  const deletesMachines = CREATED_MACHINES.includes(settings.kind);
  const resources = deletesMachines || options.length > 0 ? [] : allResourcesOf(target);
  await requireOnlyOwnWork(target, resources);
  if (asks) await confirmDown(target);
  if (options.length === 0) await deleteEnvironment(target, settings, ownsLab, resources);
  // Pulumi rejects --yes together with --preview-only.
  else process.exitCode = (await runOperation(target, 'destroy', isPreview ? options : ['--yes', ...options])).status;
}

/**
 * The provider refuses the same, but only after the question, and after the environment's own stacks are removed.
 * @throws Error if the swarm is another environment's, or has services that this one didn't make
 */
async function requireOnlyOwnWork(target: Target, resources: Resource[]): Promise<void> {
  const { environment } = target;
  const own = ofOneSwarm(resources, environment) ?? [];
  const nodes = nodesAmong(own).filter(({ isMade }) => !isMade);
  if (nodes.length === 0) return;
  const access = accessOf(target);
  const context = { signal: new AbortController().signal, status: (): void => undefined };
  try {
    const manager = await access.checkOwner(managersAmong(nodes), context);
    if (!manager || allowsServiceLoss(environment)) return;
    const stacks = stacksAmong(resources).map(({ name }) => name);
    const foreign = foreignContents(await readContents(manager, context), stacks);
    if (foreign.length > 0) throw serviceLossError(environment, foreign, 'down');
  } finally {
    await access.close();
  }
}

/**
 * Lab machines are removed even if `pulumi destroy` fails.
 * @param formerResources the state of an environment of existing machines
 */
async function deleteEnvironment(
  target: Target,
  { kind, lab }: Settings,
  ownsLab: boolean,
  formerResources: readonly Resource[],
): Promise<void> {
  const { environment } = target;
  const deletesMachines = CREATED_MACHINES.includes(kind);
  // Tells the provider that all machines will be deleted, so it needn't clean up on them.
  if (deletesMachines) process.env.SWARM_MACHINES_GO = environment;
  const { status, isInterrupted } = await runOperation(target, 'destroy', ['--yes']);
  if (status !== 0) {
    if (isInterrupted) throw new ProgramFailure(130);
    const fix = `correct that, then run this again: ${commandLine('down', environment)}`;
    if (!ownsLab) throw new Error(`environment ${environment} could not be deleted, see above\n  fix: ${fix}`);
    console.error(`pulumi destroy failed for environment ${environment}, see above; removing its machines anyway`);
  }
  if (ownsLab) await removeLab(target, lab);
  removeState(target, { force: status !== 0 });
  if (!deletesMachines) await reportExistingMachines(formerResources);
  else
    console.log(
      'The machines are deleted with their disks and all volumes on them. Backups that are stored elsewhere stay.',
    );
}

/** Prints what stays on the machines. @throws Error unless each is known to have left the swarm */
async function reportExistingMachines(resources: readonly Resource[]): Promise<void> {
  if (nodesAmong(resources).length === 0) return;
  console.log(['The machines keep Docker and their set-up.', ...whatStays(resources, resources)].join('\n'));
  const remaining = await possibleMembers(resources);
  if (remaining.length === 0) return;
  throw new Error(
    `the environment is deleted, but its containers may still run on ${remaining.join(', ')}\n` +
      '  fix: unless such a machine is gone for good, run on it: docker swarm leave --force',
  );
}

/** Lists the machines that may still be in the swarm, each with the reason. The provider removes a node that is Down. */
async function possibleMembers(resources: readonly Resource[]): Promise<string[]> {
  const nodeIds = new Set(resources.flatMap(({ outputs = {} }) => ('nodeId' in outputs ? [outputs.nodeId] : [])));
  const access = new Access();
  const signal = interruption();
  const found = await Promise.all(
    nodesAmong(resources).map(async ({ name, connection }) => {
      try {
        const machine = { name, connection: { ...connection, ...SHORT_TIMEOUTS } };
        const context = operationContext(name, signal, () => undefined);
        const { api } = await access.connect(machine, context);
        return nodeIds.has((await api.info({ signal })).Swarm.NodeID) ? [`${name} (has not left the swarm)`] : [];
      } catch {
        return [`${name} (unreachable)`];
      }
    }),
  );
  await access.close();
  return found.flat();
}

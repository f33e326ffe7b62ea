/**
 * Asks the user before `up` or `down` removes nodes, machines or stacks. `up` also asks if the checkout lacks a commit
 * that the environment runs, as it would undo that commit.
 */
import { restoreRequest } from '../../core/restore-request';
import { type StoredResource } from '../../core/state/exported';
import type { CheckoutStatus } from '../project/checkout';
import { type CommandSettings } from '../project/settings-file';
import { previewRun } from '../project/pulumi/preview';
import { runsOnlyItsFile } from '../project/pulumi/program';
import { allResourcesOf, encryptedResourcesOf } from '../project/pulumi/state';
import { type Planned } from '../project/pulumi/steps';
import { type Screen } from '../screen/screen';
import { guestAmong } from '../stored';
import type { CommandTarget } from '../target';
import { ProgramFailure } from '../terminal/process';
import { AGREE_FIX, confirm } from '../terminal/question';
import { givenUpVolumeLines } from './given-up-volumes';
import { keepsEverything } from './keeps-everything';
import { describeRemovals, removalsIn } from './removals';

/** True unless the environment has `confirm: false`, or an option agrees beforehand. */
export function mustAsk({ confirm: isWanted }: CommandSettings, options: readonly string[]): boolean {
  return isWanted && !options.includes('--yes') && !options.includes('-y');
}

/** Like {@link mustAsk}, but a deploy job ignores `confirm: false`. */
export function mustAskBeforeUp(settings: CommandSettings, options: readonly string[]): boolean {
  return mustAsk({ ...settings, confirm: settings.confirm || isDeployJob() }, options);
}

/** True in the CI jobs that `init --ci` writes. They remove nothing unasked, even with `confirm: false`. */
function isDeployJob(): boolean {
  return process.env.SWARM_CONFIRM === '1';
}

/**
 * @param planned the preview of the run, if there is one already
 * @throws Error if `pulumi up` would remove nodes or stacks or undo a commit, and the user doesn't agree
 */
export async function confirmUp(
  target: CommandTarget,
  screen: Screen,
  checkout: CheckoutStatus,
  planned?: readonly Planned[],
): Promise<void> {
  const { environment } = target;
  // A restore needs no question, as it only runs once the swarm is lost.
  if (restoreRequest(environment)) return;
  const canSkipPreview = !planned && removesNothing(target);
  const lines = canSkipPreview ? [] : await removalLines(target, screen, 'up', planned);
  if (checkout === 'behind')
    lines.unshift(`This deploys a checkout that is behind ${environment}, and may undo newer changes.`);
  const reason = isDeployJob() ? 'SWARM_CONFIRM is set' : undefined;
  if (lines.length > 0) await confirm(environment, lines.join('\n'), reason, fixesFor(checkout));
}

/**
 * Returns the fixes for a run that can't ask. If the checkout may be behind, `git pull` comes before `--yes`: the run
 * would most likely remove something that a colleague has added.
 */
function fixesFor(checkout: CheckoutStatus): [string, ...string[]] {
  const agree = isDeployJob() ? 'to agree, start the deploy job with --yes' : AGREE_FIX;
  return checkout === 'current' ? [agree] : ['git pull', `or, ${agree}`];
}

/**
 * True if the environment file and the state alone prove that the run removes nothing. That saves a preview, which
 * takes as long as a run without changes. Options for Pulumi, or a program of the user's own, allow no such proof.
 */
function removesNothing(target: CommandTarget): boolean {
  if (target.options.length > 0 || !runsOnlyItsFile(target)) return false;
  const { value } = target.project.fileOf(target.environment).merged;
  return keepsEverything(value, encryptedResourcesOf(target));
}

/** @throws Error if `pulumi destroy` would remove something, and the user doesn't agree */
export async function confirmDestroy(target: CommandTarget, screen: Screen): Promise<void> {
  const lines = await removalLines(target, screen, 'destroy');
  if (lines.length > 0) await confirm(target.environment, lines.join('\n'));
}

/**
 * Describes what a run removes; no lines if it removes nothing.
 * @param known the preview of the run, if there is one already
 */
async function removalLines(
  target: CommandTarget,
  screen: Screen,
  operation: 'up' | 'destroy',
  known?: readonly Planned[],
): Promise<string[]> {
  const planned = known ?? (await previewRemovals(target, screen, operation));
  const removals = removalsIn(planned);
  const resources = removals.size > 0 ? allResourcesOf(target) : [];
  const text = describeRemovals(resources, removals, planned);
  if (text === undefined) return [];
  const removed = resources.filter(({ urn }) => removals.has(urn));
  const givenUp = operation === 'up' ? await givenUpVolumeLines(target, removed) : [];
  return [`This removes parts of ${target.environment}:`, text, ...givenUp];
}

/** Asks before `down` deletes everything. @param resources the whole state @throws Error unless the user agrees */
export async function confirmDeletion(target: CommandTarget, resources: readonly StoredResource[]): Promise<void> {
  const owner = guestAmong(resources)?.owner;
  const extent = owner === undefined ? 'with its swarm and its state' : `from the swarm of ${owner}, with its state`;
  const lines = [
    `This deletes the environment ${target.environment} ${extent}:`,
    describeRemovals(resources, new Map(resources.map(({ urn }) => [urn, 'remove']))) ?? '  it has no nodes or stacks',
    'The environment file stays, and so does the passphrase while an encrypted value or another environment needs it.',
  ];
  await confirm(target.environment, lines.join('\n'));
}

/** @throws ProgramFailure if the preview fails, as the run could still remove something */
async function previewRemovals(target: CommandTarget, screen: Screen, operation: 'up' | 'destroy'): Promise<Planned[]> {
  const status = 'checking whether nodes or stacks would be removed';
  const planned = await screen.during(status, () => previewRun(target, screen.tell, operation));
  if (planned) return planned;
  screen.printFailure(['nothing was changed, as the preview has failed']);
  throw new ProgramFailure(1);
}

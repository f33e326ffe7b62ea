/** Asks before `up` or `down` removes something, in environments with `confirm`. */
import { restoreRequest } from '../core/restore-request';
import type { Target } from './environment';
import type { Settings } from './environment-file';
import { allResourcesOf } from './nodes';
import { previewSteps } from './pulumi/preview-steps';
import { confirm, yesFlag } from './question';
import { describeRemovals, removalsIn, type Step } from './removals';
import { requireUnclaimed } from './state/exclusive';

/** True if the environment has `confirm`, and no option agrees beforehand. */
export function mustAsk({ confirm: isWanted }: Settings, options: readonly string[]): boolean {
  return isWanted && !options.includes('--yes') && !options.includes('-y');
}

/** @throws Error if `pulumi up` would remove nodes or stacks, and the user doesn't agree */
export async function confirmUp(target: Target): Promise<void> {
  // A restore only runs once the swarm is lost.
  if (restoreRequest(target.environment)) return;
  await confirmRemovals(target, previewRemovals(target, ['preview']));
  // The answer may have taken long.
  requireUnclaimed(target);
}

/** @throws Error if `pulumi destroy` would remove something, and the user doesn't agree */
export async function confirmDown(target: Target): Promise<void> {
  if (target.options.length > 0) await confirmRemovals(target, previewRemovals(target, ['destroy', '--preview-only']));
  else await confirmDeletion(target);
  requireUnclaimed(target);
}

async function confirmRemovals(target: Target, steps: readonly Step[]): Promise<void> {
  const removals = removalsIn(steps);
  const text = removals.size > 0 ? describeRemovals(allResourcesOf(target), removals, steps) : undefined;
  if (text !== undefined) await confirm(target.environment, `This removes parts of ${target.environment}:\n${text}`);
}

async function confirmDeletion(target: Target): Promise<void> {
  const resources = allResourcesOf(target);
  const lines = [
    `This deletes the environment ${target.environment} with its swarm and its state:`,
    describeRemovals(resources, new Map(resources.map(({ urn }) => [urn, 'remove']))) ?? '  it has no nodes or stacks',
    'The environment file stays, and so does the passphrase while an encrypted value or another environment needs it.',
  ];
  await confirm(target.environment, lines.join('\n'));
}

/** @throws Error if the preview fails, as the run could still remove something */
function previewRemovals(target: Target, command: readonly string[]): Step[] {
  console.error(`environment ${target.environment}: checking whether nodes or stacks would be removed`);
  const steps = previewSteps(target, command);
  if (steps) return steps;
  throw new Error(
    `the preview failed, so it is unknown what would be removed; nothing was changed\n` +
      `  fix: correct the error above; or add ${yesFlag()} to run without this check`,
  );
}

/** The option `--only` of `up` and `preview`. */
import { Option } from 'commander';
import { withFix } from '../../../core/errors';
import { UsageError } from '../../project/project';
import { requireCompleteState } from '../../project/state/journal';
import { collect, type Target } from '../../target';
import { previewSteps } from '../preview-steps';
import type { PreviewStep } from '../removals';
import { notDeployed, select } from './select';

/** More would hide the rest of the output. */
const MOST_NAMED = 8;

export function onlyOption(): Option {
  const description = 'only this stack, with its images and sites; repeatable';
  return new Option('--only <stack>', description).argParser(collect);
}

/** @throws UsageError for a word that is probably a stack, or options for Pulumi that choose resources beside `--only` */
export function checkOptions({ options }: Target, only: readonly string[] = []): void {
  const [first = '-'] = options;
  if (!first.startsWith('-')) {
    throw new UsageError(withFix(`unexpected argument '${first}'`, `for one stack, write: --only ${first}`));
  }
  const choice = options.find((option) => /^(-t|-x|--target|--exclude)/.test(option));
  if (only.length === 0 || choice === undefined) return;
  throw new UsageError(withFix(`--only and Pulumi’s ${choice.split('=')[0]} exclude each other`, 'remove one of them'));
}

/**
 * Previews the whole run, and says which changes are left out.
 * @returns options for Pulumi that limit a run to these stacks, and the steps that remain
 * @throws Error if the preview fails, or the stacks can't be deployed alone
 */
export function limitTo(
  stacks: readonly string[],
  target: Target,
  { isNew }: { isNew: boolean },
): { options: string[]; steps: PreviewStep[] } {
  if (isNew) throw notDeployed();
  requireCompleteState(target);
  const say = (message: string): void => {
    console.error(`environment ${target.environment}: ${message}`);
  };
  say(`finding the changes of ${stacks.join(', ')}`);
  const steps = previewSteps(target, ['preview', '--show-sames']);
  if (!steps) {
    const cause = 'the preview failed, so it is unknown what --only has to leave out; nothing was changed';
    throw new Error(withFix(cause, 'correct the error above, even if it is in another stack'));
  }
  const { excluded, postponed } = select(stacks, steps);
  const more = postponed.length > MOST_NAMED ? ` and ${postponed.length - MOST_NAMED} more` : '';
  if (postponed.length > 0) say(`left for a run without --only: ${postponed.slice(0, MOST_NAMED).join(', ')}${more}`);
  const left = new Set(excluded);
  // A refresh rejects the URN of a resource that is still to be created, but no pattern.
  const options = excluded.flatMap((urn) => ['--exclude', `*${urn}`]);
  return { options, steps: steps.filter(({ urn }) => !left.has(urn)) };
}

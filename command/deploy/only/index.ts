/**
 * The option `--only` of `up` and `preview`, which limits a run to some stacks. It previews the whole run first, and
 * then has Pulumi exclude the resources that select.ts chooses.
 */
import { Option } from 'commander';
import { usageError } from '../../../core/errors';
import { listFirst } from '../../../core/text/list-first';
import { previewRun } from '../../project/pulumi/preview';
import { isSelectionOption } from '../../project/pulumi/selection';
import { type Planned } from '../../project/pulumi/steps';
import { requireCompleteState } from '../../project/state/journal';
import { substitutesVariable, unsetOutside } from '../../project/substitutes';
import { type Screen } from '../../screen/screen';
import { collect, type CommandTarget } from '../../target';
import { ProgramFailure } from '../../terminal/process';
import { notDeployed, select } from './select';

/** Maximum number of postponed changes to name. More would hide the rest of the output. */
const MAX_NAMED = 8;

export function onlyOption(): Option {
  const description = 'only this stack, with its images and sites; repeatable';
  return new Option('--only <stack>', description).argParser(collect);
}

/**
 * @throws Failure (`usage`) for a stray word, as in `up production shop`, where the user probably means `--only shop`;
 * and if `--only` is combined with an option of Pulumi that chooses resources, such as `--target`
 */
export function checkOptions({ options }: CommandTarget, only: readonly string[] = []): void {
  const [first = '-'] = options;
  if (!first.startsWith('-')) {
    throw usageError(`unexpected argument '${first}'`, `for one stack, write: --only ${first}`);
  }
  const choice = options.find(isSelectionOption);
  if (only.length === 0 || choice === undefined) return;
  throw usageError(`--only and Pulumi’s ${choice.split('=')[0]} exclude each other`, 'remove one of them');
}

/**
 * Previews the whole run, and says which changes are left out.
 * @returns options for Pulumi that limit a run to these stacks, and the resources that remain
 * @throws Error if the preview fails, or the stacks can't be deployed alone
 */
export async function limitTo(
  stacks: readonly string[],
  target: CommandTarget,
  screen: Screen,
  { isNew }: { isNew: boolean },
): Promise<{ options: string[]; planned: Planned[] }> {
  if (isNew) throw notDeployed();
  requireCompleteState(target);
  // This preview and the run both execute the whole program, which also reads the environment variables of the other
  // stacks. Those needn't be set: the program gets their deployed values as substitutes.
  const unset = unsetOutside(stacks, target.project.fileOf(target.environment).merged.value, process.env);
  Object.assign(process.env, substitutesVariable(unset, target));
  const planned = await screen.during(`finding the changes of ${stacks.join(', ')}`, () =>
    previewRun(target, screen.tell),
  );
  if (!planned) {
    screen.printFailure(['nothing was changed: --only needs a preview of all stacks, to leave the others out']);
    throw new ProgramFailure(1);
  }
  const { excluded, postponed } = select(stacks, planned);
  if (postponed.length > 0) screen.say(`left for a run without --only: ${listFirst(postponed, MAX_NAMED)}`);
  const excludedUrns = new Set(excluded);
  // The `*` makes each URN a pattern: a refresh rejects the plain URN of a resource that is still to be created.
  const options = excluded.flatMap((urn) => ['--exclude', `*${urn}`]);
  return { options, planned: planned.filter(({ urn }) => !excludedUrns.has(urn)) };
}

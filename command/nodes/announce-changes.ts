/**
 * `on` and `repair` end with a run of `up`, which also deploys any edits of the files, and ends a rollback. A user who
 * only wants the machines back may not expect that, so these commands show the changes first.
 */
import { prepareState } from '../deploy/up';
import { messagesIn } from '../project/pulumi/messages';
import { type Preview, previewWithNotes } from '../project/pulumi/preview';
import { planLines } from '../screen/plan';
import type { Screen } from '../screen/screen';
import type { CommandTarget } from '../target';
import { print } from '../terminal/print';
import { canAsk, confirm } from '../terminal/question';

/**
 * Shows the changes of a preview, if there are any, and asks whether to go on. With `--yes` or without a terminal it
 * only warns, as a start after a power cut must work unattended.
 */
export async function announceChanges(
  subcommand: string,
  target: CommandTarget,
  screen: Screen,
  yes?: true,
): Promise<void> {
  const preview = await tryPreview(target, screen);
  const changes = preview ? changeLines(preview) : ['  the changes are unknown, as their preview has failed'];
  if (changes.length === 0) return;
  const text = [`\`${subcommand}\` deploys what the files say, also after an edit or a rollback:`, ...changes].join(
    '\n',
  );
  if (yes ?? !canAsk()) print(`warning: ${text}`);
  else await confirm(target.environment, text);
}

/** Returns the changes with their notes; nothing if there are only notes. */
function changeLines({ resources, diagnostics }: Preview): string[] {
  const notes = diagnostics.flatMap(messagesIn).filter(({ severity }) => severity === 'info');
  return planLines(resources, []).length > 0 ? planLines(resources, notes) : [];
}

/**
 * Returns undefined if the preview fails. An error in the files must not keep the machines off; `up` reports it later.
 */
async function tryPreview(target: CommandTarget, screen: Screen): Promise<Preview | undefined> {
  const { project, environment } = target;
  try {
    await project.setUp();
    await prepareState(target, project.fileOf(environment).settings);
  } catch {
    return undefined;
  }
  return screen.during('comparing the files with the state', () => previewWithNotes(target, () => undefined));
}

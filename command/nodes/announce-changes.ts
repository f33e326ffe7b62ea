/** For commands that bring machines back, and end with a run of `up`. */
import { prepareState } from '../deploy/up';
import { messagesIn } from '../project/pulumi/messages';
import { type Preview, previewWithNotes } from '../project/pulumi/preview';
import { planLines } from '../screen/plan';
import type { Screen } from '../screen/screen';
import type { CommandTarget } from '../target';
import { print } from '../terminal/print';
import { canAsk, confirm } from '../terminal/question';

/** Names what the files would change. Asks only on a terminal, as a start after a power cut must need nobody. */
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

function changeLines({ resources, diagnostics }: Preview): string[] {
  const notes = diagnostics.flatMap(messagesIn).filter(({ severity }) => severity === 'info');
  return planLines(resources, []).length > 0 ? planLines(resources, notes) : [];
}

/** Returns undefined after an error in the files. It must not keep the machines off, and the run reports it. */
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

/** Maintains one comment on a pull request, and one issue about the drift of an environment. */
import { MARK } from './comment';
import { type Forge } from './forge';

/** @param mark with which the text begins, and by which the earlier comment is found */
export async function publishComment(forge: Forge, text: string, mark: string = MARK): Promise<void> {
  const former = (await forge.comments()).find(({ body }) => body.startsWith(mark));
  await (former ? forge.changeComment(former.id, text) : forge.addComment(text));
}

/** @param text undefined if there is no drift */
export async function publishDrift(forge: Forge, environment: string, text?: string): Promise<void> {
  const title = `Environment ${environment} was changed by hand`;
  const known = (await forge.openIssues()).find((issue) => issue.title === title);
  if (text === undefined) {
    if (known) await forge.closeIssue(known.number);
  } else {
    await (known ? forge.changeIssue(known.number, text) : forge.openIssue(title, text));
  }
}

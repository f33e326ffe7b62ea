/**
 * Finds manual changes of an environment (drift), and prints them. With a token of GitHub or GitLab, it also maintains
 * an issue: opens it, updates it, and closes it when there is no drift any more. Exit status: 0 without drift, 1 with
 * drift, 2 if not everything could be checked.
 */
import { commandLine } from '../../core/command-line';
import type { Target } from '../environment';
import { findDrift } from './find-drift';
import { forgeOf } from './forge';
import { codeBlock } from './markdown';
import { preview } from './preview';
import { publishDrift } from './publish';

/** Maximum length of an issue. GitHub allows 65,536 characters. */
const LONGEST = 60_000;

export async function reportDrift({ project, environment }: Target): Promise<void> {
  await project.setUp();
  const stored = await preview(project.folder, environment);
  const { lines, unknown } = findDrift(stored, await preview(project.folder, environment, ['--refresh']));
  const note = stored.changes.length > 0 ? ['This includes changes that have not been deployed yet.'] : [];
  const drift = lines.length > 0 ? [...lines, ...note].join('\n') : undefined;
  if (drift !== undefined) console.log(drift);
  if (unknown.length > 0) {
    throw new Error([`${environment}: drift is unknown, as not everything could be checked:`, ...unknown].join('\n'));
  }
  if (drift === undefined) console.log(`${environment}: nothing was changed by hand`);
  else process.exitCode = 1;
  if (!process.env.GITHUB_TOKEN && !process.env.GITLAB_TOKEN) return;
  const advice = `\`${commandLine('up', environment, '--refresh')}\` puts this back. To keep a change, write it into the environment file.`;
  const text = drift && `${advice}\n\n${codeBlock(drift.slice(0, LONGEST), 'diff')}\n`;
  await publishDrift(forgeOf(process.env), environment, text);
}

/**
 * Finds manual changes of an environment (drift), and prints them. With a token of GitHub or GitLab, it also maintains
 * an issue: opens it, updates it, and closes it when there is no drift any more. Exit status: 0 without drift, 1 with
 * drift, 2 if not everything could be checked.
 */
import { pathText } from '../../config/file/locations';
import { commandLine } from '../../core/command-line';
import { withFix } from '../../core/errors';
import { substitutesVariable } from '../project/substitutes';
import type { CommandTarget } from '../target';
import { diffLines, worthShowing } from './changes';
import { forgeOf } from './forge';
import { codeBlock } from './markdown';
import { type Plan } from './plan';
import { preview } from './preview';
import { publishDrift } from './publish';
import { unsetIn } from './settings';

/** Maximum length of an issue. GitHub allows 65,536 characters. */
const LONGEST = 60_000;

export async function reportDrift({ project, environment }: CommandTarget): Promise<void> {
  await project.setUp();
  const unset = unsetIn(project.folder, environment);
  const env = { ...process.env, ...substitutesVariable(unset, { project, environment }) };
  const refreshed = await preview(project.folder, environment, ['--refresh'], env);
  // A second preview, without a refresh, shows which of the changes and warnings come from the files and not from the
  // machines. It is skipped if there are none.
  const isQuiet = refreshed.changes.length === 0 && refreshed.warnings.length === 0;
  const stored = isQuiet ? refreshed : await preview(project.folder, environment, [], env);
  const { lines, unknown } = findDrift(stored, refreshed);
  // An unset variable is no reason for status 2: the deployed value stands in for it, so manual changes still show.
  for (const { keys, variable } of unset)
    console.log(`${pathText(keys)}: unknown, as ${variable} is not set; the swarm is compared with what was deployed`);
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

interface Drift {
  /** What the next `up` with a refresh would change, as lines of a diff. */
  lines: string[];
  /** Why all or part of the environment couldn't be checked. If there is a reason, the drift may be incomplete. */
  unknown: readonly string[];
}

/** @param stored a preview on the state as it is; @param refreshed one with a refresh */
export function findDrift(stored: Plan, refreshed: Plan): Drift {
  const errors = [...new Set([...stored.errors, ...refreshed.errors])];
  if (errors.length > 0) return { lines: [], unknown: errors };
  if (stored.before.size === 0) {
    return {
      lines: [],
      unknown: [withFix('its state is empty', 'run this where it was deployed, or set PULUMI_BACKEND_URL')],
    };
  }
  // A refresh sets the output `areOff` of Preflight if it finds all managers off.
  if (refreshed.changes.some(({ diff }) => 'areOff' in diff)) {
    return {
      lines: [],
      unknown: [withFix('none of the managers answers', 'switch the machines on, or run this in their network')],
    };
  }
  // A refresh doesn't fail on what it can't read, so that `up` can repair it: it warns, and keeps the last known state.
  const unknown = refreshed.warnings.filter((warning) => !stored.warnings.includes(warning));
  return { lines: worthShowing(refreshed.changes).flatMap(diffLines), unknown };
}

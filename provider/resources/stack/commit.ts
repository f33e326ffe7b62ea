/** Finds the git commit that a release is made from. */
import { execFile } from 'node:child_process';
import * as path from 'node:path';
import { promisify } from 'node:util';

/** Git answers in milliseconds, unless the repository is huge or on a network drive. */
const GIT_MS = 5000;
const LONGEST_SUBJECT = 60;

/**
 * Returns the short hash and the subject, with `+` after the hash if tracked files have changes.
 * @param file the compose file, which may be in another repository than the project
 * @returns undefined without git or a commit
 */
export async function commitOf(file: string): Promise<string | undefined> {
  const git = async (...args: string[]): Promise<string> => {
    const options = { cwd: path.dirname(file), timeout: GIT_MS };
    return (await promisify(execFile)('git', ['--no-optional-locks', ...args], options)).stdout.trim();
  };
  try {
    const [last, changes] = await Promise.all([
      git('log', '--max-count=1', '--no-show-signature', '--format=%h %s'),
      git('status', '--porcelain', '--untracked-files=no'),
    ]);
    const [hash, ...words] = last.replaceAll(/\p{Cc}/gu, ' ').split(' ');
    return `${hash}${changes === '' ? '' : '+'} ${words.join(' ').slice(0, LONGEST_SUBJECT)}`.trim();
  } catch {
    return undefined;
  }
}

/** Finds the git commit that a release is made from. */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { isDeepStrictEqual, promisify } from 'node:util';
import { parseDocument } from 'yaml';

/** Git answers in milliseconds, unless the repository is huge or on a network drive. */
const GIT_MS = 5000;
const LONGEST_SUBJECT = 60;

/** Matches a line of `git status --porcelain` for a modified environment file, and captures the file's path. */
const CHANGED_ENVIRONMENT = /^[ M]{1,2} ((?:[^"]*\/)?Pulumi\.[^/]+\.yaml)$/;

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
    const [last, root, changes] = await Promise.all([
      git('log', '--max-count=1', '--no-show-signature', '--format=%h %s'),
      git('rev-parse', '--show-toplevel'),
      git('status', '--porcelain', '--untracked-files=no'),
    ]);
    // Every changed file is an edit, except an environment file to which Pulumi has only added its salt.
    const edits = changes
      .split('\n')
      .filter(Boolean)
      .map(async (line) => {
        const name = CHANGED_ENVIRONMENT.exec(line)?.[1];
        return (
          name === undefined ||
          differBeyondSalt(await git('show', `HEAD:${name}`), readFileSync(path.join(root, name), 'utf8').trim())
        );
      });
    const hasEdits = (await Promise.all(edits)).includes(true);
    const [hash, ...words] = last.replaceAll(/\p{Cc}/gu, ' ').split(' ');
    return `${hash}${hasEdits ? '+' : ''} ${words.join(' ').slice(0, LONGEST_SUBJECT)}`.trim();
  } catch {
    return undefined;
  }
}

/**
 * True if two versions of an environment file differ in more than `encryptionsalt` and their formatting. Pulumi adds
 * that key to the file of a new environment, and formats the rest in its own way.
 */
function differBeyondSalt(...texts: [string, string]): boolean {
  const [committed, current] = texts.map((text) => ({ ...(parseDocument(text).toJS() as object), encryptionsalt: '' }));
  return !isDeepStrictEqual(committed, current);
}

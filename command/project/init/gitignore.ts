/** Keeps secrets out of git, above all the folder .state, which has the passphrase for the state's secrets. */
import { spawnSync } from 'node:child_process';
import { appendFileSync, existsSync, mkdirSync, realpathSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { page } from '../../../core/command-line';
import { Failure } from '../../../core/errors';
import { requireText } from '../../../core/read-text';
import { quote } from '../../../core/ssh/shell';
import type { Project } from '../project';

export const IGNORED = ['/node_modules/', '/.state/'];

/**
 * Lists the lines of {@link IGNORED} that a .gitignore still needs. Any spelling counts, such as `.state` or
 * `/.state/*`, unless the last line for that folder begins with `!`.
 */
function missingLines(text: string): string[] {
  // Reduces a line to the folder's name. Git drops spaces at the end of a line, but not at its beginning.
  const folderOf = (line: string): string => line.replace(/ *\r?$/, '').replace(/^!?(\*\*)?\/?|\/\**$/g, '');
  const lines = text.split('\n');
  return IGNORED.filter((wanted) => {
    const lastLine = lines.findLast((line) => folderOf(line) === folderOf(wanted));
    return lastLine === undefined || lastLine.startsWith('!');
  });
}

/** Adds the missing lines to the .gitignore of a folder, with the file's kind of line ends. @returns the added lines */
export function completeGitignore(folder: string): string[] {
  const file = path.join(folder, '.gitignore');
  const text = requireText(file);
  const missing = missingLines(text);
  const end = text.includes('\r\n') ? '\r\n' : '\n';
  const lines = [...(text === '' || text.endsWith('\n') ? [] : ['']), ...missing];
  if (missing.length > 0) appendFileSync(file, lines.map((line) => line + end).join(''));
  return missing;
}

/** True if git ignores the file. False without git, outside of a repository, and for a file that git tracks. */
export function isIgnored(file: string): boolean {
  const options = { cwd: path.dirname(file), env: process.env, stdio: 'ignore' } as const;
  return spawnSync('git', ['check-ignore', '--quiet', '--', `./${path.basename(file)}`], options).status === 0;
}

/**
 * Makes git ignore a file in this checkout, without a change that could be committed. Does nothing outside of a
 * repository.
 */
export function excludeLocally(file: string): void {
  editExcludes(file, (otherLines, pattern) => [...otherLines, pattern]);
}

/** Takes back {@link excludeLocally}. */
export function includeLocally(file: string): void {
  editExcludes(file, (otherLines) => otherLines);
}

/** Rewrites .git/info/exclude. `change` gets its lines without the file's own pattern, and that pattern. */
function editExcludes(file: string, change: (otherLines: string[], pattern: string) => string[]): void {
  const cwd = path.dirname(file);
  const args = ['rev-parse', '--git-path', 'info/exclude', '--show-prefix'];
  const { status, stdout } = spawnSync('git', args, { cwd, env: process.env, encoding: 'utf8' });
  if (status !== 0) return;
  const [gitPath = '', prefix = ''] = stdout.split('\n');
  const excludes = path.resolve(cwd, gitPath);
  const pattern = `/${prefix}${path.basename(file)}`.replaceAll(/[\\*?[]/g, '\\$&');
  const lines = existsSync(excludes) ? requireText(excludes).split('\n') : [];
  const otherLines = lines.filter((line) => line !== '' && line !== pattern);
  mkdirSync(path.dirname(excludes), { recursive: true });
  writeFileSync(excludes, `${change(otherLines, pattern).join('\n')}\n`);
}

/** @throws Error if git tracks .state/passphrase, or the file that PULUMI_CONFIG_PASSPHRASE_FILE names */
export function requireUntrackedPassphrase({ folder }: Project): void {
  const { PULUMI_CONFIG_PASSPHRASE_FILE: given = '' } = process.env;
  for (const file of new Set(['.state/passphrase', given].filter(Boolean).map((one) => path.resolve(folder, one)))) {
    if (!existsSync(file)) continue;
    // Git doesn't look behind symbolic links.
    const real = realpathSync(file);
    const args = ['--literal-pathspecs', 'ls-files', '--error-unmatch', '--', path.basename(real)];
    if (spawnSync('git', args, { cwd: path.dirname(real), env: process.env, stdio: 'ignore' }).status !== 0) continue;
    const shown = path.relative(folder, real);
    const untracked = shown === '.state/passphrase' ? '.state' : shown;
    throw new Failure({
      cause: `git tracks ${shown}, which decrypts the secrets of the state and of the environment files`,
      fix: [
        `add ${untracked} to .gitignore, and run in the project's folder: git rm -rf --cached ${quote(untracked)}`,
        `if it was pushed, other checkouts need a copy before they pull; and change the secrets: ${page('security.md')}`,
      ],
    });
  }
}

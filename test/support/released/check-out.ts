/** The sources of a release, from the history of this clone. */
import { execFileSync } from 'node:child_process';
import { mkdirSync, symlinkSync } from 'node:fs';
import * as path from 'node:path';
import { projectRoot } from '../plugin';

/** Returns a new folder with the files of a commit. It shares this clone's npm packages, so nothing may install any there. */
export function checkOut(commit: string, parent: string): string {
  const folder = path.join(parent, commit);
  mkdirSync(folder);
  execFileSync('git', ['archive', `--output=${folder}.tar`, commit], { cwd: projectRoot });
  execFileSync('tar', ['--extract', `--file=${folder}.tar`, `--directory=${folder}`]);
  symlinkSync(path.join(projectRoot, 'node_modules'), path.join(folder, 'node_modules'));
  return folder;
}

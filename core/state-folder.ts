/** The folder of a project that has its state, the state's passphrase, and the keys that runs write. */
import { existsSync, mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';

export const STATE_FOLDER = '.state';

/** A folder `.state` with one of these entries belongs to pulumi-swarm, not to an application. */
const CONTENTS = ['passphrase', '.pulumi', 'ssh'];

export function hasStateFolder(project: string): boolean {
  return CONTENTS.some((name) => existsSync(path.join(project, STATE_FOLDER, name)));
}

/** Creates the folder if it is missing, and makes git ignore it, whatever the project's own .gitignore says. */
export function makeStateFolder(project: string): void {
  const ignoreFile = path.join(project, STATE_FOLDER, '.gitignore');
  if (existsSync(ignoreFile)) return;
  mkdirSync(path.dirname(ignoreFile), { recursive: true, mode: 0o700 });
  writeFileSync(ignoreFile, '*\n');
}

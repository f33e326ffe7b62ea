/**
 * Files that are in no build context, whatever its ignore file says. They have secrets, and runs change them, which would
 * give the image a new tag each time.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';

export const STATE_FOLDER = '.state';

/** A folder `.state` with one of these is a project's, not the application's own. */
const STATE_CONTENTS = ['passphrase', '.pulumi', 'ssh'];

/** Lists what runs write outside of temporary folders. Program and provider both run in the project's folder. */
export function writtenByRuns(): string[] {
  const { SWARM_CACHE = '', PULUMI_HOME = '' } = process.env;
  const environmentFiles = fs.readdirSync(process.cwd()).filter((name) => /^Pulumi\..+\.yaml$/.test(name));
  return [STATE_FOLDER, ...environmentFiles, SWARM_CACHE, PULUMI_HOME].filter((file) => file !== '');
}

/** Lists the states of any project in a folder; `.pulumi` is that of a file backend. @param names the folder's entries */
export function stateIn(folder: string, names: readonly string[]): string[] {
  const state = path.join(folder, STATE_FOLDER);
  const isState =
    names.includes('Pulumi.yaml') ||
    (names.includes(STATE_FOLDER) && STATE_CONTENTS.some((name) => fs.existsSync(path.join(state, name))));
  return [...(isState ? [state] : []), ...(names.includes('.pulumi') ? [path.join(folder, '.pulumi')] : [])];
}

/**
 * Returns the paths that a file has inside a context: its own, and that of its target if it is a symbolic link.
 * @param root real path of the context, whose own place is the empty text
 */
export function placesIn(root: string, file: string): string[] {
  const absolute = path.resolve(process.cwd(), file);
  const own = path.join(realPath(path.dirname(absolute)), path.basename(absolute));
  return [own, realPath(own)].map((one) => path.relative(root, one)).filter((place) => !/^\.\.(\/|$)/.test(place));
}

/** Resolves symbolic links. A file that doesn't exist keeps its path. */
export function realPath(file: string): string {
  return fs.existsSync(file) ? fs.realpathSync(file) : file;
}

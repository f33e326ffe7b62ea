/**
 * Files that are left out of every build context, whatever its ignore file says. They contain secrets. They also change
 * with runs and settings, which would give the image a new tag each time.
 */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { isNode } from 'yaml';
import { isRegularFile, readSource } from '../../read-text';
import { hasStateFolder, STATE_FOLDER } from '../../state-folder';
import { parseYaml, YamlError } from '../../yaml-documents';

/**
 * Lists the project's settings, and what runs write outside of temporary folders. Program and provider both run in the
 * project's folder.
 */
export function ownFiles(): string[] {
  const { SWARM_CACHE = '', PULUMI_HOME = '' } = process.env;
  const environmentFiles = fs.readdirSync(process.cwd()).filter((name) => /^Pulumi\..+\.yaml$/.test(name));
  const settings = [...environmentFiles, ...environmentFiles.flatMap(sharedFilesOf)];
  return [STATE_FOLDER, ...settings, SWARM_CACHE, PULUMI_HOME].filter((file) => file !== '');
}

/** Lists the files under `extends`. An invalid environment file has none, and is reported by its own runs. */
function sharedFilesOf(environmentFile: string): string[] {
  const read = readSource(path.resolve(process.cwd(), environmentFile));
  if ('failure' in read || !read.text.includes('extends')) return [];
  try {
    const [document] = parseYaml(read.text, { merge: true }).documents;
    const named = document?.getIn(['config', 'swarm:environment', 'extends'], true);
    const files: unknown[] = document && isNode(named) ? [named.toJS(document)].flat() : [];
    return files.filter(
      (file): file is string => typeof file === 'string' && isRegularFile(path.resolve(process.cwd(), file)),
    );
  } catch (error) {
    // The library throws a ReferenceError for an alias without an anchor.
    if (error instanceof YamlError || error instanceof ReferenceError) return [];
    throw error;
  }
}

/** Lists the states of any project in a folder; `.pulumi` is that of a file backend. @param names the folder's entries */
export function stateIn(folder: string, names: readonly string[]): string[] {
  const state = path.join(folder, STATE_FOLDER);
  const isState = names.includes('Pulumi.yaml') || (names.includes(STATE_FOLDER) && hasStateFolder(folder));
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

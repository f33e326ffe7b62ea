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
 * Lists the project's files to withhold: the state, the environment files with the files that they extend, the cache,
 * and Pulumi's home folder. Relative paths start at the working directory: the program and the provider both run in the
 * project's folder.
 */
export function withheldProjectFiles(): string[] {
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

/**
 * Lists the state folders directly in a folder of the context, which may be that of another project: `.state`, even
 * before it exists if there is a Pulumi.yaml, and `.pulumi`, the folder of Pulumi's file backend.
 * @param names the folder's entries
 */
export function stateFoldersIn(folder: string, names: readonly string[]): string[] {
  const state = path.join(folder, STATE_FOLDER);
  const isProject = names.includes('Pulumi.yaml') || (names.includes(STATE_FOLDER) && hasStateFolder(folder));
  return [...(isProject ? [state] : []), ...(names.includes('.pulumi') ? [path.join(folder, '.pulumi')] : [])];
}

/**
 * Returns the paths that a file has inside a context: its own, and that of its target if it is a symbolic link. Paths
 * outside the context are left out, and the context's folder itself has the empty path.
 * @param root real path of the context
 */
export function pathsInContext(root: string, file: string): string[] {
  const absolute = path.resolve(process.cwd(), file);
  const withRealParent = path.join(realPath(path.dirname(absolute)), path.basename(absolute));
  return [withRealParent, realPath(withRealParent)]
    .map((absolutePath) => path.relative(root, absolutePath))
    .filter((relative) => !/^\.\.(\/|$)/.test(relative));
}

/** Resolves symbolic links. A file that doesn't exist keeps its path. */
export function realPath(file: string): string {
  return fs.existsSync(file) ? fs.realpathSync(file) : file;
}

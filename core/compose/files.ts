/** Finds and reads the compose files of a stack on this computer, and resolves the paths that they name. */
import * as path from 'node:path';
import type { Read } from '../read-text';
import { isRecord } from '../records';
import { listMounted } from './mounted/listing';
import { type ComposeFile, parseCompose, type ParsedCompose } from './parse';

/** The texts of a stack's compose files: the first one, and those that are merged into it. */
export type ComposeFiles = Required<Pick<ComposeFile, 'text' | 'file' | 'layers'>>;

/** Names of a folder's compose file, in docker compose's order of preference. */
const NAMES = ['compose.yaml', 'compose.yml', 'docker-compose.yml', 'docker-compose.yaml'];

interface Loaded {
  text: string;
  file: string;
  /** Other compose files in the same folder with different content, which are ignored. */
  passedOver?: string[];
}

/**
 * Reads the compose files of a stack.
 * @param paths paths of compose files, or of folders that contain one; later ones take precedence
 * @returns the files, and in `passedOver` other compose files in the same folders with different content, which are
 * ignored
 */
export function loadComposeFiles(
  paths: string | readonly string[],
  readText: (file: string) => Read,
): { files: ComposeFiles; passedOver?: string[] } | { failure: string } {
  const texts: { text: string; file: string }[] = [];
  const passedOver: string[] = [];
  for (const fileOrFolder of [paths].flat()) {
    const loaded = loadOne(fileOrFolder, readText);
    if ('failure' in loaded) return loaded;
    texts.push({ text: loaded.text, file: loaded.file });
    passedOver.push(...(loaded.passedOver ?? []));
  }
  const [lowest, ...layers] = texts;
  if (!lowest) return { failure: 'no compose file given' };
  return { files: { ...lowest, layers }, ...(passedOver.length > 0 && { passedOver }) };
}

function loadOne(fileOrFolder: string, readText: (file: string) => Read): Loaded | { failure: string } {
  const read = readText(fileOrFolder);
  if ('text' in read) return { text: read.text, file: fileOrFolder };
  if (read.kind !== 'folder') return { failure: `${fileOrFolder}: ${read.failure}` };
  const candidates = NAMES.map((name) => path.join(fileOrFolder, name));
  for (const [index, file] of candidates.entries()) {
    const content = readText(file);
    if ('text' in content) {
      const passedOver = candidates.slice(index + 1).filter((other) => {
        const otherContent = readText(other);
        return 'text' in otherContent && otherContent.text !== content.text;
      });
      return { text: content.text, file, passedOver };
    }
    if (content.kind !== 'missing') return { failure: `${file}: ${content.failure}` };
  }
  return { failure: `${fileOrFolder}: the folder contains none of ${NAMES.join(', ')}` };
}

/** Parses the compose files of a stack, and reads the files that they refer to. */
export function parseWithFiles(compose: ComposeFile, readText: (file: string) => Read): ParsedCompose {
  return parseCompose(compose, {
    read: (named) => readText(besideCompose(compose, named)),
    list: (named, mayBeFolder) => listMounted(besideCompose(compose, named), mayBeFolder),
  });
}

/** Returns true if the list of env files may change, because it depends on values that are still unknown. */
export function areEnvFilesUnknown({ root }: ParsedCompose): boolean {
  const services = root.at('services');
  const entries = isRecord(services.value) ? services.entries() : [];
  const cursors = [services, ...entries.map(([, service]) => service.at('env_file'))];
  return cursors.some((at) => at.source.dependsOnUnknown(at.path));
}

/**
 * Returns true if mounted files may be added, because the source of a mount depends on a value that is still unknown.
 */
export function areMountsUnknown({ root: { source } }: Pick<ParsedCompose, 'root'>): boolean {
  return source.uses.some(({ path: [section, , key, , mountKey], names, written = '' }) => {
    // The value is a whole mount in the short syntax, or the `source` of one in the long syntax.
    const isSource =
      section === 'services' && key === 'volumes' && ['source', undefined].includes(mountKey?.toString());
    const mayBeRelativePath = /^[.$]/.test(written);
    return isSource && mayBeRelativePath && names.some((name) => source.unknown.has(name));
  });
}

/** Converts paths from the program's folder to paths from the folder of the first compose file. */
export function fromCompose(file: string, paths: string | readonly string[] | undefined): string[] | undefined {
  return paths === undefined ? undefined : [paths].flat().map((target) => path.relative(path.dirname(file), target));
}

/** Resolves a path in a compose file: relative to the folder of the first compose file, as docker does. */
export function besideCompose({ file }: Pick<ComposeFile, 'file'>, relative: string): string {
  return path.resolve(path.dirname(file), relative);
}

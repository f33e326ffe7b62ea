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
 * @param places paths of compose files, or of folders that contain one; later ones take precedence
 * @returns the files, and in `passedOver` other compose files in the same folders with different content, which are
 * ignored
 */
export function loadComposeFiles(
  places: string | readonly string[],
  readText: (file: string) => Read,
): { files: ComposeFiles; passedOver?: string[] } | { failure: string } {
  const texts: { text: string; file: string }[] = [];
  const passedOver: string[] = [];
  for (const place of [places].flat()) {
    const loaded = loadOne(place, readText);
    if ('failure' in loaded) return loaded;
    texts.push({ text: loaded.text, file: loaded.file });
    passedOver.push(...(loaded.passedOver ?? []));
  }
  const [lowest, ...layers] = texts;
  if (!lowest) return { failure: 'no compose file given' };
  return { files: { ...lowest, layers }, ...(passedOver.length > 0 && { passedOver }) };
}

function loadOne(place: string, readText: (file: string) => Read): Loaded | { failure: string } {
  const read = readText(place);
  if ('text' in read) return { text: read.text, file: place };
  if (read.kind !== 'folder') return { failure: `${place}: ${read.failure}` };
  const candidates = NAMES.map((name) => path.join(place, name));
  for (const [index, file] of candidates.entries()) {
    const inside = readText(file);
    if ('text' in inside) {
      const passedOver = candidates.slice(index + 1).filter((other) => {
        const beside = readText(other);
        return 'text' in beside && beside.text !== inside.text;
      });
      return { text: inside.text, file, passedOver };
    }
    if (inside.kind !== 'missing') return { failure: `${file}: ${inside.failure}` };
  }
  return { failure: `${place}: the folder contains none of ${NAMES.join(', ')}` };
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
  const places = [services, ...entries.map(([, service]) => service.at('env_file'))];
  return places.some(({ source, path: place }) => source.dependsOnUnknown(place));
}

/** Returns true if mounted files may be added, because the source of a mount depends on a value that is still unknown. */
export function areMountsUnknown({ root: { source } }: Pick<ParsedCompose, 'root'>): boolean {
  return source.uses.some(({ path: [section, , key, , part], names, written = '' }) => {
    const isSource = section === 'services' && key === 'volumes' && ['source', undefined].includes(part?.toString());
    return isSource && /^[.$]/.test(written) && names.some((name) => source.unknown.has(name));
  });
}

/** Converts paths from the program's folder to paths from the folder of the first compose file. */
export function fromCompose(file: string, places: string | readonly string[] | undefined): string[] | undefined {
  return places === undefined ? undefined : [places].flat().map((place) => path.relative(path.dirname(file), place));
}

/** Resolves a path in a compose file: relative to the folder of the first compose file, as docker does. */
export function besideCompose({ file }: Pick<ComposeFile, 'file'>, relative: string): string {
  return path.resolve(path.dirname(file), relative);
}

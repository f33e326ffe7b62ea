/** Determines the files that an image is built from, and derives its tag from them. */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import dockerignore from '@balena/dockerignore';
import { chunksOf, requireBytes } from '../read-text';
import { ownFiles, placesIn, stateIn, STATE_FOLDER } from './withheld';

/** A file or symbolic link of a build context. */
export interface ContextFile {
  /** Relative to the context's folder, with `/` on every operating system. */
  path: string;
  kind: 'file' | 'link';
  /** Permissions; of a file, without those to write for group and others, which depend on the umask of a checkout. */
  mode: number;
  /** SHA-256 of the file's content, or of the link's target. */
  digest: string;
}

/** Everything that influences the result of a build. */
export interface ImageContent {
  files: readonly ContextFile[];
  dockerfile: string;
  args: Readonly<Record<string, string>>;
  platforms: readonly string[];
  /** Other settings of the builder. Default: none. */
  settings?: Readonly<Record<string, unknown>>;
}

/** Length of tags in hexadecimal digits: 64 bits, so that two contents practically never get the same tag. */
const TAG_LENGTH = 16;

/** Returns a tag that only depends on the content, not on the order in which it is listed. */
export function contentTag({ files, dockerfile, args, platforms, settings = {} }: ImageContent): string {
  const parts = [
    files.map((file) => [file.path, file.kind, file.mode, file.digest]).sort(byFirst),
    dockerfile,
    Object.entries(args).sort(byFirst),
    [...platforms].sort(),
    ...Object.entries(settings).sort(byFirst),
  ];
  return sha256(JSON.stringify(parts)).slice(0, TAG_LENGTH);
}

/**
 * Lists the files of a folder that are sent to the engine for a build.
 * @param dockerfile path inside the folder; `<dockerfile>.dockerignore` takes precedence over `.dockerignore`
 * @throws Error of the file system
 */
export function readContext(folder: string, dockerfile: string): Pick<ImageContent, 'files' | 'dockerfile'> {
  return {
    files: select(folder, dockerfile).included.flatMap((place) => readFile(folder, place)),
    dockerfile: requireBytes(path.join(folder, dockerfile)).toString(),
  };
}

/** Lists the files and folders that a builder needs: those of the context, and its instructions even if they are ignored. */
export function contextPaths(folder: string, dockerfile: string): string[] {
  const instructions = [dockerfile, `${dockerfile}.dockerignore`, '.dockerignore'].map((file) =>
    path.posix.normalize(file),
  );
  const existing = instructions.filter((place) => fs.existsSync(path.join(folder, place)));
  return [...new Set([...select(folder, dockerfile).included, ...existing])];
}

/**
 * Returns the text of an ignore file that withholds the same files, for a builder that reads the folder by itself;
 * undefined if the context's own ignore file does that.
 */
export function stricterRules(folder: string, dockerfile: string): string | undefined {
  const { atRisk } = select(folder, dockerfile);
  // For files in a folder, moby/patternmatcher skips the folder's pattern if an earlier one has ignored the folder as well.
  const patterns = atRisk.map(patternFor).flatMap((pattern) => [pattern, `${pattern}/**`]);
  return atRisk.length === 0 ? undefined : [readRules(folder, dockerfile), ...patterns, ''].join('\n');
}

/** Returns the path of the ignore file that counts for a build, even if there is none yet. */
export function ignoreFileOf(folder: string, dockerfile: string): string {
  const own = path.join(folder, `${dockerfile}.dockerignore`);
  return fs.existsSync(own) ? own : path.join(folder, '.dockerignore');
}

/** Returns the line of an ignore file for a path. Docker's matchers differ in their escapes, but all know `?`. */
export function patternFor(place: string): string {
  return place.replaceAll(/^[\s!#]|[*[\]\\^\r\n]|\s$/g, '?');
}

/**
 * Lists the paths of a context, without the ignored ones and those of withheld.ts.
 * @returns in `atRisk` the withheld paths that the ignore file doesn't rule out, whether they exist or not
 */
function select(folder: string, dockerfile: string): { included: string[]; atRisk: string[] } {
  const rules = readRules(folder, dockerfile);
  // Docker's patterns are case-sensitive. Exceptions (`!`) may include files of an ignored folder.
  const ignored = dockerignore({ ignorecase: false }).add(rules);
  const hasExceptions = /^!/m.test(rules);
  const root = fs.realpathSync(folder);
  if (placesIn(root, STATE_FOLDER).includes('')) throw new Error('is the folder of the state; choose another one');
  const withheld = new Set(ownFiles().flatMap((file) => placesIn(root, file)));
  const walk = (below: string): string[] => {
    const here = path.join(root, below);
    const entries = fs.readdirSync(here, { withFileTypes: true });
    const names = entries.map(({ name }) => name);
    for (const place of stateIn(here, names).flatMap((file) => placesIn(root, file))) withheld.add(place);
    return entries.flatMap((entry) => {
      const place = below === '' ? entry.name : `${below}/${entry.name}`;
      if (withheld.has(place)) return [];
      const isIgnored = ignored.ignores(place);
      const isEntered = entry.isDirectory() && (!isIgnored || hasExceptions);
      return [...(isIgnored ? [] : [place]), ...(isEntered ? walk(place) : [])];
    });
  };
  const found = walk('');
  const places = [...withheld].filter((place) => place !== '').sort();
  return {
    // A link may lead to a folder that the walk had passed already.
    included: found.filter((place) => !places.some((other) => `${place}/`.startsWith(`${other}/`))),
    atRisk: places.filter((place) => hasExceptions || !ignored.ignores(place)),
  };
}

function readRules(folder: string, dockerfile: string): string {
  const file = ignoreFileOf(folder, dockerfile);
  if (!fs.existsSync(file)) return '';
  // Spaces around a pattern are ignored, but a # after spaces starts a pattern, not a comment (moby/patternmatcher,
  // ignorefile).
  const lines = requireBytes(file)
    .toString()
    .replace(/^\ufeff/, '')
    .split('\n');
  return lines.map((line) => (line.startsWith('#') ? '' : line.trim().replace(/^#/, '\\#'))).join('\n');
}

/** Returns the file with its digest. Folders, sockets, pipes and devices are left out. */
function readFile(folder: string, place: string): ContextFile[] {
  const file = path.join(folder, place);
  const status = fs.lstatSync(file);
  const shared = { path: place, mode: status.mode & (status.isFile() ? 0o755 : 0o777) };
  if (status.isSymbolicLink()) return [{ ...shared, kind: 'link', digest: sha256(fs.readlinkSync(file)) }];
  return status.isFile() ? [{ ...shared, kind: 'file', digest: digestOf(file) }] : [];
}

/** Returns the SHA-256 of a file. Files of a context may have any size, so they aren't read at once. */
export function digestOf(file: string): string {
  const hash = createHash('sha256');
  for (const chunk of chunksOf(file)) hash.update(chunk);
  return hash.digest('hex');
}

function sha256(content: string): string {
  return createHash('sha256').update(content).digest('hex');
}

function byFirst([one = '']: readonly unknown[], [other = '']: readonly unknown[]): number {
  return String(one) < String(other) ? -1 : 1;
}

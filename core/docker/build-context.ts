/** Determines the files that an image is built from, and derives its tag from them. */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import dockerignore, { type Ignore } from '@balena/dockerignore';
import { chunksOf, requireBytes } from '../read-text';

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
    files: includedPaths(folder, dockerfile).flatMap((place) => readFile(folder, place)),
    dockerfile: requireBytes(path.join(folder, dockerfile)).toString(),
  };
}

/** Lists the files and folders that a builder needs: those of the context, and its instructions even if they are ignored. */
export function contextPaths(folder: string, dockerfile: string): string[] {
  const instructions = [path.posix.normalize(dockerfile), '.dockerignore'];
  const existing = instructions.filter((place) => fs.existsSync(path.join(folder, place)));
  return [...new Set([...includedPaths(folder, dockerfile), ...existing])];
}

function includedPaths(folder: string, dockerfile: string): string[] {
  const rules = readRules(folder, dockerfile);
  // Docker's patterns are case-sensitive. Exceptions (`!`) may include files of an ignored folder.
  return walk(folder, '', dockerignore({ ignorecase: false }).add(rules), /^!/m.test(rules));
}

function readRules(folder: string, dockerfile: string): string {
  const candidates = [`${dockerfile}.dockerignore`, '.dockerignore'].map((name) => path.join(folder, name));
  const file = candidates.find((candidate) => fs.existsSync(candidate));
  if (file === undefined) return '';
  // Spaces around a pattern are ignored, but a # after spaces starts a pattern, not a comment (moby/patternmatcher,
  // ignorefile).
  const lines = requireBytes(file)
    .toString()
    .replace(/^\ufeff/, '')
    .split('\n');
  return lines.map((line) => (line.startsWith('#') ? '' : line.trim().replace(/^#/, '\\#'))).join('\n');
}

function walk(folder: string, below: string, ignored: Ignore, hasExceptions: boolean): string[] {
  const entries = fs.readdirSync(path.join(folder, below), { withFileTypes: true });
  return entries.flatMap((entry) => {
    const place = below === '' ? entry.name : `${below}/${entry.name}`;
    const isIgnored = ignored.ignores(place);
    const isEntered = entry.isDirectory() && (!isIgnored || hasExceptions);
    return [...(isIgnored ? [] : [place]), ...(isEntered ? walk(folder, place, ignored, hasExceptions) : [])];
  });
}

/** Returns the file with its digest. Folders, sockets, pipes and devices are left out. */
function readFile(folder: string, place: string): ContextFile[] {
  const file = path.join(folder, place);
  const status = fs.lstatSync(file);
  const shared = { path: place, mode: status.mode & (status.isFile() ? 0o755 : 0o777) };
  if (status.isSymbolicLink()) return [{ ...shared, kind: 'link', digest: sha256(fs.readlinkSync(file)) }];
  return status.isFile() ? [{ ...shared, kind: 'file', digest: digestOf(file) }] : [];
}

/** Files of a context may have any size, so they aren't read at once. */
function digestOf(file: string): string {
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

/**
 * Determines the files that an image is built from, and derives its tag from them. These are the files of the build
 * context, without those that its .dockerignore names, and without the project's state and settings, which are always
 * withheld (withheld.ts).
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { requireBytes, requireText } from '../../read-text';
import { STATE_FOLDER } from '../../state-folder';
import { FileDigests } from './file-digests';
import { IgnoreRules } from './ignore-file';
import { withheldProjectFiles, pathsInContext, stateFoldersIn } from './withheld';

export const DOCKERFILE = 'Dockerfile';

/** A file, link or folder of a build context, on this computer or in a builder's copy. */
export interface Entry {
  kind: 'file' | 'link' | 'folder' | 'other';
  /** Permissions; 0 for a link. */
  mode: number;
  /** SHA-256 of a file, or the target of a link; empty for a folder. */
  content: string;
}

/** Entries by their path in the context. */
export type Entries = ReadonlyMap<string, Entry>;

/** Linux gives these permissions to every link, while macOS applies the umask. */
const LINK_MODE = 0o777;

/** A file or symbolic link, as far as it counts for the tag. */
export interface ContextFile {
  /** Relative to the context's folder, with `/` on every operating system. */
  path: string;
  kind: 'file' | 'link';
  /** Permissions. A file's write bits for group and others are cleared, as they depend on the umask of a checkout. */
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
  const hashed = [
    files.map((file) => [file.path, file.kind, file.mode, file.digest]).sort(byFirst),
    dockerfile,
    Object.entries(args).sort(byFirst),
    [...platforms].sort(),
    ...Object.entries(settings).sort(byFirst),
  ];
  return sha256(JSON.stringify(hashed)).slice(0, TAG_LENGTH);
}

/**
 * Reads what the tag of an image is made from. Folders are left out: git keeps neither empty ones nor their
 * permissions.
 * @param dockerfile see {@link dockerfilePath}
 * @throws Error of the file system
 */
export function readContext(folder: string, dockerfile: string): Pick<ImageContent, 'files' | 'dockerfile'> {
  const files = [...readEntries(folder, dockerfile)].flatMap(
    ([relativePath, { kind, mode, content }]): ContextFile[] => {
      if (kind === 'link') return [{ path: relativePath, kind, mode: LINK_MODE, digest: sha256(content) }];
      return kind === 'file' ? [{ path: relativePath, kind, mode: mode & 0o755, digest: content }] : [];
    },
  );
  // The Dockerfile keeps its byte-order mark, if it has one. Removing it would change the tag, and restart services.
  return { files, dockerfile: requireBytes(dockerfilePath(folder, dockerfile)).toString('utf8') };
}

/**
 * Reads the files, links and folders of a context. Sockets, pipes and devices are left out. @throws Error of the file
 * system
 */
export function readEntries(folder: string, dockerfile: string): Entries {
  const digests = new FileDigests(`${path.resolve(folder)}\0${dockerfile}`);
  const entries = new Map<string, Entry>();
  for (const relativePath of contextPaths(folder, dockerfile)) {
    const file = `${folder}/${relativePath}`;
    const status = fs.lstatSync(file);
    const mode = status.mode & 0o7777;
    if (status.isFile()) entries.set(relativePath, { kind: 'file', mode, content: digests.of(file, status) });
    if (status.isSymbolicLink()) entries.set(relativePath, { kind: 'link', mode: 0, content: fs.readlinkSync(file) });
    if (status.isDirectory()) entries.set(relativePath, { kind: 'folder', mode, content: '' });
  }
  digests.save();
  return entries;
}

/** Lists the files and folders of a context, each folder before its content. */
export function contextPaths(folder: string, dockerfile: string): string[] {
  return selectPaths(folder, dockerfile).included;
}

/** @param dockerfile relative to the context, or absolute. It may be a link, or lie outside the context */
export function dockerfilePath(folder: string, dockerfile = DOCKERFILE): string {
  const inContext = path.join(folder, dockerfile);
  // An absolute path is looked up in the context first, as builds for a registry take `/Dockerfile` to be there.
  return path.isAbsolute(dockerfile) && !fs.existsSync(inContext) ? dockerfile : inContext;
}

/**
 * Returns the context's ignore file with added lines for the withheld files, for a builder that reads the folder by
 * itself. Returns undefined if the ignore file rules them out already.
 */
export function stricterRules(folder: string, dockerfile: string): string | undefined {
  const { atRisk } = selectPaths(folder, dockerfile);
  // Each path also gets a pattern for its content. For files in a folder, moby/patternmatcher skips the folder's
  // pattern if an earlier one has ignored the folder as well.
  const patterns = atRisk.map(patternFor).flatMap((pattern) => [pattern, `${pattern}/**`]);
  return atRisk.length === 0 ? undefined : [readRules(folder, dockerfile), ...patterns, ''].join('\n');
}

/**
 * Returns the path of the ignore file that counts for a build: `<Dockerfile>.dockerignore` if that exists, else
 * `.dockerignore` in the context, even if there is none yet.
 */
export function ignoreFileOf(folder: string, dockerfile: string): string {
  const ofDockerfile = `${dockerfilePath(folder, dockerfile)}.dockerignore`;
  return fs.existsSync(ofDockerfile) ? ofDockerfile : path.join(folder, '.dockerignore');
}

/**
 * Returns the line of an ignore file for a path. Special characters become `?`: Docker's matchers differ in their
 * escapes, but all know that wildcard.
 */
export function patternFor(relativePath: string): string {
  // Special are: `!` and `#` at the start, white space at either end, line breaks, and `*[]\^` anywhere.
  return relativePath.replaceAll(/^[\s!#]|[*[\]\\^\r\n]|\s$/g, '?');
}

/**
 * Lists the paths of a context, without the ignored ones and those of withheld.ts.
 * @returns in `atRisk` the withheld paths that the ignore file doesn't rule out, whether they exist or not
 */
function selectPaths(folder: string, dockerfile: string): { included: string[]; atRisk: string[] } {
  const rules = new IgnoreRules(readRules(folder, dockerfile), ignoreFileOf(folder, dockerfile));
  const root = fs.realpathSync(folder);
  // The empty path stands for the context's own folder.
  if (pathsInContext(root, STATE_FOLDER).includes(''))
    throw new Error('is the folder of the state; choose another one');
  const withheld = new Set(withheldProjectFiles().flatMap((file) => pathsInContext(root, file)));
  const walk = (below: string): string[] => {
    const here = path.join(root, below);
    const entries = fs.readdirSync(here, { withFileTypes: true });
    const names = entries.map(({ name }) => name);
    for (const relativePath of stateFoldersIn(here, names).flatMap((file) => pathsInContext(root, file)))
      withheld.add(relativePath);
    return entries.flatMap((entry) => {
      const relativePath = below === '' ? entry.name : `${below}/${entry.name}`;
      if (withheld.has(relativePath)) return [];
      if (!rules.ignores(relativePath))
        return entry.isDirectory() ? [relativePath, ...walk(relativePath)] : [relativePath];
      // An ignored folder is only searched if a `!` rule may include something in it.
      const isEntered =
        entry.isDirectory() && rules.mayIncludeBelow(relativePath) && isReadable(path.join(root, relativePath));
      const exceptions = isEntered ? walk(relativePath) : [];
      return exceptions.length === 0 ? [] : [relativePath, ...exceptions];
    });
  };
  const walked = walk('');
  const withheldPaths = [...withheld].filter((relativePath) => relativePath !== '').sort();
  return {
    // Filtered again: a state folder may be a link to a folder that the walk had listed already.
    included: walked.filter(
      (relativePath) => !withheldPaths.some((withheldPath) => `${relativePath}/`.startsWith(`${withheldPath}/`)),
    ),
    // With any `!` rule, even an ignored path counts: `!**/*.json` would include files of an ignored `.state`.
    atRisk: withheldPaths.filter((relativePath) => rules.hasExceptions || !rules.ignores(relativePath)),
  };
}

/** Returns the text of the ignore file that counts for a build. */
export function readRules(folder: string, dockerfile: string): string {
  const file = ignoreFileOf(folder, dockerfile);
  return fs.existsSync(file) ? requireText(file) : '';
}

/** Docker passes over an ignored folder that it may not read, such as the data of a local database. */
function isReadable(folder: string): boolean {
  try {
    fs.accessSync(folder, fs.constants.R_OK | fs.constants.X_OK);
    return true;
  } catch {
    return false;
  }
}

function sha256(content: string): string {
  return createHash('sha256').update(content).digest('hex');
}

function byFirst([one = '']: readonly unknown[], [other = '']: readonly unknown[]): number {
  return String(one) < String(other) ? -1 : 1;
}

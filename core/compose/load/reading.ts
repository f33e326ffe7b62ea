/**
 * Gives the steps that load a stack (load/index.ts) the files that its compose files refer to, and keeps what these
 * steps share. The files come from the disk through a `FileReader`, or from texts that the caller has read before.
 *
 * In a preview, inputs may be unknown. They are tracked by name: variables by their own, and files by the names of
 * {@link envFileName} and {@link ANY_FILE}.
 */
import * as path from 'node:path';
import { MAX_TEXT_BYTES, tooLarge } from '../../input-limits';
import { type Problem } from '../../problem';
import type { Read, Unread } from '../../read-text';
import { ownValue } from '../../records';
import type { Layer } from '../merge';
import type { FileKind, Listing } from '../mounted/listing';
import { Budget, LimitError } from '../yaml/budget';
import type { Cursor } from '../yaml/cursor';
import { readDocument } from '../yaml/document';
import { fileIn, type Path, type Scope, Source } from '../yaml/source';
import { type ComposeYaml, parseComposeYaml } from '../yaml/text';

/** Files that compose files refer to, by their paths from the folder of the first compose file. */
export interface Referenced {
  /** Compose files of `include` and `extends`. */
  files: Readonly<Record<string, Read>>;
  /** Files with variables: those of `env_file`, and `.env` files. */
  envFiles: Readonly<Record<string, Read>>;
  /** Files and folders that are mounted, and sent to the nodes. */
  mounted: Readonly<Record<string, Listing>>;
}

/** The kinds of files whose text is read. */
export type TextKind = 'files' | 'envFiles';

/** Reads files by their paths from the folder of the first compose file. */
export interface FileReader {
  read(path: string): Read;
  list(path: string, mayBeFolder: boolean): Listing;
}

/** Returns the texts of the files that could be read. */
export function textsOf(files: Readonly<Record<string, Read>>): Record<string, string> {
  const texts = Object.entries(files).flatMap(([file, read]) => ('text' in read ? [[file, read.text] as const] : []));
  return Object.fromEntries(texts);
}

/** Returns the files of the mounted paths that could be listed. */
export function listingsOf(mounted: Referenced['mounted']): Record<string, Record<string, FileKind>> {
  const listed = Object.entries(mounted).flatMap(([mountedPath, listing]) =>
    'files' in listing ? [[mountedPath, listing.files] as const] : [],
  );
  return Object.fromEntries(listed);
}

/** Returns the name under which an env file is tracked like a variable, as secret or unknown: `envFiles.db.env`. */
export function envFileName(file: string): string {
  return `envFiles.${file}`;
}

export function isEnvFileName(name: string): boolean {
  return name.startsWith(envFileName(''));
}

/** If one of these names is among the unknown names, all files of that kind are unknown. */
export const ANY_FILE = { files: 'files.*', envFiles: envFileName('*'), mounted: 'mountedFiles.*' } as const;

/** A parsed compose file, with the paths that its `!reset` and `!override` remove from earlier files. */
export interface Document extends Layer {
  removed: readonly Path[];
}

const MISSING: Unread = { failure: 'no such file, or not readable', kind: 'missing' };

/** For the stack's size limit, this many lines of an env file count as one value, whatever is in them. */
const LINES_PER_VALUE = 5;

/** URLs, Git repositories and OCI artifacts, which docker compose downloads. */
const REMOTE = /^(?:[a-z][a-z+]*:\/\/|git@|github\.com\/)/i;

/** The state while the files of one stack are read. */
export class Reading {
  readonly budget = new Budget();
  /** Every file that has been read, in order, each with its problems and warnings. */
  readonly sources: Source[] = [];
  /** By service, the names of all services that it extends. */
  readonly bases = new Map<string, Set<string>>();
  /** True if unknown values decide which files are read, or which services there are. */
  isUnknown = false;
  /** False if content is missing because of a problem. Further problems would then be misleading. */
  isWhole = true;
  /** Number of files that have been included. */
  included = 0;
  private readonly asked = { files: new Map<string, Read>(), envFiles: new Map<string, Read>() };
  private readonly listed = new Map<string, Listing>();
  private readonly parsed = new Map<string, ComposeYaml>();

  /**
   * @param first path of the first compose file
   * @param unknown names of the variables and files that are unknown in this preview
   * @param from the files that the compose files may refer to, or a reader for them
   */
  constructor(
    private readonly first: string,
    readonly unknown: ReadonlySet<string>,
    private readonly from: Partial<Referenced> | FileReader,
  ) {}

  /** The files that have been asked for. */
  get referenced(): Referenced {
    return {
      files: Object.fromEntries(this.asked.files),
      envFiles: Object.fromEntries(this.asked.envFiles),
      mounted: Object.fromEntries(this.listed),
    };
  }

  /** Returns the name of a file in messages. */
  nameOf(file: string): string {
    return path.isAbsolute(file) ? file : path.join(path.dirname(this.first), file);
  }

  add(source: Source): Source {
    this.sources.push(source);
    return source;
  }

  /** Reports a problem of a whole file that leaves content missing. */
  fail(source: Source, message: string, line?: number): void {
    source.report([], message, { line });
    this.isWhole = false;
  }

  /** Reports a problem of a value that leaves content missing. */
  failAt(at: Cursor, message: string, code?: Problem['code']): void {
    at.report(message, code);
    this.isWhole = false;
  }

  /** Returns true if a value is known in this preview. If it isn't, marks the whole stack as unknown. */
  isKnown({ source, path: at }: Cursor): boolean {
    const isUnknown = source.dependsOnUnknown(at, { orInside: true });
    this.isUnknown ||= isUnknown;
    return !isUnknown;
  }

  /** Returns a file with variables; undefined if its content is unknown. */
  envFile(file: string): Read | undefined {
    return this.unknown.has(envFileName(file)) ? undefined : this.read('envFiles', file);
  }

  /** Lists the files of a mounted path; undefined if they are unknown, and with them the whole model. */
  mounted(at: Cursor, mountedPath: string, mayBeFolder: boolean): Listing | undefined {
    if (this.unknown.has(ANY_FILE.mounted)) {
      at.source.use([], [ANY_FILE.mounted]);
      return undefined;
    }
    const { from } = this;
    let listing = this.listed.get(mountedPath);
    if ('read' in from) listing ??= from.list(mountedPath, mayBeFolder);
    else listing ??= ownValue(from.mounted ?? {}, mountedPath) ?? MISSING;
    this.listed.set(mountedPath, listing);
    if ('files' in listing) this.budget.spend(at, Object.keys(listing.files).length);
    return listing;
  }

  /** Parses a file with variables, and counts it against the stack's size limit. @throws LimitError */
  variablesIn<Entry>(at: Cursor, text: string, parse: (text: string) => Entry[]): Entry[] {
    if (Buffer.byteLength(text) > MAX_TEXT_BYTES) throw new LimitError(at.problem(tooLarge(MAX_TEXT_BYTES)));
    // Empty lines and comments take time too.
    this.budget.spend(at, text.split(/\r\n?|\n/).length / LINES_PER_VALUE, text.length);
    const entries = parse(text);
    this.budget.spend(at, entries.length);
    return entries;
  }

  /** Parses a compose file. @param file its name in messages */
  document(text: string, file: string, scope: Scope): Document {
    const source = this.add(new Source(file, scope, this.unknown));
    const yaml = this.parsed.get(text) ?? parseComposeYaml(text);
    this.parsed.set(text, yaml);
    if (!('problems' in yaml)) return { source, ...readDocument(yaml, source, this.budget) };
    for (const { path: at, message, line } of yaml.problems) source.report(at, message, { line });
    this.isWhole = false;
    return { source, value: null, removed: [] };
  }

  /** Returns the path of the compose file that a value names; undefined if it names none, which is reported. */
  pathAt(at: Cursor): string | undefined {
    const written = typeof at.value === 'object' ? '' : (at.text() ?? '');
    if (written === '') this.failAt(at, 'must be the path of a compose file');
    else if (REMOTE.test(written))
      this.failAt(at, 'only files on this computer are read; save a copy, and use its path');
    else return path.posix.normalize(fileIn(at.scope, written));
    return undefined;
  }

  /** Parses the compose file that a value names. Returns undefined if it is unknown or can't be read. */
  documentAt(at: Cursor, file: string, scope: Scope): Document | undefined {
    const read = this.read('files', file);
    if (!read) {
      this.isUnknown = true;
      return undefined;
    }
    if ('failure' in read) {
      this.failAt(at, `${this.nameOf(file)}: ${read.failure}`);
      return undefined;
    }
    this.budget.spend(at, 1, this.parsed.has(read.text) ? 0 : read.text.length);
    return this.document(read.text, this.nameOf(file), scope);
  }

  private read(kind: TextKind, file: string): Read | undefined {
    if (this.unknown.has(ANY_FILE[kind])) return undefined;
    const { from } = this;
    let read = this.asked[kind].get(file);
    if ('read' in from) read ??= from.read(file);
    else read ??= ownValue(from[kind] ?? {}, file) ?? MISSING;
    this.asked[kind].set(file, read);
    return read;
  }
}

/** Returns a scope for the files in a folder. */
export function inFolder(scope: Scope, folder: string): Scope {
  const normal = path.posix.join(folder, '.');
  return { ...scope, folder: normal === '.' ? '' : normal };
}

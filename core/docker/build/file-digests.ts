/**
 * Hashes the files of a build context, and remembers the digests, so that a release only reads the files that have
 * changed.
 */
import { createHash } from 'node:crypto';
import * as fs from 'node:fs';
import * as path from 'node:path';
import { chunksOf } from '../../read-text';

/**
 * Files younger than this aren't cached, as they may change again with the same time stamp. FAT's stamps have steps of
 * 2 s.
 */
const SETTLED_MS = 2000;

/**
 * The cache is only written if the newly hashed files have this many bytes: less takes under 20 ms to read. Each file
 * counts 16 kB more, which is about the cost of opening it.
 */
const WORTH_SAVING = { bytes: 10e6, bytesPerFile: 16e3 };

const UNUSED_MS = 30 * 86_400_000;

/**
 * Caches digests in the folder SWARM_CACHE, which the program, the provider and later runs share. If that variable
 * isn't set, every file is read.
 */
export class FileDigests {
  private readonly file: string | undefined;
  /** By {@link stampOf}. */
  private readonly saved: ReadonlyMap<string, string>;
  /** The digests that were asked for and may be cached. */
  private readonly current = new Map<string, string>();
  private readonly begun = Date.now();
  private unsavedBytes = 0;

  /** @param owner any text that names the set of files */
  constructor(owner: string) {
    const { SWARM_CACHE: cache } = process.env;
    this.file = cache ? path.join(cache, 'file-digests', createHash('sha256').update(owner).digest('hex')) : undefined;
    this.saved = readSaved(this.file);
  }

  /** Returns the SHA-256 of a file. */
  of(file: string, status: fs.Stats): string {
    const stamp = stampOf(file, status);
    const saved = this.saved.get(stamp);
    const digest = saved ?? digestOf(file);
    if (Math.max(status.ctimeMs, status.mtimeMs) > this.begun - SETTLED_MS) return digest;
    this.current.set(stamp, digest);
    if (saved === undefined) this.unsavedBytes += status.size + WORTH_SAVING.bytesPerFile;
    return digest;
  }

  /** Replaces the saved digests by those that were asked for, and removes lists that are older than 30 days. */
  save(): void {
    if (this.file === undefined || this.unsavedBytes < WORTH_SAVING.bytes) return;
    const [folder, partial] = [path.dirname(this.file), `${this.file}.${process.pid}`];
    try {
      fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
      fs.writeFileSync(partial, JSON.stringify([...this.current]), { mode: 0o600 });
      fs.renameSync(partial, this.file);
      for (const other of fs.readdirSync(folder).map((name) => path.join(folder, name)))
        if (fs.statSync(other).mtimeMs < this.begun - UNUSED_MS) fs.rmSync(other);
    } catch {
      // A cache that is full or read-only only costs time.
    }
  }
}

/**
 * Returns a text that changes whenever the file does, like an entry of git's index. No program can set the ctime back.
 */
function stampOf(file: string, { ino, size, mtimeMs, ctimeMs }: fs.Stats): string {
  return `${ino} ${size} ${mtimeMs} ${ctimeMs} ${file}`;
}

function readSaved(file: string | undefined): Map<string, string> {
  try {
    return new Map(file === undefined ? [] : (JSON.parse(fs.readFileSync(file, 'utf8')) as [string, string][]));
  } catch {
    return new Map();
  }
}

/** Files of a context may have any size, so they aren't read at once. */
function digestOf(file: string): string {
  const hash = createHash('sha256');
  for (const chunk of chunksOf(file)) hash.update(chunk);
  return hash.digest('hex');
}

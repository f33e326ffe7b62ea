/** The files of a simulated machine, without modes and links. */
import { posix } from 'node:path';

export interface File {
  text: string;
  /** Counts all writes, as the simulated clock may stand still between two of them. */
  changedAt: number;
}

let writes = 0;

/** A folder stays the same object when it is renamed, so a container that has mounted it follows. Paths are relative to it. */
export class Folder {
  readonly entries = new Map<string, Folder | File>();
  /** Set if a file system is mounted here: its type as `stat --file-system` prints it, such as `nfs`. */
  fileSystem: string | undefined;
  owner = '0';
  /** Returns true if it counts as having files that no test has written. */
  hasAssumedFiles = (): boolean => false;

  find(path: string): Folder | File | undefined {
    const [name, ...rest] = namesIn(path);
    if (name === undefined) return this;
    const entry = this.entries.get(name);
    if (entry instanceof Folder) return entry.find(rest.join('/'));
    return rest.length === 0 ? entry : undefined;
  }

  folder(path: string): Folder | undefined {
    const found = this.find(path);
    return found instanceof Folder ? found : undefined;
  }

  /** Returns a folder, and creates it with its parents if it is missing. */
  makeFolder(path: string, fileSystem?: string): Folder {
    const folder = namesIn(path).reduce<Folder>((parent, name) => {
      const entry = parent.entries.get(name) ?? new Folder();
      if (!(entry instanceof Folder)) throw new Error(`${path}: Not a directory`);
      parent.entries.set(name, entry);
      return entry;
    }, this);
    if (fileSystem) folder.fileSystem = fileSystem;
    return folder;
  }

  read(path: string): string | undefined {
    const found = this.find(path);
    return found instanceof Folder ? undefined : found?.text;
  }

  write(path: string, text = ''): void {
    this.put(path, { text, changedAt: ++writes });
  }

  /** Replaces whatever is at the path, and creates the missing parents. */
  put(path: string, entry: Folder | File): void {
    this.makeFolder(posix.dirname(path)).entries.set(posix.basename(path), entry);
  }

  remove(path: string): void {
    this.folder(posix.dirname(path))?.entries.delete(posix.basename(path));
  }

  /** Returns a new folder with all the content, and leaves this one empty. */
  moveContent(): Folder {
    const moved = new Folder();
    for (const [name, entry] of this.entries) moved.entries.set(name, entry);
    this.entries.clear();
    [moved.hasAssumedFiles, this.hasAssumedFiles] = [this.hasAssumedFiles, moved.hasAssumedFiles];
    return moved;
  }

  /** True if there is a file at any depth. @param changedAfter see {@link File.changedAt} */
  hasFiles(changedAfter = 0): boolean {
    const counts = (entry: Folder | File): boolean =>
      entry instanceof Folder ? entry.hasFiles(changedAfter) : entry.changedAt > changedAfter;
    return this.hasAssumedFiles() || [...this.entries.values()].some(counts);
  }

  /** True if a test has written a file at any depth since then. @param time see {@link File.changedAt} */
  hasWritesAfter(time: number): boolean {
    return [...this.entries.values()].some((entry) =>
      entry instanceof Folder ? entry.hasWritesAfter(time) : entry.changedAt > time,
    );
  }

  /** Lists the paths of the files at any depth, each with a leading slash. */
  list(): string[] {
    return [...this.entries].flatMap(([name, entry]) =>
      (entry instanceof Folder ? entry.list() : ['']).map((rest) => `/${name}${rest}`),
    );
  }

  /** Returns the root of the file system that has the path. */
  mountOf(path: string): Folder {
    const folders = namesIn(path).map((_, index, names) => this.folder(names.slice(0, index + 1).join('/')));
    return folders.findLast((folder) => folder?.fileSystem) ?? this;
  }
}

function namesIn(path: string): string[] {
  return path.split('/').filter((name) => !['', '.'].includes(name));
}

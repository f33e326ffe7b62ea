/** Simulates the functions of operations/data/files.sh and copy.sh that work within one machine. */
import { posix } from 'node:path';
import { type SimulatedMachine } from '../machines/machine';
import { Folder } from './file-tree';

/** What `stat` prints for ext4. */
const DISK = 'ext2/ext3';
const FREE_BYTES = 10 ** 10;

/** Each returns the lines that it prints. */
const FUNCTIONS: Record<string, (files: Folder, ...parameters: string[]) => string[]> = {
  sizes: () => [],
  kept: (files, root) => {
    const namesIn = (path: string): string[] =>
      [...(files.folder(`${root}/${path}`)?.entries.keys() ?? [])].sort().map((name) => `${path}/${name}`);
    const paths = [...namesIn('volumes').flatMap(namesIn), ...namesIn('restore')];
    return paths.filter((path) => /\.before-(restore|move)-/.test(path));
  },
  prepare: (files, path) => {
    files.put(path, new Folder());
    return [String(FREE_BYTES)];
  },
  place: (files, copy, path) => {
    const old = existing(files, path);
    const kept = old.hasFiles() ? [keepBeside(files, path, old)] : [];
    files.put(path, existing(files, copy));
    files.remove(copy);
    return kept;
  },
  discard: (files, path) => {
    files.remove(path);
    return [];
  },
  empty: (files, path) => {
    existing(files, path).entries.clear();
    return [];
  },
  inspect: (files, ...pairs) =>
    pairs.flatMap((path, index) => (index % 2 === 0 ? inspect(files, path, pairs[index + 1] ?? '') : [])),
  // The times are the counts of writes.
  start_times: (files, ...folders) =>
    folders.map((folder) => {
      const file = files.find(`${folder}/hostname`);
      if (!file || file instanceof Folder) return files.folder(folder) ? 'never' : 'deleted';
      return String(file.changedAt);
    }),
  changed_since: (files, time, ...paths) => [
    paths.some((path) => files.folder(path)?.hasWritesAfter(Number(time))) ? 'changed' : 'unchanged',
  ],
  mark: (files, ...paths) => {
    for (const path of paths) existing(files, posix.dirname(path)).write(posix.basename(path));
    return [];
  },
  write_notes: writeNotes,
  replace_notes: (files, folder, _time, ...pairs) => {
    files.remove(folder);
    return writeNotes(files, folder, ...pairs);
  },
  mark_within: (files, _root, path) => {
    existing(files, posix.dirname(path)).write(posix.basename(path));
    return [];
  },
  set_aside: (files, path, beside) => {
    const kept = keepBeside(files, beside, existing(files, path));
    files.put(path, new Folder());
    return [kept];
  },
  give: (files, path, _container, user) => {
    const folder = existing(files, path);
    if (folder.owner === user) return [];
    folder.owner = user;
    return [user];
  },
  digest: (files, path) => existing(files, path).list().sort(),
  take,
  seed: (files, from, base, subpath) =>
    files.folder(`${base}/${subpath}`)?.hasFiles() ? [] : take(files, from, base, subpath),
};

export const FILE_SCRIPTS = Object.entries(FUNCTIONS).map(([name, run]) => ({
  name,
  matches: (_command: string, stdin: string) =>
    stdin.includes(`\nset -- '${name}'`) && /\n(sizes|digest)\(\) /.test(stdin),
  run: ({ files }: SimulatedMachine, stdin: string) =>
    run(files, ...parametersIn(stdin).slice(1))
      .map((line) => `${line}\n`)
      .join(''),
}));

export function parametersIn(script: string): string[] {
  const words = /^set -- ((?:'[^']*'|\\.| )*)/m.exec(script)?.[1]?.match(/(?:'[^']*'|\\.)+/g) ?? [];
  return words.map((word) => word.replaceAll(/'([^']*)'|\\(.)/g, '$1$2'));
}

function writeNotes(files: Folder, folder: string, ...pairs: string[]): string[] {
  for (let index = 0; index < pairs.length; index += 2) {
    const [name = '', text = ''] = pairs.slice(index);
    if (text === '') files.remove(`${folder}/${name}`);
    else files.makeFolder(folder).write(name, text);
  }
  return [];
}

function inspect(files: Folder, path: string, reference: string): string {
  const [found, since] = [files.find(path), files.find(reference)];
  if (!found) return 'missing';
  const type = files.mountOf(path).fileSystem ?? DISK;
  if (!(found instanceof Folder)) return `other ${type}`;
  if (!found.hasFiles()) return `empty ${type}`;
  return `${found.hasFiles(since instanceof Folder ? 0 : since?.changedAt) ? 'files' : 'unchanged'} ${type}`;
}

function take(files: Folder, from: string, base: string, subpath: string): string[] {
  const [source, target] = [existing(files, from), existing(files, base).makeFolder(subpath)];
  const kept = target.hasFiles() ? [keepBeside(files, base, target.moveContent())] : [];
  const path = posix.join(base, subpath);
  // On another file system it is a copy, and a running container is left with the deleted original.
  const moved = files.mountOf(from) === files.mountOf(path) ? source : source.moveContent();
  moved.fileSystem = target.fileSystem;
  files.put(path, moved);
  files.put(from, new Folder());
  return kept;
}

/** @returns the new path of the folder */
function keepBeside(files: Folder, beside: string, folder: Folder): string {
  const time = new Date(Date.now()).toISOString().slice(0, 19).replaceAll(/[-:]/g, '').replace('T', '-');
  const parent = existing(files, posix.dirname(beside));
  for (let number = 100; ; number++) {
    const path = `${beside}.before-move-${time}.${number}`;
    if (files.find(path)) continue;
    parent.put(posix.basename(path), folder);
    return path;
  }
}

function existing(files: Folder, path: string): Folder {
  const folder = files.folder(path);
  if (!folder) throw new Error(`${path}: No such file or directory`);
  return folder;
}

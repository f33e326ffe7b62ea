/** Lists the files behind a mount such as `./conf:/etc/app`, which are sent to the nodes as configs or secrets. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { STATE_FOLDER } from '../../state-folder';
import { readBytes, type Unread } from '../../read-text';
import type { MountedFile as FileKind } from '../../settings/values';

export type { FileKind };

/** The files of a mounted path, by their paths from it. */
export type Listing = { files: Readonly<Record<string, FileKind>> } | Unread;

/** If a single file is mounted, its listing has one entry with this path. */
export const ITSELF = '.';

/**
 * Limits for one mounted folder. Each file is a mount in the container, and every manager keeps its content in memory.
 */
const MAX_FILES = 200;
const MAX_BYTES = 10_000_000;

/** Entries that differ between checkouts, and that no container needs. */
const SKIPPED = ['.git', '.DS_Store', STATE_FOLDER];

/**
 * Lists a mounted file, or the files in a mounted folder.
 * @param mayBeFolder if false, a folder results in a failure
 */
export function listMounted(mountedPath: string, mayBeFolder: boolean): Listing {
  const read = readKind(mountedPath);
  if ('size' in read) return { files: { [ITSELF]: read.fileKind } };
  if (read.kind !== 'folder' || !mayBeFolder) return read;
  try {
    return listFolder(mountedPath);
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

function listFolder(folder: string): Listing {
  const files: [string, FileKind][] = [];
  const folderPrefix = `${fs.realpathSync(folder)}${path.sep}`;
  const subfolders = [''];
  let [entries, bytes] = [0, 0];
  // The loop also visits the folders that it adds.
  for (const subfolder of subfolders) {
    for (const entry of fs.readdirSync(path.join(folder, subfolder), { withFileTypes: true })) {
      const file = path.posix.join(subfolder, entry.name);
      if (SKIPPED.includes(entry.name)) continue;
      entries += 1;
      if (entry.isDirectory()) subfolders.push(file);
      else {
        const realPath = fs.realpathSync(path.join(folder, file));
        if (!realPath.startsWith(folderPrefix))
          return { failure: `${file} is a link out of the folder; replace it by a copy` };
        const read = readKind(realPath);
        if ('failure' in read)
          return {
            failure: `${file}: ${read.kind === 'folder' ? 'a link to a folder; replace it by a copy' : read.failure}`,
          };
        files.push([file, read.fileKind]);
        bytes += read.size;
      }
      if (entries > MAX_FILES || bytes > MAX_BYTES) {
        const limit = `${MAX_FILES} entries or ${MAX_BYTES / 1e6} MB`;
        return {
          failure: `more than ${limit}; copy the folder into an image with build, and declare it as source under mounts`,
        };
      }
    }
  }
  return { files: Object.fromEntries(files.sort(([one], [other]) => (one < other ? -1 : 1))) };
}

/** Such as `.env`, `.env.production` and `db.env`. */
const VARIABLES_FILE = /^\.env(\.|$)|\.env$/;

/** Classifies a file as empty, secret (a file with variables, or with a private key), executable or ordinary. */
function readKind(file: string): { fileKind: FileKind; size: number } | Unread {
  const stats = fs.existsSync(file) ? fs.statSync(file) : undefined;
  if (stats && !stats.isFile() && !stats.isDirectory())
    return { failure: 'a socket, pipe or device, which cannot be sent' };
  const read = readBytes(file, MAX_BYTES);
  if ('failure' in read) return read;
  const size = read.bytes.length;
  if (size === 0) return { fileKind: 'empty', size };
  if (VARIABLES_FILE.test(path.basename(file)) || read.bytes.includes('PRIVATE KEY-----'))
    return { fileKind: 'secret', size };
  // Only the owner's execute bit counts, as git keeps no other bit of a file's mode.
  return { fileKind: (stats?.mode ?? 0) & 0o100 ? 'executable' : 'file', size };
}

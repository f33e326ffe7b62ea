/** Lists the files that a mount sends to the nodes. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import { STATE_FOLDER } from '../../state-folder';
import { readBytes, type Unread } from '../../read-text';
import type { MountedFile as FileKind } from '../../settings/values';

export type { FileKind };

/** The files of a mounted path, by their paths from it. */
export type Listing = { files: Readonly<Record<string, FileKind>> } | Unread;

/** The only entry in the listing of a file. */
export const ITSELF = '.';

/** Each file is a mount in the container, and every manager keeps its content in memory. */
const MAX_FILES = 200;
const MAX_BYTES = 10_000_000;

/** Entries that differ between checkouts, and that no container needs. */
const SKIPPED = ['.git', '.DS_Store', STATE_FOLDER];

/**
 * Lists a mounted file, or the files in a mounted folder.
 * @param mayBeFolder if false, a folder results in a failure
 */
export function listMounted(place: string, mayBeFolder: boolean): Listing {
  const one = readKind(place);
  if ('size' in one) return { files: { [ITSELF]: one.fileKind } };
  if (one.kind !== 'folder' || !mayBeFolder) return one;
  try {
    return listFolder(place);
  } catch (error) {
    return { failure: (error as Error).message };
  }
}

function listFolder(folder: string): Listing {
  const files: [string, FileKind][] = [];
  const inside = `${fs.realpathSync(folder)}${path.sep}`;
  const waiting = [''];
  let [entries, bytes] = [0, 0];
  // The loop also visits the folders that it adds.
  for (const below of waiting) {
    for (const entry of fs.readdirSync(path.join(folder, below), { withFileTypes: true })) {
      const file = path.posix.join(below, entry.name);
      if (SKIPPED.includes(entry.name)) continue;
      entries += 1;
      if (entry.isDirectory()) waiting.push(file);
      else {
        const place = fs.realpathSync(path.join(folder, file));
        if (!place.startsWith(inside)) return { failure: `${file} is a link out of the folder; replace it by a copy` };
        const read = readKind(place);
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

function readKind(file: string): { fileKind: FileKind; size: number } | Unread {
  const found = fs.existsSync(file) ? fs.statSync(file) : undefined;
  if (found && !found.isFile() && !found.isDirectory())
    return { failure: 'a socket, pipe or device, which cannot be sent' };
  const read = readBytes(file, MAX_BYTES);
  if ('failure' in read) return read;
  const size = read.bytes.length;
  if (size === 0) return { fileKind: 'empty', size };
  if (VARIABLES_FILE.test(path.basename(file)) || read.bytes.includes('PRIVATE KEY-----'))
    return { fileKind: 'secret', size };
  // Of a file's mode, git only keeps this bit.
  return { fileKind: (found?.mode ?? 0) & 0o100 ? 'executable' : 'file', size };
}

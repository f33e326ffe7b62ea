/** Tells from processes and files whether a task has run the server of a database, or only uses its image. */
import { posix } from 'node:path';

/** Linux cuts the name of a process after 15 characters. */
const SERVER_PROCESS = /^(initdb|pg_ctl|postgres|postmaster|mysqld|mariadbd|mongod|clickhouse-serv)$/;

const COPYING_PROCESS = /^(pg_basebackup|pgbackrest|wal-g|(xtra|maria|mariadb-)backup|[xm]bstream|tar)$/;

/** @returns undefined while a backup is copied: a new database may start from it, or a helper may only keep it */
export function hasServerProcess(names: readonly string[]): boolean | undefined {
  if (names.some((name) => SERVER_PROCESS.test(name))) return true;
  return names.length === 0 || names.some((name) => COPYING_PROCESS.test(name)) ? undefined : false;
}

/** What a server creates first in an empty folder, by the data folder of its image. */
const FIRST_FILES: readonly (readonly [RegExp, string])[] = [
  [/^\/var\/lib\/postgresql\/./, 'PG_VERSION'],
  [/^\/var\/lib\/mysql$/, 'ibdata1'],
  [/^\/var\/lib\/clickhouse$/, 'metadata'],
  [/^\/data\/db$/, 'WiredTiger'],
  [/^\/data\/db$/, 'PG_VERSION'], // Percona
  [/^\/bitnami\/postgresql$/, 'data/PG_VERSION'],
  [/^\/bitnami\/(mysql|mariadb)$/, 'data/ibdata1'],
  [/^\/bitnami\/mongodb$/, 'data/db/WiredTiger'],
];

/** `pg_basebackup` writes this file last. */
const OF_WHOLE_COPY = 'backup_manifest';

/** Remote storage dates files by its own clock. */
const CLOCK_DIFFERENCE_MS = 60_000;

function firstFilesIn(folder: string): string[] {
  return FIRST_FILES.flatMap(([pattern, file]) => (pattern.test(folder) ? posix.join(folder, file) : []));
}

/**
 * Lists the paths of a container that {@link hasNewServerFiles} needs. The folder comes last: Docker gives the same answer
 * for a missing file as for a container that it has just removed.
 */
export function pathsOfSigns(folder: string): string[] {
  return [...firstFilesIn(folder), posix.join(folder, OF_WHOLE_COPY), folder];
}

/**
 * @param modified the time of each path that exists, in milliseconds since 1970
 * @param since when the task was created. Only a remote folder may have had files before
 * @returns undefined if the folder wasn't read, or its layout is unknown
 */
export function hasNewServerFiles(
  { path, isRemote }: { path: string; isRemote?: boolean },
  modified: ReadonlyMap<string, number>,
  since: number,
): boolean | undefined {
  const files = firstFilesIn(path);
  if (files.length === 0 || !modified.has(path)) return undefined;
  if (modified.has(posix.join(path, OF_WHOLE_COPY))) return false;
  const times = files.flatMap((file) => modified.get(file) ?? []);
  return times.some((time) => !isRemote || time > since - CLOCK_DIFFERENCE_MS);
}

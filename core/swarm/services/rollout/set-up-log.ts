/**
 * Reads from the log of a database's task how far its set-up has come. Source: PostgreSQL's initdb, and the entrypoints
 * of the official images and of Bitnami's.
 */

/** How many of the last lines to read. A database that nobody uses yet logs a few lines an hour. */
export const SET_UP_LOG_LINES = 1000;

const STARTS = [
  'files belonging to this database system', // PostgreSQL
  'Initializing database files', // MySQL, MariaDB
  'about to fork child process', // MongoDB, whose temporary server alone forks
  "entrypoint.sh: create database '", // ClickHouse
  'running /docker-entrypoint-initdb.d/',
];

export function reportsEndOfSetUp(log: readonly string[]): boolean {
  return log.some((line) =>
    /init process (complete|done)[.;] ready for start up|\*\* \w+ setup finished! \*\*/i.test(line),
  );
}

/** @returns undefined if the log can't tell, as it is unreadable or lacks its first lines */
export function reportsStartOfSetUp(log: readonly string[]): boolean | undefined {
  const has = (text: string): boolean => log.some((line) => line.includes(text));
  if (STARTS.some(has)) return true;
  // Bitnami's images report an initialization at each start, and a little later that they have found data.
  if (has('==> Initializing ')) return has('persisted data') ? false : undefined;
  // A cut log may have fewer lines than were asked for, as the empty lines at its ends are dropped.
  const isWhole = log.length > 0 && log.length < SET_UP_LOG_LINES / 2 && !has('Error grabbing logs');
  return isWhole ? false : undefined;
}

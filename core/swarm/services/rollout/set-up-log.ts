/**
 * Reads from the log of a database's task how far its set-up has come. Source: PostgreSQL's initdb, and the entrypoints
 * of the official images and of Bitnami's.
 */

/** How many of the last lines to read. A database that nobody uses yet logs a few lines an hour. */
export const SET_UP_LOG_LINES = 1000;

const ON_EMPTY_FOLDER = [
  /files belonging to this database system/, // PostgreSQL
  /Initializing database files/, // MySQL, MariaDB
  /about to fork child process/, // MongoDB, whose temporary server alone forks
  /docker-entrypoint\.sh: running \/docker-entrypoint-initdb\.d\//,
];

/** Older images of ClickHouse take these steps at each start, so they don't show an empty folder. */
const SET_UP_STEPS = [/entrypoint\.sh: create database '/, /running \/docker-entrypoint-initdb\.d\//];

const NO_SET_UP = [
  /contain a database; Skipping initialization/, // PostgreSQL, ClickHouse
  /==> \w+ (\w+ with )?persisted data/, // Bitnami
  /database is uninitialized and (superuser )?password/i,
  /^try '\S*mongod --help'/, // an option is wrong
  /^pg_basebackup: (error: )?(could not (connect|translate)|connection to server)/, // a standby waits for its primary
  // The server is process 1 once it has replaced the entrypoint.
  / \[1\] (LOG|FATAL|PANIC): /,
  /[Ss]tarting .{0,200}as process 1\b/,
  /"MongoDB starting","attr":\{"pid":1,/,
];

/** First lines of entrypoints that announce a set-up before they begin it. */
const KNOWN_ENTRYPOINTS = [
  /Entrypoint script for (MySQL|MariaDB) Server/,
  /\*\* Starting (PostgreSQL|MySQL|MariaDB|MongoDB) setup \*\*/, // Bitnami
  /^WARNING: MongoDB \S+ requires/,
];

/** The entrypoint can't run, or can't take over its folder, as on NFS with `root_squash`. */
const CANNOT_PREPARE = /^(chown|chmod|mkdir|find): .*(not permitted|Permission denied|Read-only)|^exec \S+: /;

export function isReadable(log: readonly string[]): boolean {
  return log.length > 0 && !hasAny(log, [/Error grabbing logs/]);
}

export function reportsEndOfSetUp(log: readonly string[]): boolean {
  return hasAny(log, [/init process (complete|done)[.;] ready for start up/i, /\*\* \w+ setup finished! \*\*/i]);
}

export function reportsEmptyFolder(log: readonly string[]): boolean {
  return hasAny(log, ON_EMPTY_FOLDER);
}

/** @returns undefined if the log can't tell: it is unreadable, lacks its first lines, or is of an unknown entrypoint */
export function reportsStartOfSetUp(log: readonly string[]): boolean | undefined {
  if (reportsEmptyFolder(log) || hasAny(log, SET_UP_STEPS)) return true;
  if (hasAny(log, NO_SET_UP)) return false;
  // Bitnami's images announce an initialization at each start, and only then look for data.
  if (!isReadable(log) || hasAny(log, [/==> Initializing /])) return undefined;
  return hasAny(log, KNOWN_ENTRYPOINTS) || log.every((line) => CANNOT_PREPARE.test(line)) ? false : undefined;
}

function hasAny(log: readonly string[], patterns: readonly RegExp[]): boolean {
  return log.some((line) => patterns.some((pattern) => pattern.test(line)));
}

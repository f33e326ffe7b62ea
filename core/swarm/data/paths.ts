/** Guesses from paths, images and commands whether files are data, and whether a service is a database. */
import { repositoryOf } from '../../compose/image';
import { type ServiceSpec } from '../../docker/types';

/** True if `path` is `folder`, or below it. */
export function isWithin(path: string, folder: string): boolean {
  return path === folder || path.startsWith(folder.endsWith('/') ? folder : `${folder}/`);
}

export function areNested(one: string, other: string): boolean {
  return isWithin(one, other) || isWithin(other, one);
}

/** Matches /dev, /proc, /sys, /tmp, /run, /var/tmp, /var/run and /var/log, and all below them. */
const TRANSIENT = /^\/(dev|proc|sys|(var\/)?(tmp|run)|var\/log)(\/|$)/;

/**
 * True for a folder of a container that has no data, by a name that a standard or a tool has given it: the system's
 * folders for temporary files, caches and logs (Filesystem Hierarchy Standard 3.0), and those for installed packages.
 * Names that an application chooses, such as /app/logs, /cache or /build, say nothing about its files.
 */
export function isScratch(path: string): boolean {
  return TRANSIENT.test(path) || isWithin(path, '/var/cache') || /\/(node_modules|\.venv|\.next)$/.test(path);
}

/** True for a path of a node that belongs to its system. Monitors and agents often mount these without `:ro`. */
export function isOfSystem(path: string): boolean {
  // `/`, /etc, /var/lib/docker and its `volumes` and `containers` only match themselves: /etc/shop may hold data.
  // /boot, /etc/ssl and the folders of programs and libraries match with all below them.
  const system =
    /^\/(etc|var\/lib\/docker(\/volumes|\/containers)?)?$|^\/(boot|s?bin|lib|usr\/(s?bin|lib|share)|etc\/ssl)(\/|$)/;
  return TRANSIENT.test(path) || system.test(path) || path.endsWith('.sock');
}

/** Folders that identify a database in any image. Source: the Dockerfiles of their official images. */
const DATABASE_FOLDERS = [
  /^\/var\/lib\/(postgresql|mysql|mariadb|rabbitmq|influxdb\d?|clickhouse|cassandra|scylla|arangodb3)(\/|$)/,
  /^\/bitnami\/(postgresql|mysql|mariadb|mongodb|redis)(\/|$)/,
  /^\/(data\/db|prometheus|opt\/couchdb\/data|var\/opt\/mssql|usr\/share\/(elastic|open)search\/data)$/,
];

/**
 * Identifies the databases that keep their files in /data, which many other programs use too. It matches the image's
 * name, or a variable that derived images inherit.
 */
const IN_DATA = /(^|\/)(redis|valkey|keydb|dragonfly|mongo|neo4j|minio)(-stack(-server)?)?$|^(REDIS|VALKEY)_VERSION=/;

/**
 * True if a well-known database keeps its files at this path of a container.
 * @param variables of the image, as `NAME=value`
 */
export function isDatabaseFolder(path: string, image: string, variables: readonly string[] = []): boolean {
  if (path === '/data') return [repositoryOf(image), ...variables].some((sign) => IN_DATA.test(sign));
  return DATABASE_FOLDERS.some((folder) => folder.test(path));
}

/** Commands of clients. No other command is taken for a client, as it may be a script that starts the server. */
const CLIENT_SIGNS = [
  /\b(pg_|mysql|mariadb-|mongo|redis-|valkey-)(dump|dumpall|restore|import|export|cli|sh)\b/,
  /\b(psql|createdb)\b|\b(mysql|mariadb|mongo) (.* )?(-h|--host)/,
  // A container that only waits, or repeats a command.
  /\bsleep infinity\b|^tail -f \/dev\/null$|\bsh -c\s+while\b.*\bdone\s*$/s,
];

/** True if a command uses the image of a database only for its tools, as a service for dumps does. */
export function runsClient(command: readonly string[]): boolean {
  return CLIENT_SIGNS.some((sign) => sign.test(command.join(' '))) && !runsServer(command);
}

/**
 * True if a command turns off both ways in which Redis and its forks save their keys, as `redis-server --save ''` does.
 * The append-only file is off by default. If the command names a `.conf` file, which may turn it on, the command also
 * needs `--appendonly no`.
 */
export function savesNothing(command: readonly string[]): boolean {
  const line = command.map((word) => word || "''").join(' ');
  const valuesOf = (option: string): string[] =>
    [...line.matchAll(new RegExp(`--${option} +(\\S+)`, 'g'))].map(([, value = '']) => value.replaceAll(/["']/g, ''));
  const appends = valuesOf('appendonly').at(-1) ?? (line.includes('.conf') ? 'unknown' : 'no');
  return valuesOf('save').at(-1) === '' && appends === 'no';
}

/** True if a command is known to start the server in the image of a database. */
export function runsServer(command: readonly string[]): boolean {
  // Matches a server's program or entrypoint, as in `exec mysqld`; only options, as in `-c fsync=off`; a script in
  // /opt/bitnami; or `postgres` at the start of a shell command, but not as an argument, as in `psql -U postgres`.
  const server =
    /\b(entrypoint|pg_ctl|exec postgres|mysqld|mariadbd|mongod|(redis|valkey)-server)\b|^-|^\/opt\/bitnami\/|(^|[;&\n] *)postgres\b/;
  return command.length === 0 || server.test(command.join(' '));
}

/** True for the folder of a database whose image creates users and runs scripts only while that folder is empty. */
export function isSetUpByEntrypoint(path: string): boolean {
  return /^\/((var\/lib|bitnami)\/(postgresql|mysql|mariadb|mongodb|clickhouse)|data\/db)(\/|$)/.test(path);
}

/** True if a service may be a database, by its name, its image or its variables. Only its image can tell for sure. */
export function suggestsDatabase({
  Name,
  TaskTemplate: { ContainerSpec },
}: Pick<ServiceSpec, 'Name' | 'TaskTemplate'>): boolean {
  const names =
    /db\b|database|sql|postg|pgvector|percona|mongo|redis|valkey|dragonfly|neo4j|minio|rabbit|clickhouse|cassandra|scylla|search|prometheus/;
  const isOfServer = (variable: string): boolean => /^(POSTGRES_PASSWORD|\w+_ROOT_PASSWORD)/.test(variable);
  const { Image = '', Env = [] } = ContainerSpec ?? {};
  return names.test(`${Name} ${repositoryOf(Image)}`) || Env.some(isOfServer);
}

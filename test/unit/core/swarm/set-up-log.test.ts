import { reportsEmptyFolder, reportsStartOfSetUp } from '../../../../core/swarm/services/rollout/set-up-log';

const BITNAMI = 'postgresql 03:58:06.37 INFO  ==> ** Starting PostgreSQL setup **';
const INITIALIZING = 'postgresql 03:58:06.39 INFO  ==> Initializing PostgreSQL database...';
const MYSQL = '[Note] [Entrypoint]: Entrypoint script for MySQL Server 8.4.7-1.el9 started.';
const CHOWN = "chown: changing ownership of '/var/lib/postgresql/data': Operation not permitted";
const CUT = 'Error grabbing logs: rpc error: warning: incomplete log stream';

it.each([
  ['a new MySQL', true, [MYSQL, '[Note] [Entrypoint]: Initializing database files']],
  ['a new MongoDB', true, ['about to fork child process, waiting until server is ready for connections.']],
  ['old files', false, ['PostgreSQL Database directory appears to contain a database; Skipping initialization']],
  ['old files of Bitnami', false, [BITNAMI, INITIALIZING, 'INFO  ==> Deploying PostgreSQL with persisted data...']],
  [
    'old files of Bitnami’s MariaDB',
    false,
    ['INFO  ==> Initializing mariadb database', 'INFO  ==> Using persisted data'],
  ],
  ['a missing password', false, ['Error: Database is uninitialized and superuser password is not specified.']],
  ['a wrong setting of Bitnami', false, [BITNAMI, 'ERROR ==> The POSTGRESQL_PASSWORD environment variable is empty']],
  ['a wrong option of MySQL', false, [MYSQL, '[ERROR] [Entrypoint]: mysqld failed while attempting to check config']],
  ['a wrong option of MongoDB', false, ['Unrecognized option: journal', "try 'mongod --help' for more information"]],
  ['an old processor', false, ['WARNING: MongoDB 5.0+ requires a CPU with AVX support', 'Illegal instruction']],
  ['another architecture', false, ['exec /usr/local/bin/docker-entrypoint.sh: exec format error']],
  ['an early standby', false, ['pg_basebackup: error: could not translate host name "primary" to address']],
  ['root_squash', false, [CHOWN, CHOWN]],
  ['root_squash, and more work', undefined, [CHOWN, 'CREATE TABLE']],
  [
    'an unknown entrypoint',
    undefined,
    ['[Entrypoint] MySQL Docker Image 8.0.32', '[Entrypoint] Initializing database'],
  ],
  ['any start of Bitnami', undefined, [BITNAMI, INITIALIZING]],
  ['no lines', undefined, []],
  ['a removed container', undefined, [CUT]],
  ['a broken connection', undefined, [MYSQL, CUT]],
  ['the end of a long import', undefined, ['INSERT 0 1', 'INSERT 0 1']],
])('a log with %s reports the start of a set-up: %s', (_, expected, log) => {
  expect(reportsStartOfSetUp(log)).toBe(expected);
});

it.each([
  '10:00:00.000 UTC [PID] FATAL:  database files are incompatible with server',
  '[Server] /usr/sbin/mysqld (mysqld 8.0.29) starting as process PID',
  '0 [Note] Starting MariaDB 11.4.2-MariaDB source revision 3fca5ed772fb as process PID',
  '"ctx":"initandlisten","msg":"MongoDB starting","attr":{"pid":PID,"port":27017}',
])('only process 1 is known to be no temporary server: %s', (line) => {
  expect(['1', '12'].map((pid) => reportsStartOfSetUp([line.replace('PID', pid)]))).toEqual([false, undefined]);
});

it.each([
  ['/usr/local/bin/docker-entrypoint.sh: running /docker-entrypoint-initdb.d/tables.sql', true],
  ['/entrypoint.sh: running /docker-entrypoint-initdb.d/tables.sql', false],
  ["/entrypoint.sh: create database 'events'", false],
])('the step %s shows an empty folder: %s', (line, expected) => {
  expect([reportsStartOfSetUp([line]), reportsEmptyFolder([line])]).toEqual([true, expected]);
});

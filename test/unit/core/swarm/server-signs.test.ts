import {
  hasNewServerFiles,
  hasServerProcess,
  pathsOfSigns,
} from '../../../../core/swarm/services/rollout/server-signs';

const PGDATA = '/var/lib/postgresql/18/docker';
const START = 1_000_000;

it.each([
  [['bash', 'initdb'], true],
  [['bash', 'mariadbd', 'mariadb'], true],
  [['clickhouse-serv'], true],
  [['sh', 'psql', 'mysqldump', 'mongodump', 'postgres_export', 'clickhouse-clie'], false],
  [['sh', 'pg_basebackup'], undefined],
  [['sh', 'curl', 'tar'], undefined],
  [[], undefined],
])('the processes %j show a server: %s', (names, expected) => {
  expect(hasServerProcess(names)).toBe(expected);
});

it.each<[string, string, boolean, Record<string, number>, boolean | undefined]>([
  ['a new database', PGDATA, true, { PG_VERSION: START + 1 }, true],
  ['storage whose clock is 30 s behind', PGDATA, true, { PG_VERSION: START - 30_000 }, true],
  ['a database from before the task', PGDATA, true, { PG_VERSION: 0 }, false],
  ['old files, unpacked into a folder that was empty', PGDATA, false, { PG_VERSION: 0 }, true],
  ['a whole base backup', PGDATA, false, { PG_VERSION: START, backup_manifest: START }, false],
  ['the history of MongoDB’s shell', '/data/db', false, { '.mongodb': START }, false],
  ['Bitnami’s MariaDB', '/bitnami/mariadb', false, { 'data/ibdata1': START }, true],
  ['an unknown layout', '/var/lib/postgresql', false, {}, undefined],
])('judges the files of %s', (_, path, isRemote, files, expected) => {
  const all = Object.entries(files).map(([name, time]) => [`${path}/${name}`, time] as const);
  const read = new Map([...all, [path, 0] as const].filter(([one]) => pathsOfSigns(path).includes(one)));
  expect(hasNewServerFiles({ path, isRemote }, read, START)).toBe(expected);
});

it('takes no missing container for an empty folder', () => {
  expect(hasNewServerFiles({ path: PGDATA }, new Map(), START)).toBeUndefined();
});

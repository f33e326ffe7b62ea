import { reportsStartOfSetUp, SET_UP_LOG_LINES } from '../../../../core/swarm/services/rollout/set-up-log';

const BITNAMI = 'postgresql 03:58:06.39 INFO  ==> Initializing PostgreSQL database...';

it.each([
  ['a new MariaDB', true, ['[Note] [Entrypoint]: Initializing database files']],
  ['a new MongoDB', true, ['about to fork child process, waiting until server is ready for connections.']],
  ['a crash on old files', false, ['FATAL:  database files are incompatible with server']],
  ['old files of Bitnami', false, [BITNAMI, 'INFO  ==> Deploying PostgreSQL with persisted data...']],
  ['any start of Bitnami', undefined, [BITNAMI]],
  ['no lines', undefined, []],
  ['a removed container', undefined, ['Error grabbing logs: rpc error: warning: incomplete log stream']],
  ['the end of a long import', undefined, Array<string>(SET_UP_LOG_LINES - 1).fill('INSERT 0 1')],
])('a log with %s reports the start of a set-up: %s', (_, expected, log) => {
  expect(reportsStartOfSetUp(log)).toBe(expected);
});

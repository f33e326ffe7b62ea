/**
 * The script that tries a login, with stand-ins that print the errors of PostgreSQL 15, MariaDB 10.11, MySQL 9.6,
 * MongoDB 8.3 and 4.2, and RabbitMQ 3.10.
 */
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import type { DatabaseKind } from '../../../core/swarm/releases/database-logins';
import type { LoginAnswer } from '../../../core/swarm/releases/login-refusals';
import { loginCall, parseLoginAnswer } from '../../../operations/release/try-logins';
import { needs } from '../../support/needs';

needs('linux');

const PASSWORD = `it's $a "word"`;

let folder: string;

function install(program: string, script: string): void {
  writeFileSync(path.join(folder, program), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
}

function tryLogin(kind: DatabaseKind): LoginAnswer {
  const { command, stdin } = loginCall(kind, 'shop', PASSWORD);
  return parseLoginAnswer(execFileSync('/bin/sh', ['-c', command], { input: stdin, env: { PATH: folder } }).toString());
}

beforeEach(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'try-login-'));
  for (const program of ['sh', 'tr', 'grep', 'head']) {
    const found = execFileSync('/bin/sh', ['-c', `command -v ${program}`], { encoding: 'utf8' });
    symlinkSync(found.trim(), path.join(folder, program));
  }
  install('hostname', 'echo ::1 127.0.1.1 10.0.1.5');
});

afterEach(() => {
  rmSync(folder, { recursive: true });
});

describe.each([
  ['postgres', 'psql', 'FATAL:  password authentication failed for user shop'],
  ['mysql', 'mariadb', 'ERROR 1045 (28000): Access denied for user'],
  ['mysql', 'mysql', 'ERROR 1045 (28000): Access denied for user'],
  ['mongodb', 'mongosh', 'MongoServerError: Authentication failed.'],
  ['mongodb', 'mongo', 'Error: Authentication failed.'],
  ['rabbitmq', 'rabbitmqctl', 'Error: failed to authenticate user "shop"'],
] as const)('%s with %s', (kind, client, denial) => {
  it('gets the password in a variable or its input, and not as an argument', () => {
    install(
      client,
      `while IFS= read -r line || [ -n "$line" ]; do input=$line; done; printf '%s\\n' "$PGPASSWORD$MYSQL_PWD$PASSWORD$input" "$*" >"${folder}/call"`,
    );
    expect(tryLogin(kind)).toEqual({ result: 'accepted' });
    const [password, args] = readFileSync(path.join(folder, 'call'), 'utf8').split('\n');
    expect([password, args?.includes(PASSWORD)]).toEqual([PASSWORD, false]);
  });

  it('tells a denied login from any other error', () => {
    install(client, `echo '${denial}' >&2; exit 1`);
    expect(tryLogin(kind)).toEqual({ result: 'denied', client });
    install(client, 'echo Connection refused >&2; exit 1');
    expect(tryLogin(kind)).toEqual({ result: 'unknown', reason: 'Connection refused' });
  });
});

it('PostgreSQL is never asked on a loopback address, where its image accepts any password', () => {
  install('psql', 'echo "$*"; exit 1');
  expect(tryLogin('postgres')).toMatchObject({ reason: expect.stringContaining('--host 10.0.1.5 ') as string });
  install('hostname', 'echo 127.0.1.1');
  expect(tryLogin('postgres')).toEqual({ result: 'unknown', reason: 'its task has no address' });
});

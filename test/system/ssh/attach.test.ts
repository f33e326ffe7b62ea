/** Commands with the caller's pipes. Terminals at a real sshd: test/e2e/logins.test.ts. */
import { randomBytes } from 'node:crypto';
import { PassThrough, Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { TestTerminal } from '../../support/logins/terminal';
import { withSshConfig } from '../../support/hosts/ssh-config';
import { SshServer, until } from '../../unit/ssh/server';

describe.each(['built-in', 'openssh'] as const)('an attached command with the client %s', (client) => {
  withSshConfig();
  let server: SshServer;
  let pool: ConnectionPool;
  let ssh: SshConnection;
  let streams: Record<'stdin' | 'stdout' | 'stderr', PassThrough>;

  beforeEach(async () => {
    server = await new SshServer().start();
    pool = new ConnectionPool();
    ssh = await pool.get('node1', { ...server.connection, client });
    streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
  });
  afterEach(async () => {
    await pool.close();
    await server.stop();
  });

  it('gets any bytes and their end, keeps its outputs apart, and returns its exit code', async () => {
    const sent = randomBytes(3_000_000);
    const received = buffer(streams.stdout);
    const stdin = Readable.from([sent]);
    expect(await ssh.attach('copying', 'echo early >&2; cat; exit 42', { ...streams, stdin })).toBe(42);
    streams.stdout.end();
    expect((await received).equals(sent)).toBe(true);
    expect(String(streams.stderr.read())).toBe('early\n');
  });

  it('waits for a slow reader, and frees its session when it is cancelled', async () => {
    const abort = new AbortController();
    const ending = ssh.attach('reading', 'cat /dev/zero', streams, abort.signal);
    await until(() => streams.stdout.writableNeedDrain);
    await sleep(100);
    expect(streams.stdout.writableLength).toBeLessThan(200_000);
    abort.abort(new Error('cancelled'));
    await expect(ending).rejects.toMatchObject({ code: 'cancelled' });
    await until(() => server.openSessions === 0);
  });

  it('fails without an exit code if the connection is lost', async () => {
    streams.stdout.once('data', () => {
      server.cut();
    });
    await expect(ssh.attach('waiting', 'echo started; cat', streams)).rejects.toMatchObject({ code: 'dropped' });
  });

  it('does not start if the machine refuses its terminal', async () => {
    const attempt = ssh.attach('trying', 'true', { ...streams, terminal: new TestTerminal() });
    await expect(attempt).rejects.toThrow(/grants this login no terminal\n {2}fix: add --no-tty/);
    expect(server.commandLines).toEqual([]);
  });
});

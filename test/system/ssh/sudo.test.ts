/** Commands of a user who has to become root. A stand-in for sudo keeps to what the real one does with its input. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ConnectionPool } from '../../../core/ssh/pool';
import { type SshConnection } from '../../../core/ssh/session';
import { SshServer } from '../../unit/ssh/server';

const PASSWORD = `a "b' $c \\n`;

/** Asks up to three times, as sudo does; DIR/mode: `asks`, `remembers` what it was told once, or `free`. */
const SUDO = `#!/bin/sh
dir=$(dirname "$0")
mode=$(cat "$dir/mode")
while [ $# -gt 0 ]; do
  case $1 in -n) silent=yes ;; -S) ;; -v) validate=yes ;; -p) shift ;; --) shift; break ;; *) exit 64 ;; esac
  shift
done
prove() {
  [ -z "$silent" ] || { echo 'sudo: a password is required' >&2; exit 1; }
  for try in 1 2 3; do
    IFS= read -r given || { echo 'sudo: no password was provided' >&2; break; }
    echo "$given" >>"$dir/tries"
    [ "$given" != "$(cat "$dir/password")" ] || return 0
    echo 'Sorry, try again.' >&2
  done
  echo "sudo: $try incorrect password attempts" >&2
  exit 1
}
[ "$mode" = free ] || prove
[ "$mode" != remembers ] || echo free >"$dir/mode"
[ -n "$validate" ] || exec "$@"
`;

describe('a user who has to become root', () => {
  const folder = mkdtempSync(join(tmpdir(), 'sudo-'));
  let server: SshServer;
  let pool: ConnectionPool;

  const tell = (file: string, text: string): void => {
    writeFileSync(join(folder, file), text);
  };
  const connect = (sudoPassword?: string): Promise<SshConnection> =>
    pool.get('node1', { ...server.connection, sudo: true, ...(sudoPassword === undefined ? {} : { sudoPassword }) });

  beforeAll(async () => {
    writeFileSync(join(folder, 'sudo'), SUDO, { mode: 0o755 });
    tell('password', PASSWORD);
    server = await new SshServer({ programs: folder }).start();
  });
  beforeEach(() => {
    tell('tries', '');
    pool = new ConnectionPool();
  });
  afterEach(() => pool.close());
  afterAll(async () => {
    await server.stop();
    rmSync(folder, { recursive: true });
  });

  describe.each(['asks', 'remembers', 'free'])('by a sudo that %s', (mode) => {
    beforeEach(() => {
      tell('mode', mode);
    });

    it('runs commands, which read their own input and nothing else', async () => {
      const machine = await connect(PASSWORD);
      expect(await machine.run('reading', 'cat', { stdin: 'one\n\ntwo' })).toBe('one\n\ntwo');
      expect(await machine.run('reading', 'cat; echo end')).toBe('end\n');
    });

    it('gives them their environment', async () => {
      const machine = await connect(PASSWORD);
      const env = { TOKEN: "it's\nsecret" };
      expect(await machine.run('reading', 'printf %s "$TOKEN"; cat', { env, stdin: '!' })).toBe("it's\nsecret!");
      expect(await machine.run('reading', 'printf %s "$TOKEN"', { env })).toBe("it's\nsecret");
    });

    it('writes files', async () => {
      const file = join(folder, 'written');
      await (await connect(PASSWORD)).writeFile(file, 'content\n', 0o600);
      expect(readFileSync(file, 'utf8')).toBe('content\n');
    });

    it('has the password in no list of processes', async () => {
      const machine = await connect(PASSWORD);
      const processes = await machine.run('looking', "cat /proc/[0-9]*/cmdline | tr '\\0' ' '");
      expect(processes).toContain('sh -c ');
      expect(processes).not.toContain(PASSWORD);
      expect(server.commandLines.join('\n')).not.toContain(PASSWORD);
    });
  });

  it('hears that the password is wrong after one try, not three', async () => {
    tell('mode', 'asks');
    const attempt = (await connect('guess')).run('looking at the machine', 'cat', { stdin: 'secret input\n' });
    await expect(attempt).rejects.toThrow(
      /^node1: becoming root by sudo failed: Sorry, try again\.; .*incorrect password attempts \(exit code 1\)\n {2}fix: correct the sudoPassword of user tester$/,
    );
    expect(readFileSync(join(folder, 'tries'), 'utf8')).toBe('guess\n');
    await expect(attempt).rejects.not.toThrow(/guess/);
  });

  it('is not tried again while the connection lasts', async () => {
    tell('mode', 'asks');
    const machine = await connect('guess');
    const attempts = await Promise.allSettled([1, 2, 3].map(() => machine.exec('true')));
    expect(attempts.map(({ status }) => status)).toEqual(Array(3).fill('rejected'));
    expect(readFileSync(join(folder, 'tries'), 'utf8')).toBe('guess\n');
  });

  it('hears that a password is needed where none was given', async () => {
    tell('mode', 'asks');
    await expect((await connect()).run('looking at the machine', 'true')).rejects.toThrow(
      /sudo: a password is required \(exit code 1\)\n {2}fix: set the sudoPassword of user tester, or allow sudo/,
    );
  });

  it('needs no password where sudo asks for none', async () => {
    tell('mode', 'free');
    expect(await (await connect()).run('reading', 'cat', { stdin: 'input' })).toBe('input');
  });
});

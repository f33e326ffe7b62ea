/** Commands with streams of the test, as `exec` and `ssh` run them. */
import { PassThrough } from 'node:stream';
import { type Terminal } from '../../../core/ssh/attach';
import { type SshConnection } from '../../../core/ssh/session';
import { until } from '../../unit/ssh/server';

/** A terminal whose size the test changes. */
export class TestTerminal implements Terminal {
  readonly type = 'vt220';
  private current = { rows: 30, columns: 100 };
  private resized: (() => void) | undefined;

  get isConnected(): boolean {
    return this.resized !== undefined;
  }

  size(): { rows: number; columns: number } {
    return this.current;
  }

  connect(resized: () => void): () => void {
    this.resized = resized;
    return () => (this.resized = undefined);
  }

  resize(rows: number, columns: number): void {
    this.current = { rows, columns };
    this.resized?.();
  }
}

/** Prints who it is, waits for another size, and echoes a line. */
const SCRIPT = `echo "$(id -u) $TERM $(stty size)"
until [ "$(stty size)" = '40 120' ]; do sleep 0.05; done
printf 'name? '; read -r name; echo "hello $name" >&2; exit 7`;

/** Expects a root terminal that follows its size, and shows nothing of the login or a password. */
export async function tryTerminal(ssh: SshConnection): Promise<void> {
  const [stdin, stdout, terminal] = [new PassThrough(), new PassThrough(), new TestTerminal()];
  let shown = '';
  stdout.on('data', (chunk: Buffer) => (shown += chunk.toString()));
  const ending = ssh.attach('trying', SCRIPT, { stdin, stdout, stderr: stdout, terminal });
  await Promise.race([ending, until(() => shown.includes('\n'))]);
  terminal.resize(40, 120);
  await Promise.race([ending, until(() => shown.includes('name? '))]);
  stdin.write('Ada\r');
  expect([await ending, shown]).toEqual([7, '0 vt220 30 100\r\nname? Ada\r\nhello Ada\r\n']);
  expect(terminal.isConnected).toBe(false);
}

/** Expects that a command which asks for a terminal is refused, and doesn't run without one. */
export async function tryRefusedTerminal(ssh: SshConnection): Promise<void> {
  const streams = { stdin: new PassThrough(), stdout: new PassThrough(), stderr: new PassThrough() };
  await expect(ssh.attach('trying', 'touch /ran', { ...streams, terminal: new TestTerminal() })).rejects.toThrow(
    /the machine grants this login no terminal\n {2}fix: add --no-tty/,
  );
  expect(await ssh.attach('trying', 'test -e /ran', streams)).toBe(1);
}

/** Gives a remote command this process's standard streams, and its terminal if it has one. */
import { spawnSync } from 'node:child_process';
import { constants } from 'node:os';
import { type Command } from 'commander';
import { type Terminal } from '../../core/ssh/attach';
import { type SshConnection } from '../../core/ssh/session';
import { whenAborted } from '../../core/time-limit';
import { ProgramFailure } from './process';

export interface TtyOptions {
  /** False after --no-tty. */
  tty: boolean;
}

export function withTtyOption(command: Command): Command {
  return command.option('--no-tty', 'use pipes, also if input and output are a terminal');
}

/** Returns true if the remote command gets a terminal. A terminal would alter the data for a pipe or a file. */
export function usesTerminal({ tty }: TtyOptions): boolean {
  return tty && process.stdin.isTTY && process.stdout.isTTY;
}

interface StdioCommand extends TtyOptions {
  /** What the command does, for messages. */
  step: string;
  command: string;
  loginShell?: boolean;
}

/** Runs a command as root. @throws ProgramFailure with its exit status unless that is 0, or with that of a signal */
export async function runWithStdio(ssh: SshConnection, options: StdioCommand, signal: AbortSignal): Promise<void> {
  const { step, command, loginShell } = options;
  const { stdin, stdout, stderr } = process;
  const terminal = usesTerminal(options) ? localTerminal() : undefined;
  const ending = new AbortController();
  whenAborted(signal, () => {
    ending.abort(new ProgramFailure(128 + constants.signals.SIGINT));
  });
  const onError = (error: NodeJS.ErrnoException): void => {
    // A reader such as `head` has closed the pipe.
    ending.abort(error.code === 'EPIPE' ? new ProgramFailure(128 + constants.signals.SIGPIPE) : error);
  };
  for (const stream of [stdin, stdout, stderr]) stream.on('error', onError);
  try {
    const status = await ssh.attach(step, command, { stdin, stdout, stderr, terminal, loginShell }, ending.signal);
    if (status !== 0) throw new ProgramFailure(status);
  } catch (error) {
    ending.signal.throwIfAborted();
    throw error;
  } finally {
    // An open input would keep the process alive.
    stdin.destroy();
  }
}

function localTerminal(): Terminal {
  const { stdin, stdout } = process;
  return {
    type: process.env.TERM ?? 'dumb',
    size: () => ({ rows: stdout.rows, columns: stdout.columns }),
    connect(resized) {
      stdin.setRawMode(true);
      // Node's raw mode still adds a carriage return to each line feed, which misplaces the cursor of editors.
      spawnSync('stty', ['-opost'], { stdio: ['inherit', 'ignore', 'ignore'] });
      stdout.on('resize', resized);
      // The size may have changed during the login.
      resized();
      return () => {
        stdout.off('resize', resized);
        stdin.setRawMode(false);
      };
    },
  };
}

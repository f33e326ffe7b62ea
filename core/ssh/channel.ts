/** Input and output of remote commands over SSH channels. */
import { constants } from 'node:os';
import { Duplex } from 'node:stream';
import { type ClientChannel } from 'ssh2';
import { type FailureParts } from '../errors';
import { type Connection, DEFAULT_USER } from './connection';
import { Output } from './output';
import { sudoFix } from './sudo-refusals';

const DEFAULT_OUTPUT_LIMIT = 1024 * 1024;
/** How much of a failed command's output is shown in the error message. */
const SHOWN = { lines: 3, characters: 500 };
/** Reason codes for a channel that can't be opened. RFC 4254, section 5.1. */
const OPEN_FAILURE = { administrativelyProhibited: 1, connectFailed: 2 };

export interface OutputOptions {
  /** Called for every line of standard output. */
  onStdout?: (line: string) => void;
  /** Called for every line of standard error. */
  onStderr?: (line: string) => void;
  /** Number of bytes to keep from the end of each output. Default 1 MiB. */
  outputLimit?: number;
}

export interface ExecResult {
  /** Exit code; 128 + signal number if a signal ended the command, as in a shell. */
  code: number;
  /** Signal that ended the command, `SIGKILL`. */
  signal?: string;
  stdout: string;
  stderr: string;
}

/** The channel closed without an exit code. */
export class UnfinishedError extends Error {
  constructor() {
    super('the machine closed the session before the command finished');
  }
}

/** sshd refuses to open any session. */
export class SessionRefusedError extends Error {
  constructor() {
    super('the machine refuses new sessions (MaxSessions)');
  }
}

/** Reads both outputs to their end. Calls no callback after the signal is aborted. */
export function collect(channel: ClientChannel, options: OutputOptions, signal: AbortSignal): Promise<ExecResult> {
  const outputOf = (onLine?: (line: string) => void): Output =>
    new Output(options.outputLimit ?? DEFAULT_OUTPUT_LIMIT, (line) => {
      if (!signal.aborted) onLine?.(line);
    });
  const stdout = outputOf(options.onStdout);
  const stderr = outputOf(options.onStderr);
  channel.on('data', (chunk: Buffer) => {
    stdout.write(chunk);
  });
  channel.stderr.on('data', (chunk: Buffer) => {
    stderr.write(chunk);
  });
  return new Promise((resolve, reject) => {
    let exit: Pick<ExecResult, 'code' | 'signal'> | undefined;
    let open = 2;
    const closed = (): void => {
      if (--open > 0) return;
      stdout.end();
      stderr.end();
      if (exit) resolve({ ...exit, stdout: stdout.text(), stderr: stderr.text() });
      else reject(new UnfinishedError());
    };
    channel.on('exit', (code: number | null, name?: string) => {
      exit = code === null ? { code: 128 + signalNumber(name), signal: name } : { code };
    });
    channel.once('error', reject).once('close', closed);
    channel.stderr.once('close', closed);
  });
}

function signalNumber(name: string | undefined): number {
  return name !== undefined && name in constants.signals ? constants.signals[name as NodeJS.Signals] : 0;
}

/**
 * Closes a session without waiting for the other end. Sends no signal, because sshd only delivers signals in some
 * configurations, and not to root. The command fails when it next reads or writes; start a command that must not be
 * interrupted, such as a package manager, detached from the session.
 */
export function hangUp(channel: ClientChannel): void {
  // ssh2 only closes a channel whose data is read.
  channel.resume();
  channel.stderr.resume();
  channel.close();
}

/**
 * Returns the command's standard input and output as a stream. If the command fails, reading throws its error output.
 */
export function toStream(channel: ClientChannel): Duplex {
  const stderr = new Output(DEFAULT_OUTPUT_LIMIT);
  channel.stderr.on('data', (chunk: Buffer) => {
    stderr.write(chunk);
  });
  const exit = new Promise<number | null>((resolve) => {
    channel.once('exit', resolve).once('close', () => {
      resolve(null);
    });
  });
  async function* untilExit(): AsyncGenerator<Buffer> {
    for await (const chunk of channel) yield chunk as Buffer;
    if ((await exit) !== 0) throw new Error(lastLines(stderr.text()) || 'the machine closed the session');
  }
  return Duplex.from({ readable: untilExit(), writable: channel });
}

/** Returns true if the machine refused to open the channel. */
export function isRefused(error: unknown): boolean {
  return typeof (error as { reason?: unknown }).reason === 'number';
}

/**
 * Returns true if the connection was lost before the command can have started, so that it can safely be run again.
 * Compares ssh2's messages, because its errors have no codes.
 */
export function isNotStarted(error: unknown): boolean {
  return error instanceof Error && ['Not connected', 'No response from server'].includes(error.message);
}

/** Returns true if the configuration of the machine's sshd forbids forwarding. */
export function isProhibited(error: unknown): boolean {
  return (error as { reason?: unknown }).reason === OPEN_FAILURE.administrativelyProhibited;
}

/** Returns true if the machine couldn't connect to the target of a forward. */
export function isConnectFailure(error: unknown): boolean {
  return (error as { reason?: unknown }).reason === OPEN_FAILURE.connectFailed;
}

/** Explains the failure of a command to the user. */
export function explainExit(result: ExecResult, connection: Connection): Pick<FailureParts, 'cause' | 'fix'> {
  const ending = result.signal ? `ended by ${result.signal}` : `exit code ${result.code}`;
  const output = lastLines(result.stderr) || lastLines(result.stdout);
  const cause = output ? `${output} (${ending})` : ending;
  return { cause, fix: sudoFix(result.stderr, connection.user ?? DEFAULT_USER) };
}

/** Returns the end of a command's output, shortened for a message. */
export function lastLines(text: string): string {
  const lines = text.split('\n').map((line) => line.trim());
  return lines
    .filter((line) => line !== '')
    .slice(-SHOWN.lines)
    .join('; ')
    .slice(-SHOWN.characters);
}

/**
 * Input and output of remote commands over SSH channels. A command counts as started once it has printed its start
 * token. Output before that token is the login shell's "greeting", and is dropped (greeting.ts).
 */
import { constants } from 'node:os';
import { Duplex, Writable } from 'node:stream';
import { Greeting } from './greeting';
import { type Channel } from './link';
import { Output } from './output';

const DEFAULT_OUTPUT_LIMIT = 1024 * 1024;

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

type Exit = Pick<ExecResult, 'code' | 'signal'>;

/** The channel closed without an exit code. */
export class UnfinishedError extends Error {
  constructor() {
    super('the machine closed the session before the command finished');
  }
}

/** The session ended before the command had started: sudo or the login shell refused it, or sshd forced another. */
export class NotRunError extends Error {
  constructor(readonly result: ExecResult) {
    super('the command was not run');
  }
}

/**
 * Reads both outputs to their end. Calls no callback after the signal is aborted.
 * @param onStart called when the command has started
 * @throws NotRunError, UnfinishedError
 */
export async function collect(
  channel: Channel,
  options: OutputOptions,
  signal: AbortSignal,
  onStart?: () => void,
): Promise<ExecResult> {
  const outputOf = (onLine?: (line: string) => void): Output =>
    new Output(options.outputLimit ?? DEFAULT_OUTPUT_LIMIT, (line) => {
      if (!signal.aborted) onLine?.(line);
    });
  const greeting = new Greeting(onStart);
  const stdout = outputOf(options.onStdout);
  const stderr = outputOf(options.onStderr);
  channel.on('data', (chunk: Buffer) => {
    stdout.write(greeting.skip(chunk));
  });
  const exit = await exitOf(channel, stderr);
  stdout.end();
  stderr.end();
  if (!exit || !greeting.hasEnded) throw unfinished(exit, greeting, stderr);
  return { ...exit, stdout: stdout.text(), stderr: stderr.text() };
}

/**
 * Waits until the command has started, and returns its standard input and output as a stream.
 * @param failureOf returns the error that reading throws if the command fails. Its argument has no standard output
 * @throws NotRunError, UnfinishedError
 */
export async function toStream(channel: Channel, failureOf: (result?: ExecResult) => Error): Promise<Duplex> {
  const stderr = new Output(DEFAULT_OUTPUT_LIMIT);
  const exit = exitOf(channel, stderr);
  // Closing the channel at the end of the output could lose the exit code.
  const chunks = channel.iterator({ destroyOnReturn: false }) as AsyncIterableIterator<Buffer, undefined>;
  const greeting = new Greeting();
  let first: Buffer = Buffer.alloc(0);
  while (!greeting.hasEnded) {
    const { value } = await chunks.next();
    if (!value) throw unfinished(await exit, greeting, stderr);
    first = greeting.skip(value);
  }
  const input = inputOf(channel);
  async function* untilExit(): AsyncGenerator<Buffer> {
    if (first.length > 0) yield first;
    yield* chunks;
    const ending = await exit;
    if (ending?.code !== 0) throw failureOf(ending && { ...ending, stdout: '', stderr: stderr.text() });
    input.end();
  }
  // Unlike a socket, such a stream emits an error when it is destroyed, as by an HTTP agent with enough idle sockets.
  // Without the empty listener, that error would end the process. Readers still get every error.
  // @ts-expect-error Node.js documents this pair for its own streams too, but its types only allow web streams.
  return Duplex.from({ readable: untilExit(), writable: input }).on('error', () => undefined);
}

/**
 * Returns the standard input of a command. Writes after the command's end are dropped without an error, so that the
 * caller learns the real cause of that end when it reads the output.
 */
export function inputOf(channel: Channel): Writable {
  return new Writable({
    // The end of the input isn't the end of the channel.
    autoDestroy: false,
    write: (chunk: Buffer, _encoding, done) => {
      if (!channel.writable || channel.write(chunk)) done();
      else channel.once('drain', done);
    },
    final: (done) => {
      if (channel.writable) channel.end();
      done();
    },
    destroy: (error, done) => {
      channel.destroy();
      done(error);
    },
  });
}

/** Reads standard error, and resolves when the channel has closed; with undefined if there was no exit code. */
export function exitOf(channel: Channel, stderr: Pick<Output, 'write'>): Promise<Exit | undefined> {
  channel.stderr.on('data', (chunk: Buffer) => {
    stderr.write(chunk);
  });
  return new Promise((resolve) => {
    let exit: Exit | undefined;
    let openStreams = 2;
    const closed = (): void => {
      if (--openStreams === 0) resolve(exit);
    };
    channel.on('exit', (code: number | null, name?: string) => {
      exit = code === null ? { code: 128 + signalNumber(name), signal: name } : { code };
    });
    channel.once('close', closed).on('error', () => {
      resolve(undefined);
    });
    channel.stderr.once('close', closed);
  });
}

/**
 * Returns the error for a channel that has closed too early. An ordinary exit code before the start token is from sudo
 * or the login shell, so the command wasn't run. Without a code, or after a signal, the session was cut off.
 */
function unfinished(exit: Exit | undefined, greeting: Greeting, stderr: Output): Error {
  if (!exit || exit.signal !== undefined) return new UnfinishedError();
  return new NotRunError({ ...exit, stdout: greeting.text(), stderr: stderr.text() });
}

function signalNumber(name: string | undefined): number {
  return name !== undefined && name in constants.signals ? constants.signals[name as NodeJS.Signals] : 0;
}

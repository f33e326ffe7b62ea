/** Runs a command over SSH, and streams its input to it. This is for input that is too large to keep in memory. */
import { Readable, Writable } from 'node:stream';
import { messageOf, StepError } from '../../core/errors';
import { Output } from '../../core/ssh/output';
import { type SshConnection } from '../../core/ssh/session';
import { TimeLimitError, within } from '../../core/time-limit';

/** How much of the end of the command's output is kept. */
const KEPT_BYTES = 64 * 1024;

export interface Piping {
  /** What the command does, for messages. */
  step: string;
  input: Iterable<string> | AsyncIterable<Buffer>;
  signal: AbortSignal;
  seconds: number;
}

export interface Piped {
  code: number;
  /** The end of what the command has printed. */
  text: string;
  /** Size of the input. */
  bytes: number;
}

/** @throws StepError if the command could not be run to its end, or a stream of this computer fails */
export async function pipe(ssh: SshConnection, command: string, piping: Piping): Promise<Piped> {
  const { step, input, signal, seconds } = piping;
  const printed = new Output(KEPT_BYTES);
  let bytes = 0;
  async function* counted(): AsyncGenerator<Buffer | string> {
    for await (const chunk of input) {
      bytes += chunk.length;
      yield chunk;
    }
  }
  const stdin = Readable.from(counted(), { objectMode: false });
  const stdout = new Writable({
    write: (chunk: Buffer, _encoding, done) => {
      printed.write(chunk);
      done();
    },
  });
  const broken = new Promise<never>((_resolve, reject) => {
    stdin.on('error', reject);
  });
  const ending = new AbortController();
  try {
    const running = ssh.attach(step, command, { stdin, stdout, stderr: printed }, ending.signal);
    const code = await within({ signal, seconds }, () => Promise.race([running, broken]));
    return { code, text: printed.text().trim(), bytes };
  } catch (error) {
    ending.abort(error);
    if (error instanceof StepError) throw error;
    const fix = error instanceof TimeLimitError ? 'raise limits.installSeconds' : undefined;
    const code = signal.aborted ? 'cancelled' : 'failed';
    throw new StepError({ subject: ssh.machine, step, code, cause: messageOf(error), fix });
  } finally {
    stdin.destroy();
  }
}

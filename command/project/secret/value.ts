/** Gets the value of a secret without it appearing on the screen or in a list of arguments. */
import { randomBytes } from 'node:crypto';
import { createInterface } from 'node:readline';
import { usageError } from '../../../core/errors';
import { decodeText } from '../../../core/read-text';
import { ProgramFailure } from '../../terminal/process';
import { MAX_VARIABLE_BYTES } from '../settings-file';

/** Returns 192 random bits, in characters that need no quoting in a URL, a shell or SQL. */
export function generatedValue(): string {
  return randomBytes(24).toString('hex');
}

/** Asks twice on a terminal, else reads standard input. */
export async function readValue(name: string): Promise<string> {
  if (!process.stdin.isTTY) return valueIn(await readInput());
  const [first = '', second] = await askHidden([`Value of ${name}: `, 'Once more: ']);
  if (first === second) return valueIn(Buffer.from(first));
  throw usageError('the two values differ', 'run this again; give a value of several lines on standard input');
}

/** Drops the line break that `echo` and editors add to a single line. Several lines, as of a key, stay as they are. */
export function valueIn(bytes: Buffer): string {
  const read = decodeText(bytes);
  if ('failure' in read) throw usageError('the value is not text in UTF-8', 'encode it, for example with base64');
  const { text } = read;
  const value = /^([^\r\n]*)\r?\n$/.exec(text)?.[1] ?? text;
  if (value === '') throw usageError('the value is empty', 'give a value on standard input, or add --generate');
  return value;
}

async function readInput(): Promise<Buffer> {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of process.stdin as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    size += chunk.length;
    if (size < MAX_VARIABLE_BYTES) continue;
    throw usageError(
      `the value is over ${MAX_VARIABLE_BYTES / 1024} KB, the limit of a whole environment`,
      'keep the value in a file, and name that file under secrets in the compose file',
    );
  }
  return Buffer.concat(chunks);
}

/** Asks on the terminal without showing the answers. */
export async function askHidden(questions: readonly string[]): Promise<string[]> {
  // Without an output, nothing is echoed.
  const terminal = createInterface({ input: process.stdin, terminal: true, historySize: 0 });
  const lines = terminal[Symbol.asyncIterator]();
  const answers: string[] = [];
  try {
    for (const question of questions) {
      process.stderr.write(question);
      const line = await lines.next();
      process.stderr.write('\n');
      // After Ctrl-C or Ctrl-D.
      if (line.done) throw new ProgramFailure(130);
      answers.push(line.value);
    }
    return answers;
  } finally {
    terminal.close();
  }
}

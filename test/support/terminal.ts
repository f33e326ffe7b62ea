/** Runs commands on a pseudo-terminal, which script(1) of util-linux provides. */
import { spawn, type SpawnOptionsWithoutStdio } from 'node:child_process';
import { once } from 'node:events';
import { quote } from '../../core/ssh/shell';

const QUESTION = /type the name of the environment \(.*\): $/;

/** Runs a command, and types `keys` when it asks for a confirmation. @throws Error if it never asks */
export async function answering(
  keys: string,
  words: readonly string[],
  options: SpawnOptionsWithoutStdio,
): Promise<{ status: number; text: string }> {
  const child = spawn('script', ['--quiet', '--return', '--command', words.map(quote).join(' '), '/dev/null'], options);
  let text = '';
  let questions = 0;
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString().replaceAll('\r', '');
    if (!QUESTION.test(text)) return;
    questions++;
    child.stdin.write(keys);
  });
  const [status] = (await once(child, 'close')) as [number];
  if (process.env.E2E_VERBOSE) process.stderr.write(text);
  if (questions === 0) throw new Error(`${words.join(' ')} did not ask:\n${text}`);
  return { status, text };
}

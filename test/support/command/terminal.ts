/** Runs commands on a pseudo-terminal, which script(1) of util-linux provides. */
import {
  execFileSync,
  spawn,
  type ChildProcessWithoutNullStreams,
  type SpawnOptionsWithoutStdio,
} from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { quote } from '../../../core/ssh/shell';
import { needs } from '../needs';

needs('linux', 'script');

const QUESTION = /type the name of the environment \(.*\): $/;

/** Runs a command, and types `keys` when it asks for a confirmation. @throws Error if it never asks */
export async function answering(
  keys: string,
  words: readonly string[],
  options: SpawnOptionsWithoutStdio,
  question = QUESTION,
): Promise<{ status: number; text: string }> {
  const child = spawn('script', ['--quiet', '--return', '--command', words.map(quote).join(' '), '/dev/null'], options);
  let text = '';
  let questions = 0;
  child.stdout.on('data', (chunk: Buffer) => {
    text += chunk.toString().replaceAll('\r', '');
    if (!question.test(text)) return;
    questions++;
    child.stdin.write(keys);
  });
  const [status] = (await once(child, 'close')) as [number];
  if (process.env.E2E_VERBOSE) process.stderr.write(text);
  if (questions === 0) throw new Error(`${words.join(' ')} did not ask:\n${text}`);
  return { status, text };
}

/** A program that runs while the test types and reads. */
export class Running {
  /** Standard output and standard error so far. */
  text = '';
  readonly status: Promise<number | null>;

  constructor(readonly child: ChildProcessWithoutNullStreams) {
    for (const output of [child.stdout, child.stderr])
      output.on('data', (chunk: Buffer) => (this.text += chunk.toString()));
    this.status = once(child, 'close').then(([status]) => status as number | null);
  }

  /** Waits until the output matches. @throws Error with the output after a minute, or if the program ends first */
  async shows(pattern: RegExp): Promise<RegExpExecArray> {
    const end = Date.now() + 60_000;
    for (;;) {
      const match = pattern.exec(this.text);
      if (match) return match;
      if (Date.now() > end || this.child.stdout.closed) throw new Error(`no ${String(pattern)} in:\n${this.text}`);
      await sleep(50);
    }
  }
}

/** A command on a terminal of 30 rows and 100 columns. Its last line says whether it has left the terminal as it was. */
export class OnTerminal extends Running {
  constructor(words: readonly string[], options: SpawnOptionsWithoutStdio) {
    const script = `tty; stty rows 30 cols 100; modes=$(stty -g); ${words.map(quote).join(' ')}; status=$?
      [ "$(stty -g)" = "$modes" ] && echo 'terminal restored'; exit $status`;
    const env = { ...options.env, SHELL: '/bin/sh' };
    super(spawn('script', ['--quiet', '--return', '--command', script, '/dev/null'], { ...options, env }));
  }

  type(keys: string): void {
    this.child.stdin.write(keys);
  }

  async resize(rows: number, columns: number): Promise<void> {
    const [device] = await this.shows(/^\/dev\/pts\/\d+/);
    execFileSync('stty', ['-F', device, 'rows', String(rows), 'cols', String(columns)]);
  }
}

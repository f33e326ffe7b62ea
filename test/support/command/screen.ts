/** Shows what a command leaves on a terminal. */
import { spawn, type SpawnOptionsWithoutStdio } from 'node:child_process';
import { Terminal } from '@xterm/headless';
import { quote } from '../../../core/ssh/shell';
import { Running } from './terminal';

const SIZE = { cols: 80, rows: 24 };

/** A command on a terminal of 80 columns and 24 rows. */
export class OnScreen extends Running {
  constructor(words: readonly string[], options: SpawnOptionsWithoutStdio) {
    const script = `stty rows ${SIZE.rows} cols ${SIZE.cols}; exec ${words.map(quote).join(' ')}`;
    const env = { ...options.env, SHELL: '/bin/sh', TERM: 'xterm' };
    super(spawn('script', ['--quiet', '--return', '--command', script, '/dev/null'], { ...options, env }));
  }

  /** Waits for the end, and returns the screen with its scrollback. `↩` marks a line that the terminal had to break. */
  async finalScreen(): Promise<string> {
    const status = await this.status;
    const terminal = new Terminal({ ...SIZE, allowProposedApi: true });
    await new Promise<void>((resolve) => {
      terminal.write(this.text, resolve);
    });
    const { active } = terminal.buffer;
    const lines = Array.from({ length: active.length }, (_, index) => active.getLine(index));
    const text = lines.map((line) => `${line?.isWrapped ? '↩' : ''}${line?.translateToString(true)}`).join('\n');
    return `${text.trimEnd()}\n[exit ${status}]\n`;
  }
}

import { execFileSync, spawn, type ChildProcess } from 'node:child_process';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { needs } from '../support/needs';

needs('go');

/** Builds the visualizer with the settings of its image, and returns the path of the program. */
export function buildVisualizer(folder: string): string {
  const program = join(folder, 'visualizer');
  execFileSync('go', ['build', '-o', program, '.'], {
    cwd: join(__dirname, '../../stacks/visualizer/visualizer'),
    env: { ...process.env, CGO_ENABLED: '0' },
  });
  return program;
}

/** A visualizer that runs on a free port of this computer. */
export interface RunningVisualizer {
  url: string;
  process: ChildProcess;
}

/** @param settings additional environment variables */
export async function startVisualizer(
  program: string,
  socket: string,
  settings: Record<string, string> = {},
): Promise<RunningVisualizer> {
  const child = spawn(program, ['-listen', '127.0.0.1:0', '-socket', socket], {
    stdio: ['ignore', 'pipe', 'inherit'],
    env: { ...process.env, ...settings },
  });
  for await (const line of createInterface({ input: child.stdout })) {
    const address = /serving on (\S+),/.exec(line)?.[1];
    if (address) return { url: `http://${address}/`, process: child };
  }
  throw new Error('the visualizer ended before it served; see its error above');
}

/** Measures runs without changes, beside those of an empty program. */
import * as path from 'node:path';
import { Installation } from '../../test/support/installation';
import { type Again } from './figures';
import { createEmptyProject, IDLE_FOLDER } from './projects';
import { pulumi } from './pulumi';
import { type BenchEnvironment, type Context } from './ways';

const UP = ['up', '--yes'];

/** Runs the commands in turns, so that other work on the computer slows all of them alike. @returns seconds of each run */
export async function measureAgain(
  context: Context,
  environment: BenchEnvironment,
  repetitions: number,
): Promise<Record<Again, number[]>> {
  const empty = new Installation();
  const options = { environment: 'empty', folder: empty.folder, stateFolder: empty.folder, limitSeconds: 120 };
  const idle = { ...options, environment: 'idle', folder: path.join(empty.folder, IDLE_FOLDER) };
  const commands: Record<Again, () => Promise<number>> = {
    empty: () => pulumi(context, [...UP, '--expect-no-changes'], options),
    idle: () => pulumi(context, [...UP, '--expect-no-changes'], idle),
    up: () => environment.again(UP),
    command: () => environment.againByCommand(),
    preview: () => environment.again(['preview']),
    upSkipPreview: () => environment.again([...UP, '--skip-preview']),
  };
  const seconds: Record<Again, number[]> = { empty: [], idle: [], up: [], command: [], preview: [], upSkipPreview: [] };
  try {
    await createEmptyProject(empty, context.project);
    for (const project of [options, idle]) {
      await pulumi(context, ['stack', 'init'], project);
      await pulumi(context, UP, project);
    }
    for (let repetition = 0; repetition < repetitions; repetition++) {
      for (const name of Object.keys(commands) as Again[]) seconds[name].push(await commands[name]());
      const shown = Object.entries(seconds).map(([name, runs]) => `${name} ${runs.at(-1)?.toFixed(1) ?? ''} s`);
      context.say(`without changes: ${shown.join(', ')}`);
    }
    return seconds;
  } finally {
    empty.remove();
  }
}

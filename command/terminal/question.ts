/** The question before a command removes or stops something, in environments with `confirm`. */
import { createInterface } from 'node:readline';
import { Option } from 'commander';
import { isPackaged } from '../../core/command-line';
import { withFix } from '../../core/errors';

export function yesOption(): Option {
  return new Option('-y, --yes', 'do not ask, even if the environment has confirm: true');
}

/** Returns what a user adds to a command to skip the question. */
export function yesFlag(): string {
  return isPackaged() ? '--yes' : 'YES=1';
}

/**
 * Shows what a command is about to do, and waits for the user to type the environment's name: `yes` is typed by habit,
 * also in the wrong environment.
 * @throws Error for any other answer, or without a terminal
 */
export async function confirm(environment: string, consequences: string): Promise<void> {
  console.error(`${consequences}\n`);
  if (!process.stdin.isTTY || !process.stderr.isTTY) {
    throw new Error(
      withFix(
        `${environment} has confirm: true, and there is no terminal to ask on`,
        `to agree, add ${yesFlag()} to the command`,
      ),
    );
  }
  process.stderr.write(`To continue, type the name of the environment (${environment}): `);
  if ((await readLine()).trim() !== environment) throw new Error('not confirmed, so nothing was removed or stopped');
}

/** Returns an empty line after Ctrl-D. */
async function readLine(): Promise<string> {
  const lines = createInterface({ input: process.stdin });
  const line = await new Promise<string>((resolve) => {
    lines.once('line', resolve).once('close', () => {
      resolve('');
    });
  });
  lines.close();
  return line;
}

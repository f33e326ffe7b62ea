/** Questions to the user, such as the one before a command removes or stops something. */
import { createInterface } from 'node:readline';
import { Option } from 'commander';
import { Failure } from '../../core/errors';
import { printError } from './print';

export function yesOption(): Option {
  return new Option('-y, --yes', 'agree beforehand, as a script has to');
}

export const AGREE_FIX = 'to agree, add --yes to the command';

/**
 * Shows what a command is about to do, and waits for the user to type the environment's name: `yes` is typed by habit,
 * also in the wrong environment.
 * @param reason why it asks
 * @param fixes what to do if there is no terminal, the best way first
 * @throws Error for any other answer, or without a terminal
 */
export async function confirm(
  environment: string,
  consequences: string,
  reason = 'this needs your agreement',
  fixes: [string, ...string[]] = [AGREE_FIX],
): Promise<void> {
  printError(`${consequences}\n`);
  if (!canAsk()) throw new Failure({ cause: `${reason}, and there is no terminal to ask on`, fix: fixes });
  process.stderr.write(`To continue, type the name of the environment (${environment}): `);
  if ((await readLine())?.trim() !== environment) throw new Error('not confirmed, so nothing was changed');
}

export function canAsk(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

/** Asks until the user types one of the choices or its beginning, or nothing for `likely`. @throws Error after Ctrl-D */
export async function choose<Choice extends string>(
  question: string,
  choices: readonly Choice[],
  likely?: Choice,
): Promise<Choice> {
  printError(`\n${question}`);
  for (;;) {
    process.stderr.write(`${choices.join(', ')}?${likely === undefined ? '' : ` [${likely}]`} `);
    const answer = (await readLine())?.trim().toLowerCase();
    if (answer === undefined) throw new Error('no answer, so nothing was changed');
    const chosen = answer === '' ? likely : choices.find((choice) => choice.startsWith(answer));
    if (chosen !== undefined) return chosen;
  }
}

/** Returns undefined after Ctrl-D. */
async function readLine(): Promise<string | undefined> {
  const lines = createInterface({ input: process.stdin });
  const line = await new Promise<string | undefined>((resolve) => {
    lines.once('line', resolve).once('close', () => {
      resolve(undefined);
    });
  });
  lines.close();
  return line;
}

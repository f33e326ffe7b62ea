/** Says what a command waits for, once it takes longer than usual. */
import { listFirst } from '../../core/text/list-first';
import { isTerminal, printError } from './print';

/** A healthy swarm answers within this time. */
const QUIET_MILLISECONDS = 3000;

const MAX_NAMES = 5;

/** Prints `waiting for node2`, but only on a terminal. A log gets the same names with the command's result. */
export function printWait(awaited: string): void {
  if (isTerminal(process.stderr)) printError(`waiting for ${awaited}`);
}

/**
 * Awaits `work`, and meanwhile reports every few seconds what it is waiting for.
 * @param awaited returns the things that the work waits for now
 * @param tell gets them as one text, whenever they have changed
 */
export async function tellingOfWait<T>(work: Promise<T>, awaited: () => string[], tell = printWait): Promise<T> {
  let told = '';
  const timer = setInterval(() => {
    const text = listFirst(awaited(), MAX_NAMES);
    if (text !== '' && text !== told) tell(text);
    told = text;
  }, QUIET_MILLISECONDS);
  return work.finally(() => {
    clearInterval(timer);
  });
}

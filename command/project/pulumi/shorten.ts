/**
 * Shortens the screen of `--verbose` for logs. Without a terminal, Pulumi prints a line for each status of each step.
 */
import { createInterface } from 'node:readline';
import { stripVTControlCharacters } from 'node:util';

/** Lines that only show progress. */
const IN_PROGRESS = [
  // As in ` +  swarm:index:Engine n1 creating (3s) installing`.
  /^[ +~=<>-]{3} \S+:\S+ [^(]+ \w+ing( replacement| original)? \(\d[\d.]*s\)/,
  /^[ +~=<>-]{3} pulumi:pulumi:Stack \S+ running\b/,
  /^@ \w+ing.*\.$/,
];
const PROBLEM = /\b(warning|error): |\*\*\w+ failed\*\*/;

/** A long step shows its status after this time without output. */
const QUIET_MS = 30_000;

/** Prints Pulumi's output with one line for each step, when it ends. Warnings, errors and all other lines stay. */
export function printSteps(output: NodeJS.ReadableStream): void {
  let unprintedStatus: string | undefined;
  const print = (line: string): void => {
    console.log(line);
    unprintedStatus = undefined;
    timer.refresh();
  };
  const timer = setInterval(() => {
    if (unprintedStatus !== undefined) print(unprintedStatus);
  }, QUIET_MS).unref();
  createInterface({ input: output })
    .on('line', (line) => {
      const plain = stripVTControlCharacters(line);
      const isOnlyProgress = IN_PROGRESS.some((pattern) => pattern.test(plain)) && !PROBLEM.test(plain);
      // `@ updating....` names no step, so it doesn't replace the status of one.
      const namesStep = !plain.startsWith('@');
      if (!isOnlyProgress) print(line);
      else if (unprintedStatus === undefined || namesStep) unprintedStatus = line;
    })
    .on('close', () => {
      clearInterval(timer);
    });
}

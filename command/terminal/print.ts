/** Prints messages: wrapped and coloured on a terminal, and as plain, whole lines in a log. */
import { stripVTControlCharacters, styleText } from 'node:util';
import { printable } from '../../core/text/printable';
import { splitTables } from './tables';
import { wrap } from './wrap';

/** The words that get a colour. */
const COLOURED = [
  ['red', /^error:|(?<=^ {2})(failed|-\+?)(?= )/gm],
  ['green', /(?<=^ {2})(done|\+)(?= )|(?<=^\S+: )healthy/gm],
  ['yellow', /^warning:|(?<=^ {2})(skipped|stopped|~)(?= )|(?<=^\S+: )unhealthy/gm],
] as const;

type Output = Pick<NodeJS.WriteStream, 'isTTY' | 'columns'>;

export function print(text: string): void {
  console.log(formatFor(process.stdout, text));
}

export function printError(text: string): void {
  console.error(formatFor(process.stderr, text));
}

/** False also for the terminal that some CI systems imitate, which can't move its cursor. */
export function isTerminal({ isTTY, columns }: Output): boolean {
  return isTTY && columns > 0 && process.env.TERM !== 'dumb';
}

/** Escapes control characters, as a text may quote the log of a container. */
export function formatFor(output: Output, text: string): string {
  const lines = stripVTControlCharacters(text).replaceAll('\t', '    ').split(/\r?\n/);
  const plain = lines.map(printable).join('\n');
  if (!isTerminal(output)) return plain;
  const wrapped = wrap(splitTables(plain, output.columns), output.columns);
  if (process.env.NO_COLOR) return wrapped;
  return COLOURED.reduce(
    (all, [colour, words]) => all.replaceAll(words, styleText(colour, '$&', { validateStream: false })),
    wrapped,
  );
}

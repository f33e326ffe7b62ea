/**
 * A takeover is an environment's first run on a swarm that exists already. A "harm" is something that this run would
 * change there, such as a lost label or a removed service. This file formats harms for the message that refuses the
 * run.
 */
import { printable } from '../../text/printable';
import { grouped } from '../../records';

export interface Harm {
  /** The entry of the environment file that causes it, such as `node node1` or `stack web`. */
  entry: string;
  /** What the run would do, as a phrase: `drop the label disk=ssd`. */
  effect: string;
  /** The lines with which the user prevents it. Empty if it only follows from an earlier harm, whose lines do that. */
  keep: readonly string[];
}

/** Lists harms under their entries, each with the lines that prevent it. */
export function harmsText(harms: readonly Harm[]): string {
  const sections = [...grouped(harms, ({ entry }) => entry)].map(([entry, entryHarms]) => [
    `  ${entry}`,
    ...entryHarms.flatMap(({ effect, keep }) => [
      `    would ${effect}`,
      ...keep.map((line) => `      to keep: ${line}`),
    ]),
  ]);
  return sections.flat().join('\n');
}

/** Returns a text as a value in YAML, in quotes unless it would be read as this very text. */
export function yamlText(text: string): string {
  const isPlain = /^[a-z][\w./-]*$/i.test(text) && !/^(true|false|yes|no|on|off|y|n|null)$/i.test(text);
  return isPlain ? text : printable(JSON.stringify(text));
}

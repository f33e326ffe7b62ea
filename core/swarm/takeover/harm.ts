/** Describes how a takeover would change the nodes and stacks of an existing swarm. */
import { printable } from '../../text/printable';
import { grouped } from '../../records';

export interface Harm {
  /** The entry of the environment file that causes it, such as `node node1` or `stack web`. */
  entry: string;
  /** What the run would do, as a phrase: `drop the label disk=ssd`. */
  effect: string;
  /** What to write to prevent it. Empty for a consequence of the effects before it. */
  keep: readonly string[];
}

/** Lists harms under their entries, each with the lines that prevent it. */
export function harmsText(harms: readonly Harm[]): string {
  const sections = [...grouped(harms, ({ entry }) => entry)].map(([entry, own]) => [
    `  ${entry}`,
    ...own.flatMap(({ effect, keep }) => [`    would ${effect}`, ...keep.map((line) => `      to keep: ${line}`)]),
  ]);
  return sections.flat().join('\n');
}

/** Returns a text as a value in YAML, in quotes unless it would be read as this very text. */
export function yamlText(text: string): string {
  const isPlain = /^[a-z][\w./-]*$/i.test(text) && !/^(true|false|yes|no|on|off|y|n|null)$/i.test(text);
  return isPlain ? text : printable(JSON.stringify(text));
}

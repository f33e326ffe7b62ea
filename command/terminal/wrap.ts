/** Breaks lines between words, so that a terminal doesn't break them within a word. */

/** What a continuation line is indented by: the line's own indentation, with a label or the state of a step. */
const HANGING = /^ *((fix|now): |(done|failed|skipped|stopped|note|\.\.\.|[-+~]|-\+) +)?/;

/** A command after a colon, up to the end of its clause. It stays on one line, so that it can be copied. */
const COMMAND = /(?<=^|: )(npx|docker|setup\/command|make(?= [a-z]+ [A-Z]+=)) [^;,]*[^ ]*/;

/** A word or a command, with the spaces before it. */
const WORD = new RegExp(` *(${COMMAND.source}|[^ ]+)`, 'g');

/** Words that are longer than a line stay whole. */
export function wrap(text: string, columns: number): string {
  return text.replaceAll(/.+/g, (line) => (line.length <= columns ? line : wrapLine(line, columns)));
}

function wrapLine(line: string, columns: number): string {
  const [start = '', label] = HANGING.exec(line) ?? [];
  const indentation = ' '.repeat(Math.min(start.length + (label === undefined ? 2 : 0), columns / 2));
  const lines: string[] = [];
  let current = start;
  for (const word of line.slice(start.length).trimEnd().match(WORD) ?? []) {
    if (current === start || current.length + word.length <= columns) current += word;
    else {
      lines.push(current);
      current = indentation + word.trimStart();
    }
  }
  return [...lines, current].join('\n');
}

/**
 * Parses `.env` files as docker compose does. They have quotes, comments and variables, unlike the `env_file` of a service
 * for docker stack deploy. Source: Compose specification, "Env_file format" in 05-services.md.
 */

/** A variable, or a problem that quotes nothing of the file, at a line counted from 1. */
export type DotenvEntry = { line: number } & (Assignment | { problem: string });

interface Assignment {
  name: string;
  /** True for a name alone on its line. */
  isBare?: true;
  /** The value in the syntax of compose files, where `$$` is a dollar sign. */
  template: string;
}

/** What precedes the next name: spaces, empty lines and a comment. */
const GAP = /\s+|#[^\n]*/y;
/** The start of an entry: `A=`, `export A = `, `A: `, or `A` alone on its line. Captures the name and separator. */
const NAME = /(?:export[ \t]+)?([\p{L}\p{N}_.[\]-]+)[ \t\u00a0]*(?:([=:])[ \t\u00a0]*|(?=\n|$))/uy;

/** Lists the variables of a file. A name without a value sets nothing, and is left out. */
export function parseDotenv(written: string): DotenvEntry[] {
  return parseWithBareNames(written).filter((entry) => !('isBare' in entry));
}

/** Lists the variables of a file. A name without a value stands for the variable of that name. */
export function parseWithBareNames(written: string): DotenvEntry[] {
  const text = written.replaceAll(/\r\n?/g, '\n');
  const entries: DotenvEntry[] = [];
  let line = 1;
  for (let position = 0; position < text.length;) {
    const gap = matchAt(GAP, text, position);
    const { end, entry } = gap ? { end: position + gap[0].length, entry: undefined } : readEntry(text, position);
    if (entry) entries.push({ line, ...entry });
    for (; position < end; position += 1) if (text[position] === '\n') line += 1;
  }
  return entries;
}

function matchAt(pattern: RegExp, text: string, position: number): RegExpExecArray | null {
  const sticky = new RegExp(pattern);
  sticky.lastIndex = position;
  return sticky.exec(text);
}

function readEntry(text: string, start: number): { end: number; entry?: Assignment | { problem: string } } {
  const [head, name = '', separator] = matchAt(NAME, text, start) ?? [];
  if (head === undefined)
    return {
      end: endOfLine(text, start),
      entry: { problem: 'not a variable; write NAME=value, or # before a comment' },
    };
  const from = start + head.length;
  if (separator === undefined) return { end: from, entry: { name, template: '', isBare: true } };
  const quote = text[from];
  if (quote !== '"' && quote !== "'") {
    const end = endOfLine(text, from);
    const [value = ''] = text.slice(from, end).split(' #', 1);
    return { end, entry: { name, template: value.trimEnd() } };
  }
  const close = closingQuote(text, from);
  if (close === -1) return { end: text.length, entry: { problem: 'a quote is not closed' } };
  const value = text.slice(from + 1, close);
  return { end: close + 1, entry: { name, template: quote === '"' ? doubleQuoted(value) : singleQuoted(value) } };
}

function endOfLine(text: string, from: number): number {
  const end = text.indexOf('\n', from);
  return end === -1 ? text.length : end;
}

function closingQuote(text: string, open: number): number {
  for (let position = open + 1; position < text.length; position += text[position] === '\\' ? 2 : 1)
    if (text[position] === text[open]) return position;
  return -1;
}

/** In single quotes, `\'` is the only escape. A dollar sign is text, so it is doubled for the template. */
function singleQuoted(value: string): string {
  return value.replaceAll(/\\[^]|\$/g, (found) => (found === "\\'" ? "'" : found.replace('$', '$$$$')));
}

const ESCAPES: Readonly<Record<string, string>> = {
  a: '\u0007',
  b: '\b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
  '"': '"',
  '\\': '\\',
  $: '$$',
};

function doubleQuoted(value: string): string {
  return value.replaceAll(/\\([^])/g, (whole, letter: string) => ESCAPES[letter] ?? whole);
}

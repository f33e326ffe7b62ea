/**
 * Creates Markdown in which only text of this program is formatted. All other text may come from the author of a pull
 * request, so it is shown as code: GitHub and GitLab don't format code, link from it, or notify people mentioned in it.
 */
import { listFirst } from '../../core/text/list-first';

/** Number of list entries to show before the rest is only counted. */
const LONGEST_LIST = 10;

type Interpolated = string | number | readonly string[];

/** Template tag that inserts texts as code, numbers as they are, and lists separated by commas. */
export function md(words: TemplateStringsArray, ...values: readonly Interpolated[]): string {
  return words.map((word, index) => word + (index < values.length ? inserted(values[index] ?? '') : '')).join('');
}

function inserted(value: Interpolated): string {
  if (typeof value === 'number') return String(value);
  if (typeof value === 'string') return codeSpan(value);
  return listFirst(value.map(codeSpan), LONGEST_LIST);
}

/**
 * Formats inline code. The fence is longer than any run of backticks in the text, so that nothing in it can end the
 * code.
 */
export function codeSpan(text: string): string {
  const line = text.replaceAll(/\s+/g, ' ');
  const fence = '`'.repeat(longestRun(line) + 1);
  // Markdown removes one space at each end; it separates the fence from backticks in the text.
  const room = line === '' || /^[ `]|[ `]$/.test(line) ? ' ' : '';
  return `${fence}${room}${line}${room}${fence}`;
}

/** Formats a code block. @param language for syntax highlighting, such as `diff` */
export function codeBlock(text: string, language = ''): string {
  const fence = '`'.repeat(Math.max(3, longestRun(text) + 1));
  return `${fence}${language}\n${text}\n${fence}`;
}

function longestRun(text: string): number {
  return Math.max(0, ...[...text.matchAll(/`+/g)].map(([run]) => run.length));
}

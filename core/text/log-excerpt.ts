/** Chooses the lines of a log that an error quotes. */

/** Enough lines to show the reason of a failure, and few enough to keep a table on the screen visible. */
const LAST_LINES = 5;

/**
 * Matches a line with a word such as "error". Indented lines don't count: they are the frames of stack traces, whose
 * names may have the same words.
 */
const ERROR_LINE = /^(?!\s).*(error|exception|fatal|panic|panicked)\b/i;

/**
 * Returns the last lines of a log. If the last error is further up, the excerpt begins with that line and the line
 * after it, which says where the error happened.
 */
export function logExcerpt(log: string): string[] {
  if (log.trim() === '') return [];
  const lines = log.replace(/^\n+/, '').trimEnd().split('\n');
  const start = Math.max(0, lines.length - LAST_LINES);
  const error = lines.findLastIndex((line) => ERROR_LINE.test(line));
  if (error === -1 || error >= start) return lines.slice(start);
  const afterError = error + 2;
  if (afterError >= start) return lines.slice(error);
  return [...lines.slice(error, afterError), '…', ...lines.slice(start)];
}

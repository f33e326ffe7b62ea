/** Chooses the lines of a log that an error quotes. */

/** Enough for the reason, few enough to keep a table visible. */
const LAST_LINES = 5;

/** Stack traces indent their frames, whose names may have the same words. */
const ERROR_LINE = /^(?!\s).*(error|exception|fatal|panic|panicked)\b/i;

/** Returns the last lines. If the last error is further up, it comes first, with its next line: that says where it happened. */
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

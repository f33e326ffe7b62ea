/** Chooses the lines of a log that an error quotes. */

/** Enough for the reason, few enough to keep a table visible. */
const LAST_LINES = 5;

/** Stack traces indent their frames, whose names may have the same words. */
const ERROR_LINE = /^(?!\s).*(error|exception|fatal|panic|panicked)\b/i;

/** Returns the last lines, after the last line that names an error if that is further up. */
export function logExcerpt(log: string): string[] {
  if (log.trim() === '') return [];
  const lines = log.replace(/^\n+/, '').trimEnd().split('\n');
  const start = Math.max(0, lines.length - LAST_LINES);
  const error = lines.findLastIndex((line) => ERROR_LINE.test(line));
  if (error === -1 || error >= start) return lines.slice(start);
  if (error === start - 1) return lines.slice(error);
  return [...lines.slice(error, error + 1), '…', ...lines.slice(start)];
}

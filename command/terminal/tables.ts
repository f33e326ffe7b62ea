/** Fits tables into a terminal. Wrapped rows would lose their columns. */
import { align } from '../../core/text/columns';

/** A line of headings in capitals, and the lines up to the next empty one. */
const TABLE = /^[A-Z][A-Z ]* {2}[A-Z][A-Z ]*(\n.+)+/gm;

/** Moves the columns that don't fit into a further table, which repeats the first column. */
export function splitTables(text: string, width: number): string {
  return text.replaceAll(TABLE, (table) => {
    const lines = table.split('\n');
    // The headings give the columns' positions. The text is left alone unless every line has a gap before each column.
    const starts = [...(lines[0] ?? '').matchAll(/(?<=^| {2})\S/g)].map(({ index }) => index);
    const isRow = (line: string): boolean =>
      starts.slice(1).every((start) => line.slice(start - 2, start).trim() === '');
    if (!lines.every(isRow)) return table;
    const rows = lines.map((line) => starts.map((start, column) => line.slice(start, starts[column + 1]).trimEnd()));
    return splitRows(rows, starts.length, width);
  });
}

function splitRows(rows: readonly string[][], columns: number, width: number): string {
  const firstColumns = (count: number): string => align(rows.map((row) => row.slice(0, count)));
  const isTooWide = (text: string): boolean => text.split('\n').some(({ length }) => length > width);
  let count = columns;
  while (count > 2 && isTooWide(firstColumns(count))) count--;
  if (count === columns) return align(rows);
  const rest = rows.map((row) => [...row.slice(0, 1), ...row.slice(count)]);
  return `${firstColumns(count)}\n\n${splitRows(rest, columns - count + 1, width)}`;
}

/** Formats the findings of preflight as a table for a terminal. */
import { grouped } from '../../records';
import { type PreflightFinding, type Severity } from './machine';

/**
 * Maximum width of each column in characters. With the four that the Pulumi CLI adds, a row fits a terminal that is 130
 * characters wide.
 */
const WIDTHS = { machine: 22, what: 33, why: 33, fix: 33 };

/** Maximum number of rows. More would not help, and the length of an error message is limited. */
const MAX_ROWS = 40;

const ORDER: readonly Severity[] = ['error', 'warning', 'note'];

type Row = Record<keyof typeof WIDTHS, string>;

/** Formats findings as a table: errors first, and one row for findings that several machines share. */
export function findingsTable(findings: readonly PreflightFinding[]): string {
  const rows = ORDER.flatMap((severity) => rowsOf(findings.filter((finding) => finding.severity === severity)));
  const shown = rows.slice(0, MAX_ROWS);
  const header: Row = { machine: 'MACHINE', what: 'FINDING', why: 'WHY IT MATTERS', fix: 'WHAT TO DO' };
  const widths = columnWidths([header, ...shown]);
  const lines = [header, ...shown].flatMap((row) => rowLines(row, widths));
  const more = rows.length - shown.length;
  return [
    ...lines,
    ...(more > 0 ? [`and ${more} more`] : []),
    ...commandLines(findings),
    ...findings.flatMap(settingLines),
  ].join('\n');
}

/** Returns the commands of findings, to stand below the table: its columns would wrap them. */
function commandLines(findings: readonly PreflightFinding[]): string[] {
  return [...grouped(findings, ({ commands = '' }) => commands)].flatMap(([commands, alike]) => {
    const heading = `On ${alike.map(({ subject }) => subject).join(', ')}, as root:`;
    return commands === '' ? [] : ['', heading, commands.replaceAll(/^/gm, '  ')];
  });
}

function settingLines({ subject: machine, settings }: PreflightFinding): string[] {
  return settings
    ? ['', `For the node ${machine} in the environment file:`, ...settings.map((line) => `  ${line}`)]
    : [];
}

/** Counts the findings of a severity: `3 errors`. */
export function countOf(findings: readonly PreflightFinding[], severity: Severity): string {
  const count = findings.filter((finding) => finding.severity === severity).length;
  return `${count} ${severity}${count === 1 ? '' : 's'}`;
}

function rowsOf(findings: readonly PreflightFinding[]): Row[] {
  const machines = new Map<string, { finding: PreflightFinding; names: string[] }>();
  for (const finding of findings) {
    const { cause, why, fix } = finding;
    const key = JSON.stringify([cause, why, fix]);
    const row = machines.get(key) ?? { finding, names: [] };
    row.names.push(finding.subject);
    machines.set(key, row);
  }
  return [...machines.values()].map(({ finding: { severity, cause, why, fix }, names }) => ({
    machine: names.join(', '),
    what: `${severity}: ${cause}`,
    why,
    fix,
  }));
}

function columnWidths(rows: readonly Row[]): typeof WIDTHS {
  const widths = Object.entries(WIDTHS).map(([column, most]) => {
    const longest = Math.max(...rows.map((row) => row[column as keyof Row].length));
    return [column, Math.min(most, longest)] as const;
  });
  return Object.fromEntries(widths) as typeof WIDTHS;
}

function rowLines(row: Row, widths: typeof WIDTHS): string[] {
  const columns = Object.keys(WIDTHS) as (keyof Row)[];
  const cells = columns.map((column) => wrapped(row[column], widths[column]));
  const height = Math.max(...cells.map(({ length }) => length));
  return Array.from({ length: height }, (_, line) =>
    columns
      .map((column, index) => (cells[index]?.[line] ?? '').padEnd(widths[column]))
      .join('  ')
      .trimEnd(),
  );
}

/** Wraps text at the width of a column. Longer words, such as fingerprints, stay whole, so that they can be copied. */
function wrapped(text: string, width: number): string[] {
  const lines: string[] = [];
  for (const word of text.split(/\s+/)) {
    const last = lines.at(-1);
    if (last !== undefined && last.length + 1 + word.length <= width) lines[lines.length - 1] = `${last} ${word}`;
    else lines.push(word);
  }
  return lines;
}

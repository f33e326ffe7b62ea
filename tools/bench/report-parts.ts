/** Shared parts of the report. */
import { type Origin } from './figures';

/** Describes computer and time of a measurement in a sentence. */
export function originLine({ date, processor, cores, memoryGigabytes, kernel, pulumi, node, load }: Origin): string {
  return (
    `Measured ${date} on ${String(cores)} cores of ${processor}, ${memoryGigabytes.toFixed(0)} GB of memory, Linux ` +
    `${kernel}, Pulumi ${pulumi}, Node.js ${node}; load average when it began: ${load.toFixed(1)}.`
  );
}

/** Formats a row of the table of targets: measured value, target, and whether it was reached. */
export function row(title: string, value: number | undefined, unit: string, target?: number, digits = 1): string[] {
  const limit = target === undefined ? '' : `≤ ${String(target)}${unit}`;
  if (value === undefined) return [title, 'not measured', limit, ''];
  const verdict = target === undefined ? '' : value <= target ? 'met' : '**missed**';
  return [title, `${value.toFixed(digits)}${unit}`, limit, verdict];
}

/** Formats a Markdown table whose columns are right-aligned, except for the first. */
export function table(head: string[], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map((_, column) => (column === 0 ? '---' : '---:'))), ...rows.map(line)].join('\n');
}

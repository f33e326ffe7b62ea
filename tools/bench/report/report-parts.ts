/** Shared parts of the sections in docs/measurements.md. */
import { type Origin } from '../figures';

/** Describes the computer and the day of a measurement in a sentence. */
export function originLine({ date, processor, cores, memoryGigabytes, kernel, pulumi, node }: Origin): string {
  return (
    `Measured on ${date} with ${cores} cores of ${processor}, ${memoryGigabytes.toFixed(0)} GB, Linux ${kernel}, ` +
    `Pulumi ${pulumi}, Node.js ${node}.`
  );
}

export function list(items: readonly string[]): string {
  return items.map((item) => `- ${item}`).join('\n');
}

/** Formats a Markdown table whose columns are right-aligned, except for the first. */
export function table(head: string[], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map((_, column) => (column === 0 ? '---' : '---:'))), ...rows.map(line)].join('\n');
}

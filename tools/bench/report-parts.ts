/** Shared parts of the sections in docs/measurements.md. */
import { type Origin } from './figures';

/** Describes computer and time of a measurement in a sentence. */
export function originLine({ date, processor, cores, memoryGigabytes, kernel, pulumi, node, load }: Origin): string {
  return (
    `Measured ${date}: ${cores} cores of ${processor}, ${memoryGigabytes.toFixed(0)} GB, Linux ${kernel}, ` +
    `Pulumi ${pulumi}, Node.js ${node}, initial load ${load.toFixed(1)}.`
  );
}

/** Formats a value with its target, an upper limit, and whether it was met. Without a unit, it is a ratio. */
export function judged(value: number, target: number, unit = '', digits = unit === '' ? 2 : 1): string {
  return `${value.toFixed(digits)}${unit} (target ${target}${unit}: ${value <= target ? 'met' : '**missed**'})`;
}

/** Lists the seconds of single runs. */
export function each(seconds: readonly number[]): string {
  return seconds.map((value) => value.toFixed(1)).join(', ');
}

export function list(items: readonly string[]): string {
  return items.map((item) => `- ${item}`).join('\n');
}

/** Formats a Markdown table whose columns are right-aligned, except for the first. */
export function table(head: string[], rows: string[][]): string {
  const line = (cells: string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map((_, column) => (column === 0 ? '---' : '---:'))), ...rows.map(line)].join('\n');
}

/** A feature beside the plain way of doing the same. */
import { median, orderOf } from '../figures';
import { type Context } from '../ways';

/** A row of the table of ratios. */
export interface Comparison {
  /** Such as "`backup` without changes". */
  feature: string;
  /** Such as "30,000 files". */
  size: string;
  /** What the feature is compared with, such as "`restic backup`". */
  plainWay: string;
  ours: number;
  plain: number;
  /** Of both figures. Default: seconds. */
  unit?: string;
}

export type Feature = (context: Context, rounds: number) => Promise<Comparison[]>;

/** Measures both ways in alternating rounds, and returns their medians. */
export async function compare(
  { say }: Context,
  rounds: number,
  row: Omit<Comparison, 'ours' | 'plain'>,
  ways: Record<'ours' | 'plain', () => Promise<number>>,
): Promise<Comparison> {
  const figures = { ours: [] as number[], plain: [] as number[] };
  for (const next of orderOf(rounds)) {
    const way = next === 'script' ? 'plain' : 'ours';
    const figure = await ways[way]();
    figures[way].push(figure);
    say(`${row.feature}, ${row.size}, ${way}: ${figure.toFixed(2)}`);
  }
  return { ...row, ours: median(figures.ours), plain: median(figures.plain) };
}

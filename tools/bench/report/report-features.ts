/** The table of ratios. A part of the benchmark replaces the rows of its own features. */
import { type Comparison } from '../features/comparison';
import { type Origin } from '../figures';
import { section } from './page';
import { originLine, table } from './report-parts';

const TITLE = 'Beside the plain way';
const HEAD = ['feature', 'size', 'plain way', 'ours', 'plain', 'ratio'];

/** @param page the page so far */
export function featuresSection(
  page: string,
  origin: Origin,
  rounds: number,
  comparisons: readonly Comparison[],
): string {
  const rows = Map.groupBy(rowsIn(page), ([feature]) => feature);
  for (const [feature, measured] of Map.groupBy(comparisons.map(rowOf), ([name]) => name)) rows.set(feature, measured);
  return section(TITLE, [
    'The installed package and the plain way work on the same lab machines with the same data, in turn. A ratio below 1 ' +
      'means that the package needs less. Previewed stacks have five services, a volume, configs, a secret and a site each.',
    `${originLine(origin)} ${rounds === 1 ? 'Single runs' : `Medians of ${rounds} alternating rounds`}.`,
    table(HEAD, [...rows.values()].flatMap(namedOnce)),
  ]);
}

function rowOf({ feature, size, plainWay, ours, plain, unit = 's' }: Comparison): string[] {
  const show = (figure: number): string => `${figure.toFixed(figure < 100 ? 1 : 0)} ${unit}`;
  return [feature, size, plainWay, show(ours), show(plain), (ours / plain).toFixed(2)];
}

/** Leaves the feature and its plain way out of all its rows but the first. */
function namedOnce(rows: readonly string[][]): string[][] {
  return rows.map((row, index) => (index === 0 ? row : row.with(0, '').with(2, '')));
}

function rowsIn(page: string): string[][] {
  const text = page.split(/^## /m).find((part) => part.startsWith(`${TITLE}\n`)) ?? '';
  const lines = text.split('\n').filter((line) => line.startsWith('|'));
  let feature = '';
  return lines.slice(2).map((line) => {
    const [name, ...cells] = line
      .split('|')
      .slice(1, -1)
      .map((cell) => cell.trim());
    if (name) feature = name;
    return [feature, ...cells];
  });
}

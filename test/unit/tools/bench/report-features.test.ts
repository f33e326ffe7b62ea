import { featuresSection } from '../../../../tools/bench/report/report-features';
import { origin } from './origin';

const row = (feature: string, size: string, ours: number) => ({ feature, size, plainWay: 'tar', ours, plain: 4 });

it('a part of the benchmark replaces the rows of its features, and keeps the others in their order', () => {
  const first = featuresSection('', origin, 3, [
    row('move', '1 MB', 2),
    row('move', '10 MB', 3),
    row('backup', '1 MB', 6),
    row('backup', '10 MB', 8),
  ]);
  const second = featuresSection(`# Page\n\n${first}## Other\n\n| a |\n`, origin, 3, [row('move', '5 MB', 1)]);
  expect(second.split('\n').filter((line) => line.includes(' MB |'))).toEqual([
    '| move | 5 MB | tar | 1.0 s | 4.0 s | 0.25 |',
    '| backup | 1 MB | tar | 6.0 s | 4.0 s | 1.50 |',
    '|  | 10 MB |  | 8.0 s | 4.0 s | 2.00 |',
  ]);
});

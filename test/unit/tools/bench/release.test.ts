import { type ApplicationFigures } from '../../../../tools/bench/figures';
import { releaseSection } from '../../../../tools/bench/report/report-release';
import { origin } from './origin';

const release = (end: number) => ({ start: 1, image: 4, services: end - 1, end });
const figures = (script: number, pulumi: number): ApplicationFigures => ({
  script: [release(script)],
  pulumi: [release(pulumi)],
  unchanged: [6],
  plainUnchanged: [5],
});

it('shows each release beside the script, and their ratio', () => {
  const tiny = figures(10, 12);
  const text = releaseSection({ origin, tiny, large: tiny, far: figures(10, 15), files: tiny, shop: figures(40, 50) });
  expect(text).toContain('| **whole release** | 12.0 (10.0) | 12.0 (10.0) | 15.0 (10.0) | 12.0 (10.0) | 50.0 (40.0) |');
  expect(text).toContain('| ratio | 1.20 | 1.20 | 1.50 | 1.20 | 1.25 |');
});

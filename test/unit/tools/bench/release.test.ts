import { type ApplicationFigures } from '../../../../tools/bench/figures';
import { releaseSection } from '../../../../tools/bench/report-release';
import { origin } from './origin';

const release = (end: number) => ({ start: 1, image: 4, services: end - 1, end });
const figures = (script: number, pulumi: number): ApplicationFigures => ({
  script: [release(script)],
  pulumi: [release(pulumi)],
  confirmed: [6],
  agreed: [5],
});

it('judges the releases against their targets', () => {
  const text = releaseSection({ origin, tiny: figures(10, 12), shop: figures(40, 50) });
  expect(text).toContain('adds 2.0 s (target 3 s: met); for shop, the ratio is 1.25 (target 1: **missed**)');
  expect(text).toContain('- shop: 6.0 s, or 5.0 s with `--yes`; ratio 1.20 (target 1.3: met)');
});

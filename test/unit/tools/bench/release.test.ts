import { type ApplicationFigures } from '../../../../tools/bench/figures';
import { report } from '../../../../tools/bench/report';
import { releaseSection, releaseSectionIn, withReleaseSection } from '../../../../tools/bench/report-release';
import { origin } from './origin';

const release = (end: number) => ({ start: 1, image: 4, services: end - 1, end });
const figures = (script: number, pulumi: number): ApplicationFigures => ({
  script: [release(script)],
  pulumi: [release(pulumi)],
  confirmed: [6],
  agreed: [5],
});
const section = (shop: number): string => releaseSection({ origin, tiny: figures(10, 12), shop: figures(40, shop) });

it('judges the releases against their targets', () => {
  expect(section(50)).toMatch(
    /\| 1\.25 \| ≤ 1 \| \*\*missed\*\* \|\n.*\| 2\.0 s \| ≤ 3 s \| met \|\n.*\| 1\.20 \| ≤ 1\.3 \| met/,
  );
});

it('replaces only its own section of the page, and the other parts can keep it', () => {
  const page = withReleaseSection(withReleaseSection(report({}), section(50)), section(30));
  expect(releaseSectionIn(page)).toBe(section(30));
  expect(withReleaseSection(page, '')).toBe(report({}));
});

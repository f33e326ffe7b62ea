/** Writes the section about releases in docs/benchmarks.md, which is measured and replaced by itself. */
import { type ApplicationFigures, median, type ReleaseFigures, type ReleaseSeconds } from './figures';
import { originLine, row, table } from './report-parts';

const HEADING = '## A release of one changed file';
const SECTION = new RegExp(`^${HEADING}\\n[^]*?(?=^## )`, 'm');

const TARGETS = { shopRatio: 1, tinySeconds: 3, confirmRatio: 1.3 };

const STEPS: [title: string, seconds: (run: ReleaseSeconds) => number][] = [
  ['until Pulumi begins', ({ start }) => start],
  ['program and image', ({ start, image }) => image - start],
  ['migration and services', ({ image, services }) => services - image],
  ['end of the run, summary', ({ services, end }) => end - services],
  ['**whole release**', ({ end }) => end],
];

export function releaseSection({ origin, tiny, shop }: ReleaseFigures): string {
  const columns = [tiny.script, tiny.pulumi, shop.script, shop.pulumi];
  const steps = STEPS.map(([title, seconds]) => [
    title,
    ...columns.map((runs) => median(runs.map(seconds)).toFixed(1)),
  ]);
  const unchanged = (title: string, key: 'confirmed' | 'agreed'): string[] => [
    title,
    ...[tiny, shop].flatMap((figures) => ['', median(figures[key]).toFixed(1)]),
  ];
  const whole = (runs: ReleaseSeconds[]): number => median(runs.map(({ end }) => end));
  const each = (runs: ReleaseSeconds[]): string => runs.map(({ end }) => end.toFixed(1)).join(', ');
  const confirmRatio = ({ confirmed, agreed }: ApplicationFigures): number => median(confirmed) / median(agreed);
  const paragraphs = [
    HEADING,
    'Three machines of the lab run an application twice: from a project that `init` and `add` of the npm package have ' +
      'written, with `confirm: true`, and from `tools/bench/release-by-hand`. One file changes, and the two ways take turns. ' +
      '`pulumi-swarm up` builds on the manager and copies the image to the other nodes. The script builds there too, pushes ' +
      'to a registry, runs the migration and `docker stack deploy`, and waits until swarm has completed the update. In both, ' +
      'the new web task starts before the old one stops, new tasks have to last five seconds, and the new version has to answer.',
    'The tiny application is BusyBox’s web server. The shop is `test/support/application`: PHP with a health check, a worker, ' +
      'a migration, MariaDB and Redis. Only the project has a site with HTTPS for it, which the summary checks.',
    originLine(origin),
    table(
      ['seconds', 'tiny: script', 'tiny: `up`', 'shop: script', 'shop: `up`'],
      [...steps, unchanged('no changes', 'confirmed'), unchanged('no changes, with `--yes`', 'agreed')],
    ),
    `Medians of ${tiny.script.length} runs. Each release of the tiny application: script ${each(tiny.script)}; \`up\` ` +
      `${each(tiny.pulumi)}. Of the shop: script ${each(shop.script)}; \`up\` ${each(shop.pulumi)}.`,
    table(
      ['figure', 'measured', 'target', ''],
      [
        row('shop: `up` relative to the script', whole(shop.pulumi) / whole(shop.script), '', TARGETS.shopRatio, 2),
        row('tiny: additional time of `up`', whole(tiny.pulumi) - whole(tiny.script), ' s', TARGETS.tinySeconds),
        row('no changes, tiny: `confirm` relative to `--yes`', confirmRatio(tiny), '', TARGETS.confirmRatio, 2),
        row('no changes, shop: `confirm` relative to `--yes`', confirmRatio(shop), '', TARGETS.confirmRatio, 2),
      ],
    ),
    'Most of the difference comes before the services: Pulumi starts the program and the provider and compares the other ' +
      'resources before the build, and the services wait until the image is on all nodes. The script’s swarm pulls it only ' +
      'where a task runs.',
  ];
  return `${paragraphs.join('\n\n')}\n\n`;
}

/** Returns the section as a page has it; empty if it has none. */
export function releaseSectionIn(page: string): string {
  return SECTION.exec(page)?.[0] ?? '';
}

/** Returns the page with this section before its targets, in place of an earlier one. */
export function withReleaseSection(page: string, section: string): string {
  return page.replace(SECTION, '').replace(/^(?=## Targets$)/m, () => section);
}

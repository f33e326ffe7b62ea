/** The section about the release of one changed file. */
import { type ApplicationFigures, median, type ReleaseFigures, type ReleaseSeconds } from './figures';
import { section } from './page';
import { each, judged, list, originLine, table } from './report-parts';

const TARGETS = { shopRatio: 1, tinySeconds: 3, confirmRatio: 1.3 };

const STEPS: [title: string, seconds: (run: ReleaseSeconds) => number][] = [
  ['until Pulumi begins', ({ start }) => start],
  ['program and image', ({ start, image }) => image - start],
  ['migration and services', ({ image, services }) => services - image],
  ['end and summary', ({ services, end }) => end - services],
  ['**whole release**', ({ end }) => end],
];

const ends = (runs: ReleaseSeconds[]): number[] => runs.map(({ end }) => end);

export function releaseSection({ origin, tiny, shop }: ReleaseFigures): string {
  const columns = [tiny.script, tiny.pulumi, shop.script, shop.pulumi];
  const steps = STEPS.map(([title, seconds]) => [
    title,
    ...columns.map((runs) => median(runs.map(seconds)).toFixed(1)),
  ]);
  const shopRatio = median(ends(shop.pulumi)) / median(ends(shop.script));
  const tinySeconds = median(ends(tiny.pulumi)) - median(ends(tiny.script));
  return section('A release', [
    'One changed file is released on three lab machines, by `pulumi-swarm up` or by a script with a registry and ' +
      '`docker stack deploy`. Both build on the manager, and wait until the new tasks have lasted five seconds. “Tiny” is ' +
      'BusyBox’s web server; “shop” is PHP with a worker, a migration, MariaDB and Redis. Only `up` also checks an HTTPS site.',
    originLine(origin),
    table(['seconds', 'tiny: script', 'tiny: `up`', 'shop: script', 'shop: `up`'], steps),
    `Medians of alternating runs, in the order of the columns: ${columns.map((runs) => each(ends(runs))).join('; ')}.`,
    `For tiny, \`up\` adds ${judged(tinySeconds, TARGETS.tinySeconds, ' s')}; for shop, the ratio is ` +
      `${judged(shopRatio, TARGETS.shopRatio)}. Pulumi starts the program and the provider and compares the other ` +
      'resources before the build, and services wait until the image is copied to all nodes. The script’s swarm pulls it ' +
      'only where a task runs.',
    'Without changes, `up` with `confirm: true` takes:',
    list([`tiny: ${unchanged(tiny)}`, `shop: ${unchanged(shop)}`]),
  ]);
}

function unchanged(figures: ApplicationFigures): string {
  const [confirmed, agreed] = [median(figures.confirmed), median(figures.agreed)];
  const ratio = judged(confirmed / agreed, TARGETS.confirmRatio);
  return `${confirmed.toFixed(1)} s, or ${agreed.toFixed(1)} s with \`--yes\`; ratio ${ratio}`;
}

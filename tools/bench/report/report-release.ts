/** The section about the release of one changed file. */
import { median, type ReleaseCase, type ReleaseFigures, type ReleaseSeconds } from '../figures';
import { section } from './page';
import { list, originLine, table } from './report-parts';

const CASES: [name: ReleaseCase, description: string][] = [
  ['tiny', 'BusyBox’s web server, 2 MB.'],
  ['large', 'the same on a base of 500 MB.'],
  ['far', 'tiny, with 50 ms added to each round trip of SSH.'],
  ['files', 'tiny, with 50,000 more files of 500 MB in the context. `up` compares them all; the script skips them.'],
  ['shop', 'PHP with a worker, a migration, MariaDB and Redis. Only `up` also checks an HTTPS site.'],
];

type Step = (run: ReleaseSeconds) => number;

const whole: Step = ({ end }) => end;

const STEPS: [title: string, seconds: Step][] = [
  ['until the first step', ({ start }) => start],
  ['image', ({ start, image }) => image - start],
  ['migration and services', ({ image, services }) => services - image],
  ['verdict and summary', ({ services, end }) => end - services],
  ['**whole release**', whole],
];

export function releaseSection(figures: ReleaseFigures): string {
  const columns = CASES.map(([name]) => figures[name]);
  const steps = STEPS.map(([title, seconds]) => [
    title,
    ...columns.map(
      ({ pulumi, script }) => `${median(pulumi.map(seconds)).toFixed(1)} (${median(script.map(seconds)).toFixed(1)})`,
    ),
  ]);
  const ratios = columns.map(({ pulumi, script }) => median(pulumi.map(whole)) / median(script.map(whole)));
  return section('A release', [
    'One changed file is released on three lab machines with Docker 26, by `pulumi-swarm up` or by a script with a registry and ' +
      '`docker stack deploy`. Both build on the manager, and wait until the new tasks have lasted five seconds. ' +
      '`up` has its default, built-in SSH client; the script has OpenSSH.',
    list(CASES.map(([name, description]) => `**${name}**: ${description}`)),
    `${originLine(figures.origin)} Medians of ${figures.tiny.pulumi.length} alternating rounds.`,
    table(
      ['seconds: `up` (script)', ...CASES.map(([name]) => name)],
      [
        ...steps,
        ['ratio', ...ratios.map((ratio) => ratio.toFixed(2))],
        ['`up` without changes', ...columns.map(({ unchanged }) => median(unchanged).toFixed(1))],
        ['plain Pulumi without changes', ...columns.map(({ plainUnchanged }) => median(plainUnchanged).toFixed(1))],
      ],
    ),
    'Before the build, Pulumi starts the program and the provider and compares all resources, which takes most of a run without ' +
      'changes. Meanwhile, and again while swarm watches the new tasks, `up` checks the disks and ports of every node. The script ' +
      'does neither. The machines share the two cores with Pulumi, so these checks slow it down here.',
  ]);
}

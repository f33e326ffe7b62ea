/** The section about swarms of many simulated nodes. */
import { cpuSecondsOf, scaleSteps, type ScaleFigures, type ScaleStep, type SizeFigures } from './figures';
import { section } from './page';
import { judged, list, originLine, table } from './report-parts';

const targets = {
  /** Time per node in the largest swarm, relative to the one before it. 1 is a straight line; the rest allows for noise. */
  linearity: 1.25,
  /** Time of a new swarm, relative to plain Pulumi that writes the state once. */
  writing: 1.5,
  /** Seconds that adding a node takes in a large swarm, beyond what it takes in a small one. */
  addingSeconds: 5,
};

const stepTitles: Record<ScaleStep, string> = {
  create: 'new swarm',
  again: 'no changes',
  label: 'every node relabelled',
  add: 'a node added',
};

export function scaleSection({ origin, sizes }: ScaleFigures): string {
  return section('Many nodes', [
    '`pulumi-swarm up` runs with [`checkpoints: false`](teams.md#many-nodes), known host keys, three to seven managers and ' +
      'no stack. One process on the same cores simulates all machines. New swarms and labels ran once; the other times ' +
      'are medians of three.',
    originLine(origin),
    table(['seconds, by nodes', ...sizes.map(({ nodes }) => String(nodes))], figureRows(sizes)),
    'Brackets hold the processor time of program and provider. Steps that risked quorum, a second swarm or running ' +
      `tasks: ${sizes.reduce((sum, { violations }) => sum + violations, 0)}.`,
    list(comparisons(sizes)),
  ]);
}

function figureRows(sizes: readonly SizeFigures[]): string[][] {
  const line = (title: string, cell: (size: SizeFigures) => string): string[] => [title, ...sizes.map(cell)];
  const peakBytes = ({ runs }: SizeFigures): number =>
    Math.max(...Object.values(runs).map(({ used }) => used.provider.peakBytes));
  return [
    ...scaleSteps.map((step) =>
      line(stepTitles[step], ({ runs }) => `${runs[step].seconds.toFixed(1)} (${cpuSecondsOf(runs[step]).toFixed(1)})`),
    ),
    line('its SSH connections', ({ runs }) => String(runs.add.connections)),
    line('new swarm, plain Pulumi, state written once', (size) => size.savedOnceSeconds.toFixed(1)),
    line('new swarm, plain Pulumi, checkpoints', (size) => size.checkpointsSeconds?.toFixed(1) ?? ''),
    line('provider’s peak memory, MB', (size) => (peakBytes(size) / 1e6).toFixed(0)),
  ];
}

function comparisons(sizes: readonly SizeFigures[]): string[] {
  const [first, before, last] = [sizes[0], sizes.at(-2), sizes.at(-1)];
  if (!first || !before || !last) return [];
  const writing = [before, last].map(
    ({ nodes, runs, savedOnceSeconds }) =>
      `${judged(runs.create.seconds / savedOnceSeconds, targets.writing)} with ${nodes} nodes`,
  );
  const linearity = (['create', 'again', 'label'] as const).map((step) => {
    const perNode = ({ runs, nodes }: SizeFigures): number => runs[step].seconds / nodes;
    return `${stepTitles[step]} ${judged(perNode(last) / perNode(before), targets.linearity)}`;
  });
  const added = ({ runs }: SizeFigures): number => runs.add.seconds - runs.again.seconds;
  const adding = judged(added(last) - added(first), targets.addingSeconds, ' s');
  return [
    `A new swarm, relative to the state written once: ${writing.join(', ')}.`,
    `Time per node, ${last.nodes} relative to ${before.nodes}: ${linearity.join(', ')}.`,
    `A new node adds ${adding} more to a run with ${last.nodes} nodes than with ${first.nodes}.`,
  ];
}

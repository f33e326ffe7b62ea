/** The section about swarms of many simulated nodes. */
import { cpuSecondsOf, scaleSteps, type ScaleFigures, type ScaleStep, type SizeFigures } from '../figures';
import { section } from './page';
import { list, originLine, table } from './report-parts';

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
    line('SSH connections to add a node', ({ runs }) => String(runs.add.connections)),
    line('new swarm, plain Pulumi, state written once', (size) => size.savedOnceSeconds.toFixed(1)),
    line('new swarm, plain Pulumi, checkpoints', (size) => size.checkpointsSeconds?.toFixed(1) ?? ''),
    line('provider’s peak memory, MB', (size) => (peakBytes(size) / 1e6).toFixed(0)),
  ];
}

function comparisons(sizes: readonly SizeFigures[]): string[] {
  const [first, before, last] = [sizes[0], sizes.at(-2), sizes.at(-1)];
  if (!first || !before || !last) return [];
  const writing = [before, last].map(
    ({ nodes, runs, savedOnceSeconds }) => `${(runs.create.seconds / savedOnceSeconds).toFixed(2)} with ${nodes} nodes`,
  );
  const linearity = (['create', 'again', 'label'] as const).map((step) => {
    const perNode = ({ runs, nodes }: SizeFigures): number => runs[step].seconds / nodes;
    return `${stepTitles[step]} ${(perNode(last) / perNode(before)).toFixed(2)}`;
  });
  const added = ({ runs, nodes }: SizeFigures): string =>
    `${(runs.add.seconds - runs.again.seconds).toFixed(1)} s with ${nodes} nodes`;
  return [
    `Time for a new swarm, relative to plain Pulumi that writes the state once: ${writing.join(', ')}.`,
    `Time per node with ${last.nodes} nodes, relative to ${before.nodes} nodes: ${linearity.join(', ')}.`,
    `Adding a node makes a run longer by ${added(first)}, and by ${added(last)}.`,
  ];
}

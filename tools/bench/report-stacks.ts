/** Report section about stacks on a running swarm. */
import {
  cpuSecondsOf,
  median,
  type DeployFigures,
  type Previewed,
  type PreviewRun,
  type StackFigures,
} from './figures';
import { originLine, row, table } from './report-parts';
import { SERVICES } from './stacks';

/** Targets: relative duration of a deployment, and additional seconds for a preview of the large stack. */
const targets = { ratio: 1.1, preview: 1 };

const previewTitles: Record<Previewed, string> = {
  none: 'no stack',
  new: `${SERVICES} new services`,
  same: `${SERVICES} unchanged services`,
  changed: `${SERVICES} services with new images`,
};

export function stacksSection({ origin, deploy, previews }: StackFigures): string[] {
  const of = medians(deploy);
  const rows = [
    ['deployment: whole command', of.hand, of.whole],
    ['deployment: whole command minus a run without changes', of.hand, of.net],
    ['deployment: only the stack resource', of.hand, of.resource],
    ['removal: until the network is gone', of.handRemove, of.remove],
  ] as const;
  return [
    '## Stacks',
    'The stack `home` is deployed in two ways on the running swarm of the first table, whose nodes already have the ' +
      'images. `tools/bench/stack-by-hand` runs `docker stack deploy` over SSH, then a loop on the manager that checks five ' +
      'times a second whether every service has all its replicas. The other way is `pulumi up --skip-preview` after the ' +
      'stack was added to the environment. Both then check for another five seconds that all tasks keep running, like ' +
      'Docker’s own commands.',
    '`pulumi up` also checks all other resources of the environment. A run without changes shows how long that takes; ' +
      'the target is for the time that the stack adds to it.',
    originLine(origin),
    table(
      ['seconds', '`docker stack deploy` and waiting', '`pulumi up`', 'ratio'],
      rows.map(([title, hand, pulumi]) => [title, hand.toFixed(1), pulumi.toFixed(1), (pulumi / hand).toFixed(2)]),
    ),
    `Medians of ${deploy.script.length} runs. The two ways alternated, and the stack was removed after each run. All ` +
      `deployments: by Docker ${each(deploy.script)}; by Pulumi ${each(deploy.pulumi)}.`,
    `\`pulumi preview\` of the same environment with a stack of ${SERVICES} services. Each has a port, networks, a ` +
      'volume, a config, a health check and ten lines of `deploy`:',
    table(
      ['preview', 'time', 'CPU of program and provider'],
      (Object.keys(previewTitles) as Previewed[]).map((what) => {
        const cpu = median(previews[what].map(cpuSecondsOf));
        return [previewTitles[what], `${secondsOf(previews[what]).toFixed(1)} s`, `${cpu.toFixed(1)} s`];
      }),
    ),
    `Medians of ${previews.none.length} runs. A preview doesn’t connect to the machines.`,
  ];
}

/** Returns rows for the table of targets. */
export function stacksRows(stacks: StackFigures | undefined): string[][] {
  const { hand, net } = stacks ? medians(stacks.deploy) : {};
  const additional = (what: Previewed): number | undefined =>
    stacks && secondsOf(stacks.previews[what]) - secondsOf(stacks.previews.none);
  const ratio = hand !== undefined && net !== undefined ? net / hand : undefined;
  return [
    row('`home` on a running swarm: `pulumi up` relative to `docker stack deploy`', ratio, '', targets.ratio, 2),
    ...(['new', 'same', 'changed'] as const).map((what) =>
      row(`preview, ${previewTitles[what]}: additional time`, additional(what), ' s', targets.preview, 2),
    ),
  ];
}

function medians({ script, pulumi }: DeployFigures): Record<'hand' | 'handRemove' | MedianOfPulumi, number> {
  return {
    hand: median(script.map(({ deploy }) => deploy)),
    handRemove: median(script.map(({ remove }) => remove)),
    whole: median(pulumi.map(({ deploy }) => deploy)),
    net: median(pulumi.map(({ deploy, again }) => deploy - again)),
    resource: median(pulumi.map(({ resource }) => resource)),
    remove: median(pulumi.map(({ remove, again }) => remove - again)),
  };
}

type MedianOfPulumi = 'whole' | 'net' | 'resource' | 'remove';

function each(runs: readonly { deploy: number }[]): string {
  return runs.map(({ deploy }) => deploy.toFixed(1)).join(', ');
}

function secondsOf(runs: readonly PreviewRun[]): number {
  return median(runs.map(({ seconds }) => seconds));
}

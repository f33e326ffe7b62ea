/** The section about stacks on a running swarm. */
import {
  cpuSecondsOf,
  median,
  type DeployFigures,
  type Previewed,
  type PreviewRun,
  type StackFigures,
} from '../figures';
import { section } from './page';
import { originLine, table } from './report-parts';
import { SERVICES } from '../stacks';

const previewTitles: Record<Previewed, string> = {
  none: 'no stack',
  new: `${SERVICES} new services`,
  same: `${SERVICES} unchanged services`,
  changed: `${SERVICES} services with new images`,
};

export function stacksSection({ origin, deploy, previews }: StackFigures): string {
  return section('Stacks', [
    'A stack is deployed on five lab machines that have its images, by `docker stack deploy` over SSH and a loop that ' +
      'waits for all replicas, or by `pulumi up --skip-preview`. Both then watch the tasks for five seconds. `pulumi up` ' +
      'also checks all other resources, so the second row has the time that the stack adds to a run without changes.',
    `${originLine(origin)} Medians of ${deploy.pulumi.length} alternating rounds.`,
    table(['seconds', 'Docker', '`pulumi up`', 'ratio'], deployRows(deploy)),
    `Medians of ${previews.none.length} previews, in which each service has a port, networks, a volume, a config, a ` +
      'health check and ten lines of `deploy`:',
    table(['preview', 'seconds', 'processor time of program and provider', 'added'], previewRows(previews)),
  ]);
}

function deployRows(deploy: DeployFigures): string[][] {
  const of = medians(deploy);
  const row = (title: string, hand: number, pulumi: number): string[] => {
    const ratio = pulumi / hand;
    return [title, hand.toFixed(1), pulumi.toFixed(1), ratio.toFixed(2)];
  };
  return [
    row('deployment: whole command', of.hand, of.whole),
    row('deployment: whole command minus a run without changes', of.hand, of.net),
    row('deployment: only the stack resource', of.hand, of.resource),
    row('removal: until the network is gone', of.handRemove, of.remove),
  ];
}

function previewRows(previews: StackFigures['previews']): string[][] {
  return (Object.keys(previewTitles) as Previewed[]).map((what) => {
    const seconds = secondsOf(previews[what]);
    const added = what === 'none' ? '' : `${(seconds - secondsOf(previews.none)).toFixed(2)} s`;
    return [previewTitles[what], seconds.toFixed(1), median(previews[what].map(cpuSecondsOf)).toFixed(1), added];
  });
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

function secondsOf(runs: readonly PreviewRun[]): number {
  return median(runs.map(({ seconds }) => seconds));
}

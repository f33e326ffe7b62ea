/** The section about a new swarm of five nodes, and later runs on it. */
import { mapValues } from '../../../core/records';
import { median, medianPhases, phases, type Again, type Phase, type ServiceFigures } from '../figures';
import { section } from './page';
import { originLine, table } from './report-parts';

const PHASE_TITLES: Record<Phase, string> = {
  machines: 'SSH answers',
  docker: 'Docker runs',
  swarm: 'nodes are joined and labelled',
  service: '**services answer at every node**',
  returned: 'the command ends',
};

const AGAIN_TITLES: Record<Again, string> = {
  empty: 'empty program',
  idle: '33 idle components',
  up: '**`pulumi up`**',
  command: '`pulumi-swarm up`',
  upSkipPreview: '`pulumi up --skip-preview`',
  preview: '`pulumi preview`',
};

export function serviceSection(figures: ServiceFigures): string {
  return section('A new swarm', [...creation(figures), '### Later runs', ...laterRuns(figures)]);
}

function creation({ origin, script, pulumi, providerBytes }: ServiceFigures): string[] {
  const [hand, up] = [medianPhases(script), medianPhases(pulumi)];
  const rows = phases.map((phase) => {
    const ratio = up[phase] / hand[phase];
    return [PHASE_TITLES[phase], hand[phase].toFixed(1), up[phase].toFixed(1), ratio.toFixed(2)];
  });
  const megabytes = Math.max(...providerBytes) / 1e6;
  return [
    'Five lab machines boot, get Docker, form a swarm and deploy a stack, by a parallel shell script or by `pulumi up`. Only ' +
      '`pulumi up` previews, checks the machines, sets kernel parameters, and finally watches the services for five seconds.',
    `${originLine(origin)} Medians of ${pulumi.length} alternating rounds.`,
    table(['seconds until', 'script', '`pulumi up`', 'ratio'], rows),
    `The provider’s memory peaked at ${megabytes.toFixed(0)} MB.`,
  ];
}

function laterRuns({ again, changes }: ServiceFigures): string[] {
  const seconds = mapValues(again, median);
  const rows = (Object.keys(AGAIN_TITLES) as Again[]).map((what) => {
    const ratio = seconds[what] / seconds.empty;
    return [AGAIN_TITLES[what], seconds[what].toFixed(1), ratio.toFixed(2)];
  });
  const paragraphs = [
    `Medians of ${again.empty.length} runs without changes. The first two rows are \`pulumi up\` of other programs: the empty ` +
      'one never loads the whole SDK, and the idle components show the least that this many resources cost. ' +
      '`pulumi-swarm up` skips the preview.',
    table(['run', 'seconds', 'ratio to the empty program'], rows),
  ];
  if (!changes) return paragraphs;
  const label = (median(changes.label) - seconds.upSkipPreview).toFixed(1);
  const worker = changes.workerSeconds.toFixed(1);
  return [...paragraphs, `A changed label adds ${label} s. A sixth node takes ${worker} s once Docker is installed.`];
}

/** The section that compares the SSH clients. */
import { type Client, type ClientFigures, type ClientRun, type ClientStep, median } from '../figures';
import { section } from './page';
import { originLine, table } from './report-parts';

const TITLES: Record<ClientStep, string> = {
  adopt: '`pulumi up`, empty state',
  refresh: '`pulumi up --refresh`',
  status: '`pulumi-swarm status`',
  run: '`pulumi-swarm run -- true`',
};

export function clientsSection({ origin, runs }: ClientFigures): string {
  const total = ({ seconds }: ClientRun): number => Object.values(seconds).reduce((sum, value) => sum + value);
  const runsOf = (client: Client): ClientRun[] => runs.filter((run) => run.client === client);
  const line = (title: string, figure: (run: ClientRun) => number): string[] => {
    const [builtIn, openSsh] = [median(runsOf('built-in').map(figure)), median(runsOf('openssh').map(figure))];
    const ratio = openSsh / builtIn;
    return [title, builtIn.toFixed(1), openSsh.toFixed(1), ratio.toFixed(2)];
  };
  const steps = (Object.keys(TITLES) as ClientStep[]).map((step) => line(TITLES[step], ({ seconds }) => seconds[step]));
  return section('SSH clients', [
    '[Both clients](machines.md#log-in) work on an existing swarm of five lab machines, without previews. With an empty ' +
      'state, `pulumi up` takes the swarm over: it logs in as often as a first run, but installs no Docker.',
    `${originLine(origin)} Medians of ${runsOf('openssh').length} alternating rounds.`,
    table(['seconds', '`built-in`', '`openssh`', 'ratio'], [...steps, line('**all four**', total)]),
  ]);
}

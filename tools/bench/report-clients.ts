/** The section that compares the SSH clients. */
import { type Client, type ClientFigures, type ClientRun, type ClientStep, clients, median } from './figures';
import { section } from './page';
import { judged, originLine, table } from './report-parts';

/** The most that the client `openssh` may take, relative to the built-in one. */
const TARGET = 1.2;

const TITLES: Record<ClientStep, string> = {
  adopt: '`pulumi up`, empty state',
  refresh: '`pulumi up --refresh`',
  status: '`pulumi-swarm status`',
  run: '`pulumi-swarm run true`',
};

export function clientsSection({ origin, runs }: ClientFigures): string {
  const total = ({ seconds }: ClientRun): number => Object.values(seconds).reduce((sum, value) => sum + value);
  const runsOf = (client: Client): ClientRun[] => runs.filter((run) => run.client === client);
  const line = (title: string, figure: (run: ClientRun) => number, target?: number): string[] => {
    const [builtIn, openSsh] = [median(runsOf('built-in').map(figure)), median(runsOf('openssh').map(figure))];
    const ratio = openSsh / builtIn;
    return [title, builtIn.toFixed(1), openSsh.toFixed(1), target ? judged(ratio, target) : ratio.toFixed(2)];
  };
  const steps = (Object.keys(TITLES) as ClientStep[]).map((step) => line(TITLES[step], ({ seconds }) => seconds[step]));
  const withLoad = (run: ClientRun): string => `${total(run).toFixed(1)} (${run.load.toFixed(1)})`;
  const totals = clients.map((client) => `\`${client}\` ${runsOf(client).map(withLoad).join(', ')}`);
  return section('SSH clients', [
    '[Both clients](machines.md#log-in) work on an existing swarm of five lab machines, without previews. With an empty ' +
      'state, `pulumi up` adopts it: the logins of a first run, without installing Docker.',
    originLine(origin),
    table(['seconds', '`built-in`', '`openssh`', 'ratio'], [...steps, line('**all four**', total, TARGET)]),
    `Medians of alternating runs (and the load after each): ${totals.join('; ')}.`,
  ]);
}

/** Measures the same commands with both SSH clients, on five machines of the lab. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { labKeyFile } from '../../test/support/lab';
import { SshConfig } from '../../test/support/hosts/ssh-config';
import { type Client, type ClientFigures, type ClientRun, clients } from './figures';
import { bootMachines, devConfig, environmentName, removeLab, writeEnvironmentFile } from './lab';
import { originNow } from './origin';
import { command, pulumi, type PulumiOptions } from './pulumi';
import { type Context } from './ways';

/** No round begins that would probably end later than this. */
const BUDGET_SECONDS = 280;
const LIMIT_SECONDS = 300;
const UP = ['up', '--yes', '--skip-preview'];

export async function measureClients(context: Context, rounds: number): Promise<ClientFigures> {
  const begin = performance.now();
  const elapsed = (): number => (performance.now() - begin) / 1000;
  const figures: ClientFigures = { origin: originNow(), runs: [] };
  const config = new SshConfig();
  await removeLab(context.root);
  try {
    const machines = await bootMachines(devConfig.nodes, 'docker');
    const nodes = devConfig.nodes.map((node, index) => ({ ...node, host: machines[index]?.forward }));
    const environmentOf = (client: Client): object => {
      const ssh = { client, user: 'root', privateKeyFile: labKeyFile, knownHostsFile: config.knownHostsFile };
      return { machines: { kind: 'existing' }, engine: devConfig.engine, ssh, nodes };
    };
    context.say('forming the swarm');
    await withNewState(context, environmentOf('built-in'), config, (options) => pulumi(context, UP, options));
    for (
      let round = 0, roundSeconds = 0;
      round < rounds && (round === 0 || elapsed() + roundSeconds < BUDGET_SECONDS);
      round++
    ) {
      const before = elapsed();
      for (const client of round % 2 === 0 ? clients : clients.toReversed()) {
        const seconds = await withNewState(context, environmentOf(client), config, (options) =>
          measureRun(context, options),
        );
        figures.runs.push({ client, seconds });
        context.say(
          `${client}: ${Object.values(seconds)
            .map((value) => value.toFixed(1))
            .join(' s, ')} s`,
        );
      }
      roundSeconds = elapsed() - before;
    }
    return figures;
  } finally {
    config.remove();
    await removeLab(context.root);
  }
}

async function measureRun(context: Context, options: PulumiOptions): Promise<ClientRun['seconds']> {
  const { environment } = options;
  return {
    adopt: await pulumi(context, UP, options),
    refresh: await pulumi(context, [...UP, '--refresh', '--expect-no-changes'], options),
    status: await command(context, ['status', environment], options),
    run: await command(context, ['run', environment, 'true'], options),
  };
}

async function withNewState<T>(
  context: Context,
  environment: object,
  { variables }: SshConfig,
  use: (options: PulumiOptions) => Promise<T>,
): Promise<T> {
  const stateFolder = mkdtempSync(path.join(tmpdir(), 'bench-'));
  const options = { environment: environmentName, stateFolder, limitSeconds: LIMIT_SECONDS, env: variables };
  try {
    writeEnvironmentFile(context.project, environmentName, environment);
    await pulumi(context, ['stack', 'init'], options);
    return await use(options);
  } finally {
    rmSync(stateFolder, { recursive: true, force: true });
    rmSync(path.join(context.project, `Pulumi.${environmentName}.yaml`), { force: true });
  }
}

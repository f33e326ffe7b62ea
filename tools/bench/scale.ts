/** Measures time and memory by number of nodes, on simulated machines (test/support/simulation). */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { SimulationProcess } from '../../test/support/simulation/process';
import { type ScaleRun, type SizeFigures } from './figures';
import { writeEnvironmentFile } from './lab';
import { commandUp, pulumi, type PulumiOptions } from './pulumi';
import { roles, UsageWatch } from './usage';
import { type Context } from './ways';

const ENVIRONMENT = 'scale';

/** Timeout of a single command, in seconds. */
const LIMIT_SECONDS = 900;
/** Largest swarm with checkpoints, whose time grows with the square of the number of nodes. */
const MAX_IF_QUADRATIC = 200;
/** Repetitions of the short runs, which other work on the computer can make a third longer. */
const ROUNDS = 3;

type Labels = Record<string, string>;

/** A few settings, as most environments have. None of them changes when a node is added. */
const HOSTS = { packages: ['curl'], sysctl: { 'vm.max_map_count': 262144 } };

/**
 * Measures a run from nothing, one without changes, one with a changed label on every node, one with another
 * node, and two baselines from nothing.
 */
export async function measureSize(context: Context, nodes: number): Promise<SizeFigures> {
  const figures = await withNodes(context, nodes, async (environment) => {
    const labels = { zone: 'b' };
    const runs = {
      create: await environment.measure('create', { zone: 'a' }),
      label: await environment.measure('label', labels),
      again: await medianRun(() => environment.measure('again', labels, ['--expect-no-changes'])),
      add: await medianRun(() => environment.add('one node more', labels)),
    };
    return { runs, violations: await environment.violations() };
  });
  const baseline = (checkpoints: boolean): Promise<number> =>
    withNodes(context, nodes, (environment) => environment.plainUp({ zone: 'a' }, checkpoints));
  const savedOnceSeconds = await baseline(false);
  const checkpointsSeconds = nodes <= MAX_IF_QUADRATIC ? await baseline(true) : undefined;
  return { nodes, ...figures, savedOnceSeconds, checkpointsSeconds };
}

/** Repeats a run, and returns the one with the median time. */
async function medianRun(measure: () => Promise<ScaleRun>): Promise<ScaleRun> {
  const runs: [ScaleRun, ...ScaleRun[]] = [await measure()];
  while (runs.length < ROUNDS) runs.push(await measure());
  return runs.sort((one, other) => one.seconds - other.seconds)[Math.floor(ROUNDS / 2)] ?? runs[0];
}

async function withNodes<T>(
  context: Context,
  nodes: number,
  use: (environment: ScaleEnvironment) => Promise<T>,
): Promise<T> {
  const environment = new ScaleEnvironment(context, await SimulationProcess.start(nodes + ROUNDS), nodes);
  try {
    await environment.initialize();
    return await use(environment);
  } finally {
    await environment.forget();
  }
}

/** Docker recommends at most seven managers. */
function managersOf(nodes: number): number {
  return nodes >= 50 ? 7 : nodes >= 25 ? 5 : 3;
}

class ScaleEnvironment {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'scale-'));
  private readonly managers: number;

  constructor(
    private readonly context: Context,
    private readonly simulation: SimulationProcess,
    /** Number of nodes. The simulation has more machines, for {@link add}. */
    private nodes: number,
  ) {
    this.managers = Math.min(nodes, managersOf(nodes));
  }

  private get keyFile(): string {
    return path.join(this.folder, 'id_ed25519');
  }

  private get file(): string {
    return path.join(this.context.project, `Pulumi.${ENVIRONMENT}.yaml`);
  }

  private get hostKeysFile(): string {
    return path.join(this.folder, 'known_hosts');
  }

  async initialize(): Promise<void> {
    const hostKeys = this.simulation.machines.map(({ host, port, hostKey }) => `[${host}]:${port} ${hostKey}\n`);
    writeFileSync(this.hostKeysFile, hostKeys.join(''));
    writeFileSync(this.keyFile, this.simulation.privateKey, { mode: 0o600 });
    this.configure({});
    await pulumi(this.context, ['stack', 'init'], this.options);
  }

  /** Runs `pulumi up` without the package's command. @returns seconds */
  async plainUp(labels: Labels, checkpoints: boolean): Promise<number> {
    this.configure(labels);
    const args = ['up', '--yes', '--skip-preview', '--suppress-outputs'];
    const env = { PULUMI_SKIP_CHECKPOINTS: String(!checkpoints) };
    const seconds = await pulumi(this.context, args, { ...this.options, env });
    this.context.say(
      `${this.nodes} nodes, pulumi up ${checkpoints ? 'with' : 'without'} checkpoints: ${seconds.toFixed(1)} s`,
    );
    return seconds;
  }

  /** Adds another node. @param labels of all nodes */
  async add(title: string, labels: Labels): Promise<ScaleRun> {
    this.nodes++;
    return this.measure(title, labels);
  }

  /** Runs `pulumi-swarm up`. @param labels of all nodes */
  async measure(title: string, labels: Labels, args: string[] = []): Promise<ScaleRun> {
    this.configure(labels);
    const before = await this.simulation.account();
    let usage: UsageWatch | undefined;
    try {
      const seconds = await commandUp(this.context, args, {
        ...this.options,
        onStart: (pid) => (usage = new UsageWatch(pid)),
      });
      const used = usage?.stop();
      if (!used) throw new Error('pulumi has not been started');
      const shown = roles.map((role) => `${role} ${used[role].cpuSeconds.toFixed(1)} s`).join(', ');
      this.context.say(`${this.nodes} nodes, ${title}: ${seconds.toFixed(1)} s; CPU: ${shown}`);
      const connections = (await this.simulation.account()).connections - before.connections;
      return { seconds, used, connections };
    } finally {
      usage?.stop();
    }
  }

  async violations(): Promise<number> {
    return (await this.simulation.account()).violations.length;
  }

  async forget(): Promise<void> {
    await this.simulation.stop();
    rmSync(this.folder, { recursive: true, force: true });
    rmSync(this.file, { force: true });
    for (const record of ['journal', 'unfinished']) {
      rmSync(path.join(this.context.project, '.state', record, ENVIRONMENT), { recursive: true, force: true });
    }
  }

  /**
   * Writes the environment file. Host keys are in a separate file, and addresses are detected by the preflight: Pulumi
   * passes the environment to the program as one variable, which Linux limits to 128 KB (execve(2), MAX_ARG_STRLEN).
   * With both included, about 550 nodes would fit.
   */
  private configure(labels: Labels): void {
    const machines = this.simulation.machines.slice(0, this.nodes);
    const value = {
      machines: { kind: 'existing' },
      ssh: {
        user: 'root',
        privateKeyFile: this.keyFile,
        knownHostsFile: this.hostKeysFile,
        recordHostKeys: false,
      },
      hosts: HOSTS,
      checkpoints: false,
      nodes: machines.map(({ name, host, port }, index) => {
        const role = index < this.managers ? 'manager' : 'worker';
        return { name, host, port, role, labels: { ...labels } };
      }),
    };
    writeEnvironmentFile(this.context.project, ENVIRONMENT, value);
  }

  private get options(): PulumiOptions {
    return { environment: ENVIRONMENT, stateFolder: this.folder, limitSeconds: LIMIT_SECONDS };
  }
}

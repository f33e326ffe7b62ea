/** Measures time and memory by number of nodes, on simulated machines (test/support/simulation). */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { parse, stringify } from 'yaml';
import { SimulationProcess } from '../test/support/simulation/process';
import { type ScaleRun, type SizeFigures } from './figures';
import { make, pulumi, type PulumiOptions } from './pulumi';
import { roles, UsageWatch } from './usage';
import { type Context } from './ways';

/** .gitignore excludes environments with this prefix. */
const ENVIRONMENT = 'e2e-scale';

/** Timeout of a single command, in seconds. */
const LIMIT_SECONDS = 900;
/** Largest swarm with checkpoints or a firewall, whose time grows with the square of the number of nodes. */
const MOST_IF_QUADRATIC = 200;
/** Repetitions of the short runs, which other work on the computer can make a third longer. */
const ROUNDS = 3;

const PREVIEW = ['preview', '--expect-no-changes'];

type Labels = Record<string, string>;
/** Settings that add a resource to each node. */
type Feature = 'hostKeys' | 'firewall';

/** A few settings, as most environments have. None of them changes when a node is added. */
const HOSTS = { packages: ['curl'], sysctl: { 'vm.max_map_count': 262144 } };

/**
 * Measures a run from nothing, one without changes, one with a changed label on every node, a preview, one with another
 * node, and two baselines from nothing.
 */
export async function measureSize(context: Context, nodes: number): Promise<SizeFigures> {
  const figures = await withNodes(context, nodes, async (environment) => {
    const labels = { zone: 'b' };
    const runs = {
      create: await environment.measure('create', { zone: 'a' }, ['up']),
      label: await environment.measure('label', labels, ['up']),
      preview: await medianRun(() => environment.measure('preview', labels, PREVIEW)),
      again: await medianRun(() => environment.measure('again', labels, ['up', '--expect-no-changes'])),
      add: await medianRun(() => environment.add('one node more', labels)),
    };
    const stateBytes = await environment.stateBytes();
    const withHostKeys = {
      stateBytes: await environment.turnOn('hostKeys', labels),
      previewSeconds: (await medianRun(() => environment.measure('preview with hostKeys', labels, PREVIEW))).seconds,
    };
    const firewallStateBytes = nodes <= MOST_IF_QUADRATIC ? await environment.turnOn('firewall', labels) : undefined;
    return { runs, stateBytes, withHostKeys, firewallStateBytes, violations: await environment.violations() };
  });
  const baseline = (checkpoints: boolean): Promise<number> =>
    withNodes(context, nodes, (environment) => environment.plainUp({ zone: 'a' }, checkpoints));
  const savedOnceSeconds = await baseline(false);
  const checkpointsSeconds = nodes <= MOST_IF_QUADRATIC ? await baseline(true) : undefined;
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
  private readonly features = new Set<Feature>();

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
    return path.join(this.context.root, `Pulumi.${ENVIRONMENT}.yaml`);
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

  /** Runs `pulumi up` without the project's scripts. @returns seconds */
  async plainUp(labels: Labels, checkpoints: boolean): Promise<number> {
    this.configure(labels);
    const args = ['up', '--yes', '--skip-preview', '--suppress-outputs', '--continue-on-error'];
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
    return this.measure(title, labels, ['up']);
  }

  /** Applies a feature to all nodes. @returns {@link stateBytes} with it */
  async turnOn(feature: Feature, labels: Labels): Promise<number> {
    this.features.add(feature);
    await this.measure(feature, labels, ['up']);
    return this.stateBytes();
  }

  /** Returns the size of the whole state, divided by the number of nodes. */
  async stateBytes(): Promise<number> {
    const file = path.join(this.folder, 'exported.json');
    await pulumi(this.context, ['stack', 'export', '--file', file], this.options);
    const { deployment } = JSON.parse(readFileSync(file, 'utf8')) as { deployment: unknown };
    return JSON.stringify(deployment).length / this.nodes;
  }

  /** Runs a target of the Makefile. @param labels of all nodes */
  async measure(title: string, labels: Labels, args: string[]): Promise<ScaleRun> {
    this.configure(labels);
    const before = await this.simulation.account();
    let usage: UsageWatch | undefined;
    try {
      const seconds = await make(this.context, args, {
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
      rmSync(path.join(this.context.root, '.state', record, ENVIRONMENT), { recursive: true, force: true });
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
        recordHostKeys: this.features.has('hostKeys'),
      },
      hosts: { ...HOSTS, ...(this.features.has('firewall') && { firewall: {} }) },
      checkpoints: false,
      nodes: machines.map(({ name, host, port }, index) => {
        const role = index < this.managers ? 'manager' : 'worker';
        return { name, host, port, role, labels: { ...labels } };
      }),
    };
    // Keeps the encryption salt that Pulumi has added, without which it can't decrypt the state.
    const written = existsSync(this.file) ? (parse(readFileSync(this.file, 'utf8')) as object) : {};
    writeFileSync(this.file, stringify({ ...written, config: { 'swarm:environment': value } }));
  }

  private get options(): PulumiOptions {
    return { environment: ENVIRONMENT, stateFolder: this.folder, limitSeconds: LIMIT_SECONDS };
  }
}

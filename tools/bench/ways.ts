/** Measures both ways, the script and `pulumi up`, from nothing to a working service. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { type EngineEvent } from '@pulumi/pulumi/automation';
import { EventLog } from '../../command/project/pulumi/event-log';
import { type LabMachine } from '../../test/support/lab';
import { type PhaseSeconds, type PreviewRun } from './figures';
import {
  bootMachines,
  devConfig,
  environmentName,
  labSettings,
  type LabConfig,
  waitForAnswers,
  withExistingMachines,
  writeEnvironmentFile,
} from './lab';
import { run } from './process';
import { isStackStarted, stepOfEvent, stepOfLine, Stopwatch, type Step } from './progress';
import { commandUp, pulumi, type PulumiOptions } from './pulumi';
import { UsageWatch } from './usage';

/** Timeout of one way, in seconds. */
const LIMIT = 600;

export interface Context {
  /** Folder of the clone. */
  root: string;
  /** Folder of a project that has the npm package installed. */
  project: string;
  signal: AbortSignal;
  say: (message: string) => void;
}

/** Runs scripts/by-hand.sh. Its machines stay. */
export async function byHand({ root, signal, say }: Context): Promise<PhaseSeconds> {
  const stopwatch = new Stopwatch();
  await run('tools/bench/scripts/by-hand.sh', [], {
    title: 'the shell script',
    cwd: root,
    env: labSettings,
    limitSeconds: LIMIT,
    signal,
    onLine: (line) => {
      const step = stepOfLine(line);
      if (step) recordStep(step, stopwatch, say);
    },
  });
  stopwatch.record('returned');
  return stopwatch.result();
}

function recordStep({ phase, what }: Step, stopwatch: Stopwatch, say: (message: string) => void): void {
  stopwatch.record(phase);
  say(`${phase}: ${what} after ${stopwatch.elapsed.toFixed(1)} s`);
}

/** The environment of the benchmark, with its own state. */
export class BenchEnvironment {
  private readonly folder = mkdtempSync(path.join(tmpdir(), 'bench-'));
  private readonly machines: LabMachine[] = [];
  private config = devConfig;

  constructor(private readonly context: Context) {}

  async initialize(): Promise<void> {
    await this.pulumi(['stack', 'init'], 60);
  }

  /** Boots the machines, and runs `pulumi up`. */
  async up(): Promise<{ seconds: PhaseSeconds; providerBytes: number }> {
    const { root, signal, say } = this.context;
    const stopwatch = new Stopwatch();
    await this.configure((config) => config);
    recordStep({ phase: 'machines', what: 'all' }, stopwatch, say);
    let usage: UsageWatch | undefined;
    let answers: Promise<void> | undefined;
    const answered = async (): Promise<void> => {
      await waitForAnswers(root, signal);
      recordStep({ phase: 'service', what: 'home' }, stopwatch, say);
    };
    const log = new EventLog((event) => {
      const step = stepOfEvent(event);
      if (step) recordStep(step, stopwatch, say);
      // Starts with the deployment, as the script does.
      if (isStackStarted(event)) answers ??= settled(answered());
    }, this.folder);
    try {
      await this.pulumi(['up', '--yes', ...log.args], LIMIT, (pid) => (usage = new UsageWatch(pid)));
      stopwatch.record('returned');
    } finally {
      log.close();
      usage?.stop();
    }
    await answers;
    return { seconds: stopwatch.result(), providerBytes: usage?.stop().provider.peakBytes ?? 0 };
  }

  /** Runs a command that should find nothing to change. @returns seconds */
  async again(args: string[]): Promise<number> {
    return this.pulumi([...args, '--expect-no-changes'], 120);
  }

  /** Runs `pulumi-swarm up`, which should find nothing to change. @returns seconds */
  async againByCommand(): Promise<number> {
    return commandUp(this.context, ['--expect-no-changes'], this.options(120));
  }

  /**
   * Changes the environment file and runs `pulumi up`.
   * @returns seconds of `pulumi up`
   */
  async change(change: (config: LabConfig) => LabConfig, onEvent?: (event: EngineEvent) => void): Promise<number> {
    await this.configure(change);
    const log = new EventLog((event) => onEvent?.(event), this.folder);
    try {
      return await this.pulumi(['up', '--yes', '--skip-preview', ...log.args], LIMIT);
    } finally {
      log.close();
    }
  }

  /** @param change permanent change of the environment file */
  async preview(change: (config: LabConfig) => LabConfig): Promise<PreviewRun> {
    await this.configure(change);
    let usage: UsageWatch | undefined;
    try {
      const seconds = await this.pulumi(['preview'], 120, (pid) => (usage = new UsageWatch(pid)));
      if (!usage) throw new Error('pulumi has not been started');
      return { seconds, used: usage.stop() };
    } finally {
      usage?.stop();
    }
  }

  /** Deletes state and configuration; the lab is deleted separately. */
  forget(): void {
    rmSync(this.folder, { recursive: true, force: true });
    rmSync(path.join(this.context.project, `Pulumi.${environmentName}.yaml`), { force: true });
  }

  private async pulumi(args: string[], limitSeconds: number, onStart?: (pid: number) => void): Promise<number> {
    return pulumi(this.context, args, { ...this.options(limitSeconds), onStart });
  }

  private options(limitSeconds: number): PulumiOptions {
    return { environment: environmentName, stateFolder: this.folder, limitSeconds };
  }

  /** Changes the environment, boots its new machines, and writes its file. */
  private async configure(change: (config: LabConfig) => LabConfig): Promise<void> {
    this.config = change(this.config);
    const added = this.config.nodes.slice(this.machines.length);
    if (added.length > 0) this.machines.push(...(await bootMachines(added)));
    writeEnvironmentFile(this.context.project, environmentName, withExistingMachines(this.config, this.machines));
  }
}

/** Marks a promise as handled, so that it can be awaited later without an "unhandled rejection". */
function settled(promise: Promise<void>): Promise<void> {
  promise.catch(() => undefined);
  return promise;
}

/** Data types of the benchmark. Times are in seconds. */
import { type Role, type Usage } from './usage';

/** Phases of both ways, the script and Pulumi. Each is measured from the start until its last step is done. */
export const phases = ['machines', 'docker', 'swarm', 'service', 'returned'] as const;
export type Phase = (typeof phases)[number];
export type PhaseSeconds = Record<Phase, number>;

/** Computer and time of a measurement. */
export interface Origin {
  /** The day, as in 2026-12-31. */
  date: string;
  processor: string;
  cores: number;
  memoryGigabytes: number;
  kernel: string;
  pulumi: string;
  node: string;
}

/** From nothing to a working service in both ways, and later changes. */
export interface ServiceFigures {
  origin: Origin;
  script: PhaseSeconds[];
  pulumi: PhaseSeconds[];
  /** A run without changes. */
  again: Record<Again, number[]>;
  /** Peak memory of the provider process in bytes, for each `pulumi up`. */
  providerBytes: number[];
  /** Undefined until measured. */
  changes?: ChangeFigures;
}

/** Small changes of the running swarm, each with `pulumi up --skip-preview`. */
export interface ChangeFigures {
  /** A changed label of one node, repeated. */
  label: number[];
  /** A sixth node, from when Docker was running on it. */
  workerSeconds: number;
}

export type Way = 'script' | 'pulumi';
/** `empty` is `pulumi up` of an empty program, and `command` is `pulumi-swarm up`. */
export type Again = 'empty' | 'idle' | 'up' | 'command' | 'preview' | 'upSkipPreview';

/** From a fresh clone to a working service. */
export interface SetupFigures {
  origin: Origin;
  coldSeconds: number;
  warmSeconds: number;
}

/** Returns the median. @throws RangeError if there are no values */
export function median(values: readonly number[]): number {
  const sorted = [...values].sort((a, b) => a - b);
  const upper = sorted[Math.floor(sorted.length / 2)];
  const lower = sorted[Math.floor((sorted.length - 1) / 2)];
  if (upper === undefined || lower === undefined) throw new RangeError('there is no value to take the median of');
  return (lower + upper) / 2;
}

/** Returns the median of each phase. */
export function medianPhases(runs: readonly PhaseSeconds[]): PhaseSeconds {
  const medians = phases.map((phase) => [phase, median(runs.map((run) => run[phase]))]);
  return Object.fromEntries(medians) as PhaseSeconds;
}

/** Runs each way once per round, in alternating order, because the second one finds files in the cache. */
export function orderOf(rounds: number): Way[] {
  const pairs = Array.from({ length: rounds }, (_, round): Way[] =>
    round % 2 === 0 ? ['script', 'pulumi'] : ['pulumi', 'script'],
  );
  return pairs.flat();
}

/** The stack `home` on a running swarm, deployed and removed repeatedly. */
export interface DeployFigures {
  /** `docker stack deploy`, followed by a loop that waits. */
  script: StackSeconds[];
  pulumi: (StackSeconds & {
    /** Duration of the stack resource itself. */
    resource: number;
    /** Another `pulumi up` without changes. */
    again: number;
  })[];
}

/** Durations of whole commands. */
interface StackSeconds {
  deploy: number;
  remove: number;
}

const previewed = ['none', 'new', 'same', 'changed'] as const;
/** Previews of a large stack: without it, new, unchanged, and with another image for each service. */
export type Previewed = (typeof previewed)[number];

export interface PreviewRun {
  seconds: number;
  used: Record<Role, Usage>;
}

export interface StackFigures {
  origin: Origin;
  deploy: DeployFigures;
  previews: Record<Previewed, PreviewRun[]>;
}

/** One `pulumi up` with many nodes. */
export interface ScaleRun {
  /** From start to exit. */
  seconds: number;
  used: Record<Role, Usage>;
  /** Number of SSH connections. */
  connections: number;
}

/** Measurements for a number of nodes. */
export interface SizeFigures {
  nodes: number;
  runs: Record<ScaleStep, ScaleRun>;
  /** Plain `pulumi up` from nothing, with the state written once. */
  savedOnceSeconds: number;
  /** Plain `pulumi up` from nothing, with the state written after every step; undefined for large swarms. */
  checkpointsSeconds?: number;
  /** Number of operations that must never happen. */
  violations: number;
}

export const scaleSteps = ['create', 'again', 'label', 'add'] as const;
export type ScaleStep = (typeof scaleSteps)[number];

/** Time and memory by number of nodes. */
export interface ScaleFigures {
  origin: Origin;
  /** In ascending order of nodes. */
  sizes: SizeFigures[];
}

/**
 * Returns the processor time, in seconds, of the program and the provider `swarm`, which are this project's own part.
 */
export function cpuSecondsOf(run: Pick<ScaleRun, 'used'> | undefined): number {
  return run ? run.used.program.cpuSeconds + run.used.provider.cpuSeconds : NaN;
}

export const clients = ['built-in', 'openssh'] as const;
export type Client = (typeof clients)[number];
export type ClientStep = 'adopt' | 'refresh' | 'status' | 'run';

/** Some commands with one SSH client. */
export interface ClientRun {
  client: Client;
  seconds: Record<ClientStep, number>;
}

export interface ClientFigures {
  origin: Origin;
  /** In the order of measurement. */
  runs: ClientRun[];
}

/**
 * `tiny` is BusyBox's web server with one file. `large` is the same on a base of 500 MB, and `files` has 50,000 more files of
 * 500 MB in its context. `shop` is test/support/application.
 */
export type Application = 'tiny' | 'large' | 'files' | 'shop';

/** `far` is `tiny` over a link with a delay. */
export type ReleaseCase = Application | 'far';

/** One release, from its start until each step has ended. */
export interface ReleaseSeconds {
  /** `up` has found the first change, and prints its heading; 0 for the script. */
  start: number;
  /** The image is on all nodes, or in the registry. */
  image: number;
  /** The migration has run, and the new tasks have lasted for five seconds. */
  services: number;
  end: number;
}

export interface ApplicationFigures extends Record<Way, ReleaseSeconds[]> {
  /** Runs of `up` without changes. */
  unchanged: number[];
  /** Runs of plain `pulumi up --skip-preview` without changes. */
  plainUnchanged: number[];
}

export interface ReleaseFigures extends Record<ReleaseCase, ApplicationFigures> {
  origin: Origin;
}

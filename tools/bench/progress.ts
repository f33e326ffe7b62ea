/** Parses the progress of the script and of `pulumi up`, and derives the times of the phases. */
import { type EngineEvent, type ResourcePreEvent } from '@pulumi/pulumi/automation';
import { phases, type Phase, type PhaseSeconds } from './figures';

/** A finished step, such as a machine that answers or a node that has joined. */
export interface Step {
  phase: Phase;
  what: string;
}

/** Parses a line of scripts/by-hand.sh: `done docker node3`. */
export function stepOfLine(line: string): Step | undefined {
  const [word, phase, what] = line.split(' ');
  const known = phases.find((name) => name === phase);
  return word === 'done' && known && what ? { phase: known, what } : undefined;
}

/** Steps by resource type. Stacks aren't listed, as they are done before the service answers. */
const resourcePhases: Record<string, Phase> = {
  'swarm:index:Engine': 'docker',
  'swarm:index:Node': 'swarm',
};

/** Returns the step of a created resource. Events of the preview are ignored. */
export function stepOfEvent(event: EngineEvent): Step | undefined {
  const resource = createdBy(event);
  const phase = resource && resourcePhases[resource.type];
  return phase ? { phase, what: resource.name } : undefined;
}

/** Returns true if the event says that the compose stack is being deployed. */
export function isStackStarted(event: EngineEvent): boolean {
  return startedBy(event)?.type === 'swarm:index:Stack';
}

/** Returns the resource that was created according to the event, if any. */
export function createdBy({ resOutputsEvent }: EngineEvent): { type: string; name: string } | undefined {
  return created(resOutputsEvent);
}

/** Returns the resource that is being created according to the event, if any. */
export function startedBy({ resourcePreEvent }: EngineEvent): { type: string; name: string } | undefined {
  return created(resourcePreEvent);
}

function created(
  event: Pick<ResourcePreEvent, 'metadata' | 'planning'> | undefined,
): { type: string; name: string } | undefined {
  if (!event || event.planning) return undefined;
  const { type, urn, op } = event.metadata;
  return op === 'create' ? { type, name: urn.split('::').pop() ?? '' } : undefined;
}

/** Records the time of every step. A phase ends with its last step. */
export class Stopwatch {
  private readonly begin = performance.now();
  private readonly ends = new Map<Phase, number>();

  /** Seconds since the start. */
  get elapsed(): number {
    return (performance.now() - this.begin) / 1000;
  }

  record(phase: Phase): void {
    this.ends.set(phase, this.elapsed);
  }

  /** @throws Error if a phase is missing */
  result(): PhaseSeconds {
    const missing = phases.filter((phase) => !this.ends.has(phase));
    if (missing.length > 0) throw new Error(`no progress was reported for: ${missing.join(', ')}`);
    return Object.fromEntries(this.ends) as PhaseSeconds;
  }
}

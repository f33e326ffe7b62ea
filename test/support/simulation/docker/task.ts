/** A task of a simulated swarm. */
import { type ApiService, type ApiTask, type TaskSpec } from '../../../../core/docker/types';
import { isJob } from '../../../../core/swarm/services/mode';
import { canonical } from '../../../../core/swarm/services/tasks';
import { SimulatedContainer } from '../data/container';
import { type Member, randomId } from './member';
import { type Pace } from '../pace';
import { Refusal } from './refusal';

/** The slot of a task: the number of a replica, or the id of a node for a global service. */
export type Place = number | string;

/** Expands the templates of swarm that depend on a task's slot. */
function withSlot(template: string, slot: number): string {
  return template
    .replaceAll('{{.Task.Slot}}', String(slot))
    .replaceAll(/\{\{if ne \.Task\.Slot "(\d+)"\}\}(.*?)\{\{end\}\}/g, (_, other: string, text: string) =>
      Number(other) === slot ? '' : text,
    );
}

/** The end of a process, `after` some milliseconds. Default status: 1. */
export interface Ending {
  after: number;
  status?: number;
}

/**
 * The HTTP status with which a process answers. `deaf`: it listens on no port. `hangs`: it listens, but never answers.
 * `local`: it only has a Unix socket.
 */
export type ServerBehaviour = number | 'deaf' | 'hangs' | 'local' | 'tls';

/** The exit status that Docker records for a container that ran when the power went. */
const POWER_CUT_STATUS = 255;

/** Milliseconds that Docker waits before it stops an unhealthy container (moby, defaultGossipConvergeDelay). */
const STOP_DELAY = 2000;

export class Task {
  state: 'pending' | 'running' | 'complete' | 'failed' | 'rejected' | 'shutdown' = 'pending';
  member: Member | undefined;
  /** Undefined until it starts, and if it was rejected. */
  container: SimulatedContainer | undefined;
  /** Time at which the task ends, in milliseconds since the epoch. Set when it has to stop. */
  endsAt: number | undefined;
  /**
   * True if the service was scaled down. Swarm then deletes the task when it has ended, but keeps earlier failed ones.
   */
  isScaledAway = false;
  /** True if the service was updated after it was scaled down. Swarm then no longer lists the task, even if it runs. */
  isForgotten = false;
  /** True if its machine has lost power. The managers list it as running until its node reports again. */
  isLost = false;
  /** True if a rolling update is creating its successor. */
  isBeingReplaced = false;
  /** Time at which the task was told to stop, in milliseconds since the epoch. */
  stoppingSince = 0;
  /** Why the task can't be assigned to a node. */
  obstacle = '';
  /** How its process ends, if the test has planned that. */
  ending: Ending | undefined;
  server: ServerBehaviour = 200;
  /** Milliseconds until its process listens, and passes a health check. */
  setUpTime = 0;
  /** The exit status of its process when it is stopped as unhealthy. */
  statusIfUnhealthy = 137;
  /** In milliseconds since the epoch. */
  startedAt = 0;
  /** The task template from which it was created. */
  readonly spec: TaskSpec;
  private readonly iteration: number | undefined;
  private readonly id = randomId();
  private readonly createdAt = timestamp();
  private changedAt: string | undefined;
  private refusal = '';

  constructor(
    readonly service: ApiService,
    readonly place: Place,
  ) {
    // Only services contain the runtime.
    this.spec = { ...service.Spec.TaskTemplate };
    delete this.spec.Runtime;
    this.iteration = iterationOf(service);
  }

  get image(): string {
    return this.spec.ContainerSpec?.Image ?? '';
  }

  get hasEnded(): boolean {
    return !['pending', 'running'].includes(this.state);
  }

  get hasFailed(): boolean {
    return ['failed', 'rejected'].includes(this.state);
  }

  get isRunning(): boolean {
    return this.state === 'running';
  }

  get isSettingUp(): boolean {
    return this.isRunning && Date.now() - this.startedAt < this.setUpTime;
  }

  /** True until its health check has passed. */
  get isStarting(): boolean {
    return this.isSettingUp && this.patience !== undefined;
  }

  get isUnhealthy(): boolean {
    return this.isSettingUp && Date.now() - this.startedAt >= (this.patience ?? Infinity);
  }

  /** Milliseconds after which a task that is still setting up is unhealthy; undefined without a health check. */
  get patience(): number | undefined {
    const ofImage = this.member?.machine.pulledImages.configOf(this.image).Healthcheck as object | undefined;
    const check = {
      Interval: 30e9,
      Retries: 3,
      StartPeriod: 0,
      Test: ['NONE'],
      ...ofImage,
      ...this.spec.ContainerSpec?.Healthcheck,
    };
    return check.Test[0] === 'NONE' ? undefined : (check.StartPeriod + check.Retries * check.Interval) / 1e6;
  }

  /** True if the service has changed since the task was created, or if it belongs to an earlier run of a job. */
  get isStale(): boolean {
    if (this.iteration !== iterationOf(this.service)) return true;
    return unplaced(this.spec) !== unplaced(this.service.Spec.TaskTemplate);
  }

  /** True if it has failed, and its restart policy prevents a replacement until the service is changed. */
  get isGivenUp(): boolean {
    const { Condition } = (this.spec.RestartPolicy ?? {}) as { Condition?: string };
    return Condition === 'none' && this.hasFailed && !this.isStale;
  }

  /** Starts the task on a node. @param refusal why the node can't run it */
  start(member: Member, refusal = ''): void {
    this.member = member;
    this.startedAt = Date.now();
    this.changedAt = timestamp();
    this.refusal = refusal;
    if (refusal) this.end('rejected');
    else this.run(member);
  }

  private run(member: Member): void {
    const { id, image, service, place, spec } = this;
    const { machine } = member;
    const name = `${service.Spec.Name}.${place}.${id}`;
    const labels = {
      ...spec.ContainerSpec?.Labels,
      'com.docker.swarm.node.id': member.id,
      'com.docker.swarm.service.id': service.ID,
      'com.docker.swarm.service.name': service.Spec.Name,
      'com.docker.swarm.task.id': id,
      'com.docker.swarm.task.name': name,
    };
    const mounts = (spec.ContainerSpec?.Mounts ?? []).map((mount) => ({
      ...mount,
      Source: mount.Source && withSlot(mount.Source, typeof place === 'number' ? place : 0),
    }));
    const isRunning = (): boolean => this.isRunning && !this.isLost && machine.membership?.member === member;
    machine.pulledImages.add(image);
    try {
      this.container = new SimulatedContainer(machine, { name, image, labels, mounts, isRunning });
      this.state = 'running';
    } catch (error) {
      if (!(error instanceof Refusal)) throw error;
      this.refusal = error.message;
      this.end('rejected');
    }
  }

  stop(milliseconds: number): void {
    if (this.endsAt !== undefined) return;
    this.stoppingSince = Date.now();
    this.endsAt = this.stoppingSince + milliseconds;
  }

  /** @param crash milliseconds after which the process fails; undefined: never */
  settle({ job }: Pick<Pace, 'job'>, crash: number | undefined): void {
    const now = Date.now();
    if (this.isLost && this.isRunning) {
      if (!this.member?.isConnected) return;
      this.ending = { after: 0, status: POWER_CUT_STATUS };
    }
    if (this.endsAt !== undefined && this.endsAt <= now && !this.hasEnded) {
      this.state = 'shutdown';
      this.changedAt = timestamp();
    }
    if (!this.isRunning) return;
    if (this.isUnhealthy) this.ending = { after: (this.patience ?? 0) + STOP_DELAY, status: this.statusIfUnhealthy };
    const { after = crash, status } = this.ending ?? {};
    if (after !== undefined && now - this.startedAt >= after) this.end(status === 0 ? 'complete' : 'failed');
    else if (isJob(this.service.Spec.Mode) && now - this.startedAt >= job) this.state = 'complete';
    if (this.hasEnded) this.changedAt = timestamp();
  }

  entry(): ApiTask {
    const { id: ID, createdAt, service, member, place, spec, iteration } = this;
    const state = this.isStarting ? 'starting' : this.state;
    const wanted = isJob(service.Spec.Mode) ? 'complete' : 'running';
    const changedAt = this.changedAt ?? createdAt;
    const ContainerStatus = { ContainerID: this.container?.id, ExitCode: 0 };
    return {
      ...{ ID, CreatedAt: createdAt, UpdatedAt: changedAt, ServiceID: service.ID, Spec: spec },
      ...(member && { NodeID: member.id }),
      // The API omits zeros: the first replica of a job, and its first run.
      ...(typeof place === 'number' && place > 0 && { Slot: place }),
      ...(iteration !== undefined && { JobIteration: { Index: iteration || undefined } }),
      DesiredState: this.endsAt === undefined ? wanted : 'shutdown',
      Status: { Timestamp: changedAt, State: state, ...(member && { ContainerStatus }), ...this.error() },
    };
  }

  private error(): Partial<ApiTask['Status']> {
    if (this.state === 'pending') return { Err: this.obstacle };
    if (this.state === 'rejected') return { Err: this.refusal, ContainerStatus: { ContainerID: '', ExitCode: 0 } };
    if (this.state !== 'failed') return {};
    const ExitCode = this.ending?.status ?? 1;
    return { Err: `task: non-zero exit (${ExitCode})`, ContainerStatus: { ContainerID: this.container?.id, ExitCode } };
  }

  private end(state: 'failed' | 'rejected' | 'complete'): void {
    this.state = state;
    this.endsAt = Date.now();
  }
}

/** Cached results, as each request to an engine compares all tasks with their services. Specs are never changed in place. */
const unplacedTexts = new WeakMap<TaskSpec, string>();

/** Returns the same text for specs whose difference doesn't make swarm replace a task. */
function unplaced(spec: TaskSpec): string {
  const text = unplacedTexts.get(spec) ?? canonical({ ...spec, Placement: undefined, Runtime: undefined });
  unplacedTexts.set(spec, text);
  return text;
}

/** `new Date()` alone doesn't follow the simulated clock. */
function timestamp(): string {
  return new Date(Date.now()).toISOString();
}

function iterationOf({ JobStatus }: ApiService): number | undefined {
  return JobStatus && (JobStatus.JobIteration.Index ?? 0);
}

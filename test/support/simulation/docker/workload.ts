/** The services of a simulated swarm and their tasks. */
import type { ApiPort, ApiService, ApiTask, ServiceSpec } from '../../../../core/docker/types';
import { matchesConstraints } from '../../../../core/swarm/services/constraints';
import { isJob } from '../../../../core/swarm/services/mode';
import { graceSecondsOf } from '../../../../core/swarm/releases/slow-stop';
import { type Member, randomId } from './member';
import type { Pace } from '../pace';
import { precondition, Refusal } from './refusal';
import { RollingUpdate } from './rolling-update';
import { type Ending, type Place, type ServerBehaviour, Task } from './task';

/** Memory in bytes that tasks can reserve on a node. */
const MEMORY = 1e9;

/** Milliseconds that swarm waits for an old task before it starts the new one (swarmkit restart.go, defaultOldTaskTimeout). */
const OLD_TASK_TIMEOUT = 60_000;

/** After this number of failed tasks of a service on a node, swarm prefers the others (swarmkit scheduler.go, maxFailures). */
const MAX_FAILURES = 5;

/** The programs in the containers of a test. With them, updates replace one task at a time, and restarts take a while. */
export interface Programs {
  /** Milliseconds from the failure of a task until its successor starts. Real: 5,000. */
  restartDelay: number;
  /** Returns why the node rejects a task, or how its process ends. */
  start: (task: Task, member: Member) => { refusal?: string; ending?: Ending; server?: ServerBehaviour };
  /** Returns false if the registry doesn't deliver an image. Default: it does. */
  pull?: (image: string, machine: Member['machine']) => boolean;
  /** Is called once a task has its container. */
  started?: (task: Task, member: Member) => void;
  /** What each task has printed. Default: nothing. */
  log?: string;
}

export class Workload {
  /** Default: none, so that an update replaces all tasks at once, and the fields below say which tasks fail. */
  programs: Programs | undefined;
  readonly services = new Map<string, ApiService>();
  /** Images that no node can start. */
  readonly brokenImages = new Set<string>();
  /** How the new tasks of an image answer. Default: with status 200. */
  readonly servers = new Map<string, ServerBehaviour>();
  /** Images whose tasks find no room, as when another stack has taken it since the release was checked. */
  readonly crowdedOut = new Set<string>();
  /** Images that no registry has. */
  readonly missingImages = new Set<string>();
  /** Number of tasks of an image that will start on a node before their network is ready there. */
  readonly earlyTasks = new Map<string, number>();
  /** Milliseconds after which the process of an image fails. A key such as `web:1 2` means one slot. */
  readonly crashes = new Map<string, number>();
  /** How the next tasks of an image end, one entry for each. Later tasks keep running. */
  readonly endings = new Map<string, Ending[]>();
  /** Milliseconds until the process of an image listens, and passes a health check. Default: 0. */
  readonly setUpTimes = new Map<string, number>();
  /** Milliseconds that the job of an image takes. Default: as the pace says. */
  readonly jobTimes = new Map<string, number>();
  /** Milliseconds that the process of an image takes to stop, if its grace period allows. Default: as the pace says. */
  readonly stopTimes = new Map<string, number>();
  /** A line for each task that has started while another one of its slot was running. */
  readonly overlaps: string[] = [];
  private tasks: Task[] = [];
  private readonly updates = new Map<ApiService, RollingUpdate>();

  constructor(private readonly pace: Pick<Pace, 'stop' | 'job'>) {}

  deploy(spec: ServiceSpec, version: number): ApiService {
    this.assertPortsFree(spec);
    if ([...this.services.values()].some(({ Spec }) => Spec.Name === spec.Name)) {
      const words = `name conflicts with an existing object: service ${spec.Name} already exists`;
      throw new Refusal(409, `rpc error: code = AlreadyExists desc = ${words}`);
    }
    const now = new Date().toISOString();
    const id = randomId();
    const service: ApiService = {
      ...{ ID: id, Version: { Index: version }, CreatedAt: now, UpdatedAt: now, Spec: spec },
      ...(isJob(spec.Mode) && { JobStatus: { JobIteration: {} } }),
      Endpoint: { Ports: spec.EndpointSpec?.Ports },
    };
    this.services.set(id, service);
    return service;
  }

  /** Starts the task of a slot on a given node, as a stored swarm had it. */
  resume(id: string, slot: number, member: Member): void {
    const task = new Task(this.find(id), slot);
    this.tasks.push(task);
    task.start(member);
  }

  /** Changes a service. Tasks with an older spec are stopped; a job is run again. */
  update(id: string, spec: ServiceSpec, version: number, isRollback = false): void {
    const service = this.find(id);
    this.assertPortsFree(spec, id);
    const Endpoint = { Ports: spec.EndpointSpec?.Ports };
    const change = { PreviousSpec: service.Spec, Spec: spec, Version: { Index: version }, Endpoint };
    Object.assign(service, { ...change, UpdatedAt: new Date().toISOString(), UpdateStatus: undefined });
    if (service.JobStatus) service.JobStatus = { JobIteration: { Index: runsOf(service) + 1 } };
    if (this.programs && !service.JobStatus)
      this.updates.set(service, new RollingUpdate(service, isRollback, this.stop.bind(this)));
    for (const task of this.tasksOf(service)) {
      task.isForgotten = task.isScaledAway;
      task.isBeingReplaced = false;
      if (task.isStale && !this.updates.has(service)) this.stop(task);
    }
  }

  rollBack(id: string, version: number): void {
    const { PreviousSpec } = this.find(id);
    if (!PreviousSpec) throw precondition(`service ${id} does not have a previous spec`);
    this.update(id, PreviousSpec, version, true);
    const service = this.find(id);
    const state = this.updates.has(service) ? 'started' : 'completed';
    service.UpdateStatus = { State: `rollback_${state}`, Message: `rollback ${state}` };
  }

  /** @throws Refusal with status 404 if there is no such service */
  find(id: string): ApiService {
    const service = this.services.get(id);
    if (!service) throw new Refusal(404, `service ${id} not found`);
    return service;
  }

  remove(id: string): void {
    this.services.delete(this.find(id).ID);
  }

  /** Returns the number of running tasks on a node, including those that are being stopped. */
  runningOn(member: Member): number {
    return this.tasksOn(member).length;
  }

  /** Returns the running tasks of a node, including those that are being stopped. */
  tasksOn(member: Member): Task[] {
    return this.tasks.filter((task) => task.isRunning && task.member === member);
  }

  /** Returns true if a running task uses the network. */
  isOnNetwork(id: string): boolean {
    return this.tasks.some(({ isRunning, spec }) => isRunning && spec.Networks?.some(({ Target }) => Target === id));
  }

  settle(members: readonly Member[]): void {
    for (const task of this.tasks) {
      this.follow(task, members);
      const crash = this.crashes.get(`${task.image} ${task.place}`) ?? this.crashes.get(task.image);
      task.settle({ job: this.jobTimes.get(task.image) ?? this.pace.job }, crash);
    }
    // Swarm deletes the tasks of a removed service when they have ended.
    const isKept = ({ service, isScaledAway }: Task): boolean => this.services.has(service.ID) && !isScaledAway;
    for (const task of this.tasks) if (!isKept(task) && task.hasEnded) task.container?.remove({ withVolumes: true });
    this.tasks = this.tasks.filter((task) => isKept(task) || !task.hasEnded);
    for (const service of this.services.values()) {
      const places = this.placesOf(service, members);
      this.advanceUpdate(service, places);
      for (const place of places) this.fill(service, place, members);
    }
  }

  list(): (ApiTask & { labels: ServiceSpec['Labels'] })[] {
    return this.tasks
      .filter(({ isForgotten }) => !isForgotten)
      .map((task) => ({ ...task.entry(), labels: task.service.Spec.Labels }));
  }

  private advanceUpdate(service: ApiService, places: readonly Place[]): void {
    const result = this.updates.get(service)?.advance(this.tasksOf(service), places);
    if (result === 'over') this.updates.delete(service);
    if (result !== 'rollback') return;
    this.rollBack(service.ID, service.Version.Index);
    service.PreviousSpec = undefined;
  }

  private assertPortsFree({ EndpointSpec }: ServiceSpec, id?: string): void {
    const isMesh = ({ PublishMode }: ApiPort): boolean => PublishMode !== 'host';
    const wanted = (EndpointSpec?.Ports ?? []).filter(isMesh);
    for (const { ID, Spec } of this.services.values()) {
      const taken = (Spec.EndpointSpec?.Ports ?? []).filter(isMesh).map(({ PublishedPort }) => PublishedPort);
      const port = wanted.find(({ PublishedPort }) => PublishedPort && taken.includes(PublishedPort))?.PublishedPort;
      if (ID === id || port === undefined) continue;
      const words = `port '${port}' is already in use by service '${Spec.Name}' (${ID}) as an ingress port`;
      throw new Refusal(400, `rpc error: code = InvalidArgument desc = ${words}`);
    }
  }

  private tasksOf({ ID }: ApiService): Task[] {
    return this.tasks.filter(({ service }) => service.ID === ID);
  }

  /** Returns the slots in which a service should have a task. */
  private placesOf(service: ApiService, members: readonly Member[]): Place[] {
    const { Replicated, ReplicatedJob, Global, GlobalJob } = service.Spec.Mode;
    const numbers = (count: number, first: number): Place[] => Array.from({ length: count }, (_, at) => first + at);
    if (ReplicatedJob) return numbers(ReplicatedJob.TotalCompletions ?? 1, 0);
    if (!Global && !GlobalJob) return numbers(Replicated?.Replicas ?? 1, 1);
    const able = members.filter((member) => canTake(member, service)).map(({ id }) => id);
    const begun = this.tasksOf(service).filter(({ isStale }) => !isStale);
    // A global job only runs on nodes that exist when it begins.
    return GlobalJob && begun.length > 0 ? able.filter((id) => begun.some(({ place }) => place === id)) : able;
  }

  /** Stops a task if it is no longer wanted, or can't stay on its node. */
  private follow(task: Task, members: readonly Member[]): void {
    const { member, service, place } = task;
    const isWanted = this.services.has(service.ID);
    const isOver = typeof place === 'number' && !this.placesOf(service, members).includes(place);
    if (isOver && !task.hasEnded) task.isScaledAway = true;
    if (!isWanted || isOver) this.stop(task);
    if (!member || !task.isRunning) return;
    if (!members.includes(member) || member.state === 'down') task.endsAt = Date.now();
    else if (member.spec.Availability === 'drain') this.stop(task);
    else if (!matchesConstraints(member.entry(false), constraintsOf(service))) this.stop(task);
  }

  private stop(task: Task): void {
    const needed = task.isRunning ? this.stopTimes.get(task.image) : undefined;
    task.stop(needed === undefined ? this.pace.stop : Math.min(needed, graceSecondsOf(task.spec) * 1000));
  }

  private refusalOf({ image }: Task, { machine }: Member): string | undefined {
    const early = this.earlyTasks.get(image) ?? 0;
    this.earlyTasks.set(image, early - 1);
    if (early > 0) return 'node is missing network attachments, ip addresses may be exhausted';
    if (this.missingImages.has(image) && !machine.images.has(image)) return `No such image: ${image}`;
    return this.brokenImages.has(image) ? 'it does not start' : undefined;
  }

  /** Creates a task for a slot if its last one has ended or is being stopped, and assigns the task to a node. */
  private fill(service: ApiService, place: Place, members: readonly Member[]): void {
    const here = this.tasksOf(service).filter((task) => task.place === place);
    if (here.at(-1)?.isGivenUp) return;
    let task = here.find(({ endsAt, isBeingReplaced }) => endsAt === undefined && !isBeingReplaced);
    if (!task) {
      task = new Task(service, place);
      this.tasks.push(task);
    }
    const predecessor = here.filter((other) => other !== task).at(-1);
    if (task.member || waitsFor(predecessor) || this.isRestartDelayed(predecessor)) return;
    const fitting = members.filter((one) => matchesConstraints(one.entry(false), constraintsOf(service)));
    const lack = fitting.length === 0 ? 'scheduling constraints not satisfied' : 'insufficient resources';
    task.obstacle = members.some((one) => one.takesTasks)
      ? `no suitable node (${lack} on ${members.length} nodes)`
      : `no suitable node (${members.length} nodes not available for new tasks)`;
    const limit = service.Spec.TaskTemplate.Placement?.MaxReplicas ?? 0;
    const replicasOn = (one: Member): number =>
      this.tasksOf(service).filter((other) => other.member === one && other.endsAt === undefined).length;
    const isFaulty = (one: Member): boolean =>
      this.tasksOf(service).filter((other) => other.member === one && other.hasFailed && !other.isStale).length >=
      MAX_FAILURES;
    const [member] = fitting
      .filter((one) => limit === 0 || replicasOn(one) < limit)
      .filter(
        (one) =>
          (typeof place === 'number' || one.id === place) && canTake(one, service) && !this.crowdedOut.has(task.image),
      )
      .sort(
        (one, other) => Number(isFaulty(one)) - Number(isFaulty(other)) || this.runningOn(one) - this.runningOn(other),
      );
    if (!member) return;
    const { Name } = service.Spec;
    const old = this.tasks.find(
      (other) => other.isRunning && other.service.Spec.Name === Name && other.place === place,
    );
    const { refusal = this.refusalOf(task, member), ending, server } = this.programs?.start(task, member) ?? {};
    task.ending = ending ?? this.endings.get(task.image)?.shift();
    task.server = server ?? this.servers.get(task.image) ?? task.server;
    task.setUpTime = this.setUpTimes.get(task.image) ?? 0;
    task.start(member, refusal);
    if (task.isRunning) this.programs?.started?.(task, member);
    if (old && task.isRunning) this.overlaps.push(`${Name}: ${task.image} beside ${old.image}`);
  }

  private isRestartDelayed(predecessor: Task | undefined): boolean {
    if (!this.programs || !predecessor?.hasFailed || predecessor.isStale) return false;
    return Date.now() - (predecessor.endsAt ?? 0) < this.programs.restartDelay;
  }
}

/** True if swarm holds a task back for its predecessor in the slot. Earlier ones don't count. */
function waitsFor(predecessor: Task | undefined): boolean {
  if (!predecessor?.isRunning || predecessor.isScaledAway || predecessor.isLost) return false;
  const startsFirst = predecessor.isStale && predecessor.service.Spec.UpdateConfig?.Order === 'start-first';
  return !startsFirst && Date.now() - predecessor.stoppingSince < OLD_TASK_TIMEOUT;
}

function constraintsOf({ Spec }: ApiService): string[] {
  return Spec.TaskTemplate.Placement?.Constraints ?? [];
}

function canTake(member: Member, service: ApiService): boolean {
  const { Reservations } = (service.Spec.TaskTemplate.Resources ?? {}) as { Reservations?: { MemoryBytes?: number } };
  return (
    member.takesTasks &&
    matchesConstraints(member.entry(false), constraintsOf(service)) &&
    (Reservations?.MemoryBytes ?? 0) <= MEMORY
  );
}

/** Returns the number of earlier runs of a job. */
function runsOf({ JobStatus }: ApiService): number {
  return JobStatus?.JobIteration.Index ?? 0;
}

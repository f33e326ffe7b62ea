/** Follows the services that start on empty volumes or folders, and keeps their record in the swarm up to date. */
import { inspectCommand } from '../../core/command-line';
import type { ApiNode, ApiTask } from '../../core/docker/types';
import { StepError, withFix } from '../../core/errors';
import { allowingEmptyVolumes, allowsEmptyVolumes, upCommand } from '../../core/swarm/data/agreement';
import { placeText } from '../../core/swarm/data/describe';
import { serviceNamed } from '../../core/swarm/data/inventory';
import { mayHaveFiles, type Place } from '../../core/swarm/data/places';
import { isReady, nameOf } from '../../core/swarm/membership/nodes';
import type { FirstTask, SetUp } from '../../core/swarm/releases/history';
import { listensForOthers } from '../../core/swarm/releases/servers';
import type { SwarmSnapshot } from '../../core/swarm/services/replicas';
import type { FirstStarts } from '../../core/swarm/services/rollout/first-start';
import {
  findSetUps,
  firstTasksOf,
  judgeDatabase,
  judgeOtherService,
  listensAsDatabase,
  mayHaveBegun,
  type SetUpEvidence,
  type SetUpState,
  withSharedEnds,
} from '../../core/swarm/services/rollout/set-up';
import {
  reportsEmptyFolder,
  reportsEndOfSetUp,
  reportsStartOfSetUp,
  SET_UP_LOG_LINES,
} from '../../core/swarm/services/rollout/set-up-log';
import { runningTasks } from '../../core/swarm/services/running-tasks';
import { canonical, isEnded } from '../../core/swarm/services/tasks';
import type { StepContext } from '../context';
import { type DataAccess, NodeReader } from '../data/reader';
import { tryServers } from '../health/network/servers';
import { readHistory, recordSetUps } from '../stacks/history';
import { readStack } from '../stacks/view';
import { lastLogLines } from './diagnose';
import { showsServer } from './server-signs';

/** Pause between two looks at a running database, each of which starts processes on its node. */
const LOOK_MS = 2000;

export const OVERDUE_FIX = 'run this again to wait longer, or raise convergeTimeoutSeconds';

/** A first task whose set-up isn't finished. */
export interface OpenSetUp {
  service: string;
  isDatabase: boolean;
  /** Undefined if swarm has forgotten it. */
  task: ApiTask | undefined;
  node: ApiNode;
  /** Those that were empty on the node. */
  places: readonly Place[];
}

/** What the ports, the log, the processes and the files of a first task show. */
interface Signs
  extends
    Pick<SetUpEvidence, 'showsEnd' | 'hasFiles' | 'isRemote'>,
    Pick<FirstTask, 'isServer' | 'hasBegun' | 'hasRunServer'> {
  /** True if its log shows that its remote folder was empty. Default: false. */
  wasEmpty?: boolean;
}

interface Look extends Signs {
  open: OpenSetUp;
  state: SetUpState;
  /** Times of this look and of the first one, in milliseconds since 1970. */
  at: number;
  since: number;
}

export class SetUpWatch {
  private setUps: SetUp[] = [];
  private recorded = canonical([]);
  /** Ids of the tasks that the stack had before this run. */
  private earlier = new Set<string>();
  /** By the id of the first task. */
  private readonly looks = new Map<string, Look>();

  constructor(
    readonly stack: string,
    readonly limitSeconds: number,
    private readonly access: DataAccess,
    private readonly context: StepContext,
  ) {}

  get cutShort(): OpenSetUp[] {
    return this.inState('cut short');
  }

  /** A database counts as running during its set-up, also with a check such as `pg_isready`, which asks the temporary server. */
  get underWay(): OpenSetUp[] {
    return this.inState('under way').filter(({ isDatabase }) => isDatabase);
  }

  /** Those under way, without the databases on remote volumes that show no sign of a set-up. */
  get begun(): OpenSetUp[] {
    return this.underWay.filter((open) => {
      const { isRemote, hasFiles } = this.lastLookAt(open);
      return !isRemote || hasFiles;
    });
  }

  get unfinished(): OpenSetUp[] {
    return [...this.cutShort, ...this.begun];
  }

  /** False for a task that still runs, and has started no server. */
  mayLeaveHalf(open: OpenSetUp): boolean {
    const { state, hasRunServer } = this.lastLookAt(open);
    return state !== 'under way' || hasRunServer !== false;
  }

  /** Says what a service is waited for; undefined unless its set-up may have begun. */
  describeWait(service: string): string | undefined {
    const open = this.begun.find((one) => one.service === service);
    if (!open) return undefined;
    const { isRemote, hasBegun, hasRunServer } = this.lastLookAt(open);
    return hasRunServer === false || (isRemote && !hasBegun) ? 'not listening yet' : 'setting up its data';
  }

  /** Says why the release waits. */
  describePending(awaited: readonly OpenSetUp[]): string {
    const databases = awaited.filter((open) => this.lastLookAt(open).hasRunServer);
    const names = (setUps: readonly OpenSetUp[]): string => setUps.map(({ service }) => service).join(', ');
    return databases.length > 0
      ? `${names(databases)}: the database doesn’t listen yet`
      : `${names(awaited)}: a database may still start`;
  }

  /** Takes up the set-ups of a run that has failed or was interrupted. */
  async resume(swarm: SwarmSnapshot): Promise<void> {
    const { setUps = [] } = await this.access.onManager((manager) => readHistory(manager, this.stack, this.context));
    this.setUps = setUps;
    this.recorded = canonical(setUps);
    this.earlier = new Set(swarm.tasks.map(({ ID }) => ID));
    await this.refresh();
  }

  /** Records the new set-ups before their services start. @param swarm has all stacks */
  async begin(starts: FirstStarts, swarm: SwarmSnapshot): Promise<void> {
    this.setUps = findSetUps(starts, this.setUps, swarm);
    await this.record();
  }

  /** Reads the stack, and looks at all open set-ups without a pause. */
  async refresh(): Promise<void> {
    if (this.setUps.length > 0) await this.look(await readStack(this.stack, this.access.onManager, this.context), 0);
  }

  /** @param swarm has all tasks of the stack, and the services whose new tasks count */
  async look(swarm: SwarmSnapshot, pauseMs = LOOK_MS): Promise<void> {
    this.setUps = withSharedEnds(await Promise.all(this.setUps.map((setUp) => this.follow(setUp, swarm, pauseMs))));
    await this.record();
  }

  /** @throws StepError after the deadline, or if the node of a set-up is down */
  assertCanFinish(awaited: readonly OpenSetUp[], deadline: number): void {
    const overdue = awaited.find(({ node }) => !isReady(node) || Date.now() > deadline);
    if (overdue) throw this.unfinishedError(overdue);
  }

  async forget(services: readonly string[]): Promise<void> {
    this.setUps = this.setUps.filter(({ service }) => !services.includes(service));
    await this.record();
  }

  private unfinishedError({ service, node }: OpenSetUp): StepError {
    const { environment } = this.access;
    const subject = { machine: `stack ${this.stack}`, step: `waiting for ${service} to set up its data` };
    if (!isReady(node)) {
      const agreement = allowingEmptyVolumes(environment, upCommand(environment));
      const fix = `bring ${nameOf(node)} back; to start empty: ${agreement}`;
      return new StepError({ ...subject, cause: `its node ${nameOf(node)} is down`, fix });
    }
    return new StepError({
      ...subject,
      cause: `it was not seen to listen within ${this.limitSeconds} s`,
      details: [
        `to follow the set-up: ${inspectCommand('logs', environment, service)}`,
        `to give it up, on a manager: docker service rm ${service}`,
      ],
      fix: OVERDUE_FIX,
    });
  }

  private lastLookAt({ task }: OpenSetUp): Partial<Look> {
    return this.looks.get(task?.ID ?? '') ?? {};
  }

  private inState(wanted: SetUpState): OpenSetUp[] {
    return this.setUps
      .flatMap(({ firstTasks = [] }) => firstTasks.filter(({ isFinished }) => !isFinished))
      .flatMap(({ id }) => this.looks.get(id) ?? [])
      .flatMap(({ open, state }) => (state === wanted ? open : []));
  }

  private async record(): Promise<void> {
    const { setUps, stack, context } = this;
    if (canonical(setUps) === this.recorded) return;
    await this.access.onManager((manager) => recordSetUps(manager, stack, setUps, context));
    this.recorded = canonical(setUps);
  }

  private async follow(setUp: SetUp, swarm: SwarmSnapshot, pauseMs: number): Promise<SetUp> {
    const firstTasks: FirstTask[] = [];
    const next = { ...setUp, firstTasks, earlierTasks: [...setUp.earlierTasks] };
    for (const first of firstTasksOf(setUp, swarm)) {
      const isSettled = first.isFinished && this.looks.get(first.id)?.state !== 'idle';
      const state = isSettled ? 'finished' : await this.stateOf(first, setUp, swarm, pauseMs);
      const look = this.looks.get(first.id);
      const { isServer, hasBegun, hasRunServer } = look ?? first;
      const isFinished = state !== 'under way' && state !== 'cut short';
      if (state === 'wrote nothing') next.earlierTasks.push(first.id);
      else firstTasks.push({ ...first, isServer, hasBegun, hasRunServer, isFinished });
      if (look?.state === 'wrote nothing' && hasBegun === false) next.hasEndedWithoutSetUp = true;
    }
    return next.earlierTasks.length > setUp.earlierTasks.length ? this.follow(next, swarm, pauseMs) : next;
  }

  private async stateOf(first: FirstTask, setUp: SetUp, swarm: SwarmSnapshot, pauseMs: number): Promise<SetUpState> {
    const { service, folders, places } = setUp;
    const task = swarm.tasks.find(({ ID }) => ID === first.id);
    const node = swarm.nodes.find(({ ID }) => ID === first.nodeId);
    const needsNode = mayHaveBegun(first, setUp) && !allowsEmptyVolumes(this.access.environment);
    if (!node || (!isReady(node) && !needsNode)) return 'wrote nothing';
    const last = this.looks.get(first.id);
    const isRecent = last && Date.now() - last.at < pauseMs && last.open.task?.Status.State === task?.Status.State;
    if (last && (isRecent === true || last.state === 'cut short')) return last.state;

    const open = { service, isDatabase: folders !== undefined, task, node, places: places[node.ID] ?? [] };
    const signs = folders ? await this.readDatabase(open, first, setUp, swarm) : await this.readOtherService(open);
    const since = last?.since ?? Date.now();
    const evidence = { ...signs, task, isEarlier: this.earlier.has(first.id), watchedMs: Date.now() - since };
    const state = folders
      ? judgeDatabase({ ...evidence, wasIdle: last?.state === 'idle' }, this.limitSeconds, Date.now())
      : judgeOtherService(evidence, this.limitSeconds);
    if (setUp.isReleased && signs.wasEmpty && !first.hasBegun) {
      const text = `${service} has found ${open.places.map(placeText).join(' and ')} empty, and sets up a new database`;
      this.context.warn(withFix(text, 'unless you want that, check the storage of that volume, or restore its backup'));
    }
    if (state === 'unproven') {
      const text = `nothing shows that ${service} has finished setting up its data`;
      this.context.warn(withFix(text, 'check that its users and tables are there'));
    }
    this.looks.set(first.id, { ...signs, open, state, at: Date.now(), since });
    return state;
  }

  private async readDatabase(
    { task, node }: OpenSetUp,
    first: FirstTask,
    setUp: SetUp,
    swarm: SwarmSnapshot,
  ): Promise<Signs> {
    // A task without a server may have started one since.
    const known = { hasBegun: first.hasBegun, hasRunServer: first.hasRunServer === true || undefined };
    if (!isReady(node)) return { ...known, showsEnd: false, hasFiles: undefined };
    const { folders = [] } = setUp;
    const { onManager, machineOf } = this.access;
    const { signal } = this.context;
    const service = serviceNamed(setUp.service, swarm);
    const servers = service && task ? runningTasks([task], [node]).map((one) => ({ ...one, service, task })) : [];
    const [server] = await tryServers(servers, [], { machineOf, signal });
    const log = task ? await lastLogLines(task.ID, { onManager, signal }, SET_UP_LOG_LINES) : [];
    const isServer = listensAsDatabase(server?.reading) || reportsEndOfSetUp(log);
    const showsEnd = isServer || listensForOthers(server?.reading);
    const hasBegun = first.hasBegun === true || reportsStartOfSetUp(log);
    const files = folders.some(({ isRemote }) => isRemote)
      ? {
          isRemote: true,
          hasBegun,
          hasFiles: hasBegun ?? mayHaveBegun(first, setUp, log),
          wasEmpty: reportsEmptyFolder(log),
        }
      : { hasFiles: showsEnd ? undefined : await this.hasFiles(node, folders) };
    const signs = { ...files, showsEnd, isServer, hasRunServer: hasBegun === true || known.hasRunServer };
    const mayBeHelper = !showsEnd && signs.hasFiles === true && !signs.hasRunServer && hasBegun === undefined;
    if (!mayBeHelper) return signs;
    return {
      ...signs,
      hasRunServer: await showsServer({ first, setUp, node }, swarm, { onManager, machineOf, signal }),
    };
  }

  private async readOtherService({ task, node, places }: OpenSetUp): Promise<Signs> {
    return { showsEnd: false, hasFiles: task && isEnded(task) ? await this.hasFiles(node, places) : undefined };
  }

  private async hasFiles(node: ApiNode, places: readonly Place[]): Promise<boolean | undefined> {
    const reader = new NodeReader(this.access.machineOf, this.context.signal);
    await reader.readDisks([node], places);
    const disk = reader.disks.get(node.ID);
    return disk && places.some((place) => mayHaveFiles(place, disk));
  }
}

/** Records the set-ups of a stack that have finished unwatched, for work that is no release and has no time limit. */
export async function lookAtSetUps(
  stack: string,
  swarm: SwarmSnapshot,
  access: DataAccess,
  context: StepContext,
): Promise<SetUpWatch> {
  const watch = new SetUpWatch(stack, Infinity, access, context);
  await watch.resume(swarm);
  return watch;
}

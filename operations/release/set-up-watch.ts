/**
 * Follows the "set-up" of each new database: its first task creates users and tables on the empty volume, and only then
 * listens. If that task ends in between, the set-up is "cut short". The next task would find files, skip the set-up,
 * and run without its tables, so the release has to fail.
 *
 * A release calls `resume` and `expect` before its first update. Its waits then call `check` and `judge` after each
 * reading of the tasks. Running set-ups are recorded in the swarm, so that the next run can go on following them.
 */
import type { ApiNode, ApiTask } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { type Content, contentOf, type Disk, mayHaveFiles } from '../../core/swarm/data/places';
import { isReady } from '../../core/swarm/nodes';
import type { History, NewDatabase, SetUp } from '../../core/swarm/releases/history';
import { listensForOthers } from '../../core/swarm/releases/servers';
import { describeEarlyEnd, judgeSetUp, type SetUpState } from '../../core/swarm/releases/set-up';
import type { ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { runningTasks } from '../../core/swarm/services/running-tasks';
import { canonical, hasStarted, isEnded, reasonOf } from '../../core/swarm/services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../../core/swarm/snapshot';
import type { StepContext } from '../context';
import { type DataAccess, NodeReader } from '../data/reader';
import { tryServers } from '../services/servers';
import { readStack } from '../services/view';
import type { SetUps } from '../services/wait';
import { recordSetUps } from './history';

/** Pause between two checks of a running database, each of which starts processes on its node. */
const CHECK_MS = 2000;

/** A set-up whose task this run has seen end. */
export interface CutShort extends NewDatabase {
  task: ApiTask;
  node: ApiNode;
}

export class SetUpWatch implements SetUps {
  readonly cutShort: CutShort[] = [];
  private running: SetUp[] = [];
  /** The databases whose first task is still to start. */
  private expected: NewDatabase[] = [];
  /** Ids of the tasks that can't begin a set-up: they had started before this release, or have begun one already. */
  private ignored = new Set<string>();
  /** The checks of each running set-up, by the id of its task. Times are in milliseconds since 1970. */
  private readonly checks = new Map<string, { firstAt: number; lastAt: number; hadFiles: boolean }>();
  /** The set-ups as the swarm's record has them, in a form that can be compared. */
  private recorded = canonical([]);

  constructor(
    readonly stack: string,
    private readonly access: DataAccess,
    private readonly context: StepContext,
  ) {}

  /**
   * Names of the services that are setting up. Their health checks don't show that: `pg_isready`, for example, passes
   * during the set-up, as it asks a temporary server.
   */
  get underWay(): string[] {
    return this.running.map(({ service }) => service);
  }

  /**
   * Goes on following the set-ups of an earlier run whose tasks still run. If such a task has ended and may have left
   * files, only warns, as nobody has seen whether it finished.
   */
  async resume({ setUps = [] }: History, swarm: SwarmSnapshot, disks: readonly Disk[]): Promise<void> {
    this.recorded = canonical(setUps);
    this.ignored = new Set(swarm.tasks.filter(hasStarted).map(({ ID }) => ID));
    for (const setUp of setUps) {
      const task = swarm.tasks.find(({ ID }) => ID === setUp.taskId);
      if (task && !isEnded(task)) this.running.push(setUp);
      else if (disks.some((disk) => setUp.folders.some((one) => mayHaveFiles(one, disk)))) this.warnOfUnknown(setUp);
    }
    await this.check(swarm);
  }

  /** Announces the databases that this release starts for the first time. */
  expect(databases: readonly NewDatabase[]): void {
    this.expected = databases.filter(({ service }) => !this.underWay.includes(service));
  }

  /** Reads the stack, and checks its set-ups. */
  async refresh(): Promise<void> {
    if (this.running.length > 0) await this.check(await readStack(this.stack, this.access.onManager, this.context));
  }

  /** Notices the first tasks that have started, checks the running set-ups, and updates the record in the swarm. */
  async check(swarm: SwarmSnapshot): Promise<void> {
    for (const database of this.expected) {
      const task = this.nextTaskOf(database, swarm);
      if (task) this.begin(database, task);
    }
    await Promise.all(this.running.map((setUp) => this.follow(setUp, swarm)));
    const { running, stack, context } = this;
    if (canonical(running) === this.recorded) return;
    await this.access.onManager((manager) => recordSetUps(manager, stack, running, context));
    this.recorded = canonical(running);
  }

  /** Fails a service whose set-up was cut short. A service that is still setting up hasn't converged, so its dependents wait. */
  judge(service: ServiceConvergence): ServiceConvergence {
    const task = this.cutShort.find((one) => one.service === service.name)?.task;
    if (task) {
      const { cause, fix } = describeEarlyEnd(task);
      const taskErrors = service.errors.length > 0 ? service.errors : [reasonOf(task) ?? []].flat();
      // `early` would make the release try again, as for a network that wasn't ready, and so start on half-made files.
      return { ...service, failed: true, early: false, suspect: task, errors: [...taskErrors, cause], fix };
    }
    if (!this.underWay.includes(service.name)) return service;
    const waitsFor = service.waitsFor ?? 'not listening yet';
    return { ...service, converged: false, waitsFor };
  }

  private begin(database: NewDatabase, { ID }: ApiTask): void {
    this.ignored.add(ID);
    this.expected = this.expected.filter((one) => one !== database);
    this.running.push({ ...database, taskId: ID });
  }

  private nextTaskOf({ service }: NewDatabase, swarm: SwarmSnapshot): ApiTask | undefined {
    const serviceId = serviceNamed(service, swarm)?.ID;
    return swarm.tasks
      .filter((task) => task.ServiceID === serviceId && hasStarted(task) && !this.ignored.has(task.ID))
      .sort((one, other) => one.CreatedAt.localeCompare(other.CreatedAt))[0];
  }

  private async follow(setUp: SetUp, swarm: SwarmSnapshot): Promise<void> {
    const task = swarm.tasks.find(({ ID }) => ID === setUp.taskId);
    const node = swarm.nodes.find(({ ID }) => ID === task?.NodeID);
    const isInSight = task !== undefined && node !== undefined && isReady(node);
    const state = isInSight ? await this.readState(setUp, task, node, swarm) : 'unknown';
    if (state === 'under way') return;
    this.running = this.running.filter((one) => one !== setUp);
    if (state === 'cut short' && isInSight) this.cutShort.push({ ...setUp, task, node });
    if (state === 'wrote nothing') this.expected.push(setUp);
    if (state === 'unknown') this.warnOfUnknown(setUp);
  }

  private async readState(setUp: SetUp, task: ApiTask, node: ApiNode, swarm: SwarmSnapshot): Promise<SetUpState> {
    const { firstAt = Date.now(), lastAt = 0, hadFiles = false } = this.checks.get(task.ID) ?? {};
    const hasEnded = isEnded(task);
    if (!hasEnded && Date.now() - lastAt < CHECK_MS) return 'under way';
    const service = serviceNamed(setUp.service, swarm);
    const servers = service ? runningTasks([task], [node]).map((running) => ({ ...running, service, task })) : [];
    const [server] = await tryServers(servers, [], { machineOf: this.access.machineOf, signal: this.context.signal });
    // Without a login to the task's node, which the program doesn't declare, waiting would show nothing.
    if (server?.lacksLogin) return 'not followed';
    // A database may have no TCP port. If its main process has a socket, the server has replaced the entrypoint script,
    // so the set-up is over too.
    const listens = listensForOthers(server?.reading) || server?.reading?.hasOwnSocket === true;
    const contents = listens ? [] : await this.readContents(setUp, node);
    const hasFiles = contents.includes('files');
    this.checks.set(task.ID, { firstAt, lastAt: Date.now(), hadFiles: hasFiles });
    // If the files were first seen after the task ended, and a next task has started, either task may have written
    // them.
    const isAmbiguous = hasEnded && hasFiles && !hadFiles && this.nextTaskOf(setUp, swarm) !== undefined;
    return judgeSetUp({ listens, hasEnded, contents, isAmbiguous, seconds: (Date.now() - firstAt) / 1000 });
  }

  private async readContents({ folders }: SetUp, node: ApiNode): Promise<Content[]> {
    const reader = new NodeReader(this.access.machineOf, this.context.signal);
    await reader.readDisks([node], folders);
    return folders.map((folder) => contentOf(folder, reader.disks.get(node.ID)));
  }

  private warnOfUnknown({ service }: SetUp): void {
    const text = `it is unknown whether ${service} has finished its set-up: its first task was not seen to listen`;
    this.context.warn(withFix(text, 'check that its users and tables are there'));
  }
}

/**
 * Brings the services of a stack to new specs in the order of their dependencies, and back if one fails.
 *
 * index.ts makes one `Rollout` for each planned release, and calls `apply`, then `judge`, then `finish`. If `apply` or
 * `judge` throws, it calls `undo` instead of `finish`.
 */
import type { ApiService, ServiceSpec } from '../../core/docker/types';
import { hasStepFailed, StepError } from '../../core/errors';
import { excludes } from '../../core/swarm/releases/change';
import { databasesFirst } from '../../core/swarm/releases/databases-first';
import { crashesBeside } from '../../core/swarm/releases/first-start';
import { currentRelease } from '../../core/swarm/releases/history';
import { describeUndoneScaling } from '../../core/swarm/releases/scaled-by-hand';
import { isSameVersion } from '../../core/swarm/releases/undo';
import { withTimeToStart } from '../../core/swarm/services/health-checks';
import { type Convergence, judgeService, type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { crashingServices } from '../../core/swarm/services/rollout/crash-loops';
import { TaskHistory } from '../../core/swarm/services/rollout/task-history';
import { serviceNamed } from '../../core/swarm/snapshot';
import { startSecondsOf } from '../access/limits';
import type { Investigation } from '../access/on-node';
import { readSwarm, writeSpec } from '../access/services';
import { type StepContext, tell } from '../context';
import { NoManager } from '../no-manager';
import { CrashExcuses } from '../services/crash-excuses';
import { HealthWatch } from '../services/health-watch';
import { overwriteStoppedPreviousSpec } from '../services/stop-for-update';
import { type ServicesToWaitFor, waitForServices } from '../services/wait';
import { Conversions } from './conversions';
import { demandsOf, urlsToRecord } from './demands';
import { type Aftermath, explainFailures, withAftermath } from './failures';
import { watchingJobs } from './jobs';
import { asBefore, judgeTasks, type Verdict } from './judge';
import type { PlannedRelease } from './observe';
import { prepare, type Prepared } from './prepare';
import { progressOfWave } from './progress';
import type { Passed, ReleaseAccess } from './request';
import { applyServices, assertUnchanged, newWave, pruneServices, removePredecessors, type Wave } from './services';
import type { SetUpWatch } from './set-up-watch';
import { discardHalfSetUp, resumeSetUps } from './set-ups';
import { SuccessorWatch } from './successor-watch';
import { describeBusy, undoDeployment } from './undo';

/** The error of a release whose services haven't converged. */
export class ServicesFailed extends StepError {
  constructor(
    { parts }: Pick<StepError, 'parts'>,
    readonly services: Convergence['services'],
  ) {
    super(parts);
  }
}

/**
 * Formats the error of `rollback` or `restart` as several lines. If services have failed, `heading` replaces the first
 * line, which would speak of a release.
 */
export function withHeading(heading: string, error: unknown): unknown {
  if (error instanceof StepError && error.code === 'refused') return new Error(error.inLines, { cause: error });
  if (!(error instanceof ServicesFailed)) return error;
  const { report = [] } = error.parts;
  return new Error(new StepError({ ...error.parts, report: [heading, ...report.slice(1)] }).inLines, { cause: error });
}

/** Frees the ports that other stacks of the run still publish, although they no longer declare them. */
export interface PortLender {
  /** Frees the ports of these services. */
  take(stack: string, specs: readonly ServiceSpec[]): Promise<void>;
  /**
   * Undoes `take`.
   * @param created names of the release's new services
   * @returns lines for the error
   */
  giveBack(stack: string, created: ReadonlySet<string>): Promise<string[]>;
}

/** What `apply` has begun. */
interface Applied {
  prepared: Prepared;
  /** All waves together, with what they have changed. */
  all: Wave;
  /** Extra rules for each wait: for crashes that don't count, for new databases, and for slow health checks. */
  watches: Pick<ServicesToWaitFor, 'excuses' | 'setUps' | 'health'>;
  /** Rolls a start-first update back at once if its new task becomes unhealthy. */
  successors: SuccessorWatch;
}

export class Rollout {
  private applied?: Applied;
  /** Follows new databases while they set themselves up. Absent for a service that belongs to no stack. */
  private setUps?: SetUpWatch;
  private verdict?: Verdict;
  /** Names of the services of the waves so far. */
  private readonly awaited = new Set<string>();
  private readonly history = new TaskHistory();

  private readonly conversions: Conversions;

  constructor(
    private readonly release: PlannedRelease,
    private readonly access: ReleaseAccess,
    private readonly context: StepContext,
    private readonly ports?: PortLender,
  ) {
    this.conversions = new Conversions(release, this.investigation);
  }

  /** Changes the services wave by wave. Leaves the wait for the last wave to {@link judge}. */
  async apply(): Promise<void> {
    const { release, access, context } = this;
    const { purpose, environment, stack, limits } = release.request;
    const { waves, forced, firstStarts = [], slowStarts, newDatabases } = release.plan;
    const { onManager } = access;
    if (stack !== undefined) this.setUps = await resumeSetUps(stack, release, access, context);
    const prepared = await prepare(release, access, context);
    tell(describeUndoneScaling(release.request, release.seen), context);
    this.setUps?.expect(newDatabases);
    const all = newWave({
      environment,
      stack,
      specs: prepared.specs.map((spec) => withTimeToStart(spec, slowStarts.includes(spec.Name))),
      // In a restart, a service keeps the login that it has.
      logins: purpose.kind === 'restart' ? {} : release.request.logins,
      waiting: prepared.waiting,
      limitSeconds: startSecondsOf(limits),
      forced,
    });
    const successors = new SuccessorWatch(all, (name) => this.unproven.includes(name), access, context);
    // `firstStarts` are the services that start for the first time, and may need long to set themselves up.
    const health = new HealthWatch(
      async (name) => !firstStarts.includes(name) && this.goesBack(name),
      this.investigation,
    );
    const watches = { excuses: this.excusesFor(prepared), health, setUps: this.setUps };
    this.applied = { prepared, all, watches, successors };
    successors.start();
    for (const names of waves) {
      await this.start(this.waveOf(names));
      if (names !== waves.at(-1)) await this.awaitWave(names, (wait) => waitForServices(wait, onManager, context));
    }
  }

  /**
   * Waits for the last wave, and then until all services keep running, listen, and answer for their sites.
   * @throws ServicesFailed with the errors of the tasks and their last log lines
   */
  async judge(): Promise<void> {
    const { release, access, context } = this;
    // An untouched service may still be converting its data, if an earlier run gave it a new image and stopped waiting.
    const isLeftConverting = (await this.conversions.among(this.untouched)).length > 0;
    const demands = demandsOf(release, isLeftConverting, context);
    // Also judges the untouched servers that have worked before, as they may fail on their changed database.
    for (const name of release.baseline.working) if (this.staysUntouched(name)) this.awaited.add(name);
    await this.awaitWave(
      release.plan.waves.at(-1) ?? [],
      async (wait) => (this.verdict = await judgeTasks({ ...wait, lasting: true }, demands, access, context)),
    );
    await access.onManager((manager) => assertUnchanged(manager, this.begun.all, context));
  }

  /**
   * Takes the release back after a failed step or a timeout. Other errors are returned as they are, and so is the error
   * that somebody else is changing the stack.
   * @returns the error to throw, with what has become of the services
   */
  async undo(error: unknown): Promise<unknown> {
    this.context.signal.throwIfAborted();
    const mayUndo = error instanceof StepError && (hasStepFailed(error) || error.code === 'time-limit');
    if (!mayUndo || error.code === 'concurrent-change') return error;
    const failed = error instanceof ServicesFailed ? error.services : [];
    const aftermath: Aftermath = { facts: [], advice: [] };
    const { busy = [], isLeftRunning = false } = this.applied ? await this.goBack(failed, aftermath) : {};
    const { setUps, release, access, context } = this;
    if (setUps && release.guard) await discardHalfSetUp(setUps, release.guard.inventory, aftermath, access, context);
    // Records the data even now: a database may run although the release has failed.
    if (!(error instanceof NoManager)) await release.guard?.record();
    if (failed.length === 0 && aftermath.facts.length === 0) return error;
    const parts = withAftermath(error.parts, aftermath);
    if (isLeftRunning) parts.code = 'left-running';
    if (failed.length === 0) return new StepError(parts);
    if (failed.every(({ name }) => busy.includes(name)))
      parts.fix = `to wait for it again: ${access.agreements.upCommand}`;
    // `early`: the tasks have started before their network was ready on their node. index.ts then tries once more.
    if (failed.every(({ early }) => early)) return new StepError({ ...parts, code: 'early-tasks' });
    return new ServicesFailed({ parts }, failed);
  }

  /** Ends the watch for unhealthy new tasks, once the release is judged or undone. */
  stopWatching(): void {
    this.applied?.successors.stop();
  }

  /** Tidies up after a release that has passed, and records where its data is. */
  async finish(): Promise<Passed> {
    const { release, access, context } = this;
    const { request, seen, guard, baseline } = release;
    const { prepared, all, watches } = this.begun;
    const { services = [], readings = [], answeredPorts = [] } = this.verdict ?? {};
    // A service that was stopped for its update has the stopped spec as its previous one, to which `docker service
    // rollback` would return.
    for (const id of all.stoppedIds) await overwriteStoppedPreviousSpec(access.onManager, id, context);
    for (const { id, tasks, running } of services) if (tasks.length > running) await this.dropSurplusTasks(id);
    await this.removeUnwanted(({ Spec }) => !request.spared?.includes(Spec.Name));
    const [inventory, swarm] = await Promise.all([guard?.record(), readSwarm(access.onManager, context)]);
    const crashesOfUntouched = crashesBeside(seen.touched, seen.swarm, swarm).map(({ ID }) => ID);
    return {
      specs: prepared.specs,
      pins: prepared.pins,
      found: prepared.found,
      services,
      inventory,
      excusedTasks: [...new Set([...(watches.excuses?.excused ?? []), ...crashesOfUntouched])],
      workingUrls: urlsToRecord(release, readings, context),
      answeredPorts: [...baseline.answeredPorts, ...answeredPorts],
    };
  }

  private get begun(): Applied {
    if (!this.applied) throw new Error('the release has not been applied');
    return this.applied;
  }

  private get untouched(): string[] {
    const { request, seen } = this.release;
    return request.specs.map(({ Name }) => Name).filter((name) => !seen.touched.has(name));
  }

  /** Returns the rule for crashes that don't fail the release, as those of `web` while its database still starts. */
  private excusesFor({ found }: Prepared): CrashExcuses | undefined {
    const { request, plan, seen, baseline } = this.release;
    const { firstStarts } = plan;
    // Every crash counts in a rollback or restart, in an HTTPS stack, and for a service that was deployed by hand.
    if (!firstStarts) return undefined;
    const terms = {
      excusable: new Set([...firstStarts, ...this.untouched]),
      started: new Set([...firstStarts, ...seen.touched]),
      found: found.tasks,
      routes: request.routes ?? baseline.routes,
      limitSeconds: startSecondsOf(request.limits),
    };
    return new CrashExcuses(terms, this.investigation);
  }

  /** Returns the services among `names` that the other ones need as their databases. */
  private databasesAmong(names: readonly string[]): readonly string[] {
    const { seen, guard } = this.release;
    if (!guard) return [];
    const specs = this.begun.all.specs.filter(({ Name }) => seen.touched.has(Name));
    // The result is either [databases, other services], or [all services] if no database has to go first.
    return databasesFirst(names, specs, guard.inventory).slice(0, -1).flat();
  }

  private get investigation(): Investigation {
    const { environment, agreements, onManager, machineOf } = this.access;
    return {
      environment,
      agreements,
      onManager,
      machineOf,
      logins: this.release.request.logins,
      signal: this.context.signal,
    };
  }

  /**
   * The services whose previous version isn't worth going back to: it is in no release, and it crashed or didn't
   * answer.
   */
  private get unproven(): string[] {
    const { request, baseline } = this.release;
    const crashing = crashingServices(this.begun.prepared.found, Date.now()).map(({ name }) => name);
    const released = currentRelease(request.history)?.services.map(({ Name }) => Name) ?? [];
    return [...crashing, ...baseline.faults.keys()].filter((name) => !released.includes(name));
  }

  /**
   * True if a service can return to a previous version, so that it gets no more time than its declared health check
   * allows. False for a new service, in a restart, and for a service that may be converting its data.
   */
  private async goesBack(name: string): Promise<boolean> {
    const { all, prepared } = this.begun;
    const [previous, next] = [serviceNamed(name, prepared.found)?.Spec, all.specs.find(({ Name }) => Name === name)];
    if (!previous || !next || isSameVersion(previous, next)) return false;
    return (await this.conversions.among([name])).length === 0;
  }

  /** True for a service that had converged before the release, and that neither is touched nor waits for a node. */
  private staysUntouched(name: string): boolean {
    const { found, waiting } = this.begun.prepared;
    const service = serviceNamed(name, found);
    if (!service || this.release.seen.touched.has(name) || waiting.has(name)) return false;
    return judgeService(service, found.tasks, found.nodes).converged;
  }

  private waveOf(names: readonly string[]): Wave {
    const { all } = this.begun;
    return { ...all, specs: all.specs.filter(({ Name }) => names.includes(Name)) };
  }

  /** Applies one wave, after removing or changing the services that have its names, ports or volumes. */
  private async start(wave: Wave): Promise<void> {
    const { context } = this;
    const { onManager } = this.access;
    const { stack = '', predecessors = [] } = this.release.request;
    await this.removeUnwanted((service) => wave.specs.some((spec) => excludes(spec, service.Spec)));
    // Services of other stacks that are no longer declared, such as `shop_web` after `shop` is renamed to `store`.
    if (predecessors.length > 0) await onManager((manager) => removePredecessors(manager, predecessors, wave, context));
    await this.ports?.take(stack, wave.specs);
    await watchingJobs(wave, onManager, context, () => onManager((manager) => applyServices(manager, wave, context)));
    for (const { Name } of wave.specs) if (!wave.waiting.has(Name)) this.awaited.add(Name);
  }

  private async removeUnwanted(isDue: (service: ApiService) => boolean): Promise<void> {
    const { stack, unwanted } = this.release.request;
    if (stack === undefined || unwanted.length === 0) return;
    const goes = (service: ApiService): boolean => unwanted.includes(service.Spec.Name) && isDue(service);
    await this.access.onManager((manager) => pruneServices(manager, stack, goes, this.context, this.begun.all.removed));
  }

  /**
   * Waits for all services that were applied so far, and reports the progress of the wave with these `names`.
   * @throws ServicesFailed
   */
  private awaitWave(
    names: readonly string[],
    waitFor: (wait: ServicesToWaitFor) => Promise<Convergence>,
  ): Promise<void> {
    const { release, context, history, investigation, awaited: services } = this;
    const { onManager } = this.access;
    const { watches, successors } = this.begun;
    const wave = this.waveOf(names);
    const { stack, limitSeconds, previousVersions: touched } = wave;
    const { tasks } = this.begun.prepared.found;
    const onRead = (state: Convergence, stage: 'starting' | 'watching' | 'ended'): void => {
      for (const progress of progressOfWave(wave, successors.withCauses(state), tasks, stage))
        context.report?.(progress);
    };
    return watchingJobs(wave, onManager, context, async () => {
      const terms = { before: new Set(tasks.map(({ ID }) => ID)), limitSeconds, lasting: false, ...watches };
      const convergence = successors.withCauses(
        await waitFor({ stack, services, touched, history, investigation, onRead, ...terms }),
      );
      onRead(convergence, 'ended');
      const failing = convergence.services.filter(({ failed }) => failed);
      if (convergence.failed)
        throw new ServicesFailed(await explainFailures(release.request, failing, investigation), failing);
    });
  }

  /**
   * Returns the services to their previous specs, and adds the outcome to the aftermath.
   * @returns `busy`: the services that may be setting up or converting their data, or wait for a conversion;
   * `isLeftRunning`: true if a set-up or conversion was left running
   */
  private async goBack(
    failed: readonly ServiceConvergence[],
    { facts, advice }: Aftermath,
  ): Promise<{ busy: string[]; isLeftRunning: boolean }> {
    const { release, access, context } = this;
    const { stack, attempted, limits } = release.request;
    const { all: wave, prepared } = this.begun;
    const label = `roll back ${stack ?? attempted.subject}`;
    const demands = asBefore(release.baseline, limits);
    const crashed = failed.filter(({ isOverdue }) => !isOverdue).map(({ name }) => name);
    const settingUp = this.setUps?.underWay.filter((name) => !crashed.includes(name)) ?? [];
    const { converting, waiting } = await this.conversions.behind(failed, [...this.awaited]);
    const busy = [...settingUp, ...converting, ...waiting];
    context.report?.({ state: 'running', label });
    const outcome = await undoDeployment(
      {
        wave,
        found: prepared.found,
        history: this.history,
        failed: new Set(failed.map(({ id }) => id)),
        suspects: failed.flatMap(({ suspect }) => suspect ?? []),
        unproven: this.unproven,
        busy,
        databasesAmong: (names) => this.databasesAmong(names),
        demands,
      },
      access,
      context,
    );
    const busyLines = describeBusy({ settingUp, converting }, wave);
    facts.push(...outcome, ...busyLines.facts);
    advice.push(...busyLines.advice);
    facts.push(...((await this.ports?.giveBack(stack ?? '', wave.created)) ?? []));
    // The error says what has become of each service.
    context.report?.({ state: 'abandoned', label });
    return { busy, isLeftRunning: busyLines.facts.length > 0 };
  }

  /**
   * Ends a service's surplus tasks by writing its spec again unchanged. Any update makes swarm keep only one task for
   * each replica (swarmkit updater.go, isSlotDirty).
   */
  private dropSurplusTasks(id: string): Promise<void> {
    return writeSpec(this.access.onManager, id, this.context, ({ Spec }) => Spec);
  }
}

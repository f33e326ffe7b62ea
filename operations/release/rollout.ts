/** Brings the services of a stack to new specs in the order of their dependencies, and back if one fails. */
import type { ApiService } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { HTTPS_STACK } from '../../core/https/sites';
import { upCommand } from '../../core/swarm/data/agreement';
import type { Inventory } from '../../core/swarm/data/inventory';
import { excludes } from '../../core/swarm/releases/change';
import { databasesFirst } from '../../core/swarm/releases/databases-first';
import { crashesBeside } from '../../core/swarm/releases/first-start';
import { findNewDatabases } from '../../core/swarm/releases/set-up';
import { isSameVersion } from '../../core/swarm/releases/undo';
import { withTimeToStart } from '../../core/swarm/services/health-checks';
import { type Convergence, judgeService, type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import { crashingServices } from '../../core/swarm/services/rollout/crash-loops';
import { TaskHistory } from '../../core/swarm/services/rollout/task-history';
import { serviceNamed } from '../../core/swarm/snapshot';
import { hasData } from '../../core/swarm/specs';
import { startSecondsOf } from '../access/limits';
import type { Investigation } from '../access/on-node';
import { readSwarm, writeSpec } from '../access/services';
import type { StepContext } from '../context';
import { DataRefusal } from '../data/guard';
import type { DataAccess } from '../data/reader';
import { NoManager } from '../no-manager';
import { CrashExcuses } from '../services/crash-excuses';
import { HealthWatch } from '../services/health-watch';
import { overwriteStoppedPreviousSpec } from '../services/stop-for-update';
import { type ServicesToWaitFor, waitForServices } from '../services/wait';
import { Conversions } from './conversions';
import { demandsOf, urlsToRecord } from './demands';
import { explainFailures } from './failures';
import { watchingJobs } from './jobs';
import { asBefore, judgeTasks, type Verdict } from './judge';
import type { Placed, ReleasePlan } from './plan';
import { progressOfWave } from './progress';
import { type Checked, ReleaseRefusal } from './refusals';
import {
  applyServices,
  assertUnchanged,
  ConcurrentChangeError,
  newWave,
  pruneServices,
  removePredecessors,
  type Wave,
} from './services';
import type { SetUpWatch } from './set-up-watch';
import { discardHalfSetUp, resumeSetUps } from './set-ups';
import { SuccessorWatch } from './successor-watch';
import { describeBusy, undoDeployment } from './undo';

/** A failure that a second attempt may fix. */
export class EarlyTasksError extends StepError {}

/** Services haven't converged. */
export class ServicesFailed extends StepError {
  constructor(
    { parts }: Pick<StepError, 'parts'>,
    readonly services: Convergence['services'],
  ) {
    super(parts);
  }
}

/** Returns an error in several lines, for a command that is no deployment. A failure of services gets the heading. */
export function withHeading(heading: string, error: unknown): unknown {
  if (error instanceof ReleaseRefusal || error instanceof DataRefusal)
    return new Error(error.inLines, { cause: error });
  if (!(error instanceof ServicesFailed)) return error;
  const { report = [] } = error.parts;
  return new Error(new StepError({ ...error.parts, report: [heading, ...report.slice(1)] }).inLines, { cause: error });
}

/** What `apply` has begun. */
interface Applied {
  placed: Placed;
  /** All waves together, with what they have changed. */
  all: Wave;
  watches: Pick<ServicesToWaitFor, 'excuses' | 'setUps' | 'health'>;
  successors: SuccessorWatch;
}

export class Rollout<Result> {
  private applied?: Applied;
  /** Absent for a service that belongs to no stack. */
  private setUps?: SetUpWatch;
  private verdict?: Verdict;
  /** Names of the services of the waves so far. */
  private readonly awaited = new Set<string>();
  private readonly history = new TaskHistory();

  constructor(
    private readonly plan: ReleasePlan<Result>,
    private readonly checked: Checked,
    private readonly access: DataAccess,
    private readonly context: StepContext,
  ) {}

  /** Changes the services wave by wave. Leaves the wait for the last wave to {@link judge}. */
  async apply(): Promise<void> {
    const { stack, logins, forcedIn, limits, routes = this.checked.baseline.routes } = this.plan;
    const { guard, touched } = this.checked;
    const { environment, onManager } = this.access;
    const limitSeconds = startSecondsOf(limits);
    if (stack !== undefined)
      this.setUps = await resumeSetUps(stack, this.plan, this.checked, this.access, this.context);
    const placed = await this.plan.place(guard);
    const { firstStarts, found } = placed;
    const first = firstStarts ?? [];
    const newSpecs = placed.specs.filter(({ Name }) => first.includes(Name));
    if (guard) this.setUps?.expect(findNewDatabases(newSpecs, guard.inventory));
    const terms = { excusable: new Set([...first, ...this.untouched]), started: new Set([...first, ...touched]) };
    const excuses =
      firstStarts && new CrashExcuses({ ...terms, found: found.tasks, routes, limitSeconds }, this.investigation);
    // A service that was deployed by hand has no guard. The health check of the proxies waits by itself.
    const givesTime = guard !== undefined && stack !== HTTPS_STACK;
    const specs = placed.specs.map((spec) =>
      withTimeToStart(spec, first.includes(spec.Name) || (givesTime && hasData(spec))),
    );
    const forced = forcedIn?.(found) ?? new Map<string, number>();
    const all = newWave({ environment, stack, logins, limitSeconds, forced, ...placed, specs });
    const successors = new SuccessorWatch(all, (name) => this.unproven.includes(name), this.access, this.context);
    const health = new HealthWatch(async (name) => !first.includes(name) && this.goesBack(name), this.investigation);
    this.applied = { placed, all, watches: { excuses, health, setUps: this.setUps }, successors };
    successors.start();
    const { waves } = this;
    for (const names of waves) {
      await this.start(this.waveOf(names));
      if (names !== waves.at(-1)) await this.awaitWave(names, (wait) => waitForServices(wait, onManager, this.context));
    }
  }

  /** @throws ServicesFailed with the errors of the tasks and their last log lines */
  async judge(): Promise<void> {
    const { access, context } = this;
    const isLeftConverting = (await this.conversions.among(this.untouched)).length > 0;
    const demands = demandsOf(this.plan, this.checked, isLeftConverting, context);
    // An unchanged server may fail on its changed database.
    for (const name of this.checked.baseline.working) if (this.staysUntouched(name)) this.awaited.add(name);
    await this.awaitWave(
      this.waves.at(-1) ?? [],
      async (wait) => (this.verdict = await judgeTasks({ ...wait, lasting: true }, demands, access, context)),
    );
    await access.onManager((manager) => assertUnchanged(manager, this.begun.all, context));
  }

  /** @returns the error, with what has become of the services */
  async undo(error: unknown): Promise<unknown> {
    this.context.signal.throwIfAborted();
    const mayUndo = error instanceof StepError && ['failed', 'time-limit'].includes(error.kind);
    if (!mayUndo || error instanceof ConcurrentChangeError) return error;
    const failed = error instanceof ServicesFailed ? error.services : [];
    const { outcome, busy } = this.applied ? await this.goBack(failed) : { outcome: [], busy: [] };
    outcome.push(...(await this.removeHalfSetUp()));
    // A database may run although the release has failed.
    if (!(error instanceof NoManager)) await this.recordData();
    const { cause, report = [`${error.parts.machine}: ${error.parts.step} failed: ${cause}`] } = error.parts;
    const parts = { ...error.parts, cause: [cause, ...outcome].join('; '), report: [...report, ...outcome] };
    if (failed.length > 0 && failed.every(({ name }) => busy.includes(name)))
      parts.fix = `to wait for it again: ${upCommand(this.access.environment)}`;
    if (failed.length > 0)
      return failed.every(({ early }) => early) ? new EarlyTasksError(parts) : new ServicesFailed({ parts }, failed);
    return outcome.length > 0 ? new StepError(parts) : error;
  }

  /** Ends what runs beside the release, once that is judged or undone. */
  stopWatching(): void {
    this.applied?.successors.stop();
  }

  async record(): Promise<Result> {
    const { plan, checked, context } = this;
    const { services = [], readings = [], answeredPorts = [] } = this.verdict ?? {};
    for (const id of this.begun.all.stoppedIds) await overwriteStoppedPreviousSpec(this.access.onManager, id, context);
    for (const { id, tasks, running } of services) if (tasks.length > running) await this.dropSurplusTasks(id);
    await this.prune((service) => plan.isUnwanted(service) && !plan.spared?.includes(service.Spec.Name));
    const [inventory, swarm] = await Promise.all([this.recordData(), readSwarm(this.access.onManager, context)]);
    const beside = crashesBeside(checked.touched, checked.swarm, swarm).map(({ ID }) => ID);
    return plan.record({
      ...this.begun.placed,
      services,
      inventory,
      excusedTasks: [...new Set([...(this.begun.watches.excuses?.excused ?? []), ...beside])],
      workingUrls: urlsToRecord(plan, checked, readings, context),
      answeredPorts: [...checked.baseline.answeredPorts, ...answeredPorts],
    });
  }

  private get begun(): Applied {
    if (!this.applied) throw new Error('the release has not been applied');
    return this.applied;
  }

  private get untouched(): string[] {
    return this.plan.specs.map(({ Name }) => Name).filter((name) => !this.checked.touched.has(name));
  }

  private get waves(): ReleasePlan['waves'] {
    return this.plan.waves.flatMap((wave) => this.withDatabasesFirst(wave));
  }

  private withDatabasesFirst(names: readonly string[]): (readonly string[])[] {
    const { guard, touched } = this.checked;
    const specs = this.begun.all.specs.filter(({ Name }) => touched.has(Name));
    return guard ? databasesFirst(names, specs, guard.inventory) : [names];
  }

  private get conversions(): Conversions {
    return new Conversions(this.plan, this.checked, this.investigation);
  }

  private get investigation(): Investigation {
    const { environment, onManager, machineOf } = this.access;
    return { environment, onManager, machineOf, logins: this.plan.logins, signal: this.context.signal };
  }

  private get unproven(): string[] {
    const crashing = crashingServices(this.begun.placed.found, Date.now()).map(({ name }) => name);
    const released = this.plan.current?.services.map(({ Name }) => Name) ?? [];
    return [...crashing, ...this.checked.baseline.faults.keys()].filter((name) => !released.includes(name));
  }

  /** True if a service fails once its declared check would have stopped it. A restart has no other version to go back to. */
  private async goesBack(name: string): Promise<boolean> {
    const { all, placed } = this.begun;
    const [previous, next] = [serviceNamed(name, placed.found)?.Spec, all.specs.find(({ Name }) => Name === name)];
    if (!previous || !next || isSameVersion(previous, next)) return false;
    return (await this.conversions.among([name])).length === 0;
  }

  private staysUntouched(name: string): boolean {
    const { found, waiting } = this.begun.placed;
    const service = serviceNamed(name, found);
    if (!service || this.checked.touched.has(name) || waiting.has(name)) return false;
    return judgeService(service, found.tasks, found.nodes).converged;
  }

  private waveOf(names: readonly string[]): Wave {
    const { all } = this.begun;
    return { ...all, specs: all.specs.filter(({ Name }) => names.includes(Name)) };
  }

  private async start(wave: Wave): Promise<void> {
    const { context } = this;
    const { onManager } = this.access;
    const { isUnwanted, predecessors = [] } = this.plan;
    await this.prune((service) => isUnwanted(service) && wave.specs.some((spec) => excludes(spec, service.Spec)));
    if (predecessors.length > 0) await onManager((manager) => removePredecessors(manager, predecessors, wave, context));
    await this.plan.takePorts?.(wave.specs);
    await watchingJobs(wave, onManager, context, () => onManager((manager) => applyServices(manager, wave, context)));
    for (const { Name } of wave.specs) if (!wave.waiting.has(Name)) this.awaited.add(Name);
  }

  private async prune(isUnwanted: (service: ApiService) => boolean): Promise<void> {
    const { stack, removed } = this.begun.all;
    if (stack !== undefined)
      await this.access.onManager((manager) => pruneServices(manager, stack, isUnwanted, this.context, removed));
  }

  private awaitWave(
    names: readonly string[],
    waitFor: (wait: ServicesToWaitFor) => Promise<Convergence>,
  ): Promise<void> {
    const { plan, context, history, investigation, awaited: services } = this;
    const { onManager } = this.access;
    const { watches, successors } = this.begun;
    const wave = this.waveOf(names);
    const { stack, limitSeconds, previousVersions: touched } = wave;
    const { tasks } = this.begun.placed.found;
    const onRead = (state: Convergence, isFinal = false): void => {
      for (const progress of progressOfWave(wave, successors.withCauses(state), tasks, isFinal))
        context.report?.(progress);
    };
    return watchingJobs(wave, onManager, context, async () => {
      const terms = { before: new Set(tasks.map(({ ID }) => ID)), limitSeconds, lasting: false, ...watches };
      const convergence = successors.withCauses(
        await waitFor({ stack, services, touched, history, investigation, onRead, ...terms }),
      );
      onRead(convergence, true);
      const failing = convergence.services.filter(({ failed }) => failed);
      if (convergence.failed) throw new ServicesFailed(await explainFailures(plan, failing, investigation), failing);
    });
  }

  private async goBack(failed: readonly ServiceConvergence[]): Promise<{ outcome: string[]; busy: string[] }> {
    const { plan, access, context } = this;
    const { all: wave, placed } = this.begun;
    const label = `roll back ${plan.stack ?? plan.attempted.machine}`;
    const demands = asBefore(this.checked.baseline, plan.limits);
    const crashed = failed.filter(({ isOverdue }) => !isOverdue).map(({ name }) => name);
    const settingUp = this.setUps?.underWay.filter((name) => !crashed.includes(name)) ?? [];
    const { converting, waiting } = await this.conversions.behind(failed, [...this.awaited]);
    const busy = [...settingUp, ...converting, ...waiting];
    context.report?.({ state: 'running', label });
    const outcome = await undoDeployment(
      {
        wave,
        found: placed.found,
        downgrades: await this.conversions.findRebased(),
        failed: new Set(failed.map(({ id }) => id)),
        unproven: this.unproven,
        busy,
        databasesAmong: (names) => this.withDatabasesFirst(names).slice(0, -1).flat(),
        demands,
      },
      access,
      context,
    );
    outcome.push(...describeBusy({ settingUp, converting }, wave));
    outcome.push(...((await plan.returnPorts?.(wave.created)) ?? []));
    // The error says what has become of each service.
    context.report?.({ state: 'abandoned', label });
    return { outcome, busy };
  }

  private async removeHalfSetUp(): Promise<string[]> {
    const { guard } = this.checked;
    return this.setUps && guard ? discardHalfSetUp(this.setUps, guard.inventory, this.access, this.context) : [];
  }

  /** Any update makes swarm keep one task for each replica (swarmkit updater.go, isSlotDirty). */
  private dropSurplusTasks(id: string): Promise<void> {
    return writeSpec(this.access.onManager, id, this.context, ({ Spec }) => Spec);
  }

  private async recordData(): Promise<Inventory | undefined> {
    const inventory = await this.checked.guard?.record();
    if (inventory) this.plan.onDataRecord?.(inventory);
    return inventory;
  }
}

/**
 * Takes a failed deployment back, unless the compose file sets another failure action. `planSafeUndo` decides what becomes
 * of each service, and this file does it: updated services return to their previous specs, new ones are removed, and
 * removed ones are created again. The plan calls these `reverted`, `discarded` and `restored`. Databases go back first,
 * as many clients exit without them.
 */
import { commandLine } from '../../core/command-line';
import type { ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import { messageOf } from '../../core/errors';
import { describeObstacles } from '../../core/swarm/releases/changed-files';
import { canReturnAlone, type FailedDeployment, mustStopToReturn, type UndoPlan } from '../../core/swarm/releases/undo';
import { isScheduled } from '../../core/swarm/schedules/marks';
import { isJob } from '../../core/swarm/services/mode';
import { judgeConvergence, type ServiceConvergence } from '../../core/swarm/services/rollout/convergence';
import type { TaskHistory } from '../../core/swarm/services/rollout/task-history';
import { isStoppedForUpdate, withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { canonical, hasContainer, isComplete, isCurrent } from '../../core/swarm/services/tasks';
import { stackOf } from '../../core/swarm/specs';
import type { ConnectedMachine, RunOnManager } from '../access/access';
import { ignoreConflict, type StackView } from '../access/services';
import type { StepContext } from '../context';
import type { DataAccess } from '../data/reader';
import type { ServerDemands } from '../services/server-watch';
import { overwriteStoppedPreviousSpec, stopIfTasksWouldOverlap } from '../services/stop-for-update';
import { readStack } from '../services/view';
import { type Aftermath } from './failures';
import { judgeTasks } from './judge';
import { showLastLog } from './last-log';
import { planSafeUndo, type SafeUndo } from './safe-undo';
import {
  applyServices,
  createService,
  isPortTaken,
  newWave,
  removeService,
  retryUntilPortsAreFree,
  rollBack,
  type Wave,
} from './services';

interface FailedRelease extends Pick<FailedDeployment, 'unproven' | 'busy'> {
  wave: Wave;
  /** The stack before the release. */
  found: StackView;
  /** The tasks that the release has seen. */
  history: TaskHistory;
  /** Ids of the services that have failed. */
  failed: ReadonlySet<string>;
  /** The tasks whose logs may say why those services have failed. */
  suspects: readonly ApiTask[];
  /** Returns the services among `names` that the other ones need as their databases. */
  databasesAmong: (names: readonly string[]) => readonly string[];
  /** What the servers have to do once they run their previous version. */
  demands: ServerDemands;
}

/** @returns what has become of the services, as lines for the error; empty if nothing was changed */
export async function undoDeployment(
  { wave, found, history, failed, suspects, unproven, busy, databasesAmong, demands }: FailedRelease,
  access: DataAccess,
  context: StepContext,
): Promise<string[]> {
  const { onManager } = access;
  try {
    const now = await readStack(wave.stack, onManager, context);
    // Without a stack, the view has the whole swarm.
    const services = now.services.filter(({ ID }) => wave.stack !== undefined || wave.previousVersions.has(ID));
    const updated = new Map(
      services.flatMap(({ ID, PreviousSpec }) => {
        // Prefers the spec from before the release, as the runs of a scheduled job overwrite its `PreviousSpec`.
        const previous = found.services.find((service) => service.ID === ID)?.Spec ?? PreviousSpec;
        return previous && wave.previousVersions.has(ID) ? [[ID, withoutUpdateStop(previous)] as const] : [];
      }),
    );
    const removed = [...wave.removed.values()];
    const deployment = { ...wave, updated, removed, failed, unproven, busy, history };
    const plan = await planSafeUndo(deployment, { before: found, now: { ...now, services } }, access, context);
    const { tasks } = plan;
    const scheduled = plan.reverted
      .filter(({ Spec }) => isScheduled(Spec))
      .map(({ ID }) => updated.get(ID))
      .filter((previous) => previous !== undefined);
    const slow = slowToRevert(plan, services);
    const earlierTaskIds = new Set(tasks.map(({ ID }) => ID));
    // Only wait for services that ran before the deployment: the rollback won't repair the others.
    const working = workingIn(found);
    // A database can't go back first if another service has taken a port or volume of its previous version.
    const ableToReturnAlone = plan.reverted.filter((one) => canReturnAlone(one, services)).map(({ Spec }) => Spec.Name);
    const databases = databasesAmong(ableToReturnAlone).filter((name) => working.includes(name));
    for (const { ID, Spec } of plan.discarded) {
      const suspect = suspects.find(({ ServiceID }) => ServiceID === ID);
      if (suspect) await showLastLog(Spec.Name, suspect, onManager, context);
    }
    const [databaseReversal, otherReversal] = splitOff(databases, { ...plan, slow });
    try {
      await revert(databaseReversal, wave, onManager, context);
      await waitForPrevious(wave, databases, earlierTaskIds, demands, access, context);
    } finally {
      await revert(otherReversal, wave, onManager, context);
    }
    // Scheduled jobs go back by an ordinary update, as their `PreviousSpec` may be that of a run.
    if (scheduled.length > 0)
      await onManager((manager) => applyServices(manager, newWave({ ...wave, specs: scheduled }), context));
    const selfReverted = services.filter(
      ({ ID, UpdateStatus }) => updated.has(ID) && UpdateStatus?.State.startsWith('rollback'),
    );
    const revertedNames = [
      ...[...plan.reverted, ...selfReverted].map(({ Spec }) => Spec.Name),
      ...plan.restored.map(({ Name }) => Name),
    ];
    // A failed service that was only stopped for the look at its files starts again, but won't work.
    const resumed = services.filter((one) => isAmong(slow, one) && !(plan.stopped.includes(one) && failed.has(one.ID)));
    const returning = new Set([...revertedNames, ...resumed.map(({ Spec }) => Spec.Name)]);
    const awaited = working.filter((name) => returning.has(name));
    const notBackLines = await waitForPrevious(wave, awaited, earlierTaskIds, demands, access, context);
    // The release may also have removed services of another stack, as after a rename of the stack.
    const predecessors = plan.restored.filter((spec) => stackOf(spec) !== wave.stack).map(({ Name }) => Name);
    notBackLines.push(
      ...(await waitForPrevious({ ...wave, stack: undefined }, predecessors, earlierTaskIds, demands, access, context)),
    );
    // A service that was stopped for its update or rollback has that stopped spec as its `PreviousSpec`, which is
    // overwritten here. Failed services that aren't rolled back are skipped: any change would make swarm continue their
    // paused update.
    const stoppedOnTheWay = services.filter(
      (service) => isAmong(slow, service) || (wave.stoppedIds.has(service.ID) && !failed.has(service.ID)),
    );
    for (const { ID } of stoppedOnTheWay) await overwriteStoppedPreviousSpec(onManager, ID, context);
    const jobs = services.filter(({ ID, Spec }) => isJob(Spec.Mode) && updated.has(ID) && !failed.has(ID));
    const jobLines = jobs.flatMap((job) => runOf(job, tasks));
    const keptLines = describeObstacles(plan.obstacles, services, wave);
    return [...outcomeOf(revertedNames, plan, wave.environment), ...jobLines, ...notBackLines, ...keptLines];
  } catch (error) {
    context.signal.throwIfAborted();
    return [`the rollback failed too: ${messageOf(error)}`];
  }
}

/** Says how far a job has come in its new version; nothing if none of its tasks has started. */
function runOf(job: ApiService, tasks: readonly ApiTask[]): string[] {
  const started = tasks.filter((task) => task.ServiceID === job.ID && isCurrent(task, job) && hasContainer(task));
  if (started.length === 0) return [];
  const verb = started.every(isComplete) ? 'run' : 'started';
  return [`the job ${job.Spec.Name} has ${verb} in its new version, which is not undone`];
}

/**
 * Returns the previous specs of the services that need an ordinary update instead of swarm's own rollback. Swarm's
 * rollback would start the old version before the new one has stopped, or would restore a stopped spec. Also includes
 * services that are stopped now: they get their previous spec if they go back, and otherwise their present one.
 */
function slowToRevert({ reverted, discarded, stopped }: SafeUndo, services: readonly ApiService[]): ServiceSpec[] {
  return services.flatMap((service) => {
    const { Spec, PreviousSpec } = service;
    if (isStoppedForUpdate(Spec)) return [withoutUpdateStop(Spec)];
    const isStopped = stopped.includes(service);
    if (PreviousSpec && reverted.includes(service))
      return isStopped || mustStopToReturn(service) ? [withoutUpdateStop(PreviousSpec)] : [];
    return isStopped && !discarded.includes(service) ? [Spec] : [];
  });
}

function isAmong(specs: readonly ServiceSpec[], { Spec }: ApiService): boolean {
  return specs.some(({ Name }) => Name === Spec.Name);
}

/** Returns the names of the services that had converged, or were only stopped for an update. */
function workingIn({ services, tasks, nodes }: StackView): string[] {
  const stopped = services.filter(({ Spec }) => isStoppedForUpdate(Spec)).map(({ ID }) => ID);
  return judgeConvergence(services, tasks, nodes)
    .services.filter(({ converged, id }) => converged || stopped.includes(id))
    .map(({ name }) => name);
}

interface Reversal extends Pick<UndoPlan, 'reverted' | 'discarded' | 'restored'> {
  /** Previous specs that are applied by an ordinary update; see {@link slowToRevert}. */
  slow: readonly ServiceSpec[];
}

/** Returns the reversal of the services with these names, and the rest. */
function splitOff(names: readonly string[], all: Reversal): [Reversal, Reversal] {
  const select = (isNamed: boolean): Pick<Reversal, 'reverted' | 'slow'> => ({
    reverted: all.reverted.filter(({ Spec }) => names.includes(Spec.Name) === isNamed),
    slow: all.slow.filter(({ Name }) => names.includes(Name) === isNamed),
  });
  return [
    { ...select(true), discarded: [], restored: [] },
    { ...all, ...select(false) },
  ];
}

async function revert(
  { reverted, discarded, restored, slow }: Reversal,
  wave: Wave,
  onManager: RunOnManager,
  context: StepContext,
): Promise<void> {
  const { logins } = wave;
  for (const service of discarded) {
    // A new service has the name of a removed one if the release has changed its mode, which swarm can't update.
    const predecessor = restored.find(({ Name }) => Name === service.Spec.Name);
    if (predecessor) await stopIfTasksWouldOverlap(onManager, service, predecessor, context);
    await onManager((manager) => removeService(manager, service, context));
  }
  const slowWave = newWave({ ...wave, specs: slow, forced: new Map() });
  const slowDone = slow.length > 0 ? onManager((manager) => applyServices(manager, slowWave, context)) : undefined;
  const revertedBySwarm = reverted.filter((service) => !isScheduled(service.Spec) && !isAmong(slow, service));
  const rollbacks = revertedBySwarm.map(async (service) => {
    context.status(`rolling back the service ${service.Spec.Name}`);
    // A port may have moved from one service to another, which has to release it first.
    const attempt = (): Promise<void> =>
      retryUntilPortsAreFree(() => onManager((manager) => rollBackIfUnchanged(manager, service, context)), context);
    await attempt().catch(async (error: unknown) => {
      if (!slowDone || !isPortTaken(error)) throw error;
      await slowDone.then(attempt);
    });
  });
  // Waits for all of them even if one fails, so that the run doesn't end while a service is stopped.
  const results = await Promise.allSettled([slowDone, ...rollbacks]);
  for (const result of results) if (result.status === 'rejected') throw result.reason;
  for (const spec of restored) {
    const create = (): Promise<void> =>
      onManager((manager) => createService(manager, spec, logins, context).catch(ignoreConflict));
    await retryUntilPortsAreFree(create, context);
  }
}

/**
 * Rolls a service back, unless its spec has changed since it was read. Its version can't show that: swarm also raises it
 * when the update ends, which it may have done during the look at the files, or the wait for a database.
 */
async function rollBackIfUnchanged(
  manager: ConnectedMachine,
  { ID, Spec }: ApiService,
  context: StepContext,
): Promise<void> {
  const current = (await manager.api.services({ id: [ID] }, { signal: context.signal })).find((one) => one.ID === ID);
  if (current && canonical(current.Spec) === canonical(Spec)) await rollBack(manager, current, context);
}

/**
 * Waits for services that have returned to their previous version.
 * @param before ids of the tasks so far, whose failures don't count
 * @returns a line for each service that doesn't come back
 */
async function waitForPrevious(
  { stack, limitSeconds }: Wave,
  names: readonly string[],
  before: ReadonlySet<string>,
  demands: ServerDemands,
  access: DataAccess,
  context: StepContext,
): Promise<string[]> {
  if (names.length === 0) return [];
  const wanted = {
    stack,
    services: new Set(names),
    touched: new Map<string, number>(),
    before,
    limitSeconds,
    lasting: false,
  };
  const { services } = await judgeTasks(wanted, demands, access, context);
  return services.filter(({ failed }) => failed).map(describePrevious);
}

function describePrevious({ line, errors, states, isServerFault }: ServiceConvergence): string {
  const isStarting = 'preparing' in states || 'starting' in states;
  // The only error of a slow start is the time limit.
  if (isStarting && !isServerFault && errors.length === 1) return `the previous version is still starting: ${line}`;
  return `the previous version doesn’t ${isServerFault ? 'answer' : 'run'} either: ${[line, ...errors].join('; ')}`;
}

function outcomeOf(revertedNames: readonly string[], { discarded, paused }: UndoPlan, environment: string): string[] {
  const gone = discarded.map(({ Spec }) => Spec.Name).filter((name) => !revertedNames.includes(name));
  return [
    ...(revertedNames.length > 0
      ? [`rolled back to the previous version: ${revertedNames.toSorted().join(', ')}`]
      : []),
    ...(gone.length > 0 ? [`removed again: ${gone.sort().join(', ')}`] : []),
    ...paused.flatMap(({ Spec }) => [
      `the update of ${Spec.Name} stays paused, as going back would replace working tasks`,
      `after the fix, finish the update: ${commandLine('restart', environment, Spec.Name)}`,
    ]),
  ];
}

/** Returns the lines of an error on the services whose tasks a failed release leaves running. */
export function describeBusy(
  { settingUp, converting }: Record<'settingUp' | 'converting', readonly string[]>,
  { environment, stack = '' }: Wave,
): Aftermath {
  const names = [...new Set([...settingUp, ...converting])];
  const facts = names.map(
    (name) =>
      `${name} was left running, as it may be ${settingUp.includes(name) ? 'setting up' : 'converting'} its data`,
  );
  const advice = names.map((name) => `to follow it: ${commandLine('logs', environment, name, '--follow')}`);
  const rollback = commandLine('rollback', environment, stack);
  if (converting.length > 0) advice.push(`to go back, at the risk of half-converted data: ${rollback}`);
  return { facts, advice };
}

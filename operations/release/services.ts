/** Creates, updates and removes the services of a stack. Each update is based on the version that was just read. */
import { setTimeout } from 'node:timers/promises';
import { ApiError } from '../../core/docker/engine-api';
import type { ApiService, ApiTask, ServiceSpec } from '../../core/docker/types';
import { StepError } from '../../core/errors';
import { assertNotStopped } from '../../core/swarm/data/volumes/handover';
import { changeOf, excludes, updateFor } from '../../core/swarm/releases/change';
import { graceSecondsOf } from '../../core/swarm/releases/slow-stop';
import { isScheduled, jobStateOf } from '../../core/swarm/schedules/marks';
import { isJob } from '../../core/swarm/services/mode';
import { isStoppedForUpdate, withoutUpdateStop } from '../../core/swarm/services/stop-for-update';
import { canonical, unfinished } from '../../core/swarm/services/tasks';
import { storageOf } from '../../core/swarm/specs';
import type { ConnectedMachine } from '../access/access';
import { DEFAULT_CONVERGE_SECONDS } from '../access/limits';
import { authenticationFor, type Logins } from '../access/registry-logins';
import { ignoreNotFound, readSwarm, isRace, stackFilter } from '../access/services';
import { waitUntil, type Observation } from '../access/wait';
import type { StepContext } from '../context';
import { stopIfTasksWouldOverlap } from '../services/stop-for-update';
import { type ServicesView, subjectName, viewServices } from '../services/view';
import { changeBetweenRuns } from './between-runs';

/**
 * Services that are deployed together. The last five fields record what the deployment has done so far, so that it can
 * be judged and undone. All waves of a release share these records.
 */
export interface Wave {
  /** For commands in messages. */
  environment: string;
  /** Undefined for a service that belongs to no stack. */
  stack: string | undefined;
  specs: readonly ServiceSpec[];
  logins: Logins;
  /** Names of the services that can't run until a node is back. */
  waiting: ReadonlySet<string>;
  /** Time for the run of a scheduled job to end before the job is changed. */
  limitSeconds: number;
  /** New values of `ForceUpdate`, which restarts all tasks, by service name. */
  forced: ReadonlyMap<string, number>;
  /** Previous versions of updated services, by service id; extended during the deployment. */
  previousVersions: Map<string, number>;
  /** Names of created services; extended during the deployment. */
  created: Set<string>;
  /** Ids of the services that were stopped for their update; extended during the deployment. */
  stoppedIds: Set<string>;
  /** Previous specs of removed services, by service name; extended during the deployment. */
  removed: Map<string, ServiceSpec>;
  /**
   * Functions that check whether a service is still as this run has left it, by name; extended during the deployment.
   */
  unchangedChecks: Map<string, (now: ApiService) => boolean>;
}

/** The settings of a deployment, without the record of what it has done. */
export type WantedServices = Omit<Wave, 'previousVersions' | 'created' | 'stoppedIds' | 'removed' | 'unchangedChecks'>;

export function newWave(wanted: WantedServices): Wave {
  return {
    ...wanted,
    previousVersions: new Map(),
    created: new Set(),
    stoppedIds: new Set(),
    removed: new Map(),
    unchangedChecks: new Map(),
  };
}

/** Creates and updates services at the same time. Can be repeated on another manager, and then skips what is done. */
export async function applyServices(manager: ConnectedMachine, wave: Wave, context: StepContext): Promise<void> {
  const readServices = (): Promise<ServicesView> => viewServices(manager.api, wave.stack, context.signal);
  const seen = await readServices();
  const done = await Promise.allSettled(wave.specs.map((spec) => applyService(manager, spec, wave, seen, context)));
  for (const [index, result] of done.entries()) {
    if (result.status === 'fulfilled') continue;
    const spec = wave.specs[index];
    if (!spec || !isPortTaken(result.reason)) throw result.reason;
    // Another service may just be releasing the port. The services are read again for each attempt, as this service may
    // also exist by now, created by another run: swarm checks ports before names.
    await retryUntilPortsAreFree(async () => applyService(manager, spec, wave, await readServices(), context), context);
  }
}

/** Milliseconds to wait until swarm releases the port of an updated or removed service; usually immediately. */
const PORT_WAIT_MS = 5000;

/** Repeats work that needs a port which another service of the stack has just released. */
export async function retryUntilPortsAreFree(
  work: () => Promise<void>,
  { signal }: Pick<StepContext, 'signal'>,
): Promise<void> {
  const end = Date.now() + PORT_WAIT_MS;
  for (;;) {
    try {
      await work();
      return;
    } catch (error) {
      if (!isPortTaken(error) || Date.now() > end) throw error;
    }
    await setTimeout(200, undefined, { signal });
  }
}

export function isPortTaken(error: unknown): boolean {
  return error instanceof ApiError && /port .* is already in use by service/.test(error.parts.cause);
}

async function applyService(
  manager: ConnectedMachine,
  spec: ServiceSpec,
  wave: Wave,
  view: ServicesView,
  context: StepContext,
): Promise<void> {
  if (view.services.some(({ Spec }) => Spec.Name === spec.Name && isScheduled(Spec))) {
    await changeBetweenRuns(manager.api, spec, wave, context, (now) => change(manager, spec, wave, now, context));
    return;
  }
  const readServices = (): Promise<ServicesView> => viewServices(manager.api, wave.stack, context.signal);
  const current = (await stopIfSlow(manager, spec, wave, view, context)) ? await readServices() : view;
  try {
    await change(manager, spec, wave, current, context);
  } catch (error) {
    if (!isRace(error)) throw error;
    await change(manager, spec, wave, await readServices(), context).catch((repeated: unknown) => {
      throw isRace(repeated) ? concurrentChangeError(wave.stack, spec.Name) : repeated;
    });
  }
}

/**
 * Stops the old tasks of a service before its update, if swarm might start a new task while an old one is still
 * stopping, or if Docker can't change its ports in the routing mesh while it runs.
 * @returns true if it has stopped the service, so that the view is outdated
 */
async function stopIfSlow(
  manager: ConnectedMachine,
  spec: ServiceSpec,
  { forced, stoppedIds }: Wave,
  { services, networkNames }: ServicesView,
  context: StepContext,
): Promise<boolean> {
  const running = services.find(({ Spec }) => Spec.Name === spec.Name);
  const forceUpdate = forced.get(spec.Name);
  // An earlier run may have stopped and updated the service, and been interrupted before it tidied up.
  if (running && isStoppedForUpdate(running.PreviousSpec)) stoppedIds.add(running.ID);
  if (!running || changeOf(running, spec, networkNames, forceUpdate) === 'keep') return false;
  const next = updateFor(running, spec, networkNames, forceUpdate);
  const isStopped = await stopIfTasksWouldOverlap((work) => work(manager), running, next, context);
  if (isStopped) stoppedIds.add(running.ID);
  return isStopped;
}

/** Creates, updates or replaces one service, or keeps it, and records that in the wave. */
async function change(
  manager: ConnectedMachine,
  spec: ServiceSpec,
  { environment, stack, logins, forced, previousVersions, created, removed, unchangedChecks }: Wave,
  { services, networkNames }: ServicesView,
  context: StepContext,
): Promise<void> {
  const running = services.find(({ Spec }) => Spec.Name === spec.Name);
  // A move or restore of a volume may have stopped the service since the deployment began.
  if (running)
    assertNotStopped(running.Spec, environment, { subject: subjectName(stack), step: 'changing its services' });
  const authentication = authenticationFor(spec.TaskTemplate.ContainerSpec?.Image ?? '', logins);
  const forceUpdate = forced.get(spec.Name);
  const kind = changeOf(running, spec, networkNames, forceUpdate);
  // An unchanged service is sent its registry login again, as the login may have changed, and can't be read from a
  // service. That restarts no task. There are two exceptions: a job, which would run again; and a service that this run
  // has updated, as it may need its previous spec for a rollback, which another update would overwrite.
  const isNotYetUpdated = running !== undefined && !previousVersions.has(running.ID);
  const renewsLogin = kind === 'keep' && authentication !== undefined && !isJob(spec.Mode) && isNotYetUpdated;
  // Only true for a scheduled job in the middle of a run, which the update would end.
  if (renewsLogin && jobStateOf(running.Spec).isRunning) {
    context.warn(`${spec.Name} is running, so it keeps its registry login until the stack is deployed again`);
  } else if (running && (kind === 'update' || renewsLogin)) {
    if (kind === 'update') context.status(`changing the service ${spec.Name}`);
    previousVersions.set(running.ID, running.Version.Index);
    unchangedChecks.set(spec.Name, ({ PreviousSpec }) => canonical(PreviousSpec) === canonical(running.Spec));
    const update = { spec: updateFor(running, spec, networkNames, forceUpdate), authentication };
    await manager.api.serviceUpdate(running.ID, running.Version.Index, update, { signal: context.signal });
    return;
  }
  if (running && kind === 'replace') {
    // Swarm can't change the mode of a service.
    removed.set(spec.Name, withoutUpdateStop(running.Spec));
    await removeService(manager, running, context);
  }
  // A kept service is unchanged while it has the same spec, and a new one while it has no previous spec.
  unchangedChecks.set(spec.Name, (now) => {
    return kind === 'keep' ? canonical(now.Spec) === canonical(running?.Spec) : !now.PreviousSpec;
  });
  if (kind === 'keep') return;
  created.add(spec.Name);
  await createService(manager, spec, logins, context);
}

export async function createService(
  manager: ConnectedMachine,
  spec: ServiceSpec,
  logins: Logins,
  context: StepContext,
): Promise<void> {
  await waitForStorage(manager, spec, context);
  context.status(`creating the service ${spec.Name}`);
  const authentication = authenticationFor(spec.TaskTemplate.ContainerSpec?.Image ?? '', logins);
  await manager.api.serviceCreate(spec, authentication, { signal: context.signal });
}

/**
 * Waits until no task of a removed service still writes to this service's volumes or folders. Otherwise, a renamed
 * database would start on files that its old task still uses.
 */
async function waitForStorage(
  manager: ConnectedMachine,
  { Name, TaskTemplate }: ServiceSpec,
  context: StepContext,
): Promise<void> {
  const wanted = storageOf(TaskTemplate);
  if (wanted.length === 0) return;
  const readUsers = async (): Promise<ApiTask[]> => {
    const { services, tasks, nodes } = await readSwarm((work) => work(manager), context);
    return unfinished(tasks, nodes).filter(
      ({ ServiceID, Spec }) =>
        !services.some(({ ID }) => ID === ServiceID) && storageOf(Spec).some((source) => wanted.includes(source)),
    );
  };
  const graces = (await readUsers()).map(({ Spec }) => graceSecondsOf(Spec));
  if (graces.length === 0) return;
  const wait = {
    machine: `service ${Name}`,
    step: 'other tasks to release its volumes or folders',
    limitSeconds: DEFAULT_CONVERGE_SECONDS + Math.max(...graces),
    fix: 'find out why these tasks don’t stop (docker stack ps), then run it again',
  };
  await waitUntil(wait, context, async (): Promise<Observation<true>> => {
    const users = await readUsers();
    return users.length === 0
      ? { done: true }
      : { pending: users.map(({ ID }) => `task ${ID} is still running`).join(', ') };
  });
}

export async function removeService(
  { api }: ConnectedMachine,
  { ID, Spec }: ApiService,
  context: StepContext,
): Promise<void> {
  context.status(`removing the service ${Spec.Name}`);
  await api.serviceRemove(ID, { signal: context.signal }).catch(ignoreNotFound);
}

function concurrentChangeError(stack: string | undefined, service: string): StepError {
  return new StepError({
    code: 'concurrent-change',
    subject: subjectName(stack),
    step: `changing the service ${service}`,
    cause: `somebody else is changing ${subjectName(stack)}`,
    fix: 'run it again when they are done',
  });
}

/** @throws StepError if somebody else has changed a service in the meantime, so that the result is wrong */
export async function assertUnchanged(
  { api }: ConnectedMachine,
  { stack, specs, unchangedChecks }: Wave,
  { signal }: StepContext,
): Promise<void> {
  const { services, networkNames } = await viewServices(api, stack, signal);
  for (const declared of specs) {
    const now = services.find(({ Spec }) => Spec.Name === declared.Name);
    // Swarm may return a spec in another form than it was sent, so a difference alone proves nothing.
    const isSame = now && changeOf(now, declared, networkNames) === 'keep';
    if (!isSame && !(now && unchangedChecks.get(declared.Name)?.(now)))
      throw concurrentChangeError(stack, declared.Name);
  }
}

/**
 * Removes the services of the stack that are no longer wanted.
 * @param removed receives their specs, by name
 */
export async function pruneServices(
  manager: ConnectedMachine,
  stack: string,
  isUnwanted: (service: ApiService) => boolean,
  context: StepContext,
  removed = new Map<string, ServiceSpec>(),
): Promise<void> {
  const services = await manager.api.services(stackFilter(stack), { signal: context.signal });
  for (const service of services.filter(isUnwanted)) {
    removed.set(service.Spec.Name, withoutUpdateStop(service.Spec));
    await removeService(manager, service, context);
  }
}

/**
 * Removes the named services of other stacks if they have a name, port or volume of the wave's services. Pulumi only
 * deletes their stack at the end of the run, and two databases must never run on the same files.
 */
export async function removePredecessors(
  manager: ConnectedMachine,
  names: readonly string[],
  { specs, removed }: Wave,
  context: StepContext,
): Promise<void> {
  const services = await manager.api.services({}, { signal: context.signal });
  for (const service of services.filter(({ Spec }) => names.includes(Spec.Name))) {
    if (!specs.some((spec) => excludes(spec, service.Spec))) continue;
    removed.set(service.Spec.Name, service.Spec);
    await removeService(manager, service, context);
  }
}

/** Lets swarm restore the previous spec of a service. */
export async function rollBack({ api }: ConnectedMachine, service: ApiService, { signal }: StepContext): Promise<void> {
  await api
    .serviceUpdate(service.ID, service.Version.Index, { spec: service.Spec, rollback: true }, { signal })
    .catch((error: unknown) => {
      // Somebody has changed the service since, or its rollback has already started.
      if (!isRace(error)) throw error;
    });
}

/**
 * Checks that an application works after `restore` has replaced its data: its health checks, its sites, and its
 * database logins. Running tasks prove nothing, as a task may keep running although it can't log in to its database.
 */
import { commandLine, page } from '../../core/command-line';
import type { StackModel } from '../../core/compose/model';
import type { ApiTask } from '../../core/docker/types';
import { hasCode, StepError } from '../../core/errors';
import { routesAmong } from '../../core/https/route-labels';
import { failingHealthCheck } from '../../core/swarm/causes/container';
import { dependentsOf } from '../../core/swarm/data/restore/dependents';
import { timesOf } from '../../core/swarm/services/health-checks';
import { isAnyJob } from '../../core/swarm/services/mode';
import { stackOf } from '../../core/swarm/specs';
import { DEFAULT_ANSWER_SECONDS, type StackLimits } from '../access/limits';
import type { Investigation } from '../access/on-node';
import { readSwarm } from '../access/services';
import { type Observation, pollUntilDone } from '../access/wait';
import type { StepContext } from '../context';
import type { ReleaseAccess } from '../release/request';
import { type Restart, restartServices } from '../release/restart';
import { containerOf, diagnosisLines, lastLogLines } from '../services/diagnose';
import { serversBehind, tryServers } from '../services/servers';

/** Time for a site to connect to its database again. Its tasks are running by then. */
const RECONNECT_SECONDS = 60;

/**
 * Waits until each running task of these services passes a new health check, as the health that Docker shows may
 * still be from before the restore. If a task ends meanwhile, its replacement is left to the command's final health
 * report (../health/verdict.ts).
 * @throws StepError if a check keeps failing
 */
export async function requireHealthChecks(
  names: readonly string[],
  access: Investigation,
  context: StepContext,
): Promise<void> {
  const { services, tasks } = await readSwarm(access.onManager, context);
  const started = services.filter(({ Spec }) => names.includes(Spec.Name) && !isAnyJob(Spec));
  const waits = started.flatMap(({ ID, Spec }) =>
    tasks
      .filter(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running')
      .map((task) => awaitCheck(Spec.Name, task, access, context)),
  );
  const [failure] = (await Promise.all(waits)).filter((error) => error !== undefined);
  if (failure) throw failure;
}

/**
 * Returns an error if the task's new health checks still fail after DEFAULT_ANSWER_SECONDS. Doesn't wait for a task
 * that has no health check, or whose check has a longer interval than that.
 */
async function awaitCheck(
  service: string,
  task: ApiTask,
  access: Investigation,
  context: StepContext,
): Promise<StepError | undefined> {
  const first = await containerOf(task, access);
  if (!first) context.warn(`it is unknown whether ${service} passes its health check: its container can't be read`);
  if (!first?.State.Health || timesOf(first.Config?.Healthcheck).interval > DEFAULT_ANSWER_SECONDS) return undefined;
  const earlierCheckStart = first.State.Health.Log?.at(-1)?.Start;
  const deadline = Date.now() + DEFAULT_ANSWER_SECONDS * 1000;
  return pollUntilDone(
    { step: service, intervalMs: 1000 },
    context,
    async (): Promise<Observation<StepError | undefined>> => {
      const container = await containerOf(task, access);
      const last = container?.State.Health?.Log?.at(-1);
      if (!container?.State.Running) {
        const { tasks } = await readSwarm(access.onManager, context);
        const isListedAsRunning = tasks.some(({ ID, Status }) => ID === task.ID && Status.State === 'running');
        return isListedAsRunning && Date.now() < deadline ? { pending: 'its next task' } : { done: undefined };
      }
      const isNew = last !== undefined && last.Start !== earlierCheckStart;
      if (isNew && last.ExitCode === 0) return { done: undefined };
      if (Date.now() < deadline) return { pending: isNew ? 'its health check fails' : 'its next health check' };
      // The time is up. If no new check has run by now, that is no failure.
      const cause = failingHealthCheck(container, task)?.cause ?? 'its health check fails';
      return { done: isNew ? await failureOf(service, task, cause, access) : undefined };
    },
  );
}

/**
 * Requests the sites of these services, and waits until none answers with a server error (status 500 or above). Unlike
 * a release, it also fails for a site that was broken before, as a restore is meant to repair the application.
 *
 * Status 503 is only a warning here, as it may be intended, as for maintenance. The command's final health report
 * still fails such a site if it worked when it was released.
 * @throws StepError if a site of these services keeps answering with a server error
 */
export async function requireSites(
  names: readonly string[],
  access: Investigation,
  context: Pick<StepContext, 'signal' | 'status' | 'warn'>,
): Promise<void> {
  const deadline = Date.now() + RECONNECT_SECONDS * 1000;
  await pollUntilDone({ step: 'the sites', intervalMs: 1000 }, context, async (): Promise<Observation<true>> => {
    const snapshot = await readSwarm(access.onManager, context);
    const routes = routesAmong(snapshot.services).filter(({ service }) => names.includes(service));
    const tried = await tryServers(serversBehind(routes, snapshot), routes, access);
    const errors = tried.flatMap(({ service, task, reading }) =>
      [...(reading?.answers ?? [])].flatMap(([url, status]) => {
        const isServerError = typeof status === 'number' && status >= 500;
        return isServerError ? { service, task, status, cause: `${url} answers with status ${status}` } : [];
      }),
    );
    const failure = errors.find(({ status }) => status !== 503);
    if (failure && Date.now() < deadline) return { pending: failure.cause };
    if (failure) throw await failureOf(failure.service.Spec.Name, failure.task, failure.cause, access);
    for (const { cause } of errors)
      context.warn(`warning: ${cause}; unless that is meant, see ${page('backups.md#after-a-restore')}`);
    return { done: true };
  });
}

/**
 * Tests the logins to databases whose restored data has older passwords, by restarting the services that depend on
 * them. A running client may hide a refused login, as Miniflux does behind status 401, but most clients don't start
 * without a login.
 * @param databases names of services
 * @throws StepError if a client doesn't start
 */
export async function requireLogins(
  databases: readonly string[],
  stacks: readonly ({ name: string; model?: StackModel } & StackLimits & Pick<Restart, 'registries'>)[],
  access: ReleaseAccess,
  context: StepContext,
): Promise<void> {
  if (databases.length === 0) return;
  const { services, tasks } = await readSwarm(access.onManager, context);
  const specs = services.map(({ Spec }) => Spec);
  const restored = specs.filter(({ Name }) => databases.includes(Name));
  const dependents = dependentsOf(restored, specs, stacks);
  // Only services with a running task are restarted. Any other may be a finished migration, which would run again.
  const running = new Set(tasks.filter(({ Status }) => Status.State === 'running').map(({ ServiceID }) => ServiceID));
  const clients = services
    .filter(({ ID, Spec }) => running.has(ID) && dependents.includes(Spec))
    .map(({ Spec }) => Spec);
  for (const { name: stack, registries, ...limits } of stacks) {
    const names = clients.filter((spec) => stackOf(spec) === stack).map(({ Name }) => Name);
    if (names.length === 0) continue;
    context.info(`restarting ${names.join(', ')}, to test the login`);
    await restartServices({ stack, names, limits, registries }, access, context).catch((error: unknown) => {
      if (!(error instanceof StepError) || hasCode(error, 'refused')) throw error;
      // Swarm leaves the failed update paused.
      const restarts = names.map((name) => commandLine('restart', access.environment, name)).join(' && ');
      const fix = `set the new password in the database again (${page('backups.md#after-a-restore')}), then run: ${restarts}`;
      throw new StepError({ ...error.parts, step: 'starting with the restored data', outcome: undefined, fix });
    });
  }
}

async function failureOf(service: string, task: ApiTask, cause: string, access: Investigation): Promise<StepError> {
  return new StepError({
    subject: service,
    step: 'working with the restored data',
    cause,
    details: diagnosisLines({ log: await lastLogLines(task.ID, access) }),
    fix: `the data has the passwords and tables of its backup (${page('backups.md#after-a-restore')}); if the service only has to connect again: ${commandLine('restart', access.environment, service)}`,
  });
}

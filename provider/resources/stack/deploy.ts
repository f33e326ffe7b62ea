/** Deploys a stack and waits until its services run. */
import { diffStacks, isKept } from '../../../core/compose/diff';
import { swarmObjects } from '../../../core/compose/objects';
import { wavesOf } from '../../../core/compose/order';
import { networksOf, serviceSpecs } from '../../../core/compose/swarm-spec';
import { type Cursor } from '../../../core/compose/yaml/cursor';
import { ApiError } from '../../../core/docker/engine-api';
import { type ApiService } from '../../../core/docker/types';
import { StepError } from '../../../core/errors';
import { excludes } from '../../../core/swarm/services/change';
import { type Convergence, judgeConvergence } from '../../../core/swarm/services/convergence';
import { type Fingerprint } from '../../../core/swarm/services/fingerprint';
import { hasFailedTask, runningOnce } from '../../../core/swarm/services/jobs';
import { isJob } from '../../../core/swarm/services/mode';
import { forceUpdateOf, servicesToRebalance, servicesWithData } from '../../../core/swarm/services/rebalance';
import { waitingServices } from '../../../core/swarm/services/refusals';
import { type RunOnManager, type SwarmTarget } from '../../../operations/access/access';
import { type Logins, loginsFor } from '../../../operations/access/registry-logins';
import { type StackView, viewStack } from '../../../operations/access/services';
import { waitForServices } from '../../../operations/services/wait';
import { type OperationContext } from '../../protocol/resource';
import { type Run } from '../../run/run';
import { type Deployment } from './deployment';
import { explainFailures } from './failures';
import { findImages, type ServiceImage, withImage } from './images';
import { watchingJobs } from './jobs';
import { createNetworks, removeChangedNetworks } from './networks';
import { provideObjects, removeUnused } from './objects';
import { nameInStack, observeStack } from './observe';
import { assertNoneLost, pinServices, releaseServices, waitingForVolumes } from './pins';
import { removeAbandonedNetworks } from './remove';
import { rollBackFailed } from './roll-back';
import { applyServices, assertUnchanged, pruneServices, removePredecessors, type Wave } from './services';

/**
 * Deploys a stack in waves and waits until each has converged; then removes what is no longer wanted. Every step can be
 * repeated on another manager if one fails.
 * @returns the services as they run now
 * @throws StepError with the errors of the tasks and their last log lines if a service fails
 */
export async function deploy(
  deployment: Deployment,
  { run, swarm }: { run: Run; swarm: SwarmTarget },
  context: OperationContext,
): Promise<Record<string, Fingerprint>> {
  const { name, model, contents, nameKey } = deployment;
  const { signal } = context;
  const onManager: RunOnManager = (work) => run.access.onManager(swarm, context, work);
  warnAboutUnchangeable(deployment, context);
  const objects = swarmObjects(model, name, contents, nameKey);
  const [{ logins, images }, before, ids] = await Promise.all([
    imagesFor(deployment, onManager, context),
    onManager(({ api }) => viewStack(api, name, signal)),
    onManager((manager) => provideObjects(manager, deployment, objects, context)),
  ]);
  const declared = Object.entries(serviceSpecs(model, name, ids));
  const resolved = declared.map(([service, spec]) => withImage(runningOnce(spec), images.get(service)));
  const toPin = { name, specs: resolved, policies: deployment.volumes, predecessors: deployment.predecessors };
  const { specs, placements } = await pinServices(toPin, run, onManager, context);
  const waiting = new Map([...waitingServices(model, name, before), ...waitingForVolumes(name, placements)]);
  for (const [service, reason] of waiting) context.warn(`${service}: ${reason}`);
  await removeChangedNetworks(deployment, onManager, context);
  await onManager((manager) => createNetworks(manager, networksOf(model, name), context));
  const wanted = { specs, logins, waiting: new Set(waiting.keys()) };
  const all = await deployOnce(deployment, wanted, before, onManager, context).catch(async (error: unknown) => {
    if (!(error instanceof EarlyTasksError)) throw error;
    context.info('retrying: tasks started on a node before their network was ready there');
    return deployOnce(
      deployment,
      wanted,
      await onManager(({ api }) => viewStack(api, name, signal)),
      onManager,
      context,
    );
  });
  const deployed = await onManager(async (manager) => {
    await assertUnchanged(manager, all, context);
    await pruneServices(manager, name, isUnwantedIn(deployment), context);
    await removeUnused(manager, deployment, [...objects.values()], context);
    return observeStack(manager.api, deployment, signal);
  });
  await releaseServices(name, { specs, placements }, onManager, context);
  await removeAbandonedNetworks(name, before.services, run, onManager, context);
  assertNoneLost(name, placements, context);
  return deployed;
}

/** Deploys all services once. */
async function deployOnce(
  deployment: Deployment,
  { specs, logins, waiting }: Pick<Wave, 'specs' | 'logins' | 'waiting'>,
  found: StackView,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<Wave> {
  const { name: stack } = deployment;
  const all: Wave = {
    stack,
    specs,
    logins,
    waiting,
    limitSeconds: deployment.limitSeconds,
    forced: forceUpdateValues(found, deployment),
    previousVersions: new Map(),
    created: new Set(),
    removed: new Map(),
    unchangedChecks: new Map(),
  };
  await deployWaves(deployment, all, found, onManager, context);
  return all;
}

function isUnwantedIn({ name, model }: Deployment): (service: ApiService) => boolean {
  return ({ Spec }) => !Object.hasOwn(model.services, nameInStack(name, Spec));
}

/** Returns the images of the stack with their digests, and the logins to pull them. */
async function imagesFor(
  deployment: Deployment,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<{ logins: Logins; images: ReadonlyMap<string, ServiceImage> }> {
  const logins = await onManager((manager) => loginsFor(manager, deployment.registries, context));
  return { logins, images: await onManager((manager) => findImages(manager, { ...deployment, logins }, context)) };
}

/**
 * Returns the new value of `ForceUpdate`, which restarts all tasks, by service name. Restarts services that have to be
 * rebalanced, services for which swarm starts no more tasks, and failed jobs that lack the default restart policy.
 */
function forceUpdateValues(
  { services, tasks, nodes }: StackView,
  { name, model, rebalance, volumes }: Deployment,
): Map<string, number> {
  const staying = servicesWithData(name, model, volumes);
  const toSpread = rebalance ? servicesToRebalance(model).filter((service) => !staying.includes(service)) : [];
  const looping = services
    .filter((job) => isJob(job.Spec.Mode) && !job.Spec.TaskTemplate.RestartPolicy && hasFailedTask(job, tasks))
    .map(({ ID }) => ID);
  const ended = judgeConvergence(services, tasks, nodes).services.filter(
    (service) => service.ended || (!service.converged && looping.includes(service.id)),
  );
  const toForce = [...toSpread.map((service) => `${name}_${service}`), ...ended.map((service) => service.name)];
  return new Map(
    services
      .filter(({ Spec }) => toForce.includes(Spec.Name))
      .map((service) => [service.Spec.Name, forceUpdateOf(service) + 1]),
  );
}

/**
 * Deploys the waves one after the other, each after the previous ones have converged. Finally checks that all services
 * keep running. Removes unwanted services before a wave if they conflict with it.
 */
async function deployWaves(
  deployment: Deployment,
  all: Wave,
  found: StackView,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<void> {
  const { name, model, root, limitSeconds, predecessors = [] } = deployment;
  const isUnwanted = isUnwantedIn(deployment);
  const before = new Set(found.tasks.map(({ ID }) => ID));
  const services = new Set<string>();
  const waves = wavesOf(model.services);
  for (const [index, names] of waves.entries()) {
    const inWave = new Set(names.map((service) => `${name}_${service}`));
    const specs = all.specs.filter(({ Name }) => inWave.has(Name));
    const isInTheWay = (service: ApiService): boolean =>
      isUnwanted(service) && specs.some((spec) => excludes(spec, service.Spec));
    await onManager((manager) => pruneServices(manager, name, isInTheWay, context, all.removed));
    if (predecessors.length > 0)
      await onManager((manager) => removePredecessors(manager, predecessors, { ...all, specs }, context));
    await watchingJobs({ ...all, specs }, onManager, context, async () => {
      await onManager((manager) => applyServices(manager, { ...all, specs }, context)).catch(async (error: unknown) => {
        throw error instanceof ApiError ? await rollBackFailed(all, new Set(), error, onManager, context) : error;
      });
      for (const service of names.filter((one) => !all.waiting.has(one))) services.add(`${name}_${service}`);
      const terms = { before, limitSeconds, lasting: index === waves.length - 1 };
      const convergence = await waitForServices(
        { stack: name, services, touched: all.previousVersions, ...terms },
        onManager,
        context,
      );
      if (convergence.failed) await fail(root, all, convergence, onManager, context);
    });
  }
}

async function fail(
  root: Cursor,
  wave: Wave,
  convergence: Convergence,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<never> {
  const { stack, logins } = wave;
  const error = await onManager((manager) => explainFailures({ stack, logins, root }, convergence, manager, context));
  const failed = convergence.services.filter((service) => service.failed);
  const rolledBack = await rollBackFailed(wave, new Set(failed.map(({ id }) => id)), error, onManager, context);
  throw failed.every(({ early }) => early) ? new EarlyTasksError(rolledBack.parts) : rolledBack;
}

/** A failure that a second attempt may fix. */
class EarlyTasksError extends StepError {}

/** Warns about changes of objects that swarm can't change. */
function warnAboutUnchangeable({ previous, model }: Deployment, context: OperationContext): void {
  const changes = previous ? diffStacks(previous, model) : [];
  for (const { keys } of changes.filter(isKept)) {
    context.warn(
      `${keys.join('.')} is not applied: swarm can’t change it. Give it another name, or remove the stack first`,
    );
  }
}

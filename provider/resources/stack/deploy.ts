/** Deploys a stack and waits until its services run. */
import { diffStacks, isKept } from '../../../core/compose/diff';
import { type SwarmObject, swarmObjects } from '../../../core/compose/objects';
import { wavesOf } from '../../../core/compose/order';
import { wishToGoBack } from '../../../core/compose/start-first';
import { networksOf, serviceSpecs } from '../../../core/compose/swarm-spec';
import type { ApiService, ServiceSpec } from '../../../core/docker/types';
import { isOpenToAll, portName, servicePorts } from '../../../core/hosts/published-ports';
import { isInterimService, withoutInterimPorts } from '../../../core/https/interim';
import { HTTPS_STACK } from '../../../core/https/sites';
import { pinOf } from '../../../core/swarm/data/volumes/marks';
import type { Placement } from '../../../core/swarm/data/volumes/plan';
import type { Fingerprint } from '../../../core/swarm/releases/fingerprint';
import { findFirstStarts } from '../../../core/swarm/releases/first-start';
import { currentRelease, filesOf } from '../../../core/swarm/releases/history';
import { servicesToRebalance, servicesWithData } from '../../../core/swarm/releases/rebalance';
import { waitingServices } from '../../../core/swarm/releases/refusals';
import { optionalPorts } from '../../../core/swarm/releases/unused-ports';
import { hasFailedTask, runningOnce } from '../../../core/swarm/services/jobs';
import { withKeepalive } from '../../../core/swarm/services/keepalive';
import { isJob } from '../../../core/swarm/services/mode';
import { judgeConvergence } from '../../../core/swarm/services/rollout/convergence';
import { forceUpdateOf, stackOf, storageOf } from '../../../core/swarm/specs';
import type { RunOnManager, SwarmTarget } from '../../../operations/access/access';
import { type Logins, loginsFor } from '../../../operations/access/registry-logins';
import type { StackView } from '../../../operations/access/services';
import type { DataGuard } from '../../../operations/data/guard';
import type { DataAccess } from '../../../operations/data/reader';
import { release, type ReleaseAccess } from '../../../operations/release';
import { endHandovers } from '../../../operations/release/data-images';
import { beginHistory, readHistory, recordRelease } from '../../../operations/release/history';
import { placeDuringOutage } from '../../../operations/release/outage';
import type { Passed, Placed, ReleasePlan } from '../../../operations/release/plan';
import { findUnusedPorts } from '../../../operations/release/unused-ports';
import { nameInStack, readStack } from '../../../operations/services/view';
import type { OperationContext } from '../../protocol/resource';
import { dataAccess } from '../../run/node-access';
import type { RunParts } from '../../run/run';
import { cleanUpNodes } from './clean-up';
import { checkDeployment, attemptedChange, reportData } from './data/guard';
import { labelLeavingNodes } from './data/leaving-nodes';
import { assertNoneLost, pinServices, unpinStack, waitingForVolumes } from './data/pins';
import type { Deployment } from './deployment';
import { beginInterim, Interims, readInterimPlan } from './hand-over/interim';
import { findImages, type ServiceImage, withImage } from './images';
import { logLimiter } from './log-limit';
import { createNetworks, removeChangedNetworks } from './networks';
import { provideObjects, removeUnused } from './objects';
import { removeAbandonedNetworks } from './remove';
import { observeStack } from './state/observe';

type DeployingRun = RunParts<
  'access' | 'checked' | 'engineLogs' | 'environment' | 'firstContact' | 'handOver' | 'images' | 'restored' | 'stacks'
>;

/**
 * Releases a stack, and removes what is no longer wanted. Every step can be repeated on another manager if one fails.
 * @returns the services as they run now
 * @throws StepError with the errors of the tasks and their last log lines if a service fails
 */
export async function deploy(
  deployment: Deployment,
  { run, swarm }: { run: DeployingRun; swarm: SwarmTarget },
  context: OperationContext,
): Promise<Record<string, Fingerprint>> {
  const access = dataAccess(run, swarm, context);
  warnAboutUnchangeable(deployment, context);
  const deployed = await release(
    `a release of ${deployment.name}`,
    () => planOf(deployment, run, access, context),
    access,
    context,
  );
  if (deployment.name === HTTPS_STACK) {
    // The ports of a stack that is changing now end with their claims.
    const isDue = (spec: ServiceSpec): boolean =>
      isInterimService(spec) || !run.handOver.isChanging(stackOf(spec) ?? '');
    await new Interims(run, access, context).end(isDue);
  }
  return deployed;
}

async function planOf(
  deployment: Deployment,
  run: DeployingRun,
  access: ReleaseAccess,
  context: OperationContext,
): Promise<ReleasePlan<Record<string, Fingerprint>, DataGuard>> {
  const { name, model, contents, nameKey, root, predecessors, limits, startFirst = false } = deployment;
  const { environment, onManager } = access;
  const objects = swarmObjects(model, name, contents, nameKey);
  const [{ logins, images }, found, ids, limitLogs, history] = await Promise.all([
    imagesFor(deployment, run, onManager, context),
    readStack(name, onManager, context),
    onManager((manager) => provideObjects(manager, deployment, objects, context)),
    logLimiter(model, run, onManager, context),
    onManager((manager) => readHistory(manager, name, context)),
  ]);
  const declared = Object.entries(serviceSpecs(model, name, ids));
  const resolved = declared.map(([service, spec]) =>
    withImage(
      runningOnce(limitLogs(run.environment.allowsKeepalive ? withKeepalive(spec) : spec, found)),
      images.get(service),
    ),
  );
  const current = currentRelease(history);
  const interim = await readInterimPlan(resolved, { found, current }, run, onManager, context);
  const others = new Interims(run, access, context);
  const forced = [...forceUpdateValues(found, deployment).keys()];
  const waves = wavesOf(model.services).map((wave) => wave.map((service) => `${name}_${service}`));
  const staying = Object.entries(model.services).filter(([, one]) => !wishToGoBack(one, model, startFirst));
  const optional = optionalPorts(servicePorts(name, model), deployment.portRules, current);
  let placements: Placement[] = [];
  return {
    stack: name,
    attempted: attemptedChange(name, 'deploying it (no service was changed)', environment),
    specs: interim.specs,
    spared: interim.services,
    waves,
    logins,
    root,
    predecessors,
    limits,
    upgradable: name === HTTPS_STACK ? [] : staying.map(([service]) => `${name}_${service}`),
    routes: run.firstContact.intent && run.firstContact.declaredRoutes,
    current,
    optionalPorts: optional,
    isUnwanted: isUnwantedIn(deployment),
    forcedIn: (now) => forceUpdateValues(now, deployment),
    rebuild: (machine, image) => run.images.rebuild(machine, image, context),
    checkData: () =>
      checkDeployment(deployment, { specs: interim.specs, before: found, logins, forced }, run, access, context),
    onDataRecord: (inventory) => {
      deployment.onRecord(inventory.record);
    },
    place: async (guard) => {
      await deployment.onTouched?.(guard.change.touched);
      const before = (await guard.secure()) ? await readStack(name, onManager, context) : found;
      const placed = await place(deployment, { guard, before }, run, access, context);
      placements = placed.placements;
      // The health check of the proxies waits by itself.
      if (name === HTTPS_STACK) return placed;
      return { ...placed, firstStarts: findFirstStarts(guard, history, Date.now()) };
    },
    takePorts: (specs) => others.take(name, specs),
    returnPorts: (created) => others.giveBack(name, created),
    record: async (passed) => {
      const unusedPorts = await findUnusedPorts(
        { stack: name, current, optionalPorts: optional },
        passed,
        access,
        context,
      );
      await beginInterim(name, interim, onManager, context);
      return record(
        deployment,
        { ...passed, unusedPorts, waves, placements, objects: [...objects.values()] },
        run,
        onManager,
        context,
      );
    },
  };
}

/** Gives the services their nodes and networks. */
async function place(
  deployment: Deployment,
  { guard, before }: { guard: DataGuard; before: StackView },
  run: DeployingRun,
  { environment, onManager }: DataAccess,
  context: OperationContext,
): Promise<Placed & { placements: Placement[] }> {
  const { name, model } = deployment;
  const toPin = { name, ...guard.placement, policies: deployment.volumes, predecessors: deployment.predecessors };
  const { specs: pinned, placements } = await pinServices(toPin, run, onManager, context);
  for (const { Name } of pinned)
    await guard.prepare(Name, placements.find(({ spec }) => spec.Name === Name)?.nodes ?? before.nodes);
  const leaving = await labelLeavingNodes(pinned, before, run, onManager, context);
  const toPlace = { environment, stack: name, specs: guard.withOwners(pinned), nodes: before.nodes, leaving };
  const { specs, waiting: short } = await placeDuringOutage(toPlace, onManager, context);
  const waiting = new Map([...short, ...waitingServices(model, name, before), ...waitingForVolumes(name, placements)]);
  for (const [service, reason] of waiting) context.warn(`${service}: ${reason}`);
  await onManager((manager) => beginHistory(manager, name, before, context));
  await removeChangedNetworks(deployment, onManager, context);
  await onManager((manager) => createNetworks(manager, networksOf(model, name), context));
  return {
    specs,
    placements,
    found: before,
    waiting: new Set([...waiting.keys()].map((service) => `${name}_${service}`)),
  };
}

/** Records the release, and cleans up after it. */
async function record(
  deployment: Deployment,
  passed: Passed & { unusedPorts: string[]; waves: string[][]; placements: Placement[]; objects: SwarmObject[] },
  run: DeployingRun,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<Record<string, Fingerprint>> {
  const { name, model, portRules } = deployment;
  const { found: before, waves, placements, objects, inventory, workingUrls, excusedTasks } = passed;
  const { signal } = context;
  const specs = [...passed.specs];
  const privatePorts = servicePorts(name, model)
    .filter((port) => !isOpenToAll(port, portRules))
    .map(portName);
  const storage = specs.flatMap(({ TaskTemplate }) => storageOf(TaskTemplate));
  const released = {
    commit: await deployment.commit,
    waves,
    services: specs.map(withoutInterimPorts),
    workingUrls,
    privatePorts,
    unusedPorts: passed.unusedPorts,
    ...(excusedTasks.length > 0 && { excusedTasks }),
  };
  const { deployed, kept, dropped } = await onManager(async (manager) => {
    const history = await recordRelease(manager, name, released, context);
    await endHandovers(manager.api, storage, signal);
    await removeUnused(manager, deployment, [...objects, ...history.kept.flatMap(filesOf)], context);
    return { ...history, deployed: await observeStack(manager.api, deployment, signal, { asDeclared: true }) };
  });
  if (inventory) reportData(inventory, context);
  await unpinStack(name, { specs, placements }, onManager, context);
  await removeAbandonedNetworks(name, before.services, run, onManager, context);
  if (kept.length > 1)
    await cleanUpNodes(
      { stack: name, dropped, tasks: before.tasks, policies: deployment.data.policies },
      run,
      onManager,
      context,
    );
  assertNoneLost(name, placements, context);
  return deployed;
}

function isUnwantedIn({ name, model }: Deployment): (service: ApiService) => boolean {
  return ({ Spec }) => !Object.hasOwn(model.services, nameInStack(name, Spec));
}

/** Returns the images of the stack with their digests, and the logins to pull them. */
async function imagesFor(
  deployment: Deployment,
  run: DeployingRun,
  onManager: RunOnManager,
  context: OperationContext,
): Promise<{ logins: Logins; images: ReadonlyMap<string, ServiceImage> }> {
  const logins = await onManager((manager) => loginsFor(manager, deployment.registries, context));
  const restored = [...run.restored.values()].flat();
  return {
    logins,
    images: await onManager((manager) => findImages(manager, { ...deployment, logins, restored }, context)),
  };
}

/**
 * Returns the new value of `ForceUpdate`, which restarts all tasks, by service name. Restarts services that have to be
 * rebalanced, services for which swarm starts no more tasks, and failed jobs that lack the default restart policy.
 */
function forceUpdateValues(
  { services, tasks, nodes }: StackView,
  { name, model, rebalance, volumes }: Deployment,
): Map<string, number> {
  const pinned = services
    .filter(({ Spec }) => pinOf(Spec)?.kind === 'pinned')
    .map(({ Spec }) => nameInStack(name, Spec));
  const staying = [...servicesWithData(name, model, volumes), ...pinned];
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

/** Warns about changes of objects that swarm can't change. */
function warnAboutUnchangeable({ previous, model }: Deployment, context: OperationContext): void {
  const changes = previous ? diffStacks(previous, model) : [];
  const warnings = changes.filter(isKept).map(({ keys }) =>
    // A volume outlasts its stack.
    keys[0] === 'volumes'
      ? `${keys.slice(0, 3).join('.')} is not applied: a volume that exists keeps its settings. Give the volume another name, and copy its files there`
      : `${keys.join('.')} is not applied: swarm can’t change it. Give it another name, or remove the stack first`,
  );
  for (const warning of new Set(warnings)) context.warn(warning);
}

/**
 * Turns a compose file and one reading of the swarm into the request for its release (operations/release/request.ts):
 * the complete specs of the services, their waves, and the services to remove or restart. deploy.ts calls it under the
 * swarm's lock.
 */
import type { SwarmObject } from '../../../core/compose/objects';
import { wavesOf } from '../../../core/compose/order';
import { rollbackSettingOf } from '../../../core/compose/start-first';
import { networksOf, serviceSpecs } from '../../../core/compose/swarm-spec';
import type { ServiceSpec } from '../../../core/docker/types';
import { servicePorts } from '../../../core/hosts/published-ports';
import type { InterimPlan } from '../../../core/https/interim';
import { isHttpsStack } from '../../../core/https/sites';
import { recordsAmong } from '../../../core/swarm/data/record';
import { pinOf } from '../../../core/swarm/data/volumes/marks';
import { outlineOf, volumesIn } from '../../../core/swarm/data/volumes/outline';
import { withCreatorLabels, withGuestLabel } from '../../../core/swarm/guests';
import { currentRelease, historyOfStack } from '../../../core/swarm/releases/history';
import { servicesToRebalance, servicesWithData } from '../../../core/swarm/releases/rebalance';
import { waitingServices } from '../../../core/swarm/releases/refusals';
import { getsNewTasks } from '../../../core/swarm/releases/touched';
import { optionalPorts } from '../../../core/swarm/releases/unused-ports';
import { withHostnameOf, withStableHostname } from '../../../core/swarm/services/hostnames';
import { hasFailedTask, runningOnce } from '../../../core/swarm/services/jobs';
import { withKeepalive } from '../../../core/swarm/services/keepalive';
import { isJob } from '../../../core/swarm/services/mode';
import { judgeConvergence } from '../../../core/swarm/services/rollout/convergence';
import { serviceNamed, stackIn } from '../../../core/swarm/snapshot';
import { nameInStack } from '../../../core/swarm/specs';
import { loginsFor } from '../../../operations/access/registry-logins';
import type { StackView, SwarmState } from '../../../operations/access/services';
import type { DataAccess } from '../../../operations/data/reader';
import type { ReleaseRequest } from '../../../operations/release/request';
import type { OperationContext } from '../../protocol/resource';
import type { RunParts } from '../../run/run';
import { attemptedChange, currentRecord } from './data/guard';
import type { Deployment } from './deployment';
import { interimPlanOf } from './hand-over/interim';
import { findImages, withImage } from './images';
import { findLeavingNodes } from './leaving-nodes';
import { logLimiter } from './log-limit';
import { planObjects } from './objects';

export type RequestingRun = RunParts<
  'access' | 'checked' | 'engineLogs' | 'environment' | 'firstContact' | 'images' | 'restored' | 'stacks'
>;

export interface DeploymentRequest extends ReleaseRequest {
  /** The old ports and services that stay until the HTTPS proxies are deployed (hand-over/interim.ts). */
  interim: InterimPlan;
  /** All configs and secrets of the compose file, but the external ones. */
  objects: readonly SwarmObject[];
}

/** Builds the request. Changes nothing, but asks the registries for digests, and the engines for their log settings. */
export async function requestOf(
  deployment: Deployment,
  swarm: SwarmState,
  run: RequestingRun,
  { environment, agreements, onManager }: DataAccess,
  context: OperationContext,
): Promise<DeploymentRequest> {
  const { name, model, root, predecessors = [], limits, startFirst = false } = deployment;
  const inSwarm = (service: string): string => `${name}_${service}`;
  const runningStack = stackIn(swarm, name);
  const history = historyOfStack(name, swarm.configs);
  const current = currentRelease(history);
  const logins = await onManager((manager) => loginsFor(manager, deployment.registries, context));
  const toFind = {
    ...deployment,
    logins,
    services: runningStack.services,
    restored: [...run.restored.values()].flat(),
  };
  const [images, limitLogs] = await Promise.all([
    onManager((manager) => findImages(manager, toFind, context)),
    logLimiter(model, run, onManager, context),
  ]);
  const { objects, newObjects, ids } = planObjects(deployment, swarm);
  const completeSpecs = Object.entries(serviceSpecs(model, name, ids)).map(([service, declared]) => {
    const spec = run.environment.allowsKeepalive ? withKeepalive(declared) : declared;
    const complete = withImage(runningOnce(limitLogs(spec, runningStack)), images.get(service));
    const labelled = withCreatorLabels(withGuestLabel(complete, run.access.guest), swarm.configs);
    return withHostname(labelled, deployment.stableHostnames, swarm);
  });
  const interim = interimPlanOf(completeSpecs, { found: runningStack, current }, swarm, run);
  const mounts = Object.values(outlineOf(name, model) ?? {}).flatMap((service) => service.mounts ?? []);
  // Keeps the keys of the volumes readable in messages, even if they are part of a secret that is masked.
  context.reveal?.(mounts.map(({ key }) => key));
  const external = mounts.filter(({ key }) => model.volumes[key]?.external).map(({ volume }) => volume);
  // These services keep a new image that is slow to start on their data, as the compose file asks for no rollback.
  const withoutRollbackSetting = Object.entries(model.services).filter(
    ([, one]) => !rollbackSettingOf(one, model, startFirst),
  );
  return {
    purpose: {
      kind: 'deployment',
      policies: deployment.volumes,
      externalVolumes: withoutVolumesOfOtherStacks(external, name, run),
      stranded: waitingServices(model, name, runningStack),
      leaving: findLeavingNodes(interim.specs, runningStack, run),
    },
    environment,
    agreements,
    stack: name,
    attempted: attemptedChange(name, { step: 'deploying it', outcome: 'no service was changed' }, agreements),
    specs: interim.specs,
    waves: wavesOf(model.services).map((wave) => wave.map(inSwarm)),
    unwanted: runningStack.services
      .filter(({ Spec }) => !Object.hasOwn(model.services, nameInStack(name, Spec)))
      .map(({ Spec }) => Spec.Name),
    restarted: servicesToRestart(runningStack, deployment),
    predecessors,
    root,
    logins,
    limits,
    history,
    record: currentRecord(deployment.data, recordsAmong(swarm.configs), predecessors),
    volumeKeys: new Map(mounts.map(({ volume, key }) => [volume, key])),
    newObjects,
    networks: networksOf(model, name),
    spared: interim.services,
    upgradable: isHttpsStack(name) ? [] : withoutRollbackSetting.map(([service]) => inSwarm(service)),
    declaredStacks: Object.keys(run.stacks.outlinesSoFar),
    routes: run.firstContact.declaredRoutes,
    optionalPorts: optionalPorts(servicePorts(name, model), deployment.portRules, current),
    interim,
    objects,
  };
}

/**
 * Adds the default host name to a service that is new, or gets new tasks anyway. Any other service keeps the host name
 * that it has, so that no task is replaced only for its name.
 * @param isWanted the stack's setting `stableHostnames`
 */
function withHostname(spec: ServiceSpec, isWanted: boolean | undefined, swarm: SwarmState): ServiceSpec {
  const running = serviceNamed(spec.Name, swarm);
  const named = withStableHostname(spec, isWanted);
  if (!running || isWanted === false) return named;
  const asBefore = withHostnameOf(running.Spec, spec);
  return getsNewTasks(running, asBefore, swarm.networkNames, swarm) ? named : asBefore;
}

/**
 * Leaves out the external volumes that another declared stack has. They need not exist yet, as that stack may be about
 * to create them.
 */
function withoutVolumesOfOtherStacks(volumes: readonly string[], stack: string, run: RunParts<'stacks'>): string[] {
  const otherStacks = Object.entries(run.stacks.outlinesSoFar).filter(([name]) => name !== stack);
  const elsewhere = otherStacks.flatMap(([, outline]) => volumesIn(outline));
  return volumes.filter((volume) => !elsewhere.includes(volume));
}

/**
 * Lists the services that get new tasks even if their specs don't change:
 * - those to rebalance, except services that stay with their data,
 * - those for which swarm starts no more tasks, and
 * - failed jobs without a restart policy, which swarm would repeat for ever.
 */
function servicesToRestart(
  { services, tasks, nodes }: StackView,
  { name, model, rebalance, volumes }: Deployment,
): string[] {
  const pinned = services
    .filter(({ Spec }) => pinOf(Spec)?.kind === 'pinned')
    .map(({ Spec }) => nameInStack(name, Spec));
  const staying = [...servicesWithData(name, model, volumes), ...pinned];
  const toRebalance = rebalance ? servicesToRebalance(model).filter((service) => !staying.includes(service)) : [];
  const looping = services
    .filter((job) => isJob(job.Spec.Mode) && !job.Spec.TaskTemplate.RestartPolicy && hasFailedTask(job, tasks))
    .map(({ ID }) => ID);
  const ended = judgeConvergence(services, tasks, nodes).services.filter(
    (service) => service.ended || (!service.converged && looping.includes(service.id)),
  );
  const due = [...toRebalance.map((service) => `${name}_${service}`), ...ended.map((service) => service.name)];
  return services.map(({ Spec }) => Spec.Name).filter((service) => due.includes(service));
}

/**
 * Decides to which release the command `rollback` returns, and what it changes for that. It changes only services.
 * Firewall rules, sites and the nodes of volumes stay as they are, so the earlier specs are adapted to them.
 */
import { isUserDefined } from '../../compose/swarm-spec';
import type { ApiMount, ApiPort, ApiService, ApiSwarmFile, ServiceSpec } from '../../docker/types';
import { type Exposure, isOpenToAll, portName, runningPorts, type ServicePort } from '../../hosts/published-ports';
import type { LabelledRoute } from '../../https/route-labels';
import { ownVolume } from '../data/image-volumes';
import { keptMounts, withKeptMounts } from '../data/volumes/kept-mounts';
import { localNames, mounts, mountsIn, nodeStorageOf, volumeMounts, volumesText } from '../data/volumes/local';
import { dataVolumes } from '../data/volumes/location';
import {
  disposableOf,
  placedLike,
  replicasBeforeStop,
  withDisposable,
  withNodeStorage,
  withoutMarks,
} from '../data/volumes/marks';
import { withVolumeOptions } from '../data/volumes/options';
import { hasOwnLogging, withLogLimitOf } from '../services/log-limit';
import { isJob } from '../services/mode';
import { hasData, imageOf } from '../specs';
import { changeOf } from './change';
import { isDetached } from './detach';
import { changesImageOnData, keepsImageNotice } from './downgrades';
import { withFileIds, idOf } from './file-ids';
import { changedSettings, fingerprintService } from './fingerprint';
import { stopsFirst } from './slow-stop';
import { currentRelease, filesOf, type History, type Release } from './history';
import { urlOf } from './servers';

/**
 * Returns the default target of a rollback: normally the release that the current release replaced. If a deployment has
 * failed since the current release, or services run other images, the target is the current release itself.
 * @param hasFailed true if the last deployment has failed
 */
export function releaseBefore(
  history: History,
  services: readonly ApiService[],
  hasFailed: boolean,
): Release | undefined {
  const current = currentRelease(history);
  const runsOtherImage = (spec: ServiceSpec): boolean =>
    !mayHaveStayed(spec, history) &&
    services.some(({ Spec }) => Spec.Name === spec.Name && !isJob(Spec.Mode) && imageOf(Spec) !== imageOf(spec));
  // A failure no longer counts after a rollback, although the state still has it. So a second rollback goes further
  // back.
  if (hasFailed && history.rolledBackTo === undefined) return current;
  if (current?.services.some(runsOtherImage)) return current;
  return history.releases.find(({ number }) => number === current?.previous);
}

/**
 * True if a service of the current release may still run the image of a later release. A rollback leaves a service with
 * data on its newer image (downgrades.ts).
 */
export function mayHaveStayed(spec: ServiceSpec, { releases, rolledBackTo = Infinity }: History): boolean {
  const later = releases.flatMap(({ number, services }) => (number > rolledBackTo ? services : []));
  return later.some((other) => other.Name === spec.Name && changesImageOnData(other, spec));
}

/** A stack as it runs, and the objects of its swarm. */
export interface RunningStack {
  services: readonly ApiService[];
  /** The name of each network by its id. */
  networkNames: Readonly<Record<string, string>>;
  configs: readonly ApiSwarmFile[];
  secrets: readonly ApiSwarmFile[];
  /** The services of its newest release. */
  released: readonly ServiceSpec[];
  /** The routes of the proxies, to the services of all stacks. */
  routes: readonly LabelledRoute[];
}

export interface RollbackPlan {
  /** The services that are updated or created. */
  specs: ServiceSpec[];
  /** Names of the services that the release doesn't have. */
  removed: string[];
  /** A line for each service that changes, without values, which may be secret. */
  changes: string[];
  /** What stays as it is, although the release differs. */
  warnings: string[];
  /** A line for each port that was private in the release, or may have been, and would be open to all. */
  exposed: string[];
  /** Why the release can't be deployed. */
  refusals: string[];
}

export interface RollbackLimits {
  /** Names of the services that keep their present version (downgrades.ts). Default: none. */
  staying?: readonly string[];
  /** The declared ports, with their rules. Default: all are open to all. */
  exposure?: Exposure;
}

/** Plans the return to a release. Jobs are left alone, as updating a job would run it. */
export function planRollback(
  release: Release,
  stack: RunningStack,
  { staying = [], exposure }: RollbackLimits = {},
): RollbackPlan {
  const { services, networkNames } = stack;
  const running = new Map(services.map((service) => [service.Spec.Name, service]));
  const all = services.map(({ Spec }) => Spec);
  // If a service was removed by hand, the firewall still has the rules for its ports.
  const withPortRules = [...all, ...stack.released.filter(({ Name }) => !running.has(Name))];
  const isOpen = openPorts(withPortRules);
  const ofRelease = release.services
    .filter(({ Mode }) => !isJob(Mode))
    .map((spec) => {
      const present = withPortRules.find(({ Name }) => Name === spec.Name);
      return withMovedPorts(spec, present, release, isOpen);
    });
  const wanted = ofRelease.map((spec) => specToReturnTo(spec, running.get(spec.Name)?.Spec, stack, isOpen));
  const specs = wanted.filter(
    (spec) => !staying.includes(spec.Name) && changeOf(running.get(spec.Name), spec, networkNames) !== 'keep',
  );
  const addedSince = all.filter(({ Name, Mode }) => !isJob(Mode) && !ofRelease.some((spec) => spec.Name === Name));
  // Services that were added since the release are removed. One with data stays, as only the service records which
  // node has the data.
  const withData = addedSince.filter((spec) => dataVolumes(spec, all).length > 0);
  const removed = addedSince.filter((spec) => !withData.includes(spec)).map(({ Name }) => Name);
  const closedPortWarnings = ofRelease.flatMap((spec) =>
    (spec.EndpointSpec?.Ports ?? [])
      .filter((port) => !isOpen(spec, port))
      .map(
        (port) =>
          `${spec.Name} doesn’t get port ${port.PublishedPort ?? port.TargetPort} back, as only up sets the firewall rules for ports`,
      ),
  );
  const orphaned = stack.routes.filter(({ service }) => removed.includes(service));
  // A site that loses its service only gets a warning if both were added since the release. But if the release has a
  // service that is gone today, the site's service may be that one under a new name. Then the rollback is refused, as
  // the site has to keep working, and only `up` can change its route.
  const hasFormerService = ofRelease.some(({ Name }) => !withPortRules.some((spec) => spec.Name === Name));
  const renamed = hasFormerService ? orphaned : [];
  return {
    specs,
    removed,
    changes: [
      ...specs.map((spec) => `${spec.Name}: ${describeChange(running.get(spec.Name)?.Spec, spec, networkNames)}`),
      ...removed.map((name) => `${name}: removed`),
    ].sort(),
    warnings: [
      ...withData.map(({ Name }) => `${Name} was added after that release, but keeps running because it has data`),
      ...staying.map(keepsImageNotice),
      ...closedPortWarnings,
      ...orphaned.map(describeOrphan),
    ],
    exposed: specs.flatMap((spec) => exposedPorts(spec, release, withPortRules, exposure)),
    refusals: [...new Set(specs.flatMap((spec) => refusalsOf(spec, release, stack))), ...renamed.map(describeOrphan)],
  };
}

/**
 * Combines a service's spec from a release with the settings that a rollback leaves alone. For example, `db` gets its
 * earlier variables back, but keeps today's pin, kept mounts and firewall rules.
 * @param now undefined if the service has to be created again
 */
function specToReturnTo(
  released: ServiceSpec,
  now: ServiceSpec | undefined,
  stack: RunningStack,
  isOpen: ReturnType<typeof openPorts>,
): ServiceSpec {
  let spec = released;
  // Keeps today's log limit, as the engines' defaults may have changed since the release.
  if (now && !hasOwnLogging(now)) spec = withLogLimitOf(now, spec);
  // Drops the "marks": the pin, mounts and labels that the release has added for the service's data. Those that still
  // apply are added again below.
  const unmarked = withoutMarks(spec);
  // Looks the ids up again, as an external config or secret may have been created again under the same name.
  spec = withFileIds(unmarked, stack);
  spec = withPorts(spec, (port) => isOpen(released, port));
  if (!now) {
    spec = withKeptMounts(spec, keptMounts(released));
    spec = withNodeStorage(spec, nodeStorageOf(released));
    return withDisposable(spec, disposableOf(released));
  }
  // The volumes on the nodes keep today's options, so a node that creates one has to use those too.
  spec = withVolumeOptions(spec, mountsIn(now));
  const all = stack.services.map(({ Spec }) => Spec);
  if (dataVolumes(now, all).length > 0) spec = placedLike(now, spec);
  spec = withKeptMounts(inOrderOf(now, spec), lastingMounts(now));
  return withDisposable(spec, disposableOf(now));
}

function describeOrphan(route: LabelledRoute): string {
  return `${urlOf(route)} leads to ${route.service}, which the release doesn’t have`;
}

/**
 * Lists the mounts that keep the files of an image's `VOLUME`s: the kept mounts, and the volumes for the paths that the
 * stack's setting `mounts` calls `data`. The service keeps them in a rollback, even if the earlier release had none.
 */
function lastingMounts(spec: ServiceSpec): ApiMount[] {
  return mountsIn(spec).filter(
    (mount) => keptMounts(spec).includes(mount) || mount.Source === ownVolume(spec, mount.Target),
  );
}

function refusalsOf(spec: ServiceSpec, release: Release, stack: RunningStack): string[] {
  const now = stack.services.find(({ Spec }) => Spec.Name === spec.Name)?.Spec;
  const mounted = now ? localNames(volumeMounts(now)) : [];
  const volumes = dataVolumes(spec, release.services).filter((volume) => !mounted.includes(volume));
  const files = filesOf({ services: [spec] }).filter(({ kind, name }) => idOf(stack[`${kind}s`], name) === undefined);
  const networks = (spec.TaskTemplate.Networks ?? []).filter(
    ({ Target }) => isUserDefined(Target) && !Object.values(stack.networkNames).includes(Target),
  );
  const refusals: string[] = [];
  if (now && (isDetached(now) || replicasBeforeStop(now) !== undefined))
    refusals.push(`${spec.Name} is stopped for a change of its volumes or networks`);
  if (volumes.length > 0) {
    const successor = stack.services.find(({ Spec }) => volumes.some((volume) => mounts(Spec, volume)))?.Spec.Name;
    refusals.push(
      successor === undefined
        ? `${spec.Name} no longer has the ${volumesText(volumes)}, and could start without its data`
        : `${spec.Name} has passed its ${volumesText(volumes)} on to ${successor}, and only up can undo that`,
    );
  }
  for (const { kind, name } of files) refusals.push(`the ${kind} ${name} has been removed`);
  for (const { Target } of networks) refusals.push(`the network ${Target} has been removed`);
  return refusals;
}

/**
 * Returns the earlier spec with today's order of updates, in two cases:
 * - A service with data stops first today, but started first in the release. It would otherwise get a second writer.
 * - A service starts first today, and the release has no `update_config`. The rollback then causes no downtime. That
 *   doesn't apply to a service with data, or with a limit of replicas per node.
 */
function inOrderOf(now: ServiceSpec, spec: ServiceSpec): ServiceSpec {
  const { UpdateConfig, RollbackConfig } = now;
  if (hasData(spec) && stopsFirst(now) && !stopsFirst(spec)) return { ...spec, UpdateConfig, RollbackConfig };
  const mustRunAlone = hasData(spec) || Boolean(spec.TaskTemplate.Placement?.MaxReplicas);
  const keepsStartFirst = UpdateConfig?.Order === 'start-first' && !spec.UpdateConfig && !mustRunAlone;
  if (!keepsStartFirst) return spec;
  // Drops the action `pause`, which swarm fills in by default. With it, a failed rollback wouldn't be undone.
  const FailureAction = UpdateConfig.FailureAction === 'pause' ? undefined : UpdateConfig.FailureAction;
  return { ...spec, UpdateConfig: { ...UpdateConfig, FailureAction }, RollbackConfig };
}

/**
 * Returns a function that tells whether these services publish a port. A rollback publishes no other port, as the
 * firewall rule that kept it private may be gone.
 */
function openPorts(specs: readonly ServiceSpec[]): (spec: ServiceSpec, port: ApiPort) => boolean {
  // A port without a fixed number is known by the name of its service.
  const keyOf = ({ Name }: ServiceSpec, { PublishedPort, Protocol, PublishMode = 'ingress' }: ApiPort): string =>
    `${PublishedPort ?? Name}/${Protocol} ${PublishMode}`;
  const open = new Set(specs.flatMap((spec) => (spec.EndpointSpec?.Ports ?? []).map((port) => keyOf(spec, port))));
  return (spec, port) => open.has(keyOf(spec, port));
}

/**
 * Keeps the current number of a published port that has changed since the release. If the release had 8080:80 and the
 * service now has 9090:80, it stays on 9090: the firewall rules are for 9090, and dropping both ports would cut the
 * service off.
 */
function withMovedPorts(
  spec: ServiceSpec,
  now: ServiceSpec | undefined,
  release: Release,
  isOpen: ReturnType<typeof openPorts>,
): ServiceSpec {
  const wasPublished = openPorts(release.services);
  const added = (now?.EndpointSpec?.Ports ?? []).filter((port) => !wasPublished(spec, port));
  // A service's only port is matched in any case. Several ports are only matched by their ports in the container, as a
  // wrong guess could open a private one.
  const hasOnePort = [spec, now].every((one) => one?.EndpointSpec?.Ports?.length === 1);
  const successorOf = ({ TargetPort, Protocol }: ApiPort): ApiPort | undefined => {
    const index = added.findIndex(
      (port) => port.Protocol === Protocol && (hasOnePort || port.TargetPort === TargetPort),
    );
    const [successor] = index < 0 ? [] : added.splice(index, 1);
    return successor && { ...successor, TargetPort };
  };
  const ports = spec.EndpointSpec?.Ports?.map((port) => (isOpen(spec, port) ? port : (successorOf(port) ?? port)));
  return ports ? { ...spec, EndpointSpec: { ...spec.EndpointSpec, Ports: ports } } : spec;
}

/**
 * Describes each port of a container that a rollback would open to all, although it was private in the release. For
 * example, the release had 8080:80 closed to strangers, and 8080 is open today.
 * @param running the services as they are now
 */
function exposedPorts(
  spec: ServiceSpec,
  release: Release,
  running: readonly ServiceSpec[],
  { ports, rules }: Exposure = { ports: [] },
): string[] {
  const portsAmong = (specs: readonly ServiceSpec[]): ServicePort[] =>
    runningPorts(specs.filter(({ Name }) => Name === spec.Name).map((Spec) => ({ Spec })));
  const [inRelease, today] = [portsAmong(release.services), portsAmong(running)];
  const isExposed = (port: ServicePort): boolean => {
    const hasNumber = (other: ServicePort): boolean => portName(other) === portName(port);
    const hasTarget = ({ target, protocol }: ServicePort): boolean =>
      target === port.target && protocol === port.protocol;
    if (!isOpenToAll(ports.find(hasNumber) ?? port, rules)) return false;
    // Never empty, as `spec` only publishes ports of the container that the release has published too.
    const earlierPorts = inRelease.filter(hasTarget);
    const { privatePorts } = release;
    if (privatePorts) return earlierPorts.every((earlier) => privatePorts.includes(portName(earlier)));
    // The release doesn't say which ports were private. So a port only passes if it was published in the same way in
    // the release as it is today.
    const isAsToday = today.some((other) => hasNumber(other) && hasTarget(other));
    return !(isAsToday && earlierPorts.some(hasNumber));
  };
  const was = release.privatePorts ? 'was' : 'may have been';
  return portsAmong([spec])
    .filter(isExposed)
    .map(
      (port) =>
        `port ${port.target} of ${spec.Name} ${was} private in release ${release.number}, and would be open to all at ${port.published ? `port ${port.published}` : 'its current port'}`,
    );
}

function withPorts(spec: ServiceSpec, isKept: (port: ApiPort) => boolean): ServiceSpec {
  return { ...spec, EndpointSpec: { ...spec.EndpointSpec, Ports: spec.EndpointSpec?.Ports?.filter(isKept) } };
}

function describeChange(
  now: ServiceSpec | undefined,
  spec: ServiceSpec,
  networkNames: RunningStack['networkNames'],
): string {
  if (!now) return 'created again';
  const settings = changedSettings(fingerprintService(now, networkNames), fingerprintService(spec, networkNames));
  return settings.join(', ') || 'its paused update is repeated';
}

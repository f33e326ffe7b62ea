/**
 * Decides where the services of a release may run: with their data, and not on nodes that lack their images. A
 * deployment chooses nodes and pins its services to them. A rollback or a restart keeps each service on the nodes that
 * have its data now. plan.ts calls this before anything is changed.
 */
import type { ApiNode, ServiceSpec } from '../../docker/types';
import type { FailureParts } from '../../errors';
import { joinCauses } from '../cause';
import { isTemplate } from '../data/places';
import type { Notice, StackData } from '../data/refusals';
import { copiesAfterSecuring, disksAfterSecuring, swarmAfterSecuring } from '../data/secure';
import { pinLabelsOf, servicesNeedingPins, withTemporaryPin } from '../data/volumes/hold';
import { keptMounts, withKeptMounts } from '../data/volumes/kept-mounts';
import { type LabelledNodes, labelsOfPlacements, withNodeLabels } from '../data/volumes/labels';
import { isFolder, localNames, volumeMounts, volumesText } from '../data/volumes/local';
import { nodesText, reasonToWait, type StatefulService, statefulServices } from '../data/volumes/location';
import { pinOf, placedLike } from '../data/volumes/marks';
import { describeContradictions, describePinRefusal } from '../data/volumes/pin-refusals';
import { isForEachReplica } from '../data/volumes/replicas';
import {
  type Copies,
  needsCopies,
  type PinPlan,
  type Placement,
  planPins,
  type StackToPin,
} from '../data/volumes/plan';
import { avoidingMissingImage, withImageMissing } from '../missing-images';
import { isAnyJob } from '../services/mode';
import { canonical } from '../services/tasks';
import type { SwarmSnapshot } from '../snapshot';
import { nameInStack } from '../specs';
import { describeShortage, refusalOfShortages, type Shortage, shortagesOf } from './outage';
import type { DeploymentPurpose, ReleaseObservation, WantedRelease } from './wanted';

export interface StackPlacement {
  /** The services as they are applied. */
  specs: ServiceSpec[];
  /** The services that a deployment keeps with their volumes. */
  pins: Placement[];
  /**
   * The running services that get a temporary pin first: swarm chooses a node for each new task, also in a rollback.
   */
  held: StatefulService[];
  labels: LabelledNodes;
  /** The nodes whose volumes are prepared for a service, by its name. */
  homes: Map<string, readonly ApiNode[]>;
  /** Names of the services that can't run until a node is back. */
  waiting: Set<string>;
  notices: Notice[];
  /** The nodes as they were assumed to be; see {@link isOutdated}. */
  nodes: readonly ApiNode[];
}

export type PlacementDecision =
  { kind: 'refused'; refusal: FailureParts; notices: Notice[] } | { kind: 'placed'; placement: StackPlacement };

type Seen = Pick<ReleaseObservation, 'swarm' | 'networkNames' | 'data' | 'copies' | 'listingFailure'>;

/**
 * Returns the placement, or refuses the release. It assumes that the services with data in unnamed volumes have been
 * secured, so that they have their new mounts and pins, whether or not that has happened yet.
 */
export function placeServices(wanted: WantedRelease, seen: Seen): PlacementDecision {
  const { purpose } = wanted;
  switch (purpose.kind) {
    case 'deployment':
      return placeDeployment(wanted, purpose, seen);
    case 'rollback':
      return placeRollback(wanted, seen);
    case 'restart':
      return { kind: 'placed', placement: placeRestart(wanted, purpose.mayWait, seen) };
  }
}

/** True if the placement depends on the volumes that the machines have. */
export function dependsOnCopies(wanted: WantedRelease, seen: Seen): boolean {
  if (wanted.purpose.kind !== 'deployment' || !seen.data) return false;
  return needsCopies(stackToPin(wanted, seen.data), secured(seen));
}

/** True if a node has come, gone, or got other labels since a placement was decided. */
export function isOutdated(placement: StackPlacement, nodes: readonly ApiNode[]): boolean {
  const describe = (some: readonly ApiNode[]): string =>
    some
      .map(({ ID, Spec, Status }) => canonical([ID, Spec.Availability, Status.State, Spec.Labels ?? {}]))
      .sort()
      .join();
  return describe(placement.nodes) !== describe(nodes);
}

/** Returns the swarm as it is once the release has secured its services. */
function secured({ swarm, data }: Seen): SwarmSnapshot {
  return data ? swarmAfterSecuring(swarm, data.plan, data.inventory) : swarm;
}

function stackToPin(wanted: WantedRelease, { plan, inventory }: StackData): StackToPin {
  const { purpose, stack: name = '', predecessors } = wanted;
  const policies = purpose.kind === 'deployment' ? purpose.policies : undefined;
  return { name, specs: plan.specs, policies, predecessors, disks: disksAfterSecuring(inventory.disks, plan) };
}

function placeDeployment(
  wanted: WantedRelease,
  { leaving, stranded }: DeploymentPurpose,
  seen: Seen,
): PlacementDecision {
  const { stack = '', environment } = wanted;
  const { subject, step, outcome } = wanted.attempted;
  const swarm = secured(seen);
  const notices = describeUnlisted(seen);
  if (seen.listingFailure) return { kind: 'refused', refusal: seen.listingFailure, notices };

  const { specs, placements: pins, refusals, copies } = choosePins(wanted, seen, swarm);
  if (refusals[0]) {
    return {
      kind: 'refused',
      refusal: { subject, step, outcome, ...describePinRefusal(refusals[0], environment) },
      notices,
    };
  }
  const added = pins.filter(({ running }) => !running || !pinOf(running.Spec));
  const { inventory } = seen.data ?? {};
  const contradictions = inventory
    ? added.flatMap((pin) => describeContradictions(pin, inventory, wanted.agreements))
    : [];
  if (contradictions.length > 0)
    return { kind: 'refused', refusal: { subject, step, outcome, ...joinCauses(contradictions) }, notices };
  const labels = labelsOfPlacements(specs, pins);

  let nodes = withNodeLabels(swarm.nodes, labels);
  // Nodes that are no longer declared get none of the newly built images, and don't count as room for tasks.
  for (const image of leaving.images) nodes = withImageMissing(nodes, image, leaving.nodeIds);
  const staying = nodes.filter(({ ID }) => !leaving.nodeIds.includes(ID));
  const shortages = shortagesOf(specs, { services: swarm.services, networkNames: seen.networkNames, nodes: staying });
  const blocking = shortages.filter(({ isRefused }) => isRefused);
  if (blocking.length > 0) return { kind: 'refused', refusal: refusalOfShortages(blocking, specs, wanted), notices };

  const reasons = reasonsToWait(stack, shortages, stranded, pins);
  for (const pin of added) notices.push({ level: 'info', text: describeNewPin(pin, copies) });
  for (const [service, reason] of reasons) notices.push({ level: 'warn', text: `${service}: ${reason}` });
  const homeOf = (name: string): readonly ApiNode[] =>
    pins.find(({ spec }) => spec.Name === name)?.nodes ?? swarm.nodes;
  const placement = {
    specs: specs.map((spec) => avoidingMissingImage(spec, nodes)),
    pins,
    // A running service that gets its first pin is held beforehand. If its update fails, it returns to the version
    // before, which has to stay on its node too.
    held: servicesNeedingPins(swarm).filter(({ service }) => added.some(({ spec }) => spec.Name === service.Spec.Name)),
    labels,
    homes: new Map(specs.map(({ Name }) => [Name, homeOf(Name)])),
    waiting: new Set([...reasons.keys()].map((service) => `${stack}_${service}`)),
    notices,
    nodes: seen.swarm.nodes,
  };
  return { kind: 'placed', placement };
}

function choosePins(
  wanted: WantedRelease,
  { data, copies: listed = new Map() }: Seen,
  swarm: SwarmSnapshot,
): PinPlan & { copies: Copies } {
  const specs = [...(data?.plan.specs ?? wanted.specs)];
  const hasVolumes = localNames(specs.flatMap(volumeMounts)).length > 0;
  if (!data || !hasVolumes) return { specs, placements: [], refusals: [], copies: listed };
  const copies = copiesAfterSecuring(listed, data.plan);
  return { ...planPins(stackToPin(wanted, data), swarm, copies), copies };
}

/** Warns of the nodes whose volumes couldn't be listed. */
function describeUnlisted({ swarm, copies }: Seen): Notice[] {
  if (!copies) return [];
  const unknown = swarm.nodes.filter(({ ID }) => !copies.has(ID));
  if (unknown.length === 0) return [];
  const text = `could not list the volumes on ${nodesText(unknown)}; only pinned volumes are known there`;
  return [{ level: 'warn', text }];
}

function describeNewPin({ spec, volumes, nodes }: Placement, copies: Copies): string {
  const text = `${spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`;
  const created = volumes.filter((volume) => isNewOn(nodes, volume, copies));
  if (created.length === 0) return text;
  return created.length === volumes.length ? `${text} (new)` : `${text} (new: ${created.join(', ')})`;
}

/** True if all these nodes were seen to lack a volume. */
function isNewOn(nodes: readonly ApiNode[], volume: string, copies: Copies): boolean {
  if (nodes.length === 0 || isFolder(volume) || isTemplate({ kind: 'volume', source: volume })) return false;
  return nodes.every(({ ID }) => copies.get(ID)?.every(({ Name }) => Name !== volume));
}

/**
 * Returns one reason for each service that can't run in full, by its name in the compose file. Of several reasons, a
 * wait for its data counts first, then its constraints, then a shortage of nodes.
 * @param stranded the reasons of the services whose constraints only match nodes that take no tasks
 */
function reasonsToWait(
  stack: string,
  shortages: readonly Shortage[],
  stranded: ReadonlyMap<string, string>,
  pins: readonly Placement[],
): Map<string, string> {
  const reasons = new Map(shortages.map((one) => [nameInStack(stack, one.spec), describeShortage(one)]));
  for (const [service, reason] of stranded) reasons.set(service, reason);
  for (const pin of pins) {
    const reason = reasonToWait(pin.spec, pin);
    if (reason !== undefined) reasons.set(nameInStack(stack, pin.spec), reason);
  }
  return reasons;
}

function placeRollback(wanted: WantedRelease, seen: Seen): PlacementDecision {
  const swarm = secured(seen);
  const { placement, stateful } = holdInPlace(wanted, seen);
  for (const one of stateful) {
    const reason = reasonToWait(one.service.Spec, one);
    if (reason === undefined) continue;
    placement.notices.push({ level: 'warn', text: `${one.service.Spec.Name} ${reason}` });
    placement.waiting.add(one.service.Spec.Name);
  }
  // Takes the kept mounts from the plan for the data, as the earlier image may have a VOLUME that the running one
  // lacks.
  const specs = placement.specs.map((spec) => {
    const withMounts = seen.data?.plan.specs.find(({ Name }) => Name === spec.Name) ?? spec;
    // A rollback chooses no node, and replicas only find their volumes on one node. They wait for the next deployment.
    const needsNode = !pinOf(spec) && keptMounts(withMounts).some(isForEachReplica);
    return needsNode ? spec : withKeptMounts(spec, keptMounts(withMounts));
  });
  const nodes = withNodeLabels(swarm.nodes, pinLabelsOf(placement.held));
  const shortages = shortagesOf(specs, { services: swarm.services, networkNames: seen.networkNames, nodes });
  const blocking = shortages.filter(({ isRefused }) => isRefused);
  if (blocking.length > 0) {
    return { kind: 'refused', refusal: refusalOfShortages(blocking, specs, wanted), notices: placement.notices };
  }
  return { kind: 'placed', placement: { ...placement, specs: specs.map((spec) => avoidingMissingImage(spec, nodes)) } };
}

function placeRestart(wanted: WantedRelease, mayWait: boolean, seen: Seen): StackPlacement {
  const { placement, stateful } = holdInPlace(wanted, seen);
  for (const one of stateful) {
    const { service, nodes, volumes } = one;
    // With `mayWait`, the restart doesn't wait for the new tasks of a service whose node is down or drained.
    if (mayWait && reasonToWait(service.Spec, one) !== undefined) placement.waiting.add(service.Spec.Name);
    if (nodes.length === 0) continue;
    const text = `${service.Spec.Name} stays on ${nodesText(nodes)}, with its ${volumesText(volumes)}`;
    placement.notices.push({ level: 'info', text });
  }
  return { ...placement, specs: placement.specs.map((spec) => avoidingMissingImage(spec, seen.swarm.nodes)) };
}

/**
 * Keeps the services of a rollback or restart on the nodes that have their data now.
 * @returns the placement, and the release's services that have data in local volumes
 */
function holdInPlace({ specs }: WantedRelease, seen: Seen): { placement: StackPlacement; stateful: StatefulService[] } {
  const swarm = secured(seen);
  const isReleased = ({ service }: StatefulService): boolean => specs.some(({ Name }) => Name === service.Spec.Name);
  const stateful = statefulServices(swarm).filter(isReleased);
  const held = servicesNeedingPins(swarm).filter(isReleased);
  const inPlace = (spec: ServiceSpec): ServiceSpec => {
    const withData = stateful.find(({ service }) => service.Spec.Name === spec.Name);
    if (!withData || isAnyJob(spec)) return spec;
    const { service, volumes, nodes } = withData;
    const isHeld = held.some((one) => one.service.ID === service.ID);
    const running = isHeld ? withTemporaryPin(service.Spec, volumes, nodes) : service.Spec;
    return withKeptMounts(placedLike(running, spec), keptMounts(running));
  };
  const placement: StackPlacement = {
    specs: specs.map(inPlace),
    pins: [],
    held,
    labels: new Map(),
    homes: new Map(stateful.map(({ service, nodes }) => [service.Spec.Name, nodes])),
    waiting: new Set(),
    notices: [],
    nodes: seen.swarm.nodes,
  };
  return { placement, stateful };
}

/**
 * Finds the services of a release whose tasks can't start, before anything is changed: no node has room for their
 * reservations, or the nodes lack a path that they mount.
 */
import type { ApiMount, ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { listFirst } from '../../text/list-first';
import type { Cause } from '../cause';
import { MISSING_PATH_FIX, RESERVATION_FIX } from '../causes/task';
import { isWithin } from '../data/paths';
import { placeIn } from '../data/places';
import { loadIn, nodesNeeded, replicasOf } from '../data/volumes/choose-nodes';
import { withoutKeptMounts } from '../data/volumes/kept-mounts';
import { mountsIn, nodeStorageOf } from '../data/volumes/local';
import { nodesText, nodesWithDataOf } from '../data/volumes/location';
import { compareNames, isReady, nameOf, takesTasks } from '../nodes';
import { isAnyJob, isGlobal } from '../services/mode';
import { isEnded } from '../services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { fittingNodes } from './outage';
import { mustStopBeforeUpdate, stopsFirst } from './slow-stop';

/** A service that is about to start tasks. */
export interface Start {
  spec: ServiceSpec;
  /** The nodes that may get a new task. */
  nodes: readonly ApiNode[];
  /** The nodes whose tasks stop before a new one runs; none for a new service, and in the order start-first. */
  stopsOn: readonly ApiNode[];
}

/** Why a service can't start. */
export interface Obstacle extends Cause {
  service: string;
  /** The image, if that is what the service lacks. */
  image?: string;
}

/**
 * Works out on which nodes a service may start tasks, and on which its old tasks stop first. Returns a list with one
 * entry, or an empty list for a service without replicas, and for one whose nodes take no tasks.
 * @param staysWithData true if the service has data that keeps it on the nodes where it has run
 */
export function startOf(spec: ServiceSpec, swarm: SwarmSnapshot, staysWithData: boolean): Start[] {
  const running = serviceNamed(spec.Name, swarm);
  const fitting = fittingNodes(spec, swarm.nodes);
  const homes =
    running && staysWithData ? nodesWithDataOf(running, swarm).filter((node) => fitting.includes(node)) : [];
  // Any fitting node may get a task if the service has no homes, or too few for replicas that must be spread.
  const nodes = (homes.length >= nodesNeeded(spec) ? homes : fitting).filter(takesTasks);
  if (nodes.length === 0 || spec.Mode.Replicated?.Replicas === 0) return [];
  if (!running || isAnyJob(spec)) return [{ spec, nodes, stopsOn: [] }];
  const stops = stopsFirst(spec) || mustStopBeforeUpdate(running.Spec, spec);
  return [{ spec, nodes, stopsOn: stops ? nodesRunning(running, swarm) : [] }];
}

/** Lists the Ready nodes that run a task of a service. Swarm still lists the tasks of a dead node as running. */
export function nodesRunning({ ID }: ApiService, { tasks, nodes }: SwarmSnapshot): ApiNode[] {
  const running = tasks.filter(({ ServiceID, Status }) => ServiceID === ID && Status.State === 'running');
  return nodes.filter((node) => isReady(node) && running.some(({ NodeID }) => NodeID === node.ID));
}

/**
 * Finds the reservations that no node can meet, and the paths that nodes lack.
 * @param leaving names of the services that the release removes
 * @param missing the paths that each node is known to lack, by its id
 */
export function obstaclesOf(
  starts: readonly Start[],
  swarm: SwarmSnapshot,
  leaving: readonly string[],
  missing: ReadonlyMap<string, readonly string[]>,
): Obstacle[] {
  const specs = starts.map(({ spec }) => spec);
  const lacks = ({ ID }: ApiNode, path: string): boolean => missing.get(ID)?.includes(path) === true;
  return [
    ...unmetReservations(starts, swarm, leaving),
    ...starts.flatMap((start) => missingPaths(start, requiredPaths(start.spec, specs), lacks)),
  ];
}

const RESOURCES = [
  { key: 'MemoryBytes', text: (bytes: number): string => `${Math.round(bytes / 2 ** 20)}M of memory` },
  { key: 'NanoCPUs', text: (nano: number): string => `${nano / 1e9} CPUs` },
] as const;

/**
 * Finds the services that reserve more memory or CPUs than their nodes have left, such as 4G on a node with 2G.
 * Only reports what is certain: a new task that may get any of several nodes takes no room from other services.
 * @param leaving names of the services that the release removes
 */
export function unmetReservations(
  starts: readonly Start[],
  swarm: SwarmSnapshot,
  leaving: readonly string[],
): Obstacle[] {
  const load = loadIn({ ...swarm, tasks: swarm.tasks.filter((task) => !isEnded(task)) });
  const stays = (spec: ServiceSpec): boolean =>
    !isAnyJob(spec) && !leaving.includes(spec.Name) && !starts.some((start) => start.spec.Name === spec.Name);
  const hasNoChoice = ({ spec, nodes }: Start): boolean => nodes.length === 1 || isGlobal(spec.Mode);
  const certain = starts.filter((start) => !isAnyJob(start.spec) && hasNoChoice(start));
  const certainOn = (node: ApiNode): ServiceSpec[] => [
    ...load(node).filter(stays),
    ...certain
      .filter(({ nodes }) => nodes.includes(node))
      .flatMap(({ spec }) => Array<ServiceSpec>(replicasOf(spec)).fill(spec)),
  ];
  const obstacles: Obstacle[] = [];
  for (const start of starts) {
    const { spec } = start;
    // For a job, only the services that stay as they are take room, as it may run before the others start.
    const othersOn = (node: ApiNode): ServiceSpec[] =>
      isAnyJob(spec) ? load(node).filter(stays) : certainOn(node).filter((other) => other !== spec);
    for (const resource of RESOURCES) {
      const cause = describeLackOfRoom(start, resource, othersOn);
      if (cause !== undefined) obstacles.push({ service: spec.Name, cause, fix: RESERVATION_FIX });
    }
  }
  return obstacles;
}

/**
 * Returns undefined if the nodes have enough of a resource.
 * @param othersOn lists a spec for each other task of a node
 */
function describeLackOfRoom(
  { spec, nodes }: Start,
  { key, text }: (typeof RESOURCES)[number],
  othersOn: (node: ApiNode) => readonly ServiceSpec[],
): string | undefined {
  const reserved = ({ TaskTemplate }: ServiceSpec): number => TaskTemplate.Resources?.Reservations?.[key] ?? 0;
  const size = reserved(spec);
  if (size === 0) return undefined;
  const freeOn = (node: ApiNode): number => {
    const total = node.Description.Resources?.[key] ?? Infinity;
    const free = othersOn(node).reduce((rest, other) => rest - reserved(other), total);
    return Math.max(free, 0);
  };
  const capacities = nodes.map((node) => Math.floor(freeOn(node) / size));
  if (hasRoom(spec, capacities)) return undefined;
  const rooms = nodes
    .toSorted((one, other) => compareNames(nameOf(one), nameOf(other)))
    .map((node) => `${text(freeOn(node))} on ${nameOf(node)}`);
  return `it reserves ${text(size)}${describeReplicas(spec)}, but there is only room for ${listFirst(rooms, MAX_NAMED)}`;
}

const MAX_NAMED = 5;

/** @param capacities number of tasks for which each node has room */
function hasRoom(spec: ServiceSpec, capacities: readonly number[]): boolean {
  if (isGlobal(spec.Mode)) return !capacities.includes(0);
  return capacities.reduce((sum, capacity) => sum + capacity) >= replicasOf(spec);
}

function describeReplicas(spec: ServiceSpec): string {
  if (isGlobal(spec.Mode)) return ' on each node';
  return replicasOf(spec) > 1 ? ` for each of ${replicasOf(spec)} replicas` : '';
}

/**
 * Lists the paths that a node must have for a task. A path below a folder that another service writes to is left out,
 * as that service may create it.
 * @param all the services of the stack
 */
export function requiredPaths(spec: ServiceSpec, all: readonly ServiceSpec[]): string[] {
  const written = all.flatMap((other) =>
    other.Name === spec.Name ? [] : pathsOf(mountsIn(other).filter(({ ReadOnly }) => !ReadOnly)),
  );
  return pathsOf(mountsIn(withoutKeptMounts(spec))).filter(
    (path) => !written.some((folder) => folder !== path && isWithin(path, folder)),
  );
}

function pathsOf(mounts: readonly ApiMount[]): string[] {
  return mounts.flatMap((mount) => {
    const place = placeIn(mount);
    const path = place?.kind === 'folder' ? place.source : place?.device;
    return path?.startsWith('/') && !path.includes('{{') ? path : [];
  });
}

/**
 * Reports each mounted path that all of a service's nodes lack. If only some nodes lack it, swarm tries another node.
 * That doesn't help a global service, and is too late for a service that has stopped by then, so for these two a single
 * such node is reported.
 * @param lacks returns false if it is unknown whether the node has the path
 */
function missingPaths(
  { spec, nodes, stopsOn }: Start,
  paths: readonly string[],
  lacks: (node: ApiNode, path: string) => boolean,
): Obstacle[] {
  // A service with "node storage", such as a folder on one node's own disk, is pinned to that node. So it doesn't need
  // the path on every node.
  const needsAll = isGlobal(spec.Mode) || (stopsOn.length > 0 && nodeStorageOf(spec).length === 0);
  return paths.flatMap((path) => {
    const lacking = nodes.filter((node) => lacks(node, path));
    const isBlocked = needsAll ? lacking.length > 0 : lacking.length === nodes.length;
    if (!isBlocked) return [];
    return {
      service: spec.Name,
      cause: `it mounts ${path}, which does not exist on ${nodesText(lacking)}`,
      fix: MISSING_PATH_FIX,
    };
  });
}

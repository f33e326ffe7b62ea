/** Decides which services can be deployed while nodes are down, or lack an image that they have missed. */
import { commandLine } from '../../command-line';
import type { ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import type { FailureParts } from '../../errors';
import { hasPlatform } from '../data/volumes/choose-nodes';
import { dataVolumes, nodesText } from '../data/volumes/location';
import { ownConstraints, pinConstraints, pinOf, withoutMarks } from '../data/volumes/marks';
import { lacksImageOf, shortImage } from '../missing-images';
import { isReady, isStaleJoin, takesTasks } from '../nodes';
import { matchesConstraints } from '../services/constraints';
import { isAnyJob, isGlobal } from '../services/mode';
import { imageOf } from '../specs';
import { changeOf } from './change';
import type { WantedRelease } from './wanted';

/** A service that can't run in full without some nodes. */
export interface Shortage {
  spec: ServiceSpec;
  /** `image`: the nodes lack its image. `room`: the other nodes have no room for all its replicas. */
  reason: 'image' | 'room';
  /** The nodes that it needs. */
  nodes: ApiNode[];
  /** Number of replicas for which the other nodes have room. */
  room: number;
  /**
   * True if the deployment changes the service, and so can't succeed. Otherwise the service only waits for the nodes.
   */
  isRefused: boolean;
}

interface RunningStack {
  services: readonly ApiService[];
  nodes: readonly ApiNode[];
  /** The name of each network by its id. */
  networkNames: Readonly<Record<string, string>>;
}

/** True if a service stays below its replicas until a node that is Down comes back. */
export function needsDownNode(spec: ServiceSpec, nodes: readonly ApiNode[]): boolean {
  const fitting = fittingNodes(spec, nodes);
  const isShort = roomOn(fitting.filter(takesTasks), spec) < tasksToPlace(spec);
  return isShort && fitting.some(({ Status }) => Status.State === 'down');
}

export function shortagesOf(specs: readonly ServiceSpec[], stack: RunningStack): Shortage[] {
  return specs.flatMap((spec) => shortageOf(spec, stack) ?? []);
}

function shortageOf(spec: ServiceSpec, stack: RunningStack): Shortage | undefined {
  if (tasksToPlace(spec) === 0) return undefined;
  const fitting = fittingNodes(spec, stack.nodes);
  const withImage = fitting.filter((node) => !lacksImageOf(node, spec));
  const candidates = {
    running: stack.services.find(({ Spec }) => Spec.Name === spec.Name),
    fitting,
    withImage,
    room: roomOn(withImage.filter(takesTasks), spec),
  };
  return imageShortage(spec, candidates) ?? roomShortage(spec, candidates, stack);
}

/** The nodes for one service. */
interface Candidates {
  running: ApiService | undefined;
  /** The nodes that its constraints allow, whatever their state. */
  fitting: ApiNode[];
  /** The fitting nodes that haven't missed its image. */
  withImage: ApiNode[];
  /** Number of its replicas that can run now. */
  room: number;
}

/**
 * Finds the nodes that a service needs, but that lack its image. For example, a database is pinned to node2, which was
 * down when the new image was built.
 */
function imageShortage(spec: ServiceSpec, { running, fitting, withImage, room }: Candidates): Shortage | undefined {
  const lacking = fitting.filter((node) => !withImage.includes(node));
  let needed: ApiNode[] = [];
  if (roomOn(withImage, spec) < tasksToPlace(spec)) needed = lacking;
  // A global service would lose the task that it has on a node that still works.
  else if (isGlobal(spec.Mode)) needed = lacking.filter(takesTasks);
  if (needed.length === 0) return undefined;
  const getsNewImage = running === undefined || imageOf(running.Spec) !== imageOf(spec);
  return { spec, reason: 'image', nodes: needed, room, isRefused: getsNewImage };
}

/**
 * Finds the missing nodes without which a service can't run all its replicas. For example, three replicas may run one
 * to a node, and one of three nodes is down. Swarm's update would wait for ever at the third replica.
 */
function roomShortage(
  spec: ServiceSpec,
  { running, fitting, withImage, room }: Candidates,
  { networkNames }: RunningStack,
): Shortage | undefined {
  if (isAnyJob(spec) || room >= tasksToPlace(spec)) return undefined;
  // A service without any usable node blocks nothing: swarm accepts its update at once, and starts it when a node is
  // back.
  if (room === 0) return undefined;
  const absent = fitting.filter((node) => !isReady(node) || !withImage.includes(node));
  if (absent.length === 0) return undefined;
  // Our own constraints and labels, such as a pin, are no change by the user.
  const unmarked = running && { ...running, Spec: withoutMarks(running.Spec) };
  const isChanged = changeOf(unmarked, withoutMarks(spec), networkNames) !== 'keep';
  return { spec, reason: 'room', nodes: absent, room, isRefused: isChanged };
}

/** @param all the services of the stack */
export function refusalOfShortages(
  shortages: readonly Shortage[],
  all: readonly ServiceSpec[],
  { stack = '', environment }: Pick<WantedRelease, 'stack' | 'environment'>,
): FailureParts {
  return {
    subject: `stack ${stack}`,
    step: 'deploying it',
    outcome: 'nothing was released',
    cause: shortages.map((shortage) => `${shortage.spec.Name} ${describeShortage(shortage)}`).join('\n'),
    fix: [...new Set(shortages.map((shortage) => fixFor(shortage, all, environment)))].join('\n'),
  };
}

export function describeShortage({ spec, reason, nodes, room }: Shortage): string {
  const needed = `needs ${nodesText(nodes)}, which ${nodes.some(isReady) ? 'can’t be reached' : 'is down'}`;
  return reason === 'image'
    ? `${needed} and can’t get the image ${shortImage(imageOf(spec))}`
    : `${needed}: the other nodes have room for ${room} of its replicas`;
}

function fixFor({ spec, reason, nodes, room }: Shortage, all: readonly ServiceSpec[], environment: string): string {
  const again = `bring ${nodesText(nodes)} back, and run it again`;
  if (reason === 'room') return `${again}; or set the replicas of ${spec.Name} to ${room} for now`;
  const [volume] = pinOf(spec) ? dataVolumes(spec, all) : [];
  return volume === undefined
    ? `${again}; or change the constraints of ${spec.Name}, so that it doesn’t need that node`
    : `${again}; \`${commandLine('status', environment)}\` says why it is down, and how to go on if it is lost with ${volume}`;
}

/** Returns the nodes that a service may run on, whatever their state. */
export function fittingNodes(spec: ServiceSpec, nodes: readonly ApiNode[]): ApiNode[] {
  const constraints = [...ownConstraints(spec), ...pinConstraints(spec)];
  return nodes.filter((node) => !isStaleJoin(node) && matchesConstraints(node, constraints) && hasPlatform(node, spec));
}

/** A job or a global service needs one node. */
function tasksToPlace({ Mode }: ServiceSpec): number {
  return Mode.Replicated?.Replicas ?? 1;
}

function roomOn(nodes: readonly ApiNode[], spec: ServiceSpec): number {
  return nodes.length * Math.min(replicasPerNode(spec), tasksToPlace(spec));
}

function replicasPerNode({ TaskTemplate, EndpointSpec }: ServiceSpec): number {
  const hasHostPort = EndpointSpec?.Ports?.some((port) => port.PublishMode === 'host' && port.PublishedPort);
  if (hasHostPort) return 1;
  const limit = TaskTemplate.Placement?.MaxReplicas ?? 0;
  return limit === 0 ? Infinity : limit;
}

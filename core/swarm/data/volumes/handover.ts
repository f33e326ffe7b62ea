/**
 * Plans a "handover": after a move or a restore, another copy of a volume becomes the live one. Decides which services
 * stop, which follow to the new node, and which other volumes go along.
 */
import type { ApiListedContainer, ApiNode, ApiService, ServiceSpec } from '../../../docker/types';
import { type Step, StepError } from '../../../errors';
import { lacksImageOf } from '../../missing-images';
import { isNamed, nameOf, takesTasks } from '../../nodes';
import { matchesConstraints } from '../../services/constraints';
import { isGlobal, isJob } from '../../services/mode';
import type { SwarmSnapshot } from '../../snapshot';
import { isWithin } from '../paths';
import { policyLine, useCopyCommand } from './advice';
import { hasPlatform } from './choose-nodes';
import { connected, isFolder, mounts, mountsIn, nodeStorageOf, volumeMounts, volumesText } from './local';
import { liveNodes, nodesText, type StatefulService, statefulServices } from './location';
import { disposableOf, ownConstraints, pinOf, replicasBeforeStop } from './marks';

export interface Handover {
  /** The volume, and the others that its services need on the same node. */
  volumes: string[];
  /** The folders of the old node that these services write to. A move doesn't copy them. Default: none. */
  folders?: string[];
  /** All services that use the volumes, except for jobs. */
  stopping: ApiService[];
  /** The services that get other nodes, each with its nodes afterwards. */
  moving: StatefulService[];
  /** The nodes with the live copy afterwards, by volume. */
  live: Map<string, ApiNode[]>;
}

/** Returns the error for a move or restore that is refused. */
export function refusal(volume: string, cause: string, fix: string): StepError {
  return new StepError({
    subject: volumesText([volume]),
    step: 'checking it',
    outcome: 'nothing was changed',
    cause,
    fix,
  });
}

/**
 * Plans that a local volume's copy on `target` becomes live. For example, `shop_web` mounts `shop_uploads` and
 * `shop_cache` on node1. If `shop_uploads` moves to node2, the service follows, so `shop_cache` has to move too.
 * @param isReplaced returns true for a node whose copy stops being live
 * @throws StepError if a service can't follow
 */
export function planHandover(
  snapshot: SwarmSnapshot,
  volume: string,
  target: ApiNode,
  isReplaced: (node: ApiNode) => boolean,
): Handover {
  if (!takesTasks(target)) {
    throw refusal(volume, `${nameOf(target)} takes no tasks`, 'choose a node that is ready and active');
  }
  if (usersOf([volume], snapshot).some(({ Spec }) => disposableOf(Spec).includes(volume))) {
    const fix = `set ${policyLine(volume, 'pinned')} in the environment file, and run up`;
    throw refusal(volume, 'it is disposable, so its service may start on any node', fix);
  }
  const nodesAfter = (nodes: readonly ApiNode[]): ApiNode[] => [
    ...new Set([...nodes.filter((node) => !isReplaced(node)), target]),
  ];
  const displaced = statefulServices(snapshot).filter(
    ({ service, nodes }) =>
      nodes.some((node) => node !== target && isReplaced(node)) || lacksNode(service, nodes, target),
  );
  // Of the services that lose or lack a node, those with this volume move, and so do all that share volumes with them.
  const moving = connected(
    displaced.filter(({ volumes }) => volumes.includes(volume)),
    displaced,
  );
  for (const { service } of moving) assertCanFollow(service, volume, target);
  const needed = [...new Set([volume, ...moving.flatMap((stateful) => stateful.volumes)])];
  const volumes = needed.filter((name) => !isFolder(name));
  return {
    volumes,
    folders: needed.filter(isFolder),
    stopping: usersOf(needed, snapshot),
    moving: moving.map((stateful) => ({ ...stateful, nodes: nodesAfter(stateful.nodes) })),
    live: new Map(volumes.map((name) => [name, nodesAfter(liveNodes(name, snapshot))])),
  };
}

/**
 * True if the target would be an additional node for a service that has too few: it has never run, or one of the nodes
 * that it is pinned to has left the swarm.
 */
function lacksNode({ Spec }: ApiService, nodes: readonly ApiNode[], target: ApiNode): boolean {
  const expectedCount = pinOf(Spec)?.hostnames.length ?? 1;
  return nodes.length < expectedCount && !nodes.includes(target);
}

/** Returns the services that have to stop before the files of these volumes are copied or replaced. */
export function usersOf(volumes: readonly string[], { services }: SwarmSnapshot): ApiService[] {
  return services.filter(({ Spec }) => !isJob(Spec.Mode) && volumes.some((volume) => uses(Spec, volume)));
}

/**
 * A service uses a folder if it writes to a folder above it, or mounts any part of it. Even a read-only mount counts, as
 * it would go on showing the replaced files.
 */
function uses(spec: ServiceSpec, volume: string): boolean {
  if (!isFolder(volume)) return mounts(spec, volume);
  const mountsPart = mountsIn(spec).some(({ Source = '' }) => isWithin(Source, volume));
  return mountsPart || nodeStorageOf(spec).some((folder) => isWithin(volume, folder));
}

/** True if a container uses a volume or folder, in the same sense. A monitor that mounts `/` doesn't. */
export function hasMounted({ Mounts }: ApiListedContainer, volume: string): boolean {
  return (Mounts ?? []).some(({ Name, Source = '', RW }) => {
    if (Name || !isFolder(volume)) return Name === volume;
    // A tmpfs has no source.
    if (Source === '' || Source === '/') return false;
    return isWithin(Source, volume) || (RW && isWithin(volume, Source));
  });
}

function assertCanFollow({ Spec }: ApiService, volume: string, target: ApiNode): void {
  if (isGlobal(Spec.Mode)) {
    const cause = `${Spec.Name} is a global service, with a copy of its own on each of its nodes`;
    throw refusal(volume, cause, 'make it a replicated service first');
  }
  const unmet = ownConstraints(Spec).filter((constraint) => !matchesConstraints(target, [constraint]));
  if (unmet.length > 0) {
    const cause = `${nameOf(target)} does not meet a constraint of ${Spec.Name}: ${unmet.join(' and ')}`;
    throw refusal(volume, cause, 'choose another node; or remove the constraint, run up, and then this command again');
  }
  if (lacksImageOf(target, Spec)) {
    throw refusal(
      volume,
      `${nameOf(target)} has not received the image of ${Spec.Name}`,
      'run up first, which copies it there',
    );
  }
  if (!hasPlatform(target, Spec)) {
    throw refusal(volume, `the image of ${Spec.Name} is not made for ${nameOf(target)}`, 'choose another node');
  }
}

/**
 * Returns the node to move a volume from.
 * @param copies the nodes that have a volume of this name
 * @throws StepError if no node, or more than one, may have the live copy
 */
export function sourceOf(snapshot: SwarmSnapshot, volume: string, copies: readonly ApiNode[]): ApiNode {
  const live = liveNodes(volume, snapshot);
  const candidates = live.length > 0 ? live : candidatesWithoutLabel(usersOf([volume], snapshot), copies);
  const [first] = candidates;
  if (first && candidates.length === 1) return first;
  const cause = first ? `${nodesText(candidates)} each have a copy` : 'no node of the swarm has its live copy';
  throw refusal(
    volume,
    cause,
    'name the node to copy from, or restore the volume; the command volumes lists all copies',
  );
}

/**
 * Returns the copies that may be live when no node has the label of the live copy.
 * - If no service of the volume is pinned, any copy may be live.
 * - If a service is pinned, its node is lost, and all remaining copies are old.
 * - The exception is an interrupted move, which takes the label from the old node before it gives it to the new one.
 *   Then the node that the pin names still counts.
 */
function candidatesWithoutLabel(users: readonly ApiService[], copies: readonly ApiNode[]): readonly ApiNode[] {
  const pinned = users.find(({ Spec }) => pinOf(Spec))?.Spec;
  if (!pinned) return copies;
  if (!isStoppedForMove(pinned)) return [];
  return copies.filter((node) => pinOf(pinned)?.hostnames.some((name) => isNamed(node, { name })));
}

function isStoppedForMove(spec: ServiceSpec): boolean {
  return replicasBeforeStop(spec) !== undefined;
}

/** @throws StepError if a move or restore has stopped the service, as its files may be incomplete */
export function assertNotStopped(spec: ServiceSpec, environment: string, work: Step): void {
  if (!isStoppedForMove(spec)) return;
  const [volume = '<volume>'] = volumeMounts(spec).map((mount) => mount.volume);
  throw new StepError({
    ...work,
    cause: `${spec.Name} is stopped for a move or restore of its volumes, and its files may be incomplete`,
    fix: `wait for that command, or run it again if it was interrupted; to start on a node’s copy as it is: ${useCopyCommand(environment, volume)}`,
  });
}

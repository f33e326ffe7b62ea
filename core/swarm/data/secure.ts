/**
 * Works out the result of securing a service: its spec with the new mounts and a pin, once its files have left their
 * unnamed volumes. operations/data/secure.ts does the work. A release is planned before that, so the functions
 * `…AfterSecuring` predict the swarm, the volumes and the disks that it will find.
 */
import type { ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { isGlobal } from '../services/mode';
import type { SwarmSnapshot } from '../snapshot';
import type { Carry } from './carry';
import { homesOf, type Inventory } from './inventory';
import type { Disks, Place } from './places';
import type { DataPlan } from './plan';
import { type Pinning, planPinning } from './volumes/hold';
import { keptMounts, withKeptMounts } from './volumes/kept-mounts';
import { withNodeLabels } from './volumes/labels';
import { nodeStorageOf } from './volumes/local';
import { pinOf, withNodeStorage } from './volumes/marks';
import type { Copies } from './volumes/plan';

export interface Securing extends Pinning {
  /** The nodes whose files the service keeps. */
  nodes: ApiNode[];
}

/**
 * Returns the change of the service's spec, and the node labels for its pin. A pinned service keeps its nodes, any
 * other is pinned to the nodes of its carries, and a global service gets no pin.
 */
export function planSecuring(service: ApiService, carries: readonly Carry[], inventory: Inventory): Securing {
  const { Spec } = service;
  const added = new Map(carries.map(({ mount }) => [mount.Target, mount]));
  const folders = carries.map(({ place }) => folderOf(place)).filter((folder) => folder !== undefined);
  const withNewMounts = (spec: ServiceSpec): ServiceSpec => {
    const mounted = withKeptMounts(spec, [...keptMounts(Spec), ...added.values()]);
    return withNodeStorage(mounted, [...nodeStorageOf(Spec), ...folders]);
  };
  const nodes = pinOf(Spec) ? homesOf(service, inventory) : [...new Set(carries.map(({ home }) => home))];
  if (isGlobal(Spec.Mode)) return { nodes, labels: new Map(), change: withNewMounts };
  return { nodes, ...planPinning({ service, nodes }, withNewMounts, inventory) };
}

/** Returns the swarm as it will be once the plan's services are secured. If they already are, it stays the same. */
export function swarmAfterSecuring(swarm: SwarmSnapshot, { ending }: DataPlan, inventory: Inventory): SwarmSnapshot {
  let { services, nodes } = swarm;
  for (const { service, carries } of ending) {
    if (carries.length === 0) continue;
    const { labels, change } = planSecuring(service, carries, inventory);
    services = services.map((one) => (one.ID === service.ID ? { ...one, Spec: change(one.Spec) } : one));
    nodes = withNodeLabels(nodes, labels);
  }
  return { tasks: swarm.tasks, services, nodes };
}

/** Returns the volumes of each node, with those added that the plan's carries will create. */
export function copiesAfterSecuring(copies: Copies, { ending }: DataPlan): Copies {
  const after = new Map(copies);
  for (const { home, place } of ending.flatMap(({ carries }) => carries)) {
    const volumes = after.get(home.ID);
    if (!volumes || place.kind !== 'volume' || volumes.some(({ Name }) => Name === place.source)) continue;
    after.set(home.ID, [
      ...volumes,
      { Name: place.source, Driver: 'local', Mountpoint: '', Options: null, Labels: null },
    ]);
  }
  return after;
}

/** Returns the disks with the content `files` for each folder that the plan's carries will fill. */
export function disksAfterSecuring(disks: Disks, { ending }: DataPlan): Disks {
  const after = new Map(disks);
  for (const { node, place } of ending.flatMap(({ carries }) => carries)) {
    const [disk, folder] = [after.get(node.ID), folderOf(place)];
    if (!disk || folder === undefined) continue;
    const paths = new Map(disk.paths).set(folder, { ...disk.paths.get(folder), content: 'files' });
    after.set(node.ID, { ...disk, paths });
  }
  return after;
}

/** Returns the node's folder behind a bind mount, or behind a volume with `o: bind`; undefined for other volumes. */
function folderOf({ kind, source, device }: Place): string | undefined {
  return kind === 'folder' ? source : device;
}

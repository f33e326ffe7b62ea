/** Finds the unnamed volumes in the containers of a node. */
import { posix } from 'node:path';
import type { ApiListedContainer } from '../../docker/types';
import { isScratch } from './paths';
import type { Disk, Place } from './places';

/** Label of a container that never runs, and only keeps a volume in use; its value is the stack. */
export const ANCHOR_LABEL = 'pulumi-swarm.anchor';

export const SERVICE_LABEL = 'com.docker.swarm.service.name';

/** True for a name that Docker gives to a volume of one container. */
export function isUnnamed(volume: string): boolean {
  return /^[0-9a-f]{64}$/.test(volume);
}

export interface UnnamedVolume extends Place {
  container: ApiListedContainer;
  service: string;
  /** The number of its task's replica; NaN for a global service. */
  slot: number;
  /** In the container. */
  path: string;
  /** On the node. */
  folder: string;
  /**
   * A file that Docker writes after it has filled the volume from the image, and before the container starts. So any
   * newer file in the volume was written by the container.
   */
  startFile: string;
}

/**
 * Lists the unnamed volumes of a node's tasks, without those for temporary files. Running containers come first, and
 * then the newest.
 */
export function unnamedOn({ containers, volumes }: Omit<Disk, 'paths'>): UnnamedVolume[] {
  const folders = new Map(volumes.map(({ Name, Mountpoint }) => [Name, Mountpoint]));
  const startedContainers = containers.filter(({ State }) => State !== 'created').sort(newestFirst);
  const unnamed: UnnamedVolume[] = [];
  for (const container of startedContainers) {
    const service = container.Labels?.[SERVICE_LABEL];
    if (service === undefined) continue;
    // A task is named <service>.<slot or node id>.<task id>.
    const slot = Number(container.Labels?.['com.docker.swarm.task.name']?.split('.').at(-2));
    for (const { Name: source = '', Destination: path } of container.Mounts ?? []) {
      const folder = folders.get(source);
      if (folder === undefined || !isUnnamed(source) || isScratch(path)) continue;
      // The folder is <Docker's root>/volumes/<name>/_data.
      const startFile = posix.join(folder, '../../../containers', container.Id, 'hostname');
      unnamed.push({ kind: 'unnamed', source, container, service, slot, path, folder, startFile });
    }
  }
  return unnamed;
}

/** Sorts running containers first, and then the newest. */
export function newestFirst(one: ApiListedContainer, other: ApiListedContainer): number {
  return Number(isUp(other)) - Number(isUp(one)) || other.Created - one.Created;
}

export function isUp({ State }: ApiListedContainer): boolean {
  return ['running', 'paused'].includes(State);
}

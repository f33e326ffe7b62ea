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
  /** In the container. */
  path: string;
  /** On the node. */
  folder: string;
  /** A file that Docker writes after it has filled the volume from the image, and before the container starts. */
  startFile: string;
}

/** Lists the unnamed volumes of tasks, the newest first, without those for temporary files. */
export function unnamedOn({ containers, volumes }: Omit<Disk, 'paths'>): UnnamedVolume[] {
  const folders = new Map(volumes.map(({ Name, Mountpoint }) => [Name, Mountpoint]));
  return containers
    .filter(({ State }) => State !== 'created')
    .sort((one, other) => Number(isUp(other)) - Number(isUp(one)) || other.Created - one.Created)
    .flatMap((container) =>
      (container.Mounts ?? []).flatMap(({ Name: source = '', Destination: path }): UnnamedVolume[] => {
        const [service, folder] = [container.Labels?.[SERVICE_LABEL], folders.get(source)];
        if (service === undefined || folder === undefined || !isUnnamed(source) || isScratch(path)) return [];
        const startFile = posix.join(folder, '../../../containers', container.Id, 'hostname');
        return [{ kind: 'unnamed', source, container, service, path, folder, startFile }];
      }),
    );
}

export function isUp({ State }: ApiListedContainer): boolean {
  return ['running', 'paused'].includes(State);
}

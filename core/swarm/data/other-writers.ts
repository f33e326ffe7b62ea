/**
 * Finds somebody else's containers that write to the files on which a service is about to start. For example, a Redis
 * of docker compose still runs on the volume `kv_rows`, and a stack mounts that volume as an external one.
 */
import { posix } from 'node:path';
import { normalPath } from '../../compose/mounted';
import type { ApiListedContainer, ApiNode, ApiService, ServiceSpec } from '../../docker/types';
import { printable } from '../../text/printable';
import { type Cause, joinCauses } from '../cause';
import { guestOf } from '../guests';
import { nameOf } from '../nodes';
import { isEnded } from '../services/tasks';
import { serviceNamed, type SwarmSnapshot } from '../snapshot';
import { isInMemory, stackOf } from '../specs';
import { placeText } from './describe';
import { placeOfMount } from './image-volumes';
import { areNested, isOfSystem, isWithin } from './paths';
import { boundFolder, copiesOf, type Disk, type Disks, type Place, shareOf } from './places';
import type { DataRecord } from './record';
import { isUp, SERVICE_LABEL } from './unnamed';
import { mountsOfReplicas } from './volumes/replicas';

/** A running container that writes to files of a starting service. */
export interface Writer {
  /** The service that is about to start. */
  spec: ServiceSpec;
  /** The volume or folder, as that service mounts it. */
  place: Place;
  node: ApiNode;
  container: ApiListedContainer;
  /** The service whose task the container is. Absent for a container of docker compose, or of `docker run`. */
  service?: ApiService;
  /**
   * True if the container's task has ended, and somebody has started it again, as `docker restart` does. Swarm has
   * replaced the task, and will never stop this container.
   */
  isStray: boolean;
}

/** Lists the volumes and folders that a service writes to, without those in memory and those of the node's system. */
export function writtenPlaces(spec: ServiceSpec): Place[] {
  return mountsOfReplicas(spec)
    .filter(({ ReadOnly, VolumeOptions }) => !ReadOnly && !isInMemory(VolumeOptions?.DriverConfig?.Options))
    .flatMap((mount) => placeOfMount(spec, mount) ?? [])
    .filter(({ source }) => !isOfSystem(source));
}

/**
 * Lists the containers that write to a service's files, apart from the tasks of its own stack. Nodes that weren't read
 * have none.
 * @param swarm read before the disks, so that a task which has just ended doesn't look like a stray container
 * @param start the service, and the nodes that may get its tasks
 */
export function findWriters(
  { spec, nodes }: { spec: ServiceSpec; nodes: readonly ApiNode[] },
  swarm: SwarmSnapshot,
  disks: Disks,
): Writer[] {
  const writers: Writer[] = [];
  for (const place of writtenPlaces(spec)) {
    const locations = nodes.flatMap(({ ID }) => locationsOf(place, ID, disks.get(ID)));
    for (const node of swarm.nodes) {
      const disk = disks.get(node.ID);
      for (const container of disk?.containers.filter(mayWrite) ?? []) {
        const written = placesWrittenBy(container).flatMap((other) => locationsOf(other, node.ID, disk));
        if (!overlap(locations, written)) continue;
        const isStray = swarm.tasks.some(
          (task) => isEnded(task) && task.Status.ContainerStatus?.ContainerID === container.Id,
        );
        if (!isStray && stackOf(container) === stackOf(spec)) continue;
        const service = isStray ? undefined : serviceNamed(container.Labels?.[SERVICE_LABEL] ?? '', swarm);
        writers.push({ spec, place, node, container, service, isStray });
      }
    }
  }
  return writers;
}

/** A paused container has its files open, and a restarting one is back within a minute. */
function mayWrite(container: ApiListedContainer): boolean {
  return isUp(container) || container.State === 'restarting';
}

/** Docker's list of containers doesn't show a `Subpath`, so such a mount counts as the whole volume. */
function placesWrittenBy({ Mounts }: ApiListedContainer): Place[] {
  const places: Place[] = [];
  for (const { Name, Source, RW } of Mounts ?? []) {
    if (!RW) continue;
    if (Name) places.push({ kind: 'volume', source: Name });
    else if (Source && !isOfSystem(normalPath(Source))) places.push({ kind: 'folder', source: normalPath(Source) });
  }
  return places;
}

/** Where files are, by whatever name a container mounts them. */
interface Location {
  /** A node's folders, one of its volumes, or all network shares. */
  storage: string;
  path: string;
}

function overlap(some: readonly Location[], others: readonly Location[]): boolean {
  return some.some((one) => others.some((other) => one.storage === other.storage && areNested(one.path, other.path)));
}

/** Returns nothing for a volume that the node has yet to create, and for a settings file such as /etc/localtime. */
function locationsOf(place: Place, nodeId: string, disk: Disk | undefined): Location[] {
  if (!disk) return [];
  const { kind, source, subpath = '' } = place;
  const inVolume = (volume: string, path = ''): Location => ({
    storage: `${volume} on ${nodeId}`,
    path: posix.join('/', path, subpath),
  });
  const onShare = (share: string): Location => ({ storage: 'shares', path: posix.join('/', share, subpath) });
  // A folder inside a volume belongs to that volume. A folder above the volumes, such as /var/lib, includes none.
  const inFolder = (folder: string): Location => {
    const volume = disk.volumes.find(({ Mountpoint }) => Mountpoint && isWithin(folder, Mountpoint));
    if (volume) return inVolume(volume.Name, posix.relative(volume.Mountpoint, folder));
    return { storage: nodeId, path: posix.join(folder, subpath) };
  };

  if (kind === 'folder') {
    const isSettingsFile = isWithin(source, '/etc') && disk.paths.get(source)?.content === 'other';
    return isSettingsFile ? [] : [inFolder(source)];
  }
  // A volume that exists keeps its own options, whatever a service declares.
  const copies = copiesOf(source, disk);
  if (copies.length === 0 && place.device !== undefined) return [inFolder(place.device)];
  if (copies.length === 0 && place.share !== undefined) return [onShare(place.share)];
  return copies.map((copy) => {
    const [folder, share] = [boundFolder(copy), shareOf(copy)];
    if (folder !== undefined) return inFolder(folder);
    return share === undefined ? inVolume(copy.Name) : onShare(share);
  });
}

/**
 * True if the user shares any volume or folder with other writers. A rollback or restart learns that from the record, so
 * even a stack without entries needs one, such as a global service with a folder.
 */
export function sharesFiles({ policies = {} }: DataRecord): boolean {
  return Object.values(policies).includes('shared');
}

/**
 * Describes all writers at once, so that one message has every command, and the whole line to add.
 * @param verb what the services do with the files
 */
export function describeWriters(writers: readonly Writer[], verb: 'would start on' | 'runs on'): Cause {
  const { cause, fix } = joinCauses(writers.map((writer) => describeWriter(writer, verb)));
  const sources = [...new Set(writers.filter(({ isStray }) => !isStray).map(({ place }) => place.source))].sort();
  if (sources.length === 0) return { cause, fix };
  const entries = sources.map((source) => `${/^[\w./-]+$/.test(source) ? source : JSON.stringify(source)}: shared`);
  const line = `\`volumes: { ${entries.join(', ')} }\``;
  return { cause, fix: `${fix}; or, if both are meant to write there, set ${line}, and run up` };
}

function describeWriter({ spec, place, node, container, service }: Writer, verb: string): Cause {
  const name = printable(container.Names[0]?.slice(1) ?? container.Id);
  const guest = service && guestOf(service.Spec);
  const writer = guest === undefined ? name : `${name} of the guest ${printable(guest)}`;
  const cause = `${spec.Name} ${verb} ${placeText(place)}, which the container ${writer} on ${nameOf(node)} writes to`;
  if (!service) {
    // A container with `restart: always` that is only stopped starts again with Docker, as after a reboot.
    const command = `docker update --restart=no ${name} && docker stop ${name}`;
    return { cause, fix: `to stop ${name} for good, run as root on ${nameOf(node)}: \`${command}\`` };
  }
  // Swarm would replace a stopped container. Only a replicated service can be scaled.
  const { Name, Mode } = service.Spec;
  const command = Mode.Replicated ? `docker service scale ${Name}=0` : `docker service rm ${Name}`;
  return { cause, fix: `to stop ${Name}, run as root on a manager: \`${command}\`` };
}

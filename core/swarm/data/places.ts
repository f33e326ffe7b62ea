/** Says where on a node the files at a path of a container are, and what the node's disk has there. */
import { posix } from 'node:path';
import { normalPath } from '../../compose/mounted';
import type { ApiListedContainer, ApiMount, ApiVolume, ServiceSpec } from '../../docker/types';
import { areNested, isWithin } from './paths';
import { isLocal, mountsIn } from './volumes/local';
import { mountOfReplica, volumeOfReplica } from './volumes/replicas';

/** A volume or a folder of a node, or a subfolder of either, such as `data` in the volume `shop_db`. */
export interface Place {
  /** `unnamed`: a volume that Docker has made for one container, and deletes with it. */
  kind: 'volume' | 'folder' | 'unnamed';
  /** The name of the volume, or the path of the folder. */
  source: string;
  /** Default: the root of the source. */
  subpath?: string;
  /** For a volume that is declared as a folder of the node: that folder. */
  device?: string;
  /** True for a volume that is declared with other storage, such as NFS. */
  isRemote?: true;
  /** For a volume that is declared on NFS or CIFS: its server and folder. */
  share?: string;
  /** Where each replica has its own volume: the number of the replica. Default: the first, or all of them. */
  replica?: number;
}

/**
 * - `other`: no folder, but a file or a socket.
 * - `empty`: a folder without files. It may have empty folders.
 * - `unchanged`: an unnamed volume that has only the files of its image.
 */
export type Content = 'missing' | 'other' | 'empty' | 'unchanged' | 'files' | 'unknown';

export interface PathState {
  content: Content;
  /** As `stat --file-system` names it. */
  fileSystem?: string;
}

/** What was read from one node. */
export interface Disk {
  volumes: readonly ApiVolume[];
  containers: readonly ApiListedContainer[];
  /** The paths that were inspected. */
  paths: ReadonlyMap<string, PathState>;
}

/** By node id. Nodes that weren't asked, or didn't answer, are missing. */
export type Disks = ReadonlyMap<string, Disk>;

/** Returns the innermost mount that contains a path. */
export function mountAbove(spec: ServiceSpec, path: string): ApiMount | undefined {
  return mountsIn(spec)
    .filter(({ Target }) => isWithin(path, normalPath(Target)))
    .sort((one, other) => other.Target.length - one.Target.length)[0];
}

/**
 * Returns the place of a path within a mount; undefined if its files end with the task. Where each replica has its own
 * volume, that is the first replica's place.
 */
export function placeIn(mount: ApiMount, path = mount.Target): Place | undefined {
  const { Type, Source, Target, VolumeOptions } = mountOfReplica(mount);
  if (!Source || !['volume', 'bind'].includes(Type)) return undefined;
  const below = posix.join(VolumeOptions?.Subpath ?? '', posix.relative(Target, path));
  const subpath = below === '.' ? undefined : below;
  if (Type === 'bind') return { kind: 'folder', source: normalPath(Source), subpath };
  const { Name: Driver, Options } = VolumeOptions?.DriverConfig ?? {};
  const device = boundFolder({ Options });
  const isRemote = (!isLocal({ Driver, Options }) && device === undefined) || undefined;
  return { kind: 'volume', source: Source, subpath, device, isRemote, share: shareOf({ Options }) };
}

/** Turns the first replica's place into that of another replica. */
export function placeOfReplica(first: Place, replica = 1): Place {
  return replica === 1 ? first : { ...first, source: volumeOfReplica(first.source, replica), replica };
}

/** Returns the server and folder of a volume on NFS or CIFS, such as `nas/srv/data`. */
export function shareOf({ Options }: Partial<Pick<ApiVolume, 'Options'>>): string | undefined {
  const { type = '', o = '', device = '' } = Options ?? {};
  // `device` is `//nas/data` for CIFS, and `nas:/data` or `:/data` for NFS. An `addr=` in `o` overrides its server.
  const [, ofCifs, ofNfs, folder] = /^(?:\/\/([^/]+)|([^/]*):)?(\/.*)$/.exec(device) ?? [];
  if (!/^(nfs|cifs)/.test(type) || folder === undefined) return undefined;
  const server = /(?:^|,)addr=([^,]+)/.exec(o)?.[1] ?? ofCifs ?? ofNfs ?? '';
  return `${server}${normalPath(folder)}`.replace(/\/$/, '');
}

/** Returns the folder of the node that a volume stands for by its option `o: bind`. */
export function boundFolder({ Options }: Partial<Pick<ApiVolume, 'Options'>>): string | undefined {
  if (!Options?.device) return undefined;
  const isBind = /(^|,)r?bind(,|$)/.test(Options.o ?? '');
  return isBind ? normalPath(Options.device) : undefined;
}

/** Returns the same text for the same place, such as `shop_data/data` or `/srv/data`. */
export function nameOfPlace({ source, subpath = '' }: Place): string {
  return posix.join(source, subpath);
}

export function isSamePlace(one: Place, other: Place | undefined): boolean {
  return other !== undefined && nameOfPlace(one) === nameOfPlace(other);
}

/** True if `place` is `outer`, or a folder in it. */
export function isWithinPlace(place: Place, outer: Place): boolean {
  return isWithin(nameOfPlace(place), nameOfPlace(outer));
}

/** True if any files are in places of both lists. */
export function shareFiles(some: readonly Place[], others: readonly Place[]): boolean {
  return some.some((one) => others.some((other) => areNested(nameOfPlace(one), nameOfPlace(other))));
}

export function isTemplate({ source }: Place): boolean {
  return source.includes('{{');
}

/** Returns a node's volumes with this name. The template `data-{{.Task.Slot}}` matches `data-1` and `data-2`. */
export function copiesOf(volume: string, disk: Disk | undefined): ApiVolume[] {
  const parts = volume.split(/\{\{.*?\}\}/).map((part) => RegExp.escape(part));
  const pattern = new RegExp(`^${parts.join('.+')}$`);
  return disk?.volumes.filter(({ Name }) => pattern.test(Name)) ?? [];
}

/**
 * Returns the node's folders that hold a place's volume or folder, such as /var/lib/docker/volumes/shop_data/_data. A
 * template may have several, and a volume that the node lacks has none. Returns undefined if only a container can mount
 * the files, as on NFS. For a volume that exists, its own options count, whatever a service declares.
 */
export function rootsOf({ kind, source, device }: Place, disk: Disk): string[] | undefined {
  if (kind === 'folder') return [source];
  const roots = copiesOf(source, disk).map((copy) => (isLocal(copy) ? copy.Mountpoint : boundFolder(copy)));
  if (roots.length === 0) return device === undefined ? [] : [device];
  return roots.every((root) => root !== undefined) ? roots : undefined;
}

/**
 * True if only a container can mount the files of a place, as on NFS. They may be there before the node has the volume.
 */
export function isOutOfReach(place: Place, disk: Disk): boolean {
  const roots = rootsOf(place, disk);
  return !roots || (roots.length === 0 && place.isRemote === true);
}

/** Lists the paths of a node that the functions of this file need for a place. */
export function pathsToInspect(place: Place, disk: Disk): string[] {
  const folders = (rootsOf(place, disk) ?? []).flatMap((root) => [root, posix.join(root, place.subpath ?? '')]);
  return [...folders, ...markersOf(place, disk), ...halfSetUpMarkers(place, disk).map(({ path }) => path)];
}

/** If the volumes of a template differ, the first of these contents that any of them has counts. */
const BY_WEIGHT: readonly Content[] = ['files', 'unknown', 'unchanged', 'empty', 'other'];

/** Says what a node has in a place. A template stands for several volumes: then files in any of them count. */
export function contentOf(place: Place, disk: Disk | undefined): Content {
  const roots = disk && rootsOf(place, disk);
  if (!roots) return 'unknown';
  const contents = roots.map((root) => disk.paths.get(posix.join(root, place.subpath ?? ''))?.content ?? 'unknown');
  return BY_WEIGHT.find((content) => contents.includes(content)) ?? 'missing';
}

/** True if the content of a place was read on this node, or can't be read because only a container can mount it. */
export function isInspected(place: Place, disk: Disk | undefined): boolean {
  return disk !== undefined && (!rootsOf(place, disk) || contentOf(place, disk) !== 'unknown');
}

/** True unless the place is known to have no files on this node. */
export function mayHaveFiles(place: Place, disk: Disk | undefined): boolean {
  return ['files', 'unknown'].includes(contentOf(place, disk));
}

/** True if a script can put files there. A missing folder of the node isn't created, as its disk may not be mounted. */
export function canTakeFiles(place: Place, disk: Disk | undefined): boolean {
  if (!disk || place.isRemote || !rootsOf(place, disk)) return false;
  const isFolder = place.kind === 'folder' || place.device !== undefined;
  return !isFolder || contentOf({ ...place, subpath: undefined }, disk) !== 'missing';
}

/**
 * Returns the path of a volume's marker. It is beside the volume's files, so no container sees it, and it is deleted
 * with the volume. A volume's `CreatedAt` can't identify it instead: that is the time of the last change of its folder.
 */
export function markerOf({ Mountpoint }: ApiVolume): string {
  return posix.join(Mountpoint, '../pulumi-swarm.live');
}

export function markersOf(place: Place, disk: Disk | undefined): string[] {
  return place.kind === 'volume' && !isTemplate(place)
    ? copiesOf(place.source, disk).filter(isLocal).map(markerOf)
    : [];
}

/** Returns `unknown` if the node has no such local volume, or its marker can't be read. */
export function markerOn(place: Place, disk: Disk | undefined): 'present' | 'absent' | 'unknown' {
  const [content = 'unknown'] = markersOf(place, disk).map((marker) => disk?.paths.get(marker)?.content);
  if (content === 'unknown') return 'unknown';
  return content === 'missing' ? 'absent' : 'present';
}

const HALF_SET_UP = 'pulumi-swarm.half-set-up';

/** A file on a node that marks a place as half set up. */
export interface Marker {
  path: string;
  /** The folder that contains `path`. Symbolic links in `path` must not lead out of it. */
  root: string;
}

/**
 * Returns the paths of the files that would mark a place as half set up, which means that a database's first start was
 * cut short there. This is another marker than that of {@link markerOf}: it is among the place's files, so that
 * whatever removes or replaces those files removes it too.
 * If only a container can mount the files, the marker is in /var/lib of the node, where version 0.4.0 has written it
 * too.
 */
export function halfSetUpMarkers(place: Place, disk: Disk | undefined): Marker[] {
  if (!disk) return [];
  if (isOutOfReach(place, disk)) {
    const copies = copiesOf(place.source, disk);
    const shares = new Set(copies.length > 0 ? copies.map(shareOf) : [place.share]);
    return [...shares].map((share) => remoteMarker({ ...place, share }));
  }
  return (rootsOf(place, disk) ?? []).map((root) => ({
    root,
    path: posix.join(root, place.subpath ?? '', HALF_SET_UP),
  }));
}

function remoteMarker(place: Place): Marker {
  const root = '/var/lib';
  const storage = nameOfPlace({ ...place, source: place.share ?? place.source });
  return { root, path: `${root}/${HALF_SET_UP}.${encodeURIComponent(storage)}` };
}

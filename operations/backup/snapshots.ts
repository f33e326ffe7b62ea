/**
 * Parses restic's list of snapshots, and finds the backups of volumes and folders in it. The backup program (program/)
 * describes each snapshot by tags of the form `<key>:<value>`, such as `volume:shop_data` or `live:shop_db.1`. A folder
 * that pins a service counts as a volume, as in `volume:/srv/data`. Other folders have the key `folder`.
 */
import { unescape } from 'node:querystring';
import { isRecord } from '../../core/records';
import { isFolder } from '../../core/swarm/data/volumes/local';
import { UNRECORDED, upgradeTags, withoutRejected } from './old-formats/snapshots';

/** A snapshot, as `restic snapshots --json` lists it. */
export interface Snapshot {
  id: string;
  /** RFC 3339. */
  time: string;
  /** Name of the machine. */
  hostname: string;
  tags: readonly string[];
  paths: readonly string[];
  /** Size of its files. Comes from the tag `size`, or else from restic 0.17 and later. Absent without either. */
  bytes?: number;
}

/** A volume or folder of a machine, and the snapshot that it is restored from. */
export interface Restoration {
  kind: 'volume' | 'folder';
  /** Name of the volume, or path of the folder. */
  name: string;
  snapshot: string;
  /** Where the files are in the snapshot. */
  source: string;
  /** Name of the machine that made the backup. */
  machine: string;
  time: Date;
  /** Whether a container ran on it. Unknown for folders that pin no service, and if the snapshot doesn't say. */
  usage: 'in use' | 'not in use' | 'unknown';
  /** Set if its files were on a network share. */
  isShared?: true;
  /** Set if its files have no content. */
  isEmpty?: true;
}

/** The snapshot of a volume has its definition in this folder, beside its files. */
const DEFINITIONS = '/var/lib/pulumi-swarm/backup/definitions/';

/** Returns the snapshots of a list that a restore may use. @throws SyntaxError if the text is no JSON */
export function parseSnapshots(json: string): Snapshot[] {
  const list: unknown = JSON.parse(json);
  // restic prints null if there are none.
  const all = (Array.isArray(list) ? list : []).filter(isRecord).map((entry) => ({
    id: String(entry.id),
    time: String(entry.time),
    hostname: String(entry.hostname),
    tags: upgradeTags(String(entry.id), Array.isArray(entry.tags) ? entry.tags.map(String).map(decodeFolder) : []),
    paths: Array.isArray(entry.paths) ? entry.paths.map(String) : [],
    bytes: bytesOf(entry),
  }));
  return withoutRejected(withoutUnconfirmed(all));
}

/**
 * A snapshot with the tag `unconfirmed` counts once a note with the tag `confirms:<id>` names it (program/snapshot.sh).
 * Drops the notes too. Older versions of restic give them only the start of an id.
 */
function withoutUnconfirmed(all: readonly Snapshot[]): Snapshot[] {
  const confirmed = new Set(all.flatMap((note) => tagValues(note, 'confirms')).map(shortId));
  return all.filter((snapshot) => {
    if (tagValues(snapshot, 'confirms').length > 0) return false;
    return tagValues(snapshot, 'unconfirmed').length === 0 || confirmed.has(shortId(snapshot.id));
  });
}

function shortId(id: string): string {
  return id.slice(0, 8);
}

/** Reverses `encodeFolder` in a tag that names a folder. Keeps what isn't validly encoded. */
function decodeFolder(tag: string): string {
  return /^(volume|retires):\//.test(tag) ? unescape(tag) : tag;
}

function bytesOf({ tags, summary }: Record<string, unknown>): number | undefined {
  const [, tagged] = /,size:(\d+)/.exec(String(tags)) ?? [];
  const bytes = Number(tagged ?? (isRecord(summary) ? summary.total_bytes_processed : undefined));
  return Number.isNaN(bytes) ? undefined : bytes;
}

/** Returns the values of a snapshot's tags of the form `<key>:<value>`. */
export function tagValues({ tags }: Snapshot, key: string): string[] {
  return tags
    .filter((tag) => tag.startsWith(`${key}:`))
    .map((tag) => tag.slice(key.length + 1))
    .filter((value) => value !== '');
}

export function oldestFirst(snapshots: readonly Snapshot[]): Snapshot[] {
  return [...snapshots].sort(
    (one, other) => Date.parse(one.time) - Date.parse(other.time) || one.id.localeCompare(other.id),
  );
}

/** Formats the time of a backup. It is rounded up to a second, so that `--before` with this text includes the backup. */
export function formatTime(time: Date): string {
  return new Date(Math.ceil(time.getTime() / 1000) * 1000).toISOString().replace('.000', '');
}

/** Returns the snapshots made until a time. Default: all */
export function snapshotsUntil(snapshots: readonly Snapshot[], before?: Date): Snapshot[] {
  const limit = before?.getTime() ?? Infinity;
  return snapshots.filter(({ time }) => Date.parse(time) <= limit);
}

/** Returns undefined for a snapshot of neither a volume nor a folder. */
export function restorationOf(snapshot: Snapshot): Restoration | undefined {
  const has = (key: string): boolean => tagValues(snapshot, key).length > 0;
  const [name] = tagValues(snapshot, has('volume') ? 'volume' : 'folder');
  const source = snapshot.paths.find((path) => !path.startsWith(DEFINITIONS));
  if (name === undefined || source === undefined) return undefined;
  const usageWithoutLiveTag = has('folder') || snapshot.tags.includes(UNRECORDED) ? 'unknown' : 'not in use';
  const usage = has('live') ? 'in use' : usageWithoutLiveTag;
  return {
    kind: isFolder(name) ? 'folder' : 'volume',
    name,
    snapshot: snapshot.id,
    source,
    machine: snapshot.hostname,
    time: new Date(snapshot.time),
    usage,
    ...(snapshot.tags.includes('shared') && { isShared: true }),
    ...(snapshot.bytes === 0 && { isEmpty: true }),
  };
}

/** Returns the newest snapshot of each volume and folder of a machine. */
export function restorationsOf(machine: string, snapshots: readonly Snapshot[]): Restoration[] {
  const own = oldestFirst(snapshots.filter(({ hostname }) => hostname === machine));
  const found = own.flatMap((snapshot) => restorationOf(snapshot) ?? []);
  // Later entries replace earlier ones with the same key.
  return [...new Map(found.map((one) => [`${one.kind}:${one.name}`, one])).values()];
}

/** True for the note that stacks have given up volumes (`retire_volumes` in program/selection.sh). It has no data. */
export function isRetirement(snapshot: Snapshot): boolean {
  return tagValues(snapshot, 'retires').length > 0;
}

/** Lists the volumes that have a backup, except for those that their stacks have given up since. */
export function currentVolumes(snapshots: readonly Snapshot[]): string[] {
  const current = new Set<string>();
  for (const snapshot of oldestFirst(snapshots)) {
    for (const name of tagValues(snapshot, 'volume')) current.add(name);
    for (const name of tagValues(snapshot, 'retires')) current.delete(name);
  }
  return [...current].sort();
}

/**
 * Returns the images that had last written the files of a backup, by the name of their service. A backup with the tag
 * `written` was made while no container ran, so the images come from the machine's last backup without that tag.
 */
export function writersOf(
  { name, time, machine }: Restoration,
  snapshots: readonly Snapshot[],
): Record<string, string> {
  const last = oldestFirst(snapshotsUntil(snapshots, time)).findLast(
    (one) => one.hostname === machine && restorationOf(one)?.name === name && tagValues(one, 'written').length === 0,
  );
  return Object.fromEntries((last ? tagValues(last, 'image') : []).map((tag) => tag.split('=', 2) as [string, string]));
}

export function formatAge(seconds: number): string {
  const minutes = Math.max(0, Math.floor(seconds / 60));
  if (minutes < 120) return `${minutes} min ago`;
  const hours = Math.floor(minutes / 60);
  return hours < 48 ? `${hours} h ago` : `${Math.floor(hours / 24)} days ago`;
}

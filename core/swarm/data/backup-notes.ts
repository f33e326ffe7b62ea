/**
 * Says which volumes of a stack a node backs up. A worker can't ask the swarm at night, so each node has a text file
 * for each stack, the "note", which operations/backup/program/selection.sh reads. Each line of a note has a keyword and
 * the name of a volume, such as `save shop_data`. A folder that pins a service counts as a volume.
 * - `save`: the node saves the volume if it has it. The template `data-{{.Task.Slot}}` is written as `data-*`.
 * - `old`: the volume's services are pinned to other nodes, so a copy on this node is an old one.
 * - `skip`: the volume has no data of the stack, or its application leaves it out.
 * - `require`: the volume is known to exist, so a backup fails if no node saves it.
 * - `before`, `after`: a command of the volume's application follows, in Base64, as it may have any characters.
 * - `paused`, `unpaused`: the volume's application has set `pause` to true, or to false.
 * - `database`: a well-known database keeps its files there, so no file may be added or removed during its backup.
 */
import { createHash } from 'node:crypto';
import type { ApiMount, ApiNode, ApiService } from '../../docker/types';
import { grouped, ownValue } from '../../records';
import type { VolumeBackup } from '../../settings/values';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf, isInMemory } from '../specs';
import { isDisposable } from './inventory';
import { isDatabaseFolder, isOfSystem } from './paths';
import { isTemplate, type Place, placeIn } from './places';
import type { DataEntry, DataRecord } from './record';
import { isFolder, nodeStorageOf } from './volumes/local';
import { nodesWithDataOf } from './volumes/location';
import { pinOf } from './volumes/marks';
import { mountsOfReplicas } from './volumes/replicas';

/** A service's mount of a named volume, or of a folder that pins it. */
interface Use {
  service: ApiService;
  mount: ApiMount;
  place: Place;
}

/** Returns the text of a node's note for the record's stack. It is empty for a stack without such mounts. */
export function backupNote(record: DataRecord, node: ApiNode, snapshot: SwarmSnapshot): string {
  const services = snapshot.services.filter(({ Spec }) => stackOf(Spec) === record.stack);
  const required = requiredVolumes(record, snapshot);
  const lines: string[] = [];
  for (const [volume, uses] of grouped(services.flatMap(usesOf), nameOnNodes)) {
    const name = encodeFolder(volume);
    if (!uses.some((use) => isSaved(use, record))) {
      lines.push(`skip ${name}`);
      continue;
    }
    const isOld = uses.every(({ service }) => isPinnedElsewhere(service, node, snapshot));
    lines.push(`${isOld ? 'old' : 'save'} ${name}`);
    if (required.includes(volume)) lines.push(`require ${name}`);
    if (hasDatabase(uses, record)) lines.push(`database ${name}`);
    lines.push(...optionLines(name, ownValue(record.backup?.volumes ?? {}, volume) ?? {}));
  }
  return lines.sort().join('\n');
}

function optionLines(name: string, { before, after, pause }: VolumeBackup): string[] {
  const lines: string[] = [];
  if (before) lines.push(`before ${name} ${Buffer.from(before).toString('base64')}`);
  if (after) lines.push(`after ${name} ${Buffer.from(after).toString('base64')}`);
  if (pause !== undefined) lines.push(`${pause ? 'paused' : 'unpaused'} ${name}`);
  return lines;
}

/**
 * Returns the name of a volume or folder as the backup program has it. A path is percent-encoded like a URL, as names
 * stand between spaces in notes, and between commas in restic's tags.
 */
export function encodeFolder(name: string): string {
  if (!isFolder(name)) return name;
  return name.replaceAll(/[^\w/.@+-]/gu, (character) =>
    Buffer.from(character).toString('hex').replaceAll(/../g, '%$&'),
  );
}

/** Goes by the path alone, as the stores that only their image identifies include MinIO, whose files are uploads. */
function hasDatabase(uses: readonly Use[], { entries }: DataRecord): boolean {
  const sources = uses.map(({ place }) => place.source);
  return entries.some(({ source, path }) => sources.includes(source) && isDatabaseFolder(path, ''));
}

/** Returns a short text that changes with the note; undefined for an empty note, which is no file. */
export function digestOfNote(note: string): string | undefined {
  return note === '' ? undefined : createHash('sha256').update(note).digest('hex').slice(0, 12);
}

/**
 * Lists the volumes that a backup has to include: those that are in the record of data, still mounted, and not left out
 * of backups. Other volumes may not exist, such as the volume of a job that has never run.
 */
export function requiredVolumes(record: DataRecord, snapshot: SwarmSnapshot): string[] {
  const uses = snapshot.services.flatMap(usesOf).filter((use) => isSaved(use, record));
  const isInUse = (entry: DataEntry): boolean =>
    uses.some(({ service, place }) => service.Spec.Name === entry.service && place.source === entry.source);
  const entries = record.entries.filter((entry) => !isTemplate(entry) && isInUse(entry));
  return [...new Set(entries.map(({ source }) => source))];
}

function usesOf(service: ApiService): Use[] {
  const uses: Use[] = [];
  for (const mount of mountsOfReplicas(service.Spec)) {
    const place = placeIn(mount);
    if (!place) continue;
    if (place.kind === 'volume' || nodeStorageOf(service.Spec).includes(place.source))
      uses.push({ service, mount, place });
  }
  return uses;
}

/** Fills in the service's name in a template. Any other placeholder becomes `*`, as in `data-*`. */
function nameOnNodes({ service, place }: Use): string {
  return place.source.replaceAll(/\{\{\s*\.Service\.Name\s*\}\}/g, service.Spec.Name).replaceAll(/\{\{.*?\}\}/g, '*');
}

function isSaved(use: Use, record: DataRecord): boolean {
  const { excludesAll = false, excludedVolumes = [] } = record.backup ?? {};
  return !excludesAll && !excludedVolumes.includes(use.place.source) && holdsData(use, record);
}

function holdsData({ mount, place }: Use, { policies }: DataRecord): boolean {
  if (isDisposable(place, policies)) return false;
  if (isInMemory(mount.VolumeOptions?.DriverConfig?.Options)) return false;
  if (place.device !== undefined && isOfSystem(place.device)) return false;
  // A share or a folder that the stack only reads is somebody else's, and a restore must not replace it.
  const isOtherStorage = place.isRemote === true || place.device !== undefined;
  return !(isOtherStorage && mount.ReadOnly);
}

/** Swarm may start a service without a pin on any node, so none of its copies is known to be old. */
function isPinnedElsewhere(service: ApiService, node: ApiNode, snapshot: SwarmSnapshot): boolean {
  if (pinOf(service.Spec)?.kind !== 'pinned') return false;
  const homes = nodesWithDataOf(service, snapshot);
  return homes.length > 0 && !homes.some(({ ID }) => ID === node.ID);
}

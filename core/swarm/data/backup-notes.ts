/**
 * Says which volumes of a stack a node backs up. A worker can't ask the swarm at night, so each node has a text file
 * for each stack, the "note", which operations/backup/program/selection.sh reads. Each line of a note has a keyword and
 * the name of a volume, such as `save shop_data`:
 * - `save`: the node saves the volume if it has it. The template `data-{{.Task.Slot}}` is written as `data-*`.
 * - `old`: the volume's services are pinned to other nodes, so a copy on this node is an old one.
 * - `skip`: the volume has no data of the stack, or its application leaves it out.
 * - `require`: the volume is known to exist, so a backup fails if no node saves it.
 * - `before`, `after`: a command of the volume's application follows, in Base64, as it may have any characters.
 * - `unpaused`: the volume's containers aren't paused.
 */
import { createHash } from 'node:crypto';
import type { ApiMount, ApiNode, ApiService } from '../../docker/types';
import { grouped, ownValue } from '../../records';
import type { SwarmSnapshot } from '../snapshot';
import { stackOf, isInMemory } from '../specs';
import { isDisposable } from './inventory';
import { isOfSystem } from './paths';
import { isTemplate, type Place, placeIn } from './places';
import type { DataEntry, DataRecord } from './record';
import { mountsIn } from './volumes/local';
import { nodesWithDataOf } from './volumes/location';
import { pinOf } from './volumes/marks';

/** A service's mount of a named volume. */
interface Use {
  service: ApiService;
  mount: ApiMount;
  place: Place;
}

/** Returns the text of a node's note for the record's stack. It is empty for a stack without named volumes. */
export function backupNote(record: DataRecord, node: ApiNode, snapshot: SwarmSnapshot): string {
  const services = snapshot.services.filter(({ Spec }) => stackOf(Spec) === record.stack);
  const required = requiredVolumes(record, snapshot);
  const lines: string[] = [];
  for (const [name, uses] of grouped(services.flatMap(usesOf), nameOnNodes)) {
    if (!uses.some((use) => isSaved(use, record))) {
      lines.push(`skip ${name}`);
      continue;
    }
    const isOld = uses.every(({ service }) => isPinnedElsewhere(service, node, snapshot));
    lines.push(`${isOld ? 'old' : 'save'} ${name}`);
    if (required.includes(name)) lines.push(`require ${name}`);
    lines.push(...optionLines(name, record));
  }
  return lines.sort().join('\n');
}

function optionLines(volume: string, { backup }: DataRecord): string[] {
  const { before, after, pause = true } = ownValue(backup?.volumes ?? {}, volume) ?? {};
  const lines: string[] = [];
  if (before) lines.push(`before ${volume} ${Buffer.from(before).toString('base64')}`);
  if (after) lines.push(`after ${volume} ${Buffer.from(after).toString('base64')}`);
  if (!pause) lines.push(`unpaused ${volume}`);
  return lines;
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
  for (const mount of mountsIn(service.Spec)) {
    const place = placeIn(mount);
    if (place?.kind === 'volume') uses.push({ service, mount, place });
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

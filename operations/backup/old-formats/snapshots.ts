/**
 * Converts the tags of backups that earlier versions of pulumi-swarm have made to today's format. A restic snapshot has
 * the number of its format as a tag, such as `format:9`.
 */
import { isOldFormat } from '../../../core/old-formats/format';

/** Tag of a volume's snapshot that says neither whether the volume was in use, nor how it was defined. */
export const UNRECORDED = 'unrecorded';

/** Returns the tags of a snapshot in today's format. @throws Error for a later format */
export function upgradeTags(id: string, tags: readonly string[]): readonly string[] {
  const has = (key: string): boolean => tags.some((tag) => tag.startsWith(`${key}:`));
  const format = tags.find((tag) => /^format:\d+$/.test(tag))?.slice('format:'.length);
  if (!isOldFormat(`the backup ${id.slice(0, 8)}`, format && Number(format))) return tags;
  // The snapshot of a volume has `live:` if a container ran on it, or else `written:`. Format 2 had neither tag.
  return has('volume') && !has('live') && !has('written') ? [...tags, UNRECORDED] : tags;
}

/**
 * Up to format 8, a snapshot counted unless it had the tag `unfinished`, or a note with that tag and `rejects:<id>` named
 * it. Older versions of restic gave the note only the start of an id.
 */
export function withoutRejected<One extends { id: string; tags: readonly string[] }>(all: readonly One[]): One[] {
  const rejected = all.flatMap(({ tags }) => tags.flatMap((tag) => /^rejects:(.+)/.exec(tag)?.[1] ?? []));
  return all.filter(({ id, tags }) => !tags.includes('unfinished') && !rejected.some((start) => id.startsWith(start)));
}

/**
 * Returns what a restore tells the user about a snapshot with the tag {@link UNRECORDED}.
 * @param owners the machines that have a backup of the volume
 */
export function describeUnrecorded(owners: readonly string[]): string {
  const copies = owners.length > 1 ? `, nor which of the copies on ${owners.join(', ')} was live` : '';
  return `its backup was made by an earlier version of pulumi-swarm, which didn't record the volume's driver and options${copies}`;
}

/**
 * Finds the live copy of a volume that several machines have backed up, by the tags of its snapshots (`usage_tags` in
 * scripts/program/volumes.sh):
 * - `live:<slot>` for each container that ran on the copy. A task keeps its slot when it moves to another node.
 * - `written:<seconds since 1970>` if none ran: the last change of a file.
 * - `shared` if the files are on a server, so that all copies are the same one.
 */
import { oldestFirst, type Restoration, restorationOf, type Snapshot, snapshotsUntil, tagValues } from './snapshots';

/** Machines start together, but may take hours to get to a volume. */
const SAME_BACKUP_MILLISECONDS = 12 * 3_600_000;

/** The slot of a global service ends with the id of its node. */
const GLOBAL_SLOT = /\.[a-z0-9]{25}$/;

/** One machine's copy of a volume. Times are milliseconds since 1970; 0 for never. */
interface Copy {
  newest: Snapshot;
  /** Slots that used it last, without those that have run on another machine since. */
  slots: string[];
  /** When a backup last saw a container on it. */
  liveAt: number;
  /** When it was last live or written to. */
  usedAt: number;
}

/**
 * Returns the newest backup of a volume's live copy, whichever machine made it; none if the volume has no backup. If its
 * service was stopped, that is the copy that was used last. Returns several, oldest first, if several copies were live at
 * once, or if they are of an earlier release, which didn't record it (see `Restoration.usage`).
 * @param before later backups don't count
 */
export function liveBackupsOf(snapshots: readonly Snapshot[], volume: string, before?: Date): Restoration[] {
  const history = oldestFirst(
    snapshotsUntil(snapshots, before).filter(({ tags }) => tags.includes(`volume:${volume}`)),
  );
  const newest = history.at(-1);
  const live = newest?.tags.includes('shared')
    ? [sharedBackup(history, newest)]
    : liveCopies(copiesOf(history)).map((copy) => copy.newest);
  return oldestFirst(live).flatMap((snapshot) => restorationOf(snapshot) ?? []);
}

/**
 * Returns the backup that a restore on a node takes. Of several live copies, a node gets its own.
 * @param backups see {@link liveBackupsOf}
 * @returns undefined if the user has to choose
 */
export function backupFor(node: string | undefined, backups: readonly Restoration[]): Restoration | undefined {
  return backups.find(({ machine, usage }) => backups.length === 1 || (machine === node && usage !== 'unknown'));
}

/** Prefers a machine with a container, as only that one has paused it and run the hooks. */
function sharedBackup(history: readonly Snapshot[], newest: Snapshot): Snapshot {
  const live = history.findLast(isLive);
  return live && Date.parse(newest.time) - Date.parse(live.time) < SAME_BACKUP_MILLISECONDS ? live : newest;
}

function copiesOf(history: readonly Snapshot[]): Copy[] {
  const holders = new Map(history.flatMap((one) => tagValues(one, 'live').map((slot) => [slot, one.hostname])));
  const newestOfEach = new Map(history.map((one) => [one.hostname, one]));
  return [...newestOfEach].map(([machine, newest]) => {
    const live = history.findLast((one) => one.hostname === machine && isLive(one));
    const liveAt = live ? Date.parse(live.time) : 0;
    return {
      newest,
      slots: live ? tagValues(live, 'live').filter((slot) => holders.get(slot) === machine) : [],
      liveAt,
      usedAt: Math.max(liveAt, 1000 * (Number(tagValues(newest, 'written')[0]) || 0)),
    };
  });
}

function liveCopies(copies: readonly Copy[]): Copy[] {
  const isUnknown = ({ newest }: Copy): boolean => restorationOf(newest)?.usage === 'unknown';
  const last = copies
    .filter((copy) => !isUnknown(copy))
    .sort((one, other) => one.usedAt - other.usedAt)
    .at(-1);
  if (!last) return [...copies];
  return copies.filter((copy) => {
    if (isUnknown(copy)) return last.liveAt === 0 || isGlobal(last);
    return copy === last || isLiveBeside(copy, last);
  });
}

/** True if a copy belongs to another task than `last`, the copy that was used last. */
function isLiveBeside(copy: Copy, last: Copy): boolean {
  if (copy.slots.length === 0) return false;
  if (isGlobal(copy) && (isGlobal(last) || last.slots.length === 0)) return true;
  // The service has moved to `last` and stopped between two backups.
  if (last.slots.length === 0) return false;
  const haveStoppedTogether = !isLive(last.newest) && Math.abs(last.liveAt - copy.liveAt) < SAME_BACKUP_MILLISECONDS;
  return isLive(copy.newest) || haveStoppedTogether;
}

function isGlobal({ slots }: Copy): boolean {
  return slots.some((slot) => GLOBAL_SLOT.test(slot));
}

function isLive(snapshot: Snapshot): boolean {
  return tagValues(snapshot, 'live').length > 0;
}

/**
 * Finds the live copy of a volume: the copy with the current data. A service that moves leaves an old copy behind, and
 * each machine backs up its own copy, so the newest snapshot may have old data. The snapshots' tags decide
 * (`usage_tags` in program/volumes.sh):
 * - `live:<slot>` for each container that ran on the copy. A task keeps its slot when it moves to another node.
 * - `written:<seconds since 1970>` if no container ran: the last change of a file.
 * - `shared` if the files are on a server, so that all machines see the same copy.
 *
 * Example: shop_db has one replica, and moves from node1 to node2 on Monday at noon.
 *
 *     Monday  03:00  node1  live:shop_db.1
 *     Tuesday 03:00  node2  live:shop_db.1
 *     Tuesday 03:05  node1  written:<Monday noon>
 *
 * A restore takes node2's snapshot, although node1's is newer: node2's copy was used last, and has taken over the slot.
 * If node1's last snapshot had `live:shop_db.2` instead, two replicas would each have their own data, and both copies
 * would be live.
 */
import {
  oldestFirst,
  type Restoration,
  restorationOf,
  type Snapshot,
  snapshotsUntil,
  tagValues,
  formatTime,
} from './snapshots';

/** Snapshots this close count as one backup run: machines start together, but may take hours to reach a volume. */
const SAME_BACKUP_MILLISECONDS = 12 * 3_600_000;

/** The slot of a global service ends with the id of its node. */
const GLOBAL_SLOT = /\.[a-z0-9]{25}$/;

/** One machine's copy of a volume. Times are milliseconds since 1970; 0 for never. */
interface Copy {
  newest: Snapshot;
  /** The slots that last used this copy, except for slots that have run on another machine since. */
  slots: string[];
  /** When a backup last saw a container on it. */
  liveAt: number;
  /** When it was last live or written to. */
  usedAt: number;
}

/**
 * Returns the newest backup of a volume's live copy, whichever machine made it; an empty list if the volume has no
 * backup. If the service was stopped, the copy that was used last counts as live.
 *
 * Returns several backups, oldest first, if several copies were live at once, or if the backups don't say
 * which one was (see `Restoration.usage`).
 * @param before ignores the backups after this time. Without it, ignores the backups with the tag `recreated`, which
 * were made after the volume had lost its data (program/tags.sh)
 */
export function liveBackupsOf(snapshots: readonly Snapshot[], volume: string, before?: Date): Restoration[] {
  const history = oldestFirst(
    snapshotsUntil(snapshots, before).filter(
      ({ tags }) => tags.includes(`volume:${volume}`) && (before !== undefined || !tags.includes('recreated')),
    ),
  );
  const newest = history.at(-1);
  const live = newest?.tags.includes('shared')
    ? [sharedBackup(history, newest)]
    : liveCopies(copiesOf(history)).map((copy) => copy.newest);
  return oldestFirst(live).flatMap((snapshot) => restorationOf(snapshot) ?? []);
}

/**
 * Returns the backup that a restore on a node takes. A single backup is taken on any node. Of several backups, the
 * node gets the one that it has made, unless that backup doesn't say whether the volume was in use.
 * @param backups see {@link liveBackupsOf}
 * @returns undefined if the user has to choose
 */
export function backupFor(node: string | undefined, backups: readonly Restoration[]): Restoration | undefined {
  return backups.find(({ machine, usage }) => backups.length === 1 || (machine === node && usage !== 'unknown'));
}

/**
 * Returns a warning if the volume was removed and created again just before or after the chosen backup, so that the
 * user may want the data from the other side of that event. The warning has the `--before` option that selects it.
 */
export function recreationWarning(
  { name, machine, snapshot }: Restoration,
  snapshots: readonly Snapshot[],
): string | undefined {
  const history = oldestFirst(
    snapshots.filter(({ hostname, tags }) => hostname === machine && tags.includes(`volume:${name}`)),
  );
  const index = history.findIndex(({ id }) => id === snapshot);
  const isLeftOut = ({ tags }: Snapshot): boolean => tags.includes('recreated');
  const option = ({ time }: Snapshot): string => `--before ${formatTime(new Date(time))}`;
  const [chosen, newest] = [history[index], history.at(-1)];
  const earlier = history.slice(0, index).findLast((one) => !isLeftOut(one));
  // The tag `follows` marks a backup of the new volume. It has `recreated` too if nobody has agreed to the loss.
  if (chosen && earlier && tagValues(chosen, 'follows').length > 0)
    return `this backup was made after the volume was removed and created again; for the earlier data, add ${option(earlier)}`;
  if (!newest || newest === chosen || !history.slice(index + 1).every(isLeftOut)) return undefined;
  return `later backups are left out, as the volume was removed and created again; for the newest, add ${option(newest)}`;
}

/** Returns a warning if the chosen backup has no files, with the `--before` option for the last one that had some. */
export function emptinessWarning(
  { name, time, isEmpty }: Restoration,
  snapshots: readonly Snapshot[],
): string | undefined {
  if (!isEmpty) return undefined;
  const withFiles = snapshots.filter(({ bytes }) => bytes !== 0);
  const earlier = liveBackupsOf(withFiles, name, time).at(-1);
  return earlier && `this backup has no files; for the last one that has, add --before ${formatTime(earlier.time)}`;
}

/**
 * Chooses the backup of a volume whose files are on a server, which several machines back up. Takes the last backup of
 * a machine that ran a container on the volume, as only that machine paused the container and ran the hooks. If the
 * latest backup run has no such backup, takes the newest.
 */
function sharedBackup(history: readonly Snapshot[], newest: Snapshot): Snapshot {
  const live = oldestFirst([...newestOfEach(history).values()]).findLast(isLive);
  return live && Date.parse(newest.time) - Date.parse(live.time) < SAME_BACKUP_MILLISECONDS ? live : newest;
}

/** Returns the last snapshot of each machine, by its name. */
function newestOfEach(history: readonly Snapshot[]): Map<string, Snapshot> {
  return new Map(history.map((one) => [one.hostname, one]));
}

function copiesOf(history: readonly Snapshot[]): Copy[] {
  const lastMachineOfSlot = new Map(
    history.flatMap((one) => tagValues(one, 'live').map((slot) => [slot, one.hostname])),
  );
  return [...newestOfEach(history)].map(([machine, newest]) => {
    const live = history.findLast((one) => one.hostname === machine && isLive(one));
    const liveAt = live ? Date.parse(live.time) : 0;
    return {
      newest,
      slots: live ? tagValues(live, 'live').filter((slot) => lastMachineOfSlot.get(slot) === machine) : [],
      liveAt,
      usedAt: Math.max(liveAt, 1000 * (Number(tagValues(newest, 'written')[0]) || 0)),
    };
  });
}

/**
 * Returns the copy that was used last, and the copies of other replicas. A copy whose backup doesn't record its usage
 * counts as live too, unless the last used copy is known to have run a container of a replicated service.
 */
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

/**
 * Returns true if `copy` is live too, because it belongs to another replica than `last`, the most recently used copy.
 * Example: replica 1 ran on `last`, and replica 2 on `copy`. If both replicas still run, or both were stopped together,
 * `copy` is live. If the service was scaled down and only replica 1 still runs, `copy` is old.
 */
function isLiveBeside(copy: Copy, last: Copy): boolean {
  if (copy.slots.length === 0) return false;
  // Each node of a global service has its own data.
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

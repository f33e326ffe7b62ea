/** Formats the list of backups. */
import { align } from '../../core/text/columns';
import { formatAge } from '../health/backups';
import { liveBackupsOf } from './live-copies';
import { formatTime, oldestFirst, restorationOf, type Snapshot, tagValues } from './snapshots';

/**
 * Returns a table by name and time. It marks the backups of volumes that a restore would use.
 * @param declared `volume <name>` and `folder <path>` of everything that should have a backup
 */
export function backupList(snapshots: readonly Snapshot[], declared: readonly string[], now: Date): string {
  const volumes = new Set(snapshots.flatMap((snapshot) => tagValues(snapshot, 'volume')));
  const chosen = new Set(
    [...volumes].flatMap((name) => liveBackupsOf(snapshots, name)).map(({ snapshot }) => snapshot),
  );
  const rows = oldestFirst(snapshots).map((snapshot) => {
    const { id, hostname, tags } = snapshot;
    const time = new Date(snapshot.time);
    const item = restorationOf(snapshot);
    const other = tags.at(-1) === 'swarm' ? 'state of the swarm' : (tags.at(-1) ?? '');
    const notes = [item?.usage === 'not in use' && item.usage, chosen.has(id) && 'restore uses this'];
    return [
      item ? `${item.kind} ${item.name}` : other,
      other === 'project' ? '' : hostname,
      formatTime(time),
      formatAge((now.getTime() - time.getTime()) / 1000),
      id.slice(0, 8),
      notes.filter(Boolean).join('; '),
    ];
  });
  const missing = declared
    .filter((name) => !rows.some(([saved]) => saved === name))
    .map((name) => [name, '', 'no backup']);
  const byName = [...rows, ...missing].sort(([one = ''], [other = '']) => one.localeCompare(other));
  return align([['BACKUP OF', 'NODE', 'TIME', 'AGE', 'SNAPSHOT', 'NOTE'], ...byName]);
}

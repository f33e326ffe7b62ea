/** Formats two texts for the user: the table of all backups, and the summary after the restore of an environment. */
import { commandLine } from '../../core/command-line';
import { type ServiceSpec } from '../../core/docker/types';
import { withFix } from '../../core/errors';
import { type RestoredData } from '../../core/swarm/data/restore/restored';
import { isFolder, volumeMounts, volumesText } from '../../core/swarm/data/volumes/local';
import { dataVolumes } from '../../core/swarm/data/volumes/location';
import { align } from '../../core/text/columns';
import { sizeText } from '../../core/text/sizes';
import { liveBackupsOf } from './live-copies';
import { formatAge, formatTime, isRetirement, oldestFirst, restorationOf, type Snapshot, tagValues } from './snapshots';

/**
 * Returns a table of the backups, sorted by name and time. It marks the backups of volumes that a restore would use.
 * @param declared `volume <name>` and `folder <path>` of everything that should have a backup
 */
export function backupList(snapshots: readonly Snapshot[], declared: readonly string[], now: Date): string {
  const volumes = new Set(snapshots.flatMap((snapshot) => tagValues(snapshot, 'volume')));
  const chosen = new Set(
    [...volumes].flatMap((name) => liveBackupsOf(snapshots, name)).map(({ snapshot }) => snapshot),
  );
  const rows = oldestFirst(snapshots.filter((snapshot) => !isRetirement(snapshot))).map((snapshot) => {
    const { id, hostname, tags, bytes } = snapshot;
    const time = new Date(snapshot.time);
    const item = restorationOf(snapshot);
    // A snapshot of neither a volume nor a folder has its kind as a tag without a value, such as `swarm` or `project`.
    const kind = tags.findLast((tag) => !tag.includes(':')) ?? '';
    const kindText = kind === 'swarm' ? 'state of the swarm' : kind;
    const notes = [
      item?.usage === 'not in use' && item.usage,
      // If a volume is removed and created again, its next backup gets the tag `follows`, and the one before that
      // `kept`.
      tagValues(snapshot, 'follows').length > 0 && 'volume was created again',
      tags.includes('kept') && 'last of the earlier volume',
      chosen.has(id) && 'restore uses this',
    ];
    return [
      item ? `${item.kind} ${item.name}` : kindText,
      kindText === 'project' ? '' : hostname,
      formatTime(time),
      formatAge((now.getTime() - time.getTime()) / 1000),
      bytes === undefined ? 'unknown' : sizeText(bytes),
      id.slice(0, 8),
      notes.filter(Boolean).join('; '),
    ];
  });
  const missing = declared
    .filter((name) => !rows.some(([saved]) => saved === name))
    .map((name) => [name, '', 'no backup']);
  const byName = [...rows, ...missing].sort(([one = ''], [other = '']) => one.localeCompare(other));
  return align([['BACKUP OF', 'NODE', 'TIME', 'AGE', 'SIZE', 'SNAPSHOT', 'NOTE'], ...byName]);
}

/**
 * Returns a line for each restored backup and each share that was left alone, a warning for each volume that has started
 * empty, and a line about the restored volumes that no service mounts yet.
 * @param surviving names of the volumes that the machines still had
 */
export function restoreResult(
  environment: string,
  machines: readonly RestoredData[],
  specs: readonly ServiceSpec[],
  surviving: readonly string[],
  now: Date,
): string[] {
  const backups = machines.flatMap((machine) => machine.backups);
  const restored = backups.map(
    ({ kind, name, machine, time }) =>
      `${kind} ${name} on ${machine} has the data of ${time} (${formatAge((now.getTime() - Date.parse(time)) / 1000)})`,
  );
  const leftAlone = [...new Set(machines.flatMap((machine) => machine.surviving ?? []))];
  const kept = leftAlone.map((name) => {
    const command = commandLine('restore', environment, '--volume', name);
    return `${volumesText([name])} keeps its files, as its storage has survived; to replace them by the backup: ${command}`;
  });
  const withData = [...surviving, ...leftAlone, ...backups.map(({ name }) => name)];
  const empty = [...new Set(specs.flatMap((spec) => dataVolumes(spec, specs)))]
    .filter((name) => !isFolder(name) && !withData.includes(name))
    .map((name) => {
      const warning = `warning: volume ${name} has started empty`;
      if (!machines.some(({ unlisted }) => unlisted.includes(name))) return `${warning}, as it has no backup`;
      const fix = `to restore an earlier backup of it: ${commandLine('restore', environment, '--volume', name)}`;
      return withFix(`${warning}, as it is no longer backed up`, fix);
    });
  return [...restored.sort(), ...kept.sort(), ...empty.sort(), ...waitingLines(backups, specs)];
}

/**
 * Returns a line that names the restored volumes that no service mounts; none if all are mounted. They may be a
 * guest's. That can't be checked, as the records of guests were lost with the swarm.
 */
function waitingLines(backups: RestoredData['backups'], specs: readonly ServiceSpec[]): string[] {
  // A name with a template, such as `data-{{.Task.Slot}}`, matches all volumes that start with `data-`.
  const mounted = specs.flatMap(volumeMounts).map(({ volume }) => volume.split('{{'));
  const isMounted = (name: string): boolean =>
    mounted.some(([start = '', ...template]) => (template.length > 0 ? name.startsWith(start) : name === start));
  const waiting = backups.filter(({ kind, name }) => kind === 'volume' && !isMounted(name)).map(({ name }) => name);
  if (waiting.length === 0) return [];
  const volumes = volumesText([...new Set(waiting)].sort());
  return [`no service uses the ${volumes} yet; the volumes of a guest wait for the guest’s next \`up\``];
}

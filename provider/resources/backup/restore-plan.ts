/** Decides what the restore of a whole environment puts on which machine. */
import { liveBackupsOf, recreationWarning } from '../../../operations/backup/live-copies';
import { type BackupInputs } from '../../../core/settings/values';
import { volumesText } from '../../../core/swarm/data/volumes/local';
import { describeUnrecorded } from '../../../operations/backup/old-formats/snapshots';
import {
  currentVolumes,
  formatTime,
  type Restoration,
  restorationsOf,
  type Snapshot,
} from '../../../operations/backup/snapshots';

/** What a restore brings back: volumes and the folders that pin services, and a machine's `backup.folders`. */
export type Wanted = Record<Restoration['kind'], readonly string[]>;

/**
 * Returns the volumes and folders to restore: those in the settings, and the volumes in the backups, except excluded
 * ones. The stacks can't tell which volumes exist: they aren't deployed yet, and some may belong to other programs.
 */
export function wantedOf(
  { volumes = {}, excludedVolumes = [], folders = {} }: Pick<BackupInputs, 'volumes' | 'excludedVolumes' | 'folders'>,
  snapshots: readonly Snapshot[],
): Wanted {
  const names = new Set([...Object.keys(volumes), ...currentVolumes(snapshots)]);
  return { volume: [...names].filter((name) => !excludedVolumes.includes(name)), folder: Object.keys(folders) };
}

/**
 * Returns why a restore would leave data behind without notice; undefined if it wouldn't. Backups are found by the
 * names of their machines, so those of another swarm, or of a renamed node, would be restored nowhere.
 * @param machines names of all machines of the environment
 */
export function mismatchOf(
  snapshots: readonly Snapshot[],
  machines: ReadonlySet<string>,
  wanted: Wanted,
): { cause: string; fix: string } | undefined {
  // Lists the names as a text if none of them is a machine of the environment. Otherwise the text is empty.
  const listIfAllForeign = (names: readonly string[]): string =>
    names.some((name) => machines.has(name)) ? '' : [...new Set(names)].sort().join(', ');
  const machinesWithBackupOf = (kind: string, name: string): string[] =>
    kind === 'volume'
      ? liveBackupsOf(snapshots, name)
          .filter(({ isEmpty }) => !isEmpty)
          .map(({ machine }) => machine)
      : snapshots.filter(({ tags }) => tags.includes(`folder:${name}`)).map(({ hostname }) => hostname);
  // Leaves out the copies of the project, whose host name is that of the environment, not of a node.
  const foreignNodes = listIfAllForeign(
    snapshots.filter(({ tags }) => !tags.includes('project')).map(({ hostname }) => hostname),
  );
  if (foreignNodes) {
    return {
      cause: `the backups are of another swarm, with the nodes ${foreignNodes}`,
      fix: 'correct backup.repository, or give the nodes these names',
    };
  }
  for (const [kind, names] of Object.entries(wanted)) {
    for (const name of names) {
      const owners = listIfAllForeign(machinesWithBackupOf(kind, name));
      if (!owners) continue;
      const leaveOut =
        kind === 'volume' ? `set ${name}: false under backup.volumes` : 'take the folder out of backup.folders';
      return {
        cause: `the ${volumesText([name])} was backed up on ${owners}, but the environment has no such node`,
        fix: `give a node that name, or ${leaveOut}`,
      };
    }
  }
  return undefined;
}

export interface RestorePlan {
  restorations: Restoration[];
  /** What is left out or uncertain, for the user. */
  warnings: string[];
}

/**
 * Returns the backups that a machine restores: its folders, and the volumes of which it had a live copy.
 *
 * For example, `shop_data` was moved from node1 to node2, and both have backups of it. node2 restores the volume. node1
 * leaves out its old copy with a warning, so that the database can't start on old data.
 * @param machines names of all machines. The first in the alphabet also warns of volumes that no machine gets
 */
export function planRestore(
  machine: string,
  snapshots: readonly Snapshot[],
  machines: ReadonlySet<string> | undefined,
  wanted: Wanted,
  before?: Date,
): RestorePlan {
  const ownBackups = restorationsOf(machine, snapshots);
  const warnsForAll = !machines || [...machines].sort()[0] === machine;
  const { restorations, warnings }: RestorePlan = { restorations: [], warnings: [] };
  for (const name of wanted.folder) {
    const backup = ownBackups.find((one) => one.kind === 'folder' && one.name === name);
    if (backup) restorations.push(backup);
    else warnings.push(`folder ${name}: not restored, as it has no backup from ${machine}`);
  }
  // A folder that pins a service may be listed under `backup.folders` too.
  for (const name of wanted.volume.filter((volume) => !wanted.folder.includes(volume))) {
    const warn = (text: string): number => warnings.push(`${volumesText([name])}: ${text}`);
    const live = liveBackupsOf(snapshots, name, before);
    const owners = live.map((one) => one.machine).join(', ');
    const backup = live.find((one) => one.machine === machine);
    const oldCopy = backup ? undefined : ownBackups.find((one) => one.name === name);
    if (backup) restorations.push(backup);
    const recreation = backup && recreationWarning(backup, snapshots);
    if (recreation) warn(recreation);
    if (oldCopy && !oldCopy.isEmpty) warn(`left out ${describeCopy(oldCopy)}, as the live copy was on ${owners}`);
    // An earlier version of pulumi-swarm didn't record whether a volume was in use, nor its driver and options.
    if (backup?.usage === 'unknown') warn(describeUnrecorded(live.map((one) => one.machine)));
    if (!warnsForAll) continue;
    if (live.length === 0) warn('not restored, as it has no backup');
    for (const lost of live.filter((one) => !one.isEmpty && machines?.has(one.machine) === false)) {
      warn(`left out ${describeCopy(lost)}, as the environment has no such node`);
    }
  }
  // Restoring a folder replaces everything below it. So parent folders come first, and all folders before the volumes,
  // which may be inside them.
  const folders = restorations.filter(({ kind }) => kind === 'folder');
  folders.sort((one, other) => (one.name < other.name ? -1 : 1));
  return { restorations: [...folders, ...restorations.filter(({ kind }) => kind === 'volume')], warnings };
}

function describeCopy({ machine, time, snapshot }: Restoration): string {
  return `the copy of ${machine} (${formatTime(time)}, snapshot ${snapshot.slice(0, 8)})`;
}

/** Chooses the snapshots to restore. */
import { isRecord } from '../../core/records';

/** A snapshot, as `restic snapshots --json` lists it. */
export interface Snapshot {
  id: string;
  /** RFC 3339. */
  time: string;
  /** Name of the machine. */
  hostname: string;
  tags: readonly string[];
  paths: readonly string[];
}

/** A volume or folder of a machine, and the snapshot that it is restored from. */
export interface Restoration {
  kind: 'volume' | 'folder';
  /** Name of the volume, or path of the folder. */
  name: string;
  snapshot: string;
  /** Where the files are in the snapshot. */
  source: string;
}

/** @throws SyntaxError if the text is no JSON */
export function parseSnapshots(json: string): Snapshot[] {
  const list: unknown = JSON.parse(json);
  // restic prints null if there are none.
  return (Array.isArray(list) ? list : []).filter(isRecord).map((entry) => ({
    id: String(entry.id),
    time: String(entry.time),
    hostname: String(entry.hostname),
    tags: Array.isArray(entry.tags) ? entry.tags.map(String) : [],
    paths: Array.isArray(entry.paths) ? entry.paths.map(String) : [],
  }));
}

/** Returns the snapshots made until a time. Default: all */
export function snapshotsUntil(snapshots: readonly Snapshot[], before?: Date): Snapshot[] {
  const limit = before?.getTime() ?? Infinity;
  return snapshots.filter(({ time }) => Date.parse(time) <= limit);
}

/** Returns the newest snapshot of each volume and folder of a machine. */
export function restorationsOf(machine: string, snapshots: readonly Snapshot[]): Restoration[] {
  const newestLast = snapshots
    .filter(({ hostname }) => hostname === machine)
    .sort((one, other) => Date.parse(one.time) - Date.parse(other.time));
  const found = newestLast.flatMap(({ id, tags, paths: [source] }) =>
    tags.flatMap((tag): [string, Restoration][] => {
      const [, kind, name] = /^(volume|folder):(.+)$/.exec(tag) ?? [];
      if (source === undefined || name === undefined) return [];
      return [[tag, { kind: kind as Restoration['kind'], name, snapshot: id, source }]];
    }),
  );
  // Later entries replace earlier ones with the same tag.
  return [...new Map(found).values()];
}

/** The volumes and folders that a machine backs up, by kind and name. */
export type Declared = Record<Restoration['kind'], object>;

/**
 * Returns why a restore would leave data behind without notice; undefined if it wouldn't. Backups are found by the names of
 * their machines, so those of another swarm, or of a renamed node, would be restored nowhere.
 * @param machines names of all machines of the environment
 */
export function mismatchOf(
  snapshots: readonly Snapshot[],
  machines: ReadonlySet<string>,
  declared: Declared,
): { cause: string; fix: string } | undefined {
  const strangers = (some: readonly Snapshot[]): string =>
    some.some(({ hostname }) => machines.has(hostname))
      ? ''
      : [...new Set(some.map(({ hostname }) => hostname))].sort().join(', ');
  const others = strangers(snapshots.filter(({ tags }) => !tags.includes('project')));
  if (others) {
    return {
      cause: `the backups are of another swarm, with the nodes ${others}`,
      fix: 'correct backup.repository, or give the nodes these names',
    };
  }
  for (const [kind, items] of Object.entries(declared)) {
    for (const name of Object.keys(items)) {
      const owners = strangers(snapshots.filter(({ tags }) => tags.includes(`${kind}:${name}`)));
      if (!owners) continue;
      return {
        cause: `the ${kind} ${name} was backed up on ${owners}, but the environment has no such node`,
        fix: `give a node that name, or take the ${kind} out of backup.${kind}s`,
      };
    }
  }
  return undefined;
}

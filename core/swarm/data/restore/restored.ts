/** What the restore of a whole environment has put on a machine. */

export interface RestoredBackup {
  kind: 'volume' | 'folder';
  /** Name of the volume, or path of the folder. */
  name: string;
  machine: string;
  /** When the backup was made, in RFC 3339. */
  time: string;
  /** The image of each service that wrote the files. Empty for backups up to 0.3.0. */
  writers: Record<string, string>;
  /** Set if its files have no content, so that any image can start on them. */
  isEmpty?: true;
}

export interface RestoredData {
  backups: RestoredBackup[];
  /** Names of the volumes that have a backup from the machine, but were left out, or given up by their stacks. */
  unlisted: string[];
  /** Names of the volumes and folders that were left alone, as their share or disk still has files. Default: none. */
  surviving?: string[];
}

export function parseRestored(json: string | undefined): RestoredData {
  return json === undefined ? { backups: [], unlisted: [] } : (JSON.parse(json) as RestoredData);
}

/** Declares a `Backup` resource for each host of an environment, from its section `backup`. */
import type { Host } from './hosts';
import { replacedWith } from './machines';
import { Backup, type BackupArgs, type FolderBackup, type Limits } from './resources';

/** Backups of all machines of an environment. */
export interface BackupSettings extends Omit<BackupArgs, 'name' | 'connection' | 'managers' | 'limits' | 'folders'> {
  /** Folders to back up, by path. `nodes` names the machines that have a folder; by default, all have it. */
  folders?: Readonly<Record<string, FolderBackup & { nodes?: readonly string[] }>>;
}

/** Sets up backups on all hosts, once Docker runs there. */
export function backUp(
  hosts: readonly Host[],
  settings: BackupSettings,
  limits: Limits | undefined,
  managers?: BackupArgs['managers'],
): Backup[] {
  return hosts.map((host) => {
    const { name, connection, madeBy } = host.machine;
    const args = {
      ...settings,
      folders: foldersOf(name, settings),
      name,
      connection,
      managers,
      ...(limits && { limits }),
    };
    const options = { parent: host, deletedWith: madeBy, ...replacedWith(host.machine), dependsOn: host.engine };
    return new Backup(host.resourceName, args, options);
  });
}

function foldersOf(machine: string, { folders = {} }: BackupSettings): Record<string, FolderBackup> {
  const onThisMachine = Object.entries(folders).filter(([, { nodes = [machine] }]) => nodes.includes(machine));
  return Object.fromEntries(onThisMachine.map(([path, { nodes: _nodes, ...folder }]) => [path, folder]));
}

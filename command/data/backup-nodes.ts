/** The nodes that make backups, as recorded in an environment's state. */
import { commandLine, page } from '../../core/command-line';
import { Failure, isConnectionFailure } from '../../core/errors';
import { backup as definition } from '../../core/settings/backup';
import { type BackupInputs } from '../../core/settings/values';
import { type StoredResource } from '../../core/state/exported';
import { unfinishedRestore } from '../../core/swarm/data/restore/loss';
import { type SwarmAccess } from '../../operations/access/access';
import { listSnapshots } from '../../operations/backup/program';
import { type Snapshot } from '../../operations/backup/snapshots';
import { type BackupPauses } from '../../operations/health/declared';
import { type RunningEnvironment } from '../open';
import { machinesAmong, type StoredNode } from '../stored';
import { readRestoreRecord } from './restore-record';

export interface BackupNode extends StoredNode {
  backup: Pick<BackupInputs, 'repository' | 'password' | 'volumes' | 'excludedVolumes' | 'folders' | 'pauseSeconds'>;
}

/** Returns the nodes with their settings; none if the environment has no backups. */
export function backupNodesAmong(resources: readonly StoredResource[]): BackupNode[] {
  const backups = resources
    .filter(({ type }) => type === 'swarm:index:Backup')
    .map(({ inputs }) => inputs as BackupInputs);
  return machinesAmong(resources).flatMap((node) => {
    const backup = backups.find(({ name }) => name === node.name);
    return backup ? [{ ...node, backup }] : [];
  });
}

/**
 * Returns the settings for pausing services while their volumes are saved; undefined without backups. It reads the
 * first node, as all nodes have the same settings for volumes.
 */
export function pausesOf([node]: readonly BackupNode[]): BackupPauses | undefined {
  if (!node) return undefined;
  const { volumes = {}, excludedVolumes = [], pauseSeconds = definition.inputs.pauseSeconds.default } = node.backup;
  const listed = Object.keys(volumes);
  const unpaused = listed.filter((name) => volumes[name]?.pause === false);
  return { seconds: pauseSeconds, listed, exempt: [...unpaused, ...excludedVolumes] };
}

/** @throws Error with the settings to add, if the environment has no backups */
export function nodesWithBackups(running: RunningEnvironment): [BackupNode, ...BackupNode[]] {
  const { environment, resources } = running;
  const [first, ...others] = backupNodesAmong(resources);
  if (first) return [first, ...others];
  if (readRestoreRecord(running)) {
    const { cause, fix } = unfinishedRestore(environment);
    throw new Failure({ cause: `${cause}, and no machine has the settings of the backups yet`, fix });
  }
  throw new Failure({
    cause: `${environment} has no backups yet`,
    fix:
      `add a backup section like this to Pulumi.${environment}.yaml, then run: ${commandLine('up', environment)}\n` +
      '    backup:\n      repository: sftp:backup@nas.lan:/srv/backups\n      password: …\n' +
      `    see ${page('backups.md')}`,
  });
}

/**
 * Lists the snapshots, from the first node that answers. If the repository is a folder, all nodes are asked, as each
 * node may have the folder on its own disk.
 * @param onIncomplete is called if the list may lack snapshots
 */
export async function readSnapshots(
  nodes: readonly BackupNode[],
  { logIn, signal }: SwarmAccess,
  onIncomplete?: () => void,
): Promise<Snapshot[]> {
  const lists: Snapshot[][] = [];
  for (const node of nodes) {
    const isFolder = node.backup.repository.startsWith('/');
    try {
      lists.push(await listSnapshots(await logIn(node), signal));
      if (!isFolder) break;
    } catch (error) {
      if (!isConnectionFailure(error)) throw error;
      console.error(`warning: ${error.message}`);
      if (isFolder) onIncomplete?.();
    }
  }
  if (lists.length === 0) throw new Error("the backups can't be listed, as no node answers");
  return [...new Map(lists.flat().map((snapshot) => [snapshot.id, snapshot])).values()];
}

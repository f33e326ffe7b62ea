/** The nodes that make backups, as an environment's state has them. */
import { commandLine, page } from '../core/command-line';
import { messageOf, isConnectionFailure } from '../core/errors';
import { type BackupInputs } from '../core/settings/values';
import { ConnectionPool } from '../core/ssh/pool';
import { type SshConnection } from '../core/ssh/session';
import { type BackupHealth, backupHealthOf, unknownBackup } from '../operations/backup/health';
import stateScript from '../operations/backup/state.sh';
import { listSnapshots } from '../provider/backup/program';
import { type Snapshot } from '../provider/backup/snapshots';
import { SHORT_TIMEOUTS } from '../provider/shared/inputs';
import { type Target } from './environment';
import { nodesAmong, type Resource, type Target as Node, resourcesOf } from './nodes';

export interface BackupNode extends Node {
  backup: Pick<BackupInputs, 'repository' | 'volumes' | 'folders'>;
}

const STATE_SECONDS = 20;

/** Returns the nodes with their settings; none if the environment has no backups. */
export function backupNodesAmong(resources: readonly Resource[]): BackupNode[] {
  const backups = resources
    .filter(({ type }) => type === 'swarm:index:Backup')
    .map(({ inputs }) => inputs as BackupInputs);
  return nodesAmong(resources).flatMap((node) => {
    const backup = backups.find(({ name }) => name === node.name);
    return backup ? [{ ...node, backup }] : [];
  });
}

/** Tries only once, as more tries for a machine that is off would only take time. */
export function connectTo(pool: ConnectionPool, { name, connection }: Node): Promise<SshConnection> {
  return pool.get(name, { dialErrorLimit: 1, ...connection });
}

/** Asks a node about its last backup. The state is `unknown` if it doesn't answer. */
export async function readBackupHealth(pool: ConnectionPool, node: Node, signal: AbortSignal): Promise<BackupHealth> {
  try {
    const ssh = await connectTo(pool, { ...node, connection: { ...node.connection, ...SHORT_TIMEOUTS } });
    const options = { stdin: stateScript, timeoutSeconds: STATE_SECONDS, signal };
    return backupHealthOf(node.name, await ssh.run('reading the result of its backup', 'bash --norc -s', options));
  } catch (error) {
    return unknownBackup(node.name, messageOf(error).split('\n')[0] ?? '');
  }
}

/** @throws Error with the settings to add, if the environment has no backups */
export function nodesWithBackups(target: Target): BackupNode[] {
  const nodes = backupNodesAmong(resourcesOf(target));
  if (nodes.length > 0) return nodes;
  throw new Error(
    `${target.environment} has no backups yet\n` +
      `  fix: say in Pulumi.${target.environment}.yaml where they go, then run: ${commandLine('up', target.environment)}\n` +
      '    backup:\n      repository: sftp:backup@nas.lan:/srv/backups\n      password: …\n      volumes: { shop_database: {} }\n' +
      `    ${page('backups.md')} has more`,
  );
}

/** Asks the first node that answers; all of them if the repository is a folder, which may be on each node's own disk. */
export async function readSnapshots(nodes: readonly BackupNode[], signal: AbortSignal): Promise<Snapshot[]> {
  const lists: Snapshot[][] = [];
  for (const node of nodes) {
    const pool = new ConnectionPool();
    try {
      lists.push(await listSnapshots(await connectTo(pool, node), signal));
      if (!node.backup.repository.startsWith('/')) break;
    } catch (error) {
      if (!isConnectionFailure(error)) throw error;
      console.error(`warning: ${error.message}`);
    } finally {
      await pool.close();
    }
  }
  if (lists.length === 0) throw new Error("the backups can't be listed, as no node answers");
  return [...new Map(lists.flat().map((snapshot) => [snapshot.id, snapshot])).values()];
}

/** The nodes that make backups, as an environment's state has them. */
import { messageOf } from '../core/errors';
import { type BackupInputs } from '../core/settings/values';
import { type ConnectionPool } from '../core/ssh/pool';
import { type SshConnection } from '../core/ssh/session';
import { type BackupHealth, backupHealthOf, unknownBackup } from '../operations/backup/health';
import stateScript from '../operations/backup/state.sh';
import { SHORT_TIMEOUTS } from '../provider/shared/inputs';
import { nodesAmong, type Resource, type Target as Node } from './nodes';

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

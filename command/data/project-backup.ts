/**
 * Saves the user's project, with Pulumi's state, in the repository of the backups. This computer encrypts the archive,
 * and a node stores it (operations/backup/program/project.sh).
 */
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { commandLine, page } from '../../core/command-line';
import { messageOf, withFix } from '../../core/errors';
import { requireBytes } from '../../core/read-text';
import { resourcesIn, type StoredResource } from '../../core/state/exported';
import { sizeText } from '../../core/text/sizes';
import { BACKUP_PROGRAM } from '../../operations/backup/program';
import { runOnNode, textOf } from '../nodes/run-on';
import { type RunningEnvironment } from '../open';
import { exportState, resourcesOf } from '../project/pulumi/state';
import type { Screen } from '../screen/screen';
import { type BackupNode, backupNodesAmong } from './backup-nodes';
import { packProject, sealProject } from './project-archive';

/** A release shouldn't wait for more than a few seconds of packing and sending. */
const MAX_BYTES_AFTER_UP = 50_000_000;

/**
 * Stores the project for the command `backup`, and prints the result. Tries one node after another, until one succeeds.
 * @returns false if none did
 */
export async function storeProject(
  running: RunningEnvironment,
  nodes: readonly [BackupNode, ...BackupNode[]],
  screen: Screen,
): Promise<boolean> {
  const { archive, hasPassphrase } = archiveOf(running, nodes[0].backup.password);
  const aboutKey = hasPassphrase
    ? 'and its passphrase'
    : `but not the key of its secrets: ${page('teams.md#state-and-outputs')}`;
  let refusals = 0;
  for (const node of nodes) {
    const result = await runOnNode(running, node, `${BACKUP_PROGRAM} store`, archive);
    if (result.status === 0) {
      screen.printResult('done', `project: ${sizeText(archive.length)} saved, with the state ${aboutKey}`);
      return true;
    }
    screen.printResult('failed', `${node.name}: the project could not be stored: ${textOf(result)}`);
    // Gives up once the program has run and failed on two nodes. The fault is then in the storage, and every other node
    // would wait for it as well.
    const hasProgramRun = result.failure === undefined;
    if (hasProgramRun) refusals++;
    if (refusals === 2) break;
  }
  return false;
}

/**
 * Hands the project to a node after an `up`, if the environment has backups. The node stores it in the background. A
 * failure is only a warning, as the release itself has succeeded.
 * @param decrypted resources of an export with secrets, which saves a start of Pulumi
 */
export async function sendProject(
  running: RunningEnvironment,
  decrypted: readonly StoredResource[],
  screen: Screen,
): Promise<void> {
  const nodes = backupNodesAmong(running.resources);
  if (nodes.length === 0) return;
  try {
    await screen.during('saving the project', async () => {
      const password =
        passwordAmong(resourcesIn({ deployment: { resources: [...decrypted] } })) ??
        passwordAmong(resourcesOf(running));
      if (password === undefined) throw new Error('the state has no backup.password');
      const { archive } = archiveOf(running, password, MAX_BYTES_AFTER_UP);
      let cause = '';
      // Managers come first: the run has just used one, while a worker may be off.
      for (const node of nodes.toSorted((one, other) => one.role.localeCompare(other.role))) {
        const result = await runOnNode(running, node, `${BACKUP_PROGRAM} receive_project`, archive);
        if (result.status === 0) return;
        cause = `${node.name}: ${textOf(result).trim()}`;
      }
      throw new Error(cause);
    });
  } catch (error) {
    const text = `the backups still have an earlier version of the project: ${messageOf(error)}`;
    screen.tell({ urn: '', severity: 'warning', text: withFix(text, commandLine('backup', running.environment)) });
  }
}

function passwordAmong(resources: readonly StoredResource[]): string | undefined {
  const backup = resources.find(({ type }) => type === 'swarm:index:Backup');
  return (backup?.inputs as BackupNode['backup'] | undefined)?.password;
}

/**
 * Returns the project's folder as an encrypted archive, with a copy of Pulumi's state and of a passphrase that the user
 * has set: both may be kept outside of the folder.
 */
function archiveOf(
  running: RunningEnvironment,
  password: string,
  maxBytes?: number,
): { archive: Buffer; hasPassphrase: boolean } {
  const { project, environment } = running;
  const state = exportState(running);
  const copy = project.statePath('copy');
  try {
    mkdirSync(copy, { recursive: true, mode: 0o700 });
    const options = { mode: 0o600 };
    writeFileSync(path.join(copy, `${environment}.json`), JSON.stringify(state, undefined, 4), options);
    const { PULUMI_CONFIG_PASSPHRASE: given, PULUMI_CONFIG_PASSPHRASE_FILE: file } = process.env;
    const passphrase = given ?? (file ? requireBytes(path.resolve(project.folder, file)) : undefined);
    if (passphrase !== undefined) writeFileSync(path.join(copy, 'passphrase'), passphrase, options);
    return {
      archive: sealProject(packProject(project.folder, maxBytes), password),
      // Pulumi Cloud, or a cloud's key service, never gives out its key.
      hasPassphrase: state.deployment?.secrets_providers?.type === 'passphrase',
    };
  } finally {
    rmSync(copy, { recursive: true, force: true });
  }
}

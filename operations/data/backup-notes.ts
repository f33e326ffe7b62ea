/** Leaves the notes on the nodes that say which volumes they back up (core/swarm/data/backup-notes.ts). */
import type { SshConnection } from '../../core/ssh/session';
import { backupNote, digestOfNote } from '../../core/swarm/data/backup-notes';
import type { DataRecord } from '../../core/swarm/data/record';
import type { SwarmSnapshot } from '../../core/swarm/snapshot';
import { runOnFiles } from './files';
import type { NodeReader } from './reader';

/** Source: ../backup/program/common.sh. */
const FOLDER = '/var/lib/pulumi-swarm/stack-volumes';

const WRITE_SECONDS = 60;

/**
 * Writes a stack's note to the nodes that have another one, also without backups, which may be set up later. A node
 * that doesn't answer gets its note from the next call.
 * @param written {@link DataRecord.backupNotes} as the swarm has it
 * @returns its new value
 */
export async function updateBackupNotes(
  record: DataRecord,
  written: DataRecord['backupNotes'],
  snapshot: SwarmSnapshot,
  reader: NodeReader,
): Promise<DataRecord['backupNotes']> {
  const digests: Record<string, string> = {};
  const updates = snapshot.nodes.map(async (node) => {
    const note = backupNote(record, node, snapshot);
    let digest = written?.[node.ID];
    if (digest !== digestOfNote(note)) {
      await reader.ask(node, async ({ ssh }) => {
        await runOnFiles(ssh, 'write_notes', [FOLDER, record.stack, note], reader.signal, WRITE_SECONDS);
        digest = digestOfNote(note);
      });
    }
    if (digest !== undefined) digests[node.ID] = digest;
  });
  await Promise.all(updates);
  return Object.keys(digests).length > 0 ? digests : undefined;
}

/**
 * Gives each node that answers the notes of all stacks, and removes those of other stacks, whatever it has missed. Notes
 * from before the node has joined stay: a new swarm knows nothing of a guest until its next `up`, and without its note
 * the next backup would retire the guest's volumes.
 */
export async function replaceBackupNotes(
  records: readonly DataRecord[],
  snapshot: SwarmSnapshot,
  reader: NodeReader,
): Promise<void> {
  const updates = snapshot.nodes.map((node) =>
    reader.ask(node, async ({ ssh }) => {
      const notes = records.flatMap((record) => [record.stack, backupNote(record, node, snapshot)]);
      await runOnFiles(ssh, 'replace_notes', [FOLDER, node.CreatedAt, ...notes], reader.signal, WRITE_SECONDS);
    }),
  );
  await Promise.all(updates);
}

/** Also removes the notes that no record knows of, as those that a node has kept while it was down. */
export async function removeBackupNotes(
  ssh: SshConnection,
  stacks: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  await runOnFiles(ssh, 'write_notes', [FOLDER, ...stacks.flatMap((stack) => [stack, ''])], signal, WRITE_SECONDS);
}

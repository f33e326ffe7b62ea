/**
 * Writes the backup notes to the nodes. A worker can't ask the swarm at night, so each node has a file for each stack
 * that says which of the stack's volumes to back up. core/swarm/data/backup-notes.ts has the format of such a note.
 */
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
 * Writes a stack's note to each node whose note is outdated. Does so even if the environment has no backups, as they
 * may be set up later. A node that doesn't answer gets its note from the next call.
 * @param written the digest of the note that each node has, by node id ({@link DataRecord.backupNotes})
 * @returns those digests after the update; undefined if there are none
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
 * Writes the notes of all stacks to each node that answers, and removes the node's notes of stacks without a record.
 * This makes up for any update that the node has missed.
 *
 * Notes that were written before the node joined this swarm are not removed. A new swarm knows nothing of a guest until
 * the guest's next `up`, and without its note the next backup would treat the guest's volumes as given up.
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

/**
 * Removes the notes of these stacks from one machine. It needs no record of data, so it also removes the notes that a
 * node has kept because it was down when their record was removed.
 */
export async function removeBackupNotes(
  ssh: SshConnection,
  stacks: readonly string[],
  signal: AbortSignal,
): Promise<void> {
  // An empty note removes the stack's file.
  await runOnFiles(ssh, 'write_notes', [FOLDER, ...stacks.flatMap((stack) => [stack, ''])], signal, WRITE_SECONDS);
}

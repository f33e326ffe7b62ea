/**
 * Host keys of first contacts, in runs that write the state only at their end (command/state/journal.ts). Without them,
 * the run after a killed one would trust whoever answers then.
 */
import { writeFile } from 'node:fs/promises';
import * as path from 'node:path';
import { readText } from '../../core/read-text';
import { parseHostKey, type HostKey } from '../../core/ssh/host-key';

/** Returns the key that a killed run has recorded for a machine. */
export function readJournal(machine: string): HostKey | undefined {
  const file = fileOf(machine);
  const read = file === undefined ? undefined : readText(file);
  return read && 'text' in read ? parseHostKey(read.text) : undefined;
}

/** Writes a key through to the disk. Does nothing in runs without a journal. */
export async function writeJournal(machine: string, hostKey: string): Promise<void> {
  const file = fileOf(machine);
  if (file !== undefined) await writeFile(file, hostKey, { flush: true });
}

function fileOf(machine: string): string | undefined {
  const folder = process.env.SWARM_JOURNAL;
  return folder ? path.join(folder, `${encodeURIComponent(machine)}.pub`) : undefined;
}

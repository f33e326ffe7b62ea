import { realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Failure } from '../../core/errors';
import { requireText } from '../../core/read-text';

/** Edits a file atomically, and only if its text changes. @throws Error if `edit` can't be done */
export function editFile(file: string, edit: (text: string) => string): void {
  const before = requireText(file);
  let text: string;
  try {
    text = edit(before);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const fix = 'write that part of the file out, without anchors and aliases, then run this again';
    throw new Failure({ cause: `${path.basename(file)}: ${error.message}`, fix }, { cause: error });
  }
  if (text === before) return;
  const place = realpathSync(file);
  const partial = `${place}.${process.pid}`;
  writeFileSync(partial, text, { mode: statSync(place).mode });
  renameSync(partial, place);
}

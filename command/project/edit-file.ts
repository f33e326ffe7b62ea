import { realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { Failure } from '../../core/errors';
import { requireText } from '../../core/read-text';

/**
 * Edits a file of the user's project atomically, and only if its text changes. A symbolic link stays a link.
 * @param edit returns the new text. It throws RangeError if YAML's anchors or aliases keep it from making the change.
 * @throws Failure with a fix, in place of that RangeError
 */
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
  const realFile = realpathSync(file);
  const temporary = `${realFile}.${process.pid}`;
  writeFileSync(temporary, text, { mode: statSync(realFile).mode });
  renameSync(temporary, realFile);
}

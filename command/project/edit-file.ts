import { realpathSync, renameSync, statSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { withFix } from '../../core/errors';
import { requireBytes } from '../../core/read-text';
import { decodeText } from '../../core/text/text-encoding';

/** Edits a file atomically, in its encoding, and only if its text changes. @throws Error if `edit` can't be done */
export function editFile(file: string, edit: (text: string) => string): void {
  const decoded = decodeText(requireBytes(file));
  if (!decoded) throw new Error(`${file}: not text in UTF-8; save it in that encoding`);
  let text: string;
  try {
    text = edit(decoded.text);
  } catch (error) {
    if (!(error instanceof RangeError)) throw error;
    const fix = 'write that part of the file out, without anchors and aliases, then run this again';
    throw new Error(withFix(`${path.basename(file)}: ${error.message}`, fix), { cause: error });
  }
  if (text === decoded.text) return;
  const place = realpathSync(file);
  const partial = `${place}.${process.pid}`;
  writeFileSync(partial, decoded.encode(text), { mode: statSync(place).mode });
  renameSync(partial, place);
}

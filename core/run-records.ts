/** The JSON files in which a checkout records its runs, under `.state`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { assertKnownFormat, FORMAT } from './old-formats/format';

/** Writes one line, after which further lines can be added. */
export function writeRunRecord(file: string, record: object): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...record, format: FORMAT })}\n`);
}

/** The records in JSON have had the same fields in all formats. @throws Error for a later format, and for other text */
export function parseRunRecord(file: string, json: string): unknown {
  const { format, ...record } = JSON.parse(json) as Record<string, unknown>;
  assertKnownFormat(file, format);
  return record;
}

/** The JSON files in which a checkout records its runs, under `.state`. */
import { mkdirSync, writeFileSync } from 'node:fs';
import * as path from 'node:path';
import { assertKnownFormat, FORMAT } from './old-formats/format';

/** Writes the record with its format number as one line of JSON, so that a caller can append further lines. */
export function writeRunRecord(file: string, record: object): void {
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, `${JSON.stringify({ ...record, format: FORMAT })}\n`);
}

/**
 * Parses a record. It needs no upgrade, as all formats have the same fields.
 * @throws Error for a later format, and for text that isn't JSON
 */
export function parseRunRecord(file: string, json: string): unknown {
  const { format, ...record } = JSON.parse(json) as Record<string, unknown>;
  assertKnownFormat(file, format);
  return record;
}

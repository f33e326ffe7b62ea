/** Reads what lab machines have answered during an incident. main.ts records that. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import type { Evidence } from '../../../core/swarm/examination/evidence';

export function recordedMachines(incident: string): Evidence[] {
  const text = readFileSync(path.join(__dirname, '../recorded/examinations', `${incident}.jsonl`), 'utf8');
  return text
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line) as Evidence);
}

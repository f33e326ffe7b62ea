/** Runs the scripts in tools/programs, which put programs for tests into the cache. */
import { execFileSync } from 'node:child_process';
import { mkdirSync } from 'node:fs';
import * as path from 'node:path';
import { labCache } from './lab';
import { projectRoot } from './plugin';

/** Returns the path that the script prints. It runs under a lock: two test files would delete each other's half-filled folder. */
export function providedBy(script: string): string {
  const locks = path.join(path.dirname(labCache), 'locks');
  mkdirSync(locks, { recursive: true });
  const args = [path.join(locks, script), path.join(projectRoot, 'tools/programs', script)];
  return execFileSync('flock', args, { encoding: 'utf8', stdio: 'pipe', maxBuffer: 2 ** 24 }).trim();
}

/** Runs the docker command, which can read compose files without an engine. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { parse } from 'yaml';
import { skipFor } from '../needs';

const { status, stdout } = spawnSync(path.join(__dirname, '../../../tools/docker-cli'), ['path'], { encoding: 'utf8' });
/** Path of the docker command. */
export const program = status === 0 ? stdout.trim() : skipFor('docker 23 or later');

/** Returns the output of `docker stack config` for a compose file. @throws Error with docker's error message */
export function dockerReads(
  compose: string,
  { folder, variables = {} }: { folder?: string; variables?: Readonly<Record<string, string>> } = {},
): unknown {
  return parse(stackConfig(['-'], { input: compose, cwd: folder, variables }));
}

/**
 * Merges compose files with `docker stack config`; later ones override earlier ones.
 * @throws Error with docker's message
 */
export function dockerMerges(files: readonly string[]): string {
  const folder = mkdtempSync(path.join(tmpdir(), 'layers-'));
  try {
    const names = files.map((_, index) => path.join(folder, `${index}.yaml`));
    for (const [index, name] of names.entries()) writeFileSync(name, files[index] ?? '');
    return stackConfig(names);
  } finally {
    rmSync(folder, { recursive: true });
  }
}

interface Given {
  input?: string;
  cwd?: string;
  variables?: Readonly<Record<string, string>>;
}

function stackConfig(files: readonly string[], { variables = {}, ...options }: Given = {}): string {
  const args = ['stack', 'config', ...files.flatMap((file) => ['--compose-file', file])];
  const env = { ...variables, PATH: process.env.PATH, HOME: '/nonexistent' };
  const result = spawnSync(program, args, { ...options, encoding: 'utf8', env });
  if (result.status !== 0) throw new Error(result.stderr);
  return result.stdout;
}

/** Finds processes that a test has started indirectly. */
import { spawnSync } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { needs } from './needs';

needs('linux');

/**
 * Kills the provider `swarm` of a Pulumi run.
 * @param ancestor id of the test's process
 * @returns id of the killed process
 */
export function endProviderOf(ancestor: number): number {
  const provider = processIds().find(
    (id) => read(`/proc/${id}/cmdline`).includes('provider-swarm') && descendsFrom(id, ancestor),
  );
  if (provider === undefined) throw new Error('no provider is running');
  process.kill(Number(provider), 'SIGKILL');
  return Number(provider);
}

/** Kills Pulumi with its program and plugins, as a power cut of this computer would. */
export function endPulumiOf(ancestor: number): void {
  const pulumi = processIds().find((id) => read(`/proc/${id}/comm`) === 'pulumi\n' && descendsFrom(id, ancestor));
  if (pulumi === undefined) throw new Error('no pulumi is running');
  killWithDescendants(Number(pulumi));
}

/** A signal to the process group wouldn't do, as Pulumi starts its plugins in groups of their own. */
export function killWithDescendants(root: number): void {
  const others = processIds().filter((id) => Number(id) !== root && descendsFrom(id, root));
  // Unlike process.kill, the shell goes on after a process that has ended by itself meanwhile.
  spawnSync('sh', ['-c', 'kill -KILL "$@"', 'kill', String(root), ...others]);
}

function processIds(): string[] {
  return readdirSync('/proc').filter((name) => /^\d+$/.test(name));
}

function descendsFrom(id: string, ancestor: number): boolean {
  for (let at = id; at !== '0' && at !== ''; at = parentOf(at)) {
    if (Number(at) === ancestor) return true;
  }
  return false;
}

function parentOf(id: string): string {
  return /^PPid:\s*(\d+)$/m.exec(read(`/proc/${id}/status`))?.[1] ?? '';
}

/** Returns the file's text; empty if the process has ended. */
function read(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}

/** Lets a test file, or a helper that it imports, say what it needs of this computer. */
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import * as path from 'node:path';

/** Returns what this computer lacks, as the end of "needs …"; undefined if it lacks nothing. */
type Check = () => string | undefined;

const succeeds = (program: string, ...args: string[]): boolean => spawnSync(program, args).status === 0;

const CHECKS: Partial<Record<string, Check>> = {
  linux: () => (process.platform === 'linux' ? undefined : 'Linux'),
  root: () => lackOf('linux') ?? (process.getuid?.() === 0 ? undefined : 'root'),
  // Root in a container may lack the right to create them.
  namespaces: () =>
    lackOf('root') ?? (succeeds('unshare', '--mount', '--net', 'true') ? undefined : 'the right to create namespaces'),
  'loop devices': () => lackOf('root') ?? (succeeds('losetup', '--find') ? undefined : 'loop devices'),
  pulumi: () =>
    isInstalled('pulumi') && process.env.PULUMI_SKIP_UPDATE_CHECK !== undefined
      ? undefined
      : 'Pulumi with the project’s settings: eval "$(make env)"',
  'docker engine': () => (succeeds('docker', 'info') ? undefined : 'a Docker engine'),
  lab: () =>
    lackOf('namespaces', 'go') ??
    (succeeds(path.join(__dirname, '../../lab/lab'), 'status') ? undefined : 'the lab; `lab/lab status` says why'),
};

/** Thrown while a test file loads. jest/runner.js knows it by its name. */
class UnmetNeed extends Error {
  override name = 'UnmetNeed';
}

/**
 * Skips the test file unless this computer has everything named. To be called at the top level of a module.
 * @param wanted keys of {@link CHECKS}, or programs by their name or path
 */
export function needs(...wanted: string[]): void {
  const lack = lackOf(...wanted);
  if (lack !== undefined) skipFor(lack);
}

/** Skips the test file for a need that {@link needs} can't check. @param lack the end of "needs …" */
export function skipFor(lack: string): never {
  throw new UnmetNeed(`needs ${lack}`);
}

function lackOf(...wanted: string[]): string | undefined {
  for (const need of wanted) {
    const lack = (CHECKS[need] ?? (() => (isInstalled(need) ? undefined : `the program ${need}`)))();
    if (lack !== undefined) return lack;
  }
  return undefined;
}

function isInstalled(program: string): boolean {
  const folders = (process.env.PATH ?? '').split(path.delimiter);
  return folders.some((folder) => existsSync(path.resolve(folder, program)));
}

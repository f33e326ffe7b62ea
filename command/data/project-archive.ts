/** Packs a project's folder for its backup. */
import { spawnSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { tarCall } from '../../core/tar';

/** Top-level folders that can be recreated. Deeper folders with these names belong to applications, and are packed. */
const LEFT_OUT = ['node_modules', '.git', 'dist', 'coverage'];
const MAX_PROJECT_BYTES = 2 ** 30;

/** @throws Error unless the archive has every file */
export function packProject(folder: string): Buffer {
  const { args, ...call } = tarCall(
    readdirSync(folder).filter((name) => !LEFT_OUT.includes(name)),
    '--gzip',
  );
  const { status, stdout, stderr, error } = spawnSync('tar', args, {
    ...call,
    cwd: folder,
    maxBuffer: MAX_PROJECT_BYTES,
  });
  // GNU tar ends with 1 if a file has changed while it was read, and bsdtar after any error.
  const hasOnlyChanged = status === 1 && spawnSync('tar', ['--version'], { env: call.env }).stdout.includes('GNU tar');
  if (!error && (status === 0 || hasOnlyChanged)) return stdout;
  throw new Error(`the project can't be packed: ${error?.message ?? stderr.toString().trim()}`, { cause: error });
}

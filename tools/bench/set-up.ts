/** Measures the time from a fresh clone to a working service, with an empty and a filled cache. */
import { cpSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { devConfig, environmentName, removeLab, waitForAnswers, writeEnvironmentFile } from './lab';
import { run } from './process';
import { type Context } from './ways';

/** Timeout of `make up`, in seconds. */
const LIMIT = 1800;

/** Files that a fresh clone doesn't have. */
const NOT_CLONED = new Set(['node_modules', 'dist', '.state', '.git', 'coverage']);

/**
 * Runs `make up` twice in a copy of the sources, first with an empty cache, including that of npm. Debian packages that
 * are installed on this computer stay installed.
 * @returns seconds until the services answer
 */
export async function measureSetup(context: Context): Promise<{ coldSeconds: number; warmSeconds: number }> {
  const folder = mkdtempSync(path.join(tmpdir(), 'setup-'));
  const env = freshSettings(context.root, folder);
  try {
    context.say('setup: cold');
    const coldSeconds = await measureClone(path.join(folder, 'cold'), env, context);
    context.say('setup: warm');
    const warmSeconds = await measureClone(path.join(folder, 'warm'), env, context);
    return { coldSeconds, warmSeconds };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function measureClone(
  clone: string,
  env: Record<string, string | undefined>,
  { root, signal, say }: Context,
): Promise<number> {
  cpSync(root, clone, { recursive: true, filter: (source) => !NOT_CLONED.has(path.basename(source)) });
  writeEnvironmentFile(clone, environmentName, devConfig);
  const begin = performance.now();
  try {
    const make = ['up', `ENV=${environmentName}`];
    await run('make', make, { title: 'make up', cwd: clone, env, limitSeconds: LIMIT, signal, onLine: say });
    await waitForAnswers(root, signal);
    return (performance.now() - begin) / 1000;
  } finally {
    await removeLab(clone, env);
  }
}

/** Returns the environment variables of a new login, without the settings of `make env` in this process. */
function freshSettings(root: string, folder: string): Record<string, string | undefined> {
  const { SWARM_CACHE: cache = root } = process.env;
  const own = (directory: string): boolean => directory.startsWith(cache) || directory.startsWith(root);
  const pulumi = Object.keys(process.env).filter((name) => name.startsWith('PULUMI_'));
  return {
    ...Object.fromEntries(pulumi.map((name) => [name, undefined])),
    TMPDIR: undefined,
    MAKEFLAGS: undefined,
    MAKELEVEL: undefined,
    PATH: (process.env.PATH ?? '')
      .split(':')
      .filter((directory) => !own(directory))
      .join(':'),
    SWARM_CACHE: path.join(folder, 'cache'),
    npm_config_cache: path.join(folder, 'npm'),
  };
}

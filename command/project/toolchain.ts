/** The bash scripts that find and install Pulumi. They also work before Node.js has any packages. */
import { execFileSync, spawnSync } from 'node:child_process';
import * as path from 'node:path';
import { home } from '../../core/command-line';

export const INSTALL_SCRIPT = path.join(home, 'setup/install');

export interface Toolchain {
  /** A PATH on which Pulumi is found; empty if it isn't installed. */
  searchPath: string;
  /** The project's replacement of the plugin `command`; empty if the official one is there. */
  ownPlugin: string;
  /** False if Pulumi is missing, or it is time to look for the official plugin again. */
  isComplete: boolean;
}

/** @param env with Pulumi's folder, in which the plugin is looked for */
export function locateToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const output = execFileSync(path.join(home, 'setup/locate'), { env, encoding: 'utf8' });
  const [searchPath = '', ownPlugin = '', state] = output.split('\n');
  return { searchPath, ownPlugin, isComplete: state === 'complete' };
}

/** Locates Pulumi, after installing it if it is missing. */
export function requireToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const found = locateToolchain(env);
  if (found.searchPath !== '') return found;
  const { status } = spawnSync(INSTALL_SCRIPT, ['toolchain'], { env, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('the set-up for Pulumi failed, see above');
  return locateToolchain(env);
}

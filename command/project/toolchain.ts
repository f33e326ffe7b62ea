/**
 * Finds and installs Pulumi and its plugin `command`, by calling the scripts in setup/. Those are bash, as they also
 * have to work before npm has installed any package.
 */
import { execFileSync, spawnSync } from 'node:child_process';
import * as path from 'node:path';
import { home } from '../../core/command-line';

export const INSTALL_SCRIPT = path.join(home, 'setup/install');

export interface Toolchain {
  /** A PATH on which Pulumi is found; empty if it isn't installed. */
  searchPath: string;
  /** Path of this package's replacement for Pulumi's plugin `command`; empty if the official plugin is installed. */
  ownPlugin: string;
  /** False if Pulumi is missing, or it is time to look for the official plugin again. */
  isComplete: boolean;
}

/** @param env has PULUMI_HOME, in which the plugin is looked for */
export function locateToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const output = execFileSync(path.join(home, 'setup/locate'), { env, encoding: 'utf8' });
  const [searchPath = '', ownPlugin = '', state] = output.split('\n');
  return { searchPath, ownPlugin, isComplete: state === 'complete' };
}

/** Locates Pulumi, after installing it if it is missing. */
export function requireToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const toolchain = locateToolchain(env);
  if (toolchain.searchPath !== '') return toolchain;
  const { status } = spawnSync(INSTALL_SCRIPT, ['toolchain'], { env, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('the set-up for Pulumi failed, see above');
  return locateToolchain(env);
}

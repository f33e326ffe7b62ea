/** The bash scripts that find and install Pulumi. They also work before Node.js has any packages. */
import { execFileSync, spawnSync } from 'node:child_process';
import * as path from 'node:path';

/** Folder of the npm package, or of the clone. In a bundle, this file is in dist/. */
export const home = path.dirname(__dirname);

export const INSTALL_SCRIPT = path.join(home, 'tools/setup');

export interface Toolchain {
  /** Arguments for {@link INSTALL_SCRIPT}: the parts that are missing or outdated. */
  missing: string[];
  /** A PATH on which Pulumi is found; empty if it isn't installed. */
  searchPath: string;
  /** The project's replacement of the plugin `command`; empty if the official one is there. */
  ownPlugin: string;
}

/** @param env with Pulumi's folder, in which the plugin is looked for */
export function locateToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const output = execFileSync(path.join(home, 'tools/locate'), { env, encoding: 'utf8' });
  const [missing = '', searchPath = '', ownPlugin = ''] = output.split('\n');
  return { missing: missing.split(' ').filter(Boolean), searchPath, ownPlugin };
}

/** Locates Pulumi, after installing it if it is missing. */
export function requireToolchain(env: NodeJS.ProcessEnv): Toolchain {
  const found = locateToolchain(env);
  if (found.searchPath !== '') return found;
  const { status } = spawnSync(INSTALL_SCRIPT, found.missing, { env, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('the set-up for Pulumi failed, see above');
  return locateToolchain(env);
}

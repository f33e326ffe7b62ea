/** Commands and pages named in messages. Their paths differ between a clone and a project that uses the npm package. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';

/** Name of the npm package, and of its command. */
export const PACKAGE = 'pulumi-swarm';

/** Folder of the npm package, or of the clone. In a bundle, this file is in dist/. */
export const home = path.dirname(__dirname);

/** True if this code runs from the npm package, which has no bundler. */
export function isPackaged(): boolean {
  return !existsSync(path.join(home, 'setup/bundles/bundle.js'));
}

/**
 * Returns a command that a person can type, such as `npx pulumi-swarm up home --refresh`. In a clone, it begins with
 * `setup/command`.
 * @param words must need no quotes
 */
export function commandLine(...words: string[]): string {
  return [isPackaged() ? `npx ${PACKAGE}` : 'setup/command', ...words].join(' ');
}

/** Returns where a page of docs/ is, from the project's folder. */
export function page(name: string): string {
  return isPackaged() ? `node_modules/${PACKAGE}/docs/${name}` : `docs/${name}`;
}

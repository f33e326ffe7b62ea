/**
 * If a project installs this package from a URL or from git, npm 12 refuses that unless .npmrc allows it. `init` adds
 * the setting, so that `npm ci` works in other checkouts and in CI jobs.
 */
import { appendFileSync, existsSync } from 'node:fs';
import * as path from 'node:path';
import { requireText } from '../../../core/read-text';
import { print } from '../../terminal/print';
import { npmPermission } from '../package-source';

/**
 * Adds `allow-git=root` or `allow-remote=root`, unless .npmrc has that key. `root` allows the URLs in the project's own
 * package.json, and none in its dependencies.
 */
export function allowPackageSource(folder: string): void {
  const [key, file] = [npmPermission(folder), path.join(folder, '.npmrc')];
  if (key === undefined) return;
  const text = existsSync(file) ? requireText(file) : '';
  if (new RegExp(`^\\s*${key}\\s*=`, 'm').test(text)) return;
  appendFileSync(file, `${/(^|\n)$/.test(text) ? '' : '\n'}${key}=root\n`);
  print(`wrote ${key}=root to .npmrc: npm 12 needs it to install the package`);
}

/** Lets `npm ci` of other checkouts and CI jobs install the package from its URL. */
import { appendFileSync, existsSync } from 'node:fs';
import * as path from 'node:path';
import { requireText } from '../../../core/read-text';
import { print } from '../../terminal/print';
import { npmPermission } from '../package-source';

/** `root` allows the URLs in the project's own package.json, and none in its dependencies. An existing value is kept. */
export function allowPackageSource(folder: string): void {
  const [key, file] = [npmPermission(folder), path.join(folder, '.npmrc')];
  if (key === undefined) return;
  const text = existsSync(file) ? requireText(file) : '';
  if (new RegExp(`^\\s*${key}\\s*=`, 'm').test(text)) return;
  appendFileSync(file, `${/(^|\n)$/.test(text) ? '' : '\n'}${key}=root\n`);
  print(`wrote ${key}=root to .npmrc: npm 12 needs it to install the package`);
}

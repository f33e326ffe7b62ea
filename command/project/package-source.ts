/** Finds out from which tarball or URL a project installs this package. */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { valueAt } from '../../config/file/edit';
import { PACKAGE } from '../../core/command-line';
import { requireText } from '../../core/read-text';

/** Returns the package's entry under `dependencies` in package.json, or an empty string. */
export function packageSource(folder: string): string {
  const manifest = path.join(folder, 'package.json');
  const source = existsSync(manifest) && valueAt(JSON.parse(requireText(manifest)), ['dependencies', PACKAGE]);
  return typeof source === 'string' ? source : '';
}

/** Returns the setting without which npm 12 refuses to install the package; undefined if it needs none. */
export function npmPermission(folder: string): 'allow-git' | 'allow-remote' | undefined {
  const source = packageSource(folder);
  if (/^(git[+:@]|(github|gitlab|bitbucket):)|\.git(#|$)/.test(source)) return 'allow-git';
  return /^https?:/.test(source) ? 'allow-remote' : undefined;
}

/**
 * If this package was installed from a tarball outside of the project, `init` copies the tarball to vendor/ and points
 * package.json at the copy. Other checkouts, CI jobs and backups then have it too.
 */
import { existsSync } from 'node:fs';
import * as path from 'node:path';
import { withFix } from '../../../core/errors';
import { requireBytes } from '../../../core/read-text';
import { print, printError } from '../../terminal/print';
import { editFile } from '../edit-file';
import { writeNewFiles } from '../new-files';
import { packageSource } from '../package-source';

/** Does nothing unless package.json names a tarball outside of the project. */
export function keepTarballIn(folder: string): void {
  const [manifest, lock] = [path.join(folder, 'package.json'), path.join(folder, 'package-lock.json')];
  const source = packageSource(folder);
  if (!/^file:(\.\.)?\/.*\.tgz$/.test(source)) return;
  const tarball = path.resolve(folder, source.slice('file:'.length));
  const copy = `vendor/${path.basename(tarball)}`;
  // Only warn if the copy can't be made safely. Without package-lock.json, the project may use another package manager,
  // whose lock file this doesn't rewrite.
  if (!existsSync(lock) || !existsSync(tarball) || existsSync(path.join(folder, copy))) {
    printError(
      withFix(
        `warning: other checkouts will lack ${tarball}`,
        'copy the tarball into this folder, and install it from there',
      ),
    );
    return;
  }
  writeNewFiles(folder, { [copy]: { content: requireBytes(tarball) } });
  for (const file of [manifest, lock]) {
    editFile(file, (text) => text.replaceAll(JSON.stringify(source), () => JSON.stringify(`file:${copy}`)));
  }
  print(`wrote ${copy}, and made package.json use it`);
}

/** Lists the files of this clone without git, which unit tests can't start. */
import { readdirSync } from 'node:fs';
import * as path from 'node:path';

import { projectRoot } from './plugin';

/** The names in .gitignore, and git's own folder. */
const IGNORED = /^(\.git|node_modules|dist|\.state|coverage|Pulumi\.e2e.*\.yaml|\.DS_Store)$/;

/** Returns the paths of all files in these folders and below. Paths begin at the root of the clone, which is `.`. */
export function filesIn(...folders: string[]): string[] {
  return folders.flatMap((folder) =>
    readdirSync(path.join(projectRoot, folder), { withFileTypes: true })
      .filter(({ name }) => !IGNORED.test(name))
      .flatMap((entry) => {
        const place = path.join(folder, entry.name);
        if (entry.isDirectory()) return filesIn(place);
        return entry.isFile() ? [place] : [];
      }),
  );
}

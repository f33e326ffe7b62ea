/** Finds the end-to-end test files. `make test-all` knows each by its name, without folder and suffix. */
import { readdirSync } from 'node:fs';
import { basename, join } from 'node:path';

const SUFFIX = '.test.ts';

/**
 * Returns the paths by name.
 * @throws Error for a name in two folders, as only one of the files would run
 */
export function testFiles(folders: readonly string[] = ['test/e2e', 'test/matrix']): Map<string, string> {
  const files = new Map<string, string>();
  for (const folder of folders) {
    const entries = readdirSync(folder, { recursive: true, encoding: 'utf8' });
    for (const file of entries.filter((entry) => entry.endsWith(SUFFIX))) {
      const [name, path] = [basename(file, SUFFIX), join(folder, file)];
      const other = files.get(name);
      if (other !== undefined) throw new Error(`${other} and ${path} have the same name; rename one`);
      files.set(name, path);
    }
  }
  return files;
}

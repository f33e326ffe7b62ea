import * as path from 'node:path';
import { filesIn } from '../support/project-files';

const MAX_FILES = 20;

/** CONTRIBUTING.md gives the reasons. */
const EXCEPTIONS = ['docs', 'stacks/visualizer/visualizer'];

/** Maintainers keep their own environment files at the root of the clone. */
const ENVIRONMENT_FILE = /^Pulumi\.[^/]+\.yaml$/;

it('a folder has at most twenty files', () => {
  const counts = new Map<string, number>();
  for (const file of filesIn('.').filter((name) => !ENVIRONMENT_FILE.test(name))) {
    const folder = path.dirname(file);
    counts.set(folder, (counts.get(folder) ?? 0) + 1);
  }
  const crowded = [...counts].filter(([, count]) => count > MAX_FILES).map(([folder]) => folder);
  expect(crowded.sort()).toEqual(EXCEPTIONS);
});

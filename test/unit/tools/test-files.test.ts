/** Which command runs which test file. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import { filesOf } from '../../../tools/test-files';
import { projectRoot } from '../../support/plugin';
import { filesIn } from '../../support/project-files';

const all = filesIn('test').filter((file) => file.endsWith('.test.ts'));
const ofMakeTest = ['unit', 'pulumi', 'swarm', 'containers'].flatMap(filesOf);

/** Returns the test files that test/README.md names for each guarantee. */
function testsOfGuarantees(): string[][] {
  const page = readFileSync(path.join(projectRoot, 'test/README.md'), 'utf8');
  const tables = [...page.matchAll(/^\| guarantee .*\n.*\n((?:\|.*\n)+)/gm)];
  const rows = tables.flatMap(([, table = '']) => table.trimEnd().split('\n'));
  return rows.map((row) => (row.match(/[\w./-]+\.test\.ts/g) ?? []).map((file) => `test/${file}`));
}

it('every test that the guarantees name exists', () => {
  expect(all).toEqual(expect.arrayContaining(testsOfGuarantees().flat()));
});

it('the parts unit, guarantees and swarm have the first test of every guarantee', () => {
  const files = ['unit', 'guarantees', 'swarm'].flatMap(filesOf);
  expect(all).toEqual(expect.arrayContaining(files));
  expect(testsOfGuarantees().length).toBeGreaterThan(40);
  expect(testsOfGuarantees().filter(([first = '']) => !files.includes(first))).toEqual([]);
});

it('each test file outside test/matrix runs once, in `make test` or in `make test-rest`', () => {
  expect([...ofMakeTest, ...filesOf('rest')].sort()).toEqual(
    all.filter((file) => !file.startsWith('test/matrix/')).sort(),
  );
});

it.each(['.ci/run', '.github/workflows/test.yml'])('%s runs both targets, with all their parts', (file) => {
  const text = readFileSync(path.join(projectRoot, file), 'utf8');
  expect(text.match(/(?<=^| )make test[^|\n`]*/gm)?.map((line) => line.trim())).toEqual([
    'make test',
    'make test-rest',
  ]);
});

/** The tests that docs/guarantees.md names. */
import { existsSync, readFileSync } from 'node:fs';
import * as path from 'node:path';

const page = readFileSync(path.join(__dirname, '../../docs/guarantees.md'), 'utf8');
const rows = [...page.matchAll(/^\| guarantee .*\n.*\n((?:\|.*\n)+)/gm)].flatMap(([, table = '']) =>
  table.trimEnd().split('\n'),
);
const testsIn = (text: string): string[] => text.match(/[\w./-]+\.test\.ts/g) ?? [];

it('every test that the guarantees name exists', () => {
  expect(testsIn(page).filter((file) => !existsSync(path.join(__dirname, '..', file)))).toEqual([]);
});

it('every guarantee has a test that `make test` runs', () => {
  expect(rows.length).toBeGreaterThan(40);
  expect(rows.filter((row) => testsIn(row).every((file) => file.startsWith('matrix/')))).toEqual([]);
});

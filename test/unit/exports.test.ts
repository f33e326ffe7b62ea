/** The entry points of the npm package export what the manual lists, and nothing else. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';
import manifest from '../../package.json';

const bundled = jest.requireActual<Record<string, object>>('../../setup/bundles/library.js');

/** Returns the names that the manual lists, by import path. */
function documented(): Record<string, string[]> {
  const page = readFileSync(path.join(__dirname, '../../docs/program-details.md'), 'utf8');
  const items = [...page.matchAll(/^- `(pulumi-swarm[\w/]*)`:(.*(?:\n {2}.*)*)/gm)];
  return Object.fromEntries(
    items.map(([, entry = '', text = '']) => [entry, (text.match(/(?<=`)\w+(?=(\(\))?`)/g) ?? []).sort()]),
  );
}

it('each entry point has the values that the manual lists for it', () => {
  const exported = Object.entries(manifest.exports)
    .filter((entry): entry is [string, { types: string; default: string }] => typeof entry[1] !== 'string')
    .map(([entry, { default: stub }]) => {
      const part = entry === '.' ? '.' : stub.replace(/^\.\/dist(.*)\.js$/, '.$1');
      return [path.join(manifest.name, entry), Object.keys(bundled[part] ?? {}).sort()];
    });
  expect(Object.fromEntries(exported)).toEqual(documented());
});

/** The programs that docs/library.md shows are those of examples/, which test/matrix/package/languages.test.ts runs. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';

const read = (file: string): string => readFileSync(path.join(__dirname, '../..', file), 'utf8');

const FILES = ['yaml/Pulumi.yaml', 'python/Pulumi.yaml', 'python/requirements.txt', 'python/__main__.py'];

it('docs/library.md shows examples/hetzner/index.ts as it is', () => {
  expect(read('docs/library.md')).toContain(read('examples/hetzner/index.ts'));
});

it.each(FILES)('docs/library.md shows examples/%s as it is', (file) => {
  const blocks = read('docs/library.md').split(/^```\w*\n/m);
  expect(blocks).toContain(read(`examples/${file}`));
});

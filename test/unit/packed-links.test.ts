/** An installed npm package only contains the files that package.json lists, so its pages must not link to others. */
import { readFileSync } from 'node:fs';
import * as path from 'node:path';

const root = path.join(__dirname, '../..');
/** test/provider/package.test.ts compares this list with the package. */
const packed = readFileSync(path.join(root, 'test/golden/package.txt'), 'utf8').split('\n');

// The README is also the repository's.
it.each(packed.filter((file) => /^(docs\/.*|CHANGELOG)\.md$/.test(file)))(
  'links of %s lead to packed files',
  (page) => {
    const text = readFileSync(path.join(root, page), 'utf8');
    const links = [...text.matchAll(/\]\(([^)#\s]+)/g)].map(([, link = '']) => link);
    const local = links.filter((link) => !/^\w+:/.test(link));
    expect(local.filter((link) => !packed.includes(path.join(path.dirname(page), link)))).toEqual([]);
  },
);

/** The manual and the messages are for users of the npm package, who have no Makefile. */
import { existsSync, readFileSync } from 'node:fs';
import * as path from 'node:path';
import { FINDING_KINDS } from '../../operations/health/findings';
import { filesIn } from '../support/project-files';

const root = path.join(__dirname, '../..');
const read = (file: string): string => readFileSync(path.join(root, file), 'utf8');

/** Pages for those who have a clone. */
const FOR_CLONES = /^((lab|setup|stacks|tools|test\/released)\/)?README\.md$|^CONTRIBUTING\.md$/;
const PRODUCT = ['command', 'components', 'config', 'core', 'environment', 'operations', 'provider'];
const pages = filesIn('.').filter((file) => file.endsWith('.md') && !file.startsWith('test/golden/'));
const sources = filesIn(...PRODUCT).filter((file) => file.endsWith('.ts'));

/** Matches a target of the Makefile, or one of its variables as it is given to `make`. */
function makePattern(): RegExp {
  const makefile = read('Makefile');
  const targets = /^\.PHONY: (.*)/m.exec(makefile)?.[1]?.split(' ') ?? [];
  const variables = [...makefile.matchAll(/^([A-Z]+) =/gm)].map(([, name = '']) => name);
  return new RegExp(`\\bmake (${targets.join('|')})\\b|\`make\`|(?<![\\w$-])(${variables.join('|')})=`);
}

/** Returns the anchors that GitHub gives to the headings of a page. */
function anchorsOf(page: string): string[] {
  const headings = read(page)
    .replaceAll(/^```[^]*?^```/gm, '')
    .matchAll(/^#+ (.*)/gm);
  return [...headings].map(([, heading = '']) =>
    heading
      .toLowerCase()
      .replaceAll(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

describe('`make`, which only a clone has,', () => {
  const make = makePattern();

  it.each([
    ['run `make up` again', true],
    ['scripts agree with `YES=1`', true],
    ['make sure that SWARM_DEBUG=1 is set', false],
  ])('is detected in %j: %s', (text, isFound) => {
    expect(make.test(text)).toBe(isFound);
  });

  it('is named on no page for users, nor in the schema for editors', () => {
    const files = [...pages.filter((page) => !FOR_CLONES.test(page)), 'docs/environment.schema.json'];
    const lines = files.flatMap((file) =>
      read(file)
        .split('\n')
        .map((line) => `${file}: ${line}`),
    );
    expect(lines.filter((line) => make.test(line))).toEqual([]);
  });

  it('is named in no message', () => {
    const statements = sources.flatMap((file) =>
      read(file)
        .replaceAll(/^\s*(\/\*\*[^]*?\*\/|\/\/.*)/gm, '')
        .split(';\n')
        .map((statement) => `${file}: ${statement.trim()}`),
    );
    expect(statements.filter((statement) => make.test(statement))).toEqual([]);
  });
});

const links = pages.flatMap((page) =>
  [...read(page).matchAll(/\]\((?!\w+:)([^)#\s]*)(?:#([^)\s]+))?\)/g)].map(([, file, anchor]) => ({
    page,
    target: file ? path.join(path.dirname(page), file) : page,
    anchor,
  })),
);

it('every link between pages leads to a file, and to a heading that it has', () => {
  const broken = links.filter(
    ({ target, anchor }) => !existsSync(path.join(root, target)) || (anchor && !anchorsOf(target).includes(anchor)),
  );
  expect(broken).toEqual([]);
});

it('the pages in the package link only to files that it has', () => {
  const packed = new Set(read('test/golden/package.txt').split('\n'));
  expect(links.filter(({ page, target }) => packed.has(page) && !packed.has(target))).toEqual([]);
});

it('every page that a message names exists, with its heading', () => {
  const named = sources.flatMap((file) => [...read(file).matchAll(/\bpage\('([\w-]+\.md)(?:#([\w-]+))?'\)/g)]);
  expect(named.length).toBeGreaterThan(20);
  const broken = named.filter(
    ([, page, anchor]) => !pages.includes(`docs/${page}`) || (anchor && !anchorsOf(`docs/${page}`).includes(anchor)),
  );
  expect(broken.map(([call]) => call)).toEqual([]);
});

it('the README lists every page', () => {
  const manual = pages.filter((page) => page.startsWith('docs/'));
  const [, list = ''] = read('README.md').split('\n## Manual\n');
  expect(manual.filter((page) => !list.includes(`](${page})`))).toEqual([]);
});

it('the manual lists each code of `status --json` with its kind', () => {
  const rows = [...read('docs/operation-details.md').matchAll(/^\| `(\w+)` +\| (`[a-z]+-.*)\|$/gm)];
  const listed = rows.flatMap(([, kind, codes = '']) => (codes.match(/[a-z-]+/g) ?? []).map((code) => [code, kind]));
  expect(Object.fromEntries(listed)).toEqual(FINDING_KINDS);
});

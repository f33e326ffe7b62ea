/** Generated build contexts with a .dockerignore, and the files that Docker's builder has taken from each. */
import * as fs from 'node:fs';
import * as path from 'node:path';
import * as fc from 'fast-check';

export interface IgnoreCase {
  rules: string[];
  files: string[];
}

export interface Answer extends IgnoreCase {
  /** Null if Docker refuses the rules. */
  included: string[] | null;
}

/** Written by test/matrix/images/dockerignore.test.ts with UPDATE_GOLDEN=1. */
export const ANSWERS_FILE = path.join(__dirname, 'answers.jsonl');

export function recordedAnswers(): Answer[] {
  const lines = fs.readFileSync(ANSWERS_FILE, 'utf8').trim().split('\n');
  return lines.map((line) => JSON.parse(line) as Answer);
}

const FOLDERS = ['app', 'auth', '(auth)', '[id]', '[...slug]', 'i', 'c++', 'c', '$x', 'a b', '.git', '{a,b}', 'App'];
const FILES = [
  'a.js',
  'axjs',
  '+page.js',
  'page.js',
  '.env',
  '#a',
  '!a',
  'a|b',
  'a',
  '^a',
  'a1',
  'é',
  '😀',
  'a-b',
  'd',
];

const file = fc
  .tuple(fc.array(fc.constantFrom(...FOLDERS), { maxLength: 3 }), fc.constantFrom(...FILES))
  .map(([folders, name]) => [...folders, name].join('/'));

const escaped = (name: string): string => name.replaceAll(/[!-/[\]^{|}]/g, '\\$&');

/** Ways to write a pattern for a name. */
const SPELLINGS: ((name: string) => string)[] = [
  (name) => name,
  (name) => name,
  (name) => name,
  escaped,
  () => '*',
  () => '**',
  (name) => `**/${name}`,
  (name) => `${name}**`,
  (name) => name.replace(/^./u, '**'),
  (name) => name.replace(/^./u, '*'),
  (name) => name.replace(/^./u, '?'),
  (name) => name.replace('[', '[[]'),
  (name) => name.replace(/^./u, '[a-c(+]'),
  (name) => name.replace(/^./u, '[^a]'),
  (name) => name.replace(/^./u, '[!a]'),
  (name) => `x/../${name}`,
];

const ruleFor = (files: string[]) =>
  fc
    .record({
      start: fc.constantFrom('', '', '', '', '!', '!', '! ', '!/', '/', './', ' '),
      place: fc.constantFrom(...files),
      spellings: fc.array(fc.constantFrom(...SPELLINGS), { minLength: 1, maxLength: 4 }),
      end: fc.constantFrom('', '', '', '/', '/**', '/*', ' ', '\r'),
    })
    .map(({ start, place, spellings, end }) => {
      const names = place.split('/').flatMap((name, index) => spellings[index]?.(name) ?? []);
      return start + names.join('/') + end;
    });

export function generatedCases(count: number, seed: number): Promise<IgnoreCase[]> {
  const cases = fc
    .uniqueArray(file, { minLength: 5, maxLength: 8 })
    .chain((files) => fc.array(ruleFor(files), { minLength: 1, maxLength: 5 }).map((rules) => ({ rules, files })));
  return fc.sample(fc.noBias(cases), { numRuns: count, seed });
}

const PROJECT = ['app/(auth)/page.js', 'app/auth/page.js', 'app/+page.test.js', 'c++/a1', 'cc/a', 'a1', 'a*', 'a.log'];

export const WRITTEN_CASES: IgnoreCase[] = [
  ['app/(auth)'],
  ['c++', '**/+page.test.js'],
  ['\ufeffa1', '# cc', '.', '/'],
  ['a[[:digit:]]'],
  ['a\\d'],
  ['a[*]'],
  ['**.log'],
  ['app/auth', '!app'],
  ['*', '!**/*.js', 'app'],
  ['!'],
  ['a['],
  ['obj\\Release'],
].map((rules) => ({ rules, files: PROJECT }));

export function writeCase(folder: string, { rules, files }: IgnoreCase): void {
  fs.mkdirSync(folder, { recursive: true });
  for (const place of files) {
    fs.mkdirSync(path.dirname(path.join(folder, place)), { recursive: true });
    fs.writeFileSync(path.join(folder, place), 'x');
  }
  fs.writeFileSync(path.join(folder, '.dockerignore'), rules.join('\n'));
}

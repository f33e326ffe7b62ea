import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { contextPaths } from '../../../core/docker/build/build-context';
import { IgnoreRules } from '../../../core/docker/build/ignore-file';
import { recordedAnswers, writeCase } from '../../support/dockerignore/cases';

/** BuildKit may overlook such an exception. It then drops the file from the builder's copy too. */
function hasExceptionForFolder(rules: string[], file: string): boolean {
  const exceptions = rules.flatMap((rule) => /^\s*!(.*)/.exec(rule)?.[1] ?? []);
  return file.includes('/') && new IgnoreRules(exceptions.join('\n')).ignores(path.dirname(file));
}

it('takes the files that Docker’s builder has taken', () => {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'ignore-'));
  const differences = recordedAnswers().flatMap(({ rules, files, included }, index) => {
    if (!included) return [];
    writeCase(`${folder}/${index}`, { rules, files });
    const sent = contextPaths(`${folder}/${index}`, 'Dockerfile');
    return files
      .filter((file) => sent.includes(file) !== included.includes(file))
      .filter((file) => !(sent.includes(file) && hasExceptionForFolder(rules, file)))
      .map((file) => ({ rules, file }));
  });
  fs.rmSync(folder, { recursive: true });
  expect(differences).toEqual([]);
});

it.each(recordedAnswers().filter(({ included }) => !included))(
  'refuses $rules as Docker does, with the line',
  ({ rules }) => {
    expect(() => new IgnoreRules(['# first', ...rules].join('\n'), 'site/.dockerignore')).toThrow(
      'site/.dockerignore:2: ',
    );
  },
);

it('doesn’t read an ignored folder that no exception concerns', () => {
  const rules = new IgnoreRules('node_modules\ndata\n!.env.example\n!data/*.sql');
  expect(['node_modules', 'data'].map((folder) => rules.mayIncludeBelow(folder))).toEqual([false, true]);
});

it('accepts any pattern without brackets and backslashes, and ignores a name that is written out', async () => {
  const name = fc.string({ unit: fc.constantFrom(...'a.+()|{}$^ é-'.split('')) }).map((text) => `a${text}z`);
  await fc.assert(
    fc.property(name, fc.stringMatching(/^[^![\\\d]*$/), (file, other) =>
      new IgnoreRules(`${other}\n${file}`).ignores(file),
    ),
    { seed: 1, numRuns: 1000 },
  );
});

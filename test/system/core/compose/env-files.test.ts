/** Env files are read as docker reads them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import * as fc from 'fast-check';
import { parseEnvFile } from '../../../../core/compose/env-files';
import { parseWithFiles } from '../../../../core/compose/files';
import { readSource, requireText } from '../../../../core/read-text';
import { dockerMerges, dockerReads } from '../../../support/compose/docker-cli';
import { serviceWith } from '../../../unit/core/compose/fixtures/read';

let folder: string;
beforeAll(() => {
  folder = mkdtempSync(path.join(tmpdir(), 'env-files-'));
  writeFileSync(path.join(folder, 'web.env'), 'A=1');
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

describe('env files', () => {
  const readByDocker = (text: string): unknown => {
    writeFileSync(path.join(folder, 'any.env'), text);
    const read = dockerReads(serviceWith('env_file: any.env'), { folder });
    return (read as { services: { web: { environment: unknown } } }).services.web.environment;
  };

  it('with any content give the same variables as in docker', async () => {
    const name = fc.stringMatching(/^[A-Za-z0-9_.-]{1,3}$/);
    const blank = fc.constantFrom('', '', ' ', '\t', '\u00a0', '\v\f', '\u2003', '\u0085');
    const part = fc.constantFrom('a', ' ', '=', '#', '"', "'", '$', '${A}', '\\', '\\n', '\t', 'é', '😀', '\ufeff');
    const value = fc.array(part, { maxLength: 6 }).map((parts) => parts.join(''));
    const line = fc.oneof(
      { weight: 9, arbitrary: fc.tuple(blank, name, value).map(([before, key, said]) => `${before}${key}=${said}`) },
      fc.tuple(blank, value).map(([before, said]) => `${before}#${said}`),
      fc.constant(''),
    );
    const ending = fc.constantFrom('\n', '\r\n');
    const file = fc
      .tuple(fc.constantFrom('', '\ufeff'), fc.array(fc.tuple(line, ending), { minLength: 60, maxLength: 60 }))
      .map(([mark, lines]) => mark + lines.flat().join(''))
      // A value that begins with a quote may go on in the next line, which docker takes for another variable.
      .map((text) => text.replaceAll(/=(?=["'])/g, '=x'));
    await fc.assert(
      fc.property(file, (text) => {
        const expected = readByDocker(text);
        const entries = parseEnvFile(requireText(path.join(folder, 'any.env')));
        expect(Object.fromEntries(entries.flatMap((one) => ('name' in one ? [[one.name, one.value]] : [])))).toEqual(
          expected,
        );
      }),
      { numRuns: 8 },
    );
  });

  it.each(['A B=1', 'export A=1', '=1', ' =1', 'A =1'])('are refused where docker refuses them: %j', (text) => {
    expect(() => readByDocker(text)).toThrow('invalid env file');
    expect(parseEnvFile(text)).toEqual([{ line: 1, problem: expect.any(String) as string }]);
  });

  it('are layered as in docker: each belongs to the compose file that names it', () => {
    const [below, above] = [
      serviceWith(`env_file: ${folder}/web.env`, 'environment: { A: below, B: below }'),
      serviceWith(`env_file: ${folder}/above.env`, 'environment: { C: above }'),
    ];
    writeFileSync(path.join(folder, 'above.env'), 'A=above\nC=file');
    const layers = [{ text: above, file: 'more.yaml' }];
    const compose = { text: below, file: 'compose.yaml', layers };
    const { model } = parseWithFiles(compose, readSource);
    expect(model?.services.web?.environment).toEqual({ A: 'above', B: 'below', C: 'above' });
    expect(dockerMerges([below, above])).toMatch(/A: above\n\s+B: below\n\s+C: above\n/);
  });
});

import { execFileSync } from 'node:child_process';
import * as fc from 'fast-check';
import { Greeting, START_TOKEN } from '../../../core/ssh/greeting';
import { inSh, quote } from '../../../core/ssh/shell';

const awkward = fc.string({ unit: fc.constantFrom(...'a \n\'"\\!$`%#;'.split('')), maxLength: 20 });

describe('a script on a command line', () => {
  it.each(['sh', 'bash'])('reaches sh unchanged through %s, and has no arguments', async (shell) => {
    const texts = await fc.sample(awkward, { seed: 30, numRuns: 40 });
    const lines = texts.map((text) => inSh(`printf '%s|%s|' ${quote(text)} "$#"`));
    expect(execFileSync(shell, ['-c', lines.join('; ')], { encoding: 'utf8' })).toBe(
      texts.map((text) => `${text}|0|`).join(''),
    );
  });

  it('has nothing within quotes that fish or csh would change', async () => {
    await fc.assert(
      fc.property(awkward, (script) => {
        const quoted = [...inSh(script).matchAll(/\\.|'([^']*)'/gs)].map(([, inside = '']) => inside);
        for (const part of quoted) expect(part).not.toMatch(/[\n!]|\\\\|\\$/);
      }),
      { seed: 30 },
    );
  });
});

describe('a greeting', () => {
  it('is skipped however the output is split, and nothing of the command’s own is', async () => {
    const output = fc.array(fc.constantFrom('x', '\n', '\0', `${START_TOKEN}\n`)).map((parts) => parts.join(''));
    await fc.assert(
      fc.property(fc.string(), output, fc.integer({ min: 1, max: 20 }), (printed, own, size) => {
        const all = Buffer.from(`${printed}${START_TOKEN}\n${own}`);
        const greeting = new Greeting();
        const chunks = Array.from({ length: Math.ceil(all.length / size) }, (_, at) =>
          all.subarray(at * size, (at + 1) * size),
        );
        expect(Buffer.concat(chunks.map((chunk) => greeting.skip(chunk))).toString()).toBe(own);
      }),
      { seed: 30 },
    );
  });

  it('without end takes no more than 4 kB', () => {
    const greeting = new Greeting();
    for (let chunk = 0; chunk < 100; chunk++) greeting.skip(Buffer.alloc(30_000, 'x'));
    expect([greeting.hasEnded, greeting.text().length]).toEqual([false, 4096]);
  });
});

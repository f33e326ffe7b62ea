/** The tests of the npm package once more, as most users run it: not as root. */
import { execFile } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../support/plugin';

const run = promisify(execFile);

jest.setTimeout(60 * 60_000);

/** In /tmp, as the user needs access; TMPDIR may be private. */
const folder = mkdtempSync('/tmp/user-');

/** @throws Error with the output if the command fails */
function asUser(...command: string[]): Promise<{ stdout: string; stderr: string }> {
  const script = path.join(projectRoot, 'test/support/command/as-user');
  return run('unshare', ['--mount', script, folder, ...command], { maxBuffer: 2 ** 26 });
}

afterAll(() => {
  rmSync(folder, { recursive: true });
});

it('the user is not root', async () => {
  expect((await asUser('tools/run', 'id', '-un')).stdout).toBe('bob\n');
});

it.each(['package', 'library'])('all tests of provider/%s.test.ts pass', async (name) => {
  const jest = ['node_modules/.bin/jest', '--runInBand', '--runTestsByPath', `test/provider/${name}.test.ts`];
  expect((await asUser('tools/run', ...jest)).stderr).toMatch(/^Tests: +(\d+) passed, \1 total$/m);
});

/** The tests of the npm package once more, as most users run it: not as root, with a current Node.js and Pulumi. */
import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import * as path from 'node:path';
import { promisify } from 'node:util';
import { projectRoot } from '../../support/plugin';
import { providedBy } from '../../support/tools';

const run = promisify(execFile);

// The first run builds Pulumi.
jest.setTimeout(60 * 60_000);

/** In /tmp, as the user needs access; TMPDIR may be private. */
const folder = mkdtempSync('/tmp/user-');
let programs: string;

/** @throws Error with the output if the command fails */
function asUser(...command: string[]): Promise<{ stdout: string; stderr: string }> {
  const script = path.join(projectRoot, 'test/support/command/as-user');
  return run('unshare', ['--mount', script, folder, programs, ...command], { maxBuffer: 2 ** 26 });
}

beforeAll(() => {
  programs = providedBy('newest-versions');
});
afterAll(() => {
  rmSync(folder, { recursive: true });
});

it('the settings of the project give the user Node.js 24 and the newest Pulumi', async () => {
  const pinned = readFileSync(path.join(projectRoot, 'tools/pulumi-newest/go.mod'), 'utf8');
  const { stdout } = await asUser('tools/run', 'sh', '-c', 'id -un; node --version; pulumi version');
  expect(stdout.trim().split('\n')).toEqual([
    'bob',
    expect.stringMatching(/^v24\./),
    /pkg\/v3 (v\S+)/.exec(pinned)?.[1],
  ]);
});

it.each(['package', 'library'])('all tests of provider/%s.test.ts pass', async (name) => {
  const jest = ['node_modules/.bin/jest', '--runInBand', '--runTestsByPath', `test/provider/${name}.test.ts`];
  expect((await asUser('tools/run', ...jest)).stderr).toMatch(/^Tests: +(\d+) passed, \1 total$/m);
});

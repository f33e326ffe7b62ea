/** What a node gets to build an image from, and which settings such an image takes. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import * as os from 'node:os';
import * as path from 'node:path';
import { image } from '../../../config/schema/image';
import { imageProblems } from '../../../config/stacks/images';
import { contentTag, readContext } from '../../../core/docker/build-context';
import { type Build, packContext } from '../../../provider/resources/node-image/archive';

const ODD_NAMES = ['--checkpoint=1', 'a b\nc', 'back\\slash', 'ü'.repeat(100)];
let folder: string;
let build: Build;

beforeEach(() => {
  folder = fs.mkdtempSync(path.join(os.tmpdir(), 'node-image-'));
  const context = path.join(folder, 'context');
  fs.mkdirSync(path.join(context, 'empty'), { recursive: true });
  for (const name of ['Dockerfile', '../Dockerfile', '.env', ...ODD_NAMES])
    fs.writeFileSync(path.join(context, name), name, { mode: 0o750 });
  fs.writeFileSync(path.join(context, '.dockerignore'), '.*\nDockerfile\n');
  fs.symlinkSync('.env', path.join(context, 'link'));
  const tag = contentTag({ ...readContext(context, 'Dockerfile'), args: {}, platforms: [] });
  build = { image: `localhost:0/web:${tag}`, context, dockerfile: 'Dockerfile', args: {} };
});
afterEach(() => {
  fs.rmSync(folder, { recursive: true });
});

it('an image built on a node gets its context with modes, links and empty folders, and without ignored files', async () => {
  const copy = fs.mkdtempSync(path.join(folder, 'copy-'));
  execFileSync('tar', ['-xzpf', '-', '-C', copy], { input: await packContext(build) });
  expect(fs.readdirSync(copy).sort()).toEqual([...ODD_NAMES, '.dockerignore', 'Dockerfile', 'empty', 'link'].sort());
  expect(readContext(copy, 'Dockerfile')).toEqual(readContext(build.context, 'Dockerfile'));
});

it('a build on a node refuses files that have changed since the tag was made', async () => {
  fs.writeFileSync(path.join(build.context, 'late'), '');
  await expect(packContext(build)).rejects.toThrow('its files have changed during this run; the newest is');
});

it.each([
  ['web', {}, []],
  ['web', { platforms: { 'linux/arm64': 'n1' } }, ['images.web.platforms']],
  ['web', { repository: '127.0.0.1:5000/web' }, ['images.web.platforms']],
  ['web', { dependsOn: ['registry'] }, ['images.web.dependsOn']],
  ['web', { dockerfile: '../Dockerfile' }, ['images.web.dockerfile']],
  ['web-', {}, ['images.web-']],
])('the image %s with %j has problems at %j', (name, settings, places) => {
  const images = { [name]: image.parse({ context: build.context, ...settings }) };
  expect(imageProblems({ images, stacks: {} }, []).map((problem) => problem.path)).toEqual(places);
});

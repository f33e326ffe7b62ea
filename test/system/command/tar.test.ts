/** The archives that this computer makes, with GNU tar and with bsdtar, which is the `tar` of macOS. */
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { buffer } from 'node:stream/consumers';
import { packProject } from '../../../command/data/project-archive';
import { pack } from '../../../operations/images/context';
import { needs } from '../../support/needs';

needs('bsdtar');

const KEPT = ['-C', '.state/passphrase', '@list', 'a b', 'shop/dist/app.js', 'shop/src/coverage/index.js'];
const pathOf = (program: string): string =>
  execFileSync('sh', ['-c', `command -v ${program}`], { encoding: 'utf8' }).trim();
const filesIn = (input: Buffer): string[] =>
  execFileSync('tar', ['-tzf', '-'], { input, encoding: 'utf8' })
    .split('\n')
    .flatMap((line) => /^\.\/(.*[^/])$/.exec(line)?.[1] ?? [])
    .sort();

describe.each(['tar', 'bsdtar'].map(pathOf))('with %s', (program) => {
  let folder: string;
  let project: string;

  const installTar = (before = ''): void => {
    fs.writeFileSync(`${folder}/tar`, `#!/bin/sh\n${before}\nexec ${program} "$@"\n`, { mode: 0o755 });
  };

  beforeEach(() => {
    folder = fs.mkdtempSync(path.join(tmpdir(), 'tar-'));
    project = path.join(folder, 'project');
    for (const file of [...KEPT, 'dist/a', 'coverage/a', 'node_modules/a', '.git/a']) {
      fs.mkdirSync(path.dirname(path.join(project, file)), { recursive: true });
      fs.writeFileSync(path.join(project, file), file);
    }
    installTar();
    jest.replaceProperty(process, 'env', { ...process.env, PATH: `${folder}:${process.env.PATH ?? ''}` });
  });
  afterEach(() => {
    jest.restoreAllMocks();
    fs.rmSync(folder, { recursive: true });
  });

  it('the backup of a project has the folders dist and coverage of its applications', () => {
    expect(filesIn(packProject(project))).toEqual(KEPT);
  });

  it('the backup fails if a part can’t be read', () => {
    installTar(`rm -rf '${project}/shop'`);
    expect(() => packProject(project)).toThrow(/can't be packed: .*shop/);
  });

  it('a build context has the listed files, and no others', async () => {
    expect(filesIn(await buffer(pack(project, ['dist', ...KEPT])))).toEqual(KEPT);
  });
});

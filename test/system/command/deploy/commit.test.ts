import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import { commitOf } from '../../../../provider/resources/stack/commit';
import { needs } from '../../../support/needs';

needs('git');

it.each([
  ['Pulumi’s salt is no edit', 'Pulumi.dev.yaml', 'config:\n  size: 1\nencryptionsalt: v1:a\n', /^\w+ First$/],
  ['another setting is an edit', 'Pulumi.dev.yaml', 'config: { size: 2 }\nencryptionsalt: v1:a\n', /^\w+\+ First$/],
  ['another compose file is an edit', 'app/compose.yaml', 'name: app\n', /^\w+\+ First$/],
])('in the commit of a release, %s', async (_, name, text, expected) => {
  const cwd = mkdtempSync(path.join(tmpdir(), 'commit-'));
  mkdirSync(path.join(cwd, 'app'));
  writeFileSync(path.join(cwd, 'app/compose.yaml'), '');
  writeFileSync(path.join(cwd, 'Pulumi.dev.yaml'), 'config: { size: 1 }\n');
  execFileSync(
    'sh',
    ['-c', 'git init -q && git add . && git -c user.name=test -c user.email=test@localhost commit -qm First'],
    { cwd },
  );
  writeFileSync(path.join(cwd, name), text);
  const commit = await commitOf(path.join(cwd, 'app/compose.yaml'));
  rmSync(cwd, { recursive: true });
  expect(commit).toMatch(expected);
});

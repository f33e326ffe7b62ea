/** Scripts that components have the plugin `command` run on machines. */
import { spawnSync } from 'node:child_process';
import * as fs from 'node:fs';
import { tmpdir } from 'node:os';
import * as path from 'node:path';
import mayUseDocker from '../../../components/images/scripts/may-use-docker.sh';
import { joinScripts } from '../../../core/hosts/script';
import { shellCommand } from '../../../core/ssh/script';

it('a script of a host is ended at its time limit, and names the step that it was at', () => {
  const input = joinScripts('node2', [{ script: 'begin "wait for a lock"\necho waiting\nsleep 60\n' }]);
  const { status, stdout, stderr } = spawnSync('sh', ['-c', shellCommand('bash', 1)], { input });
  expect([status, stdout.toString()]).toEqual([124, 'waiting\n']);
  expect(stderr.toString()).toMatch(
    /^node2: wait for a lock failed: it reached its time limit\n {2}fix: .* limits\.installSeconds$/m,
  );
});

it.each([
  [1, "permission denied while trying to connect to Docker's socket", 'usermod --append --groups docker root'],
  [0, '', ''],
])('a builder decides whether the login may use Docker when docker exits with status %i', (status, said, fix) => {
  const folder = fs.mkdtempSync(path.join(tmpdir(), 'docker-'));
  fs.writeFileSync(path.join(folder, 'docker'), `#!/bin/sh\necho "${said}"\nexit ${status}\n`, { mode: 0o755 });
  const script = joinScripts('node1', [{ script: mayUseDocker }]);
  const run = spawnSync('bash', ['-s'], {
    input: script,
    encoding: 'utf8',
    env: { PATH: `${folder}:/usr/bin:/bin` },
  });
  fs.rmSync(folder, { recursive: true });
  expect(run.status).toBe(status);
  expect(run.stderr).toContain(said && `node1: build images failed: root may not use Docker without sudo: ${said}`);
  expect(run.stderr).toContain(fix);
});

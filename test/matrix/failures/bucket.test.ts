/**
 * `up` with its state on a real S3 server, after Pulumi was killed. Server and command run in a network namespace that has
 * only loopback. Each test continues where the one before has ended.
 * @steps
 */
import { spawn, spawnSync, type ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { hostname, tmpdir } from 'node:os';
import * as path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { projectRoot } from '../../support/plugin';
import { endPulumiOf } from '../../support/processes';
import { providedBy } from '../../support/tools';

/** One resource, whose first creation doesn't end. */
const PROGRAM = `const { local } = require('@pulumi/command');
new local.Command('slow', { create: 'test -e begun || { touch begun; sleep 300; }', dir: __dirname });`;

/** For a run of the command on a busy computer. */
const LONGEST_MS = 120_000;

const folder = mkdtempSync(path.join(tmpdir(), 'bucket-'));
const stored = (file: string): string => path.join(folder, 's3/states/.pulumi', file);
const LOCKS = stored('locks/organization/bucket/home');
const env = {
  ...process.env,
  SWARM_PROJECT: folder,
  PULUMI_BACKEND_URL: 's3://states?endpoint=http://127.0.0.1:9000&s3ForcePathStyle=true&region=us-east-1',
  PULUMI_CONFIG_PASSPHRASE: 'of a test',
  AWS_ACCESS_KEY_ID: 'dummy',
  AWS_SECRET_ACCESS_KEY: 'dummy-secret',
  AWS_SESSION_TOKEN: '',
  AWS_EC2_METADATA_DISABLED: 'true',
};
let server: ChildProcess;
let first: ChildProcess;

const inNamespace = (...words: string[]): string[] => ['--net', `--target=${String(server.pid)}`, ...words];
const upWords = (): string[] => inNamespace(path.join(projectRoot, 'setup/command'), 'up', 'home');

function up(): { status: number | null; text: string } {
  // Makes rclone see the files that a test has changed.
  server.kill('SIGHUP');
  const { status, stdout, stderr } = spawnSync('nsenter', upWords(), { env, encoding: 'utf8', timeout: LONGEST_MS });
  return { status, text: stdout + stderr };
}

async function until(isMet: () => boolean): Promise<void> {
  const end = Date.now() + LONGEST_MS;
  while (!isMet() && Date.now() < end) await sleep(100);
  expect(isMet()).toBe(true);
}

beforeAll(async () => {
  const programs = providedBy('backup-programs');
  mkdirSync(path.join(folder, 's3/states'), { recursive: true });
  symlinkSync(path.join(projectRoot, 'node_modules'), path.join(folder, 'node_modules'));
  const files = {
    'Pulumi.yaml': 'name: bucket\nruntime: { name: nodejs, options: { typescript: false } }\n',
    'Pulumi.home.yaml': 'config: {}\n',
    'index.js': PROGRAM,
    'package.json': '{}',
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(folder, name), text);
  const serve = `ip link set lo up
    exec "$0" serve s3 --addr 127.0.0.1:9000 --auth-key dummy,dummy-secret s3 2>log`;
  const rclone = path.join(programs, 'new/bin/rclone');
  server = spawn('unshare', ['--net', 'sh', '-ec', serve, rclone], { cwd: folder, stdio: 'ignore' });
  const log = path.join(folder, 'log');
  await until(() => existsSync(log) && readFileSync(log, 'utf8').includes('127.0.0.1:9000'));
  first = spawn('nsenter', upWords(), { env, stdio: 'ignore' });
  await until(() => existsSync(path.join(folder, 'begun')) || first.exitCode !== null);
});
afterAll(() => {
  first.kill();
  server.kill();
  rmSync(folder, { recursive: true });
});

it('keeps the lock of a Pulumi that still runs', () => {
  const { status, text } = up();
  expect([status, text]).toEqual([1, expect.stringContaining('is being changed by another pulumi')]);
  expect(readdirSync(LOCKS)).toHaveLength(1);
});

it('keeps all locks while one is of another computer, even one with the same name', async () => {
  endPulumiOf(first.pid ?? 0);
  await once(first, 'close');
  const foreign = path.join(LOCKS, 'foreign.json');
  for (const host of ['elsewhere', hostname()]) {
    writeFileSync(foreign, JSON.stringify({ pid: 4194305, username: 'other', hostname: host }));
    const { text } = up();
    expect(text).toMatch(/^error: home is locked by .*, and by /m);
    expect(text).toContain(`by other on ${host} (process 4194305)`);
  }
  rmSync(foreign);
});

it('removes the lock and the pending create of the killed Pulumi, and completes its work', () => {
  expect(readFileSync(stored('stacks/bucket/home.json'), 'utf8')).toContain('"pending_operations"');
  const { status, text } = up();
  expect(text).toMatch(/removing the lock[^]*clearing interrupted create operations/);
  expect(text).toMatch(/^ {2}done +create command:local:Command slow /m);
  expect(text).not.toContain('warning');
  expect(status).toBe(0);
  expect(existsSync(path.join(folder, '.state/running/home'))).toBe(false);
});
